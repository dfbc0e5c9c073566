import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { freePort } from '../support/free-port.js';
import { removableDirectory } from '../support/removable-directory.js';
import { median, type Report } from './report.js';

const ROUNDS = 5;

/** Measures the time from `npm start` (already built) until it reports that three nodes are connected. */
export async function run(): Promise<Report> {
  const ours: number[] = [];
  const bare: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    bare.push(await bareStarts());
    ours.push(await withCluster((startMs) => performance.now() - startMs));
  }
  return {
    name: `launch of three nodes, medians of ${ROUNDS} rounds`,
    rows: [
      {
        label: 'minichain cluster: command to full mesh of three',
        value: median(ours),
        unit: 'ms',
        ratio: median(ours) / median(bare),
      },
      { label: 'three bare node:http servers at once (baseline)', value: median(bare), unit: 'ms' },
    ],
  };
}

/** Starts `minichain cluster` on its default ports, and calls `measure` once its nodes are connected. */
export async function withCluster<T>(measure: (startMs: number) => T | Promise<T>): Promise<T> {
  const directory = removableDirectory();
  const startMs = performance.now();
  const child = spawn(process.execPath, ['scripts/minichain.mjs', 'cluster', '--data-dir', directory.path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await waitForOutput(child, /nodes connected in/);
    return await measure(startMs);
  } finally {
    child.kill('SIGINT');
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
    directory.remove();
  }
}

async function bareStarts(): Promise<number> {
  const startMs = performance.now();
  const script = fileURLToPath(new URL('bare-server.js', import.meta.url));
  const children = await Promise.all(
    [0, 1, 2].map(async () => {
      const child = spawn(process.execPath, [script, String(await freePort()), 'parse'], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      await waitForOutput(child, /listening/);
      return child;
    }),
  );
  const tookMs = performance.now() - startMs;
  for (const child of children) child.kill('SIGKILL');
  return tookMs;
}

function waitForOutput(child: ChildProcess, pattern: RegExp): Promise<void> {
  return new Promise((resolve, reject) => {
    let text = '';
    child.stdout!.on('data', (chunk: Buffer) => {
      text += String(chunk);
      if (pattern.test(text)) resolve();
    });
    child.once('exit', (code) => reject(new Error(`the process exited with ${code}:\n${text}`)));
  });
}
