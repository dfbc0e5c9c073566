import pino from 'pino';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { BlockLog } from './block-log.js';

function rig(level = 'info') {
  const lines: string[] = [];
  const log = pino({ level }, { write: (line) => void lines.push((JSON.parse(line) as { msg: string }).msg) });
  const clock = new VirtualClock();
  const blockLog = new BlockLog(log, clock, 'Mined');
  let height = 0;
  const mine = async (blocks: number, everyMs: number): Promise<void> => {
    for (let n = 0; n < blocks; n++) {
      height += 1;
      blockLog.write({ height }, `Block ${height}`);
      await clock.advance(everyMs);
    }
  };
  return { lines, clock, blockLog, mine };
}

it('logs every block of a slow network, and of a short burst', async () => {
  const { lines, mine } = rig();
  await mine(100, 1_000);
  await mine(20, 1);
  expect(lines).toEqual(Array.from({ length: 120 }, (_, index) => `Block ${index + 1}`));
});

it('summarises fast blocks, and logs each block again once they are slow', async () => {
  const { lines, clock, mine } = rig();
  await mine(320, 100);
  expect(lines.slice(19)).toEqual([
    'Block 20',
    ...[120, 220, 320].map((height) => `Mined 100 blocks in 10 s, the last at height ${height}`),
  ]);
  await clock.advance(10_000);
  expect(clock.pendingTimers).toBe(0);
  await mine(1, 0);
  expect(lines.slice(23)).toEqual(['Block 321']);
});

it('keeps every block at debug level', async () => {
  const { lines, mine } = rig('debug');
  await mine(320, 100);
  expect(lines.filter((line) => line.startsWith('Block '))).toHaveLength(320);
});

it('writes the pending summary when the node stops', async () => {
  const { lines, clock, blockLog, mine } = rig();
  await mine(50, 100);
  blockLog.flush();
  expect(lines.at(-1)).toBe('Mined 30 blocks in 3 s, the last at height 50');
  expect(clock.pendingTimers).toBe(0);
});
