import { parentPort } from 'node:worker_threads';
import { Phone } from '../support/phone.js';

/** Ratio of the fastest phone's hash rate to the slowest phone's. */
const RANGE = 16;
const SLOWEST = 2_000;
const STEP_MS = 250;

export interface JoinRequest {
  readonly link: string;
  readonly phones: number;
}

/** Joins the phones to the class and starts mining. Their hash rates are spaced evenly on a logarithmic scale. */
async function join({ link, phones }: JoinRequest): Promise<void> {
  const joined = await Promise.all(
    Array.from({ length: phones }, async (_, i) => {
      const hashesPerSecond = SLOWEST * RANGE ** (i / (phones - 1));
      return { phone: await Phone.join(link, `phone ${i + 1}`, hashesPerSecond), hashesPerSecond };
    }),
  );
  let lastMs = performance.now();
  setInterval(() => {
    const nowMs = performance.now();
    // The elapsed time is capped, so all phones slow down if the core that they share is busy.
    const seconds = Math.min(2 * STEP_MS, nowMs - lastMs) / 1000;
    lastMs = nowMs;
    for (const { phone, hashesPerSecond } of joined) {
      // The node may have stopped in the meantime.
      phone.try(Math.round(hashesPerSecond * seconds)).catch(() => undefined);
    }
  }, STEP_MS);
}

parentPort!.on('message', (request: JoinRequest) => {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
  void join(request).then(() => parentPort!.postMessage('joined'));
});
