import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ProgressLine } from './progress-line.js';

let nowMs: number;
let written: string;

beforeEach(() => {
  nowMs = 0;
  written = '';
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(() => void vi.restoreAllMocks());

/** Shows a new text every half second, and then clears the line. */
async function work(forMs: number, terminal: { isTTY?: boolean; columns?: number }): Promise<string[]> {
  const stderr = { ...terminal, write: (text: string | Uint8Array) => (written += String(text)) };
  const line = new ProgressLine({ stderr }, 1_000);
  for (; nowMs <= forMs; nowMs += 500) line.show(`after ${nowMs} ms`);
  await line.clear();
  return written.split(terminal.isTTY === true ? '\r\x1b[K' : '\n');
}

it('rewrites one line on a terminal, and clears it at the end', async () => {
  expect(await work(2_000, { isTTY: true, columns: 80 })).toEqual([
    '',
    'after 1000 ms',
    'after 1500 ms',
    'after 2000 ms',
    '',
  ]);
});

it("truncates the line to the terminal's width, so that it does not wrap", async () => {
  expect(await work(1_000, { isTTY: true, columns: 9 })).toEqual(['', 'after 10', '']);
});

it('writes a line every few seconds if the output is not a terminal', async () => {
  expect(await work(12_000, {})).toEqual(['after 1000 ms', 'after 6000 ms', 'after 11000 ms', '']);
});

it('does not repeat a line', () => {
  const line = new ProgressLine({ stderr: { write: (text) => (written += String(text)) } });
  for (; nowMs <= 20_000; nowMs += 500) line.show(nowMs < 12_000 ? 'waiting' : 'working');
  expect(written).toBe('waiting\nworking\n');
});

it.each([true, false])('writes nothing for work that finishes quickly (terminal: %s)', async (isTTY) => {
  expect(await work(900, { isTTY })).toEqual(['']);
});
