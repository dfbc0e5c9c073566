import type { Steps } from '../consensus/steps.js';

/** How long to compute before yielding, so that the page can render and handle input. */
const SLICE_MS = 12;

/**
 * Runs the steps in short time slices, so that the page stays responsive.
 * @throws any error from a step, or the abort reason of `signal`.
 */
export async function runInSlices<T>(steps: Steps<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    for (const end = performance.now() + SLICE_MS; performance.now() < end;) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
    await yieldToEventLoop();
    signal.throwIfAborted();
  }
}

/** Yields through a MessageChannel, because timers in a hidden tab are throttled to one per second. */
function yieldToEventLoop(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.addEventListener('message', () => {
      port1.close();
      resolve();
    });
    port1.start();
    port2.postMessage(undefined);
  });
}
