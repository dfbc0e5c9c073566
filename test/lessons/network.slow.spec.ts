import { expect } from 'vitest';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { playLesson, type Reader } from './reader.js';

async function nodesIn(reader: Reader, state: string): Promise<string[]> {
  return (await reader.lab(1)).cluster!.nodes.flatMap((node) => (node.state === state ? node.nodeId : []));
}

async function checkStaleBlocks(reader: Reader): Promise<void> {
  await reader.choose('Long delay');
  const start = (await reader.status(1)).height;
  const { ending } = await reader.play(1);

  const runs = reader.words('.stale-picture section').map((text, i) => {
    const [, stale, found, percent] = /Stale: (\d+) of (\d+)\s+(\d+)/.exec(text)!.map(Number);
    expect(percent).toBe(Math.round((100 * stale!) / found!));
    expect(reader.all('.stale-picture section')[i]!.querySelectorAll('.is-stale')).toHaveLength(stale!);
    expect(ending).toMatch(new RegExp(`\\b${percent}\\s%`));
    expect(text).toMatch(/A block every\s+[\d.,]+\sm?s/);
    const excess = Number(/Stale, estimated\s+(\d+)\s%/.exec(text)![1]) - percent!;
    return { name: text.split(':')[0]!.trim(), excess, stale: stale!, kept: found! - stale! };
  });
  expect(runs.map(({ name }) => name)).toEqual(['Long delay', 'Short delay']);
  const { excess } = runs[0]!;
  const gap = `is ${Math.abs(excess)} points? too ${excess > 0 ? 'high' : 'low'}`;
  expect(ending).toMatch(new RegExp(`With the long delay, the estimate ${excess === 0 ? 'matches' : gap}`));
  expect(ending).toMatch(/the estimate is 56\s% stale blocks.* only 2\s%/);

  const { length } = await nodesIn(reader, 'running');
  const forks = await reader.ofNodes((n) => reader.tab.get<Forks>(n, `/forks?from=${start + 1}`), length);
  const sides = forks.flatMap(({ blocks }) => blocks.filter(({ status }) => status === 'side').map(({ hash }) => hash));
  expect(runs[0]!.stale + runs[1]!.stale).toBe(new Set(sides).size);
  expect(new Set(forks.map(({ tip }) => tip.hash)).size).toBe(1);
  // Each run also has a test block, and perhaps one that decided a tie.
  expect([2, 3, 4]).toContain(forks[0]!.tip.height - start - runs[0]!.kept - runs[1]!.kept);
  expect(new Set(await reader.ofNodes(async (n) => (await reader.lab(n)).mining.mode, length))).toEqual(
    new Set(['off']),
  );
}

async function raceWithoutCounting(reader: Reader): Promise<void> {
  await reader.click('.learn .onward button:last-child');
  await reader.step();
  const isLiveCount = ({ searchParams }: URL): boolean => searchParams.has('runs') && !searchParams.has('to');
  const restore = reader.tab.intercept((_method, url, send) => (isLiveCount(url) ? new Promise(() => {}) : send()));
  await reader.step();
  await reader.tab.until('the race is over', () =>
    /mining has stopped|got into|left out\./.test(reader.texts('.learn .task').join()),
  );
  expect((await reader.lab(1)).mining.mode).toBe('off');
  await reader.hasStep();
  restore();
  const found = Number(/Stale: \d+ of (\d+)/.exec(reader.words('.stale-picture').join())![1]);
  expect(found).toBeGreaterThanOrEqual(30);
  expect(found).toBeLessThan(36);
}

async function stopRaceByKill(reader: Reader): Promise<void> {
  await reader.step();
  await reader.step();
  expect((await reader.lab(1)).mining.mode).toBe('always');
  await reader.tab.post(1, '/lab/nodes/node-5/kill');
  await reader.tab.until('the chapter stops', () => reader.has('.learn .error'));
  expect(reader.texts('.learn .error')[0]).toContain('in the middle of a step');
  expect(reader.texts('.learn .late')[0]).toContain('node-5 is not running');
  await reader.tab.until('the race is over', async () => (await reader.lab(1)).mining.mode === 'entries');
}

playLesson('network', 'en', [
  [
    'A block travels',
    async (reader) => {
      const { ending } = await reader.play(1);
      expect(ending).toContain('No node needs a list of all nodes.');
      const rows = reader.all('.trials tbody tr').map((row) => [...row.children].map((cell) => cell.textContent));
      // Each of the other eleven nodes needs exactly one copy.
      expect(rows.map(([, , , copies, needless]) => Number(copies) - Number(needless))).toEqual([11, 11, 11]);
      expect(rows.map(([shape, hops]) => `${shape} ${hops}`)).toEqual([
        'Line 11',
        'Ring 6',
        expect.stringMatching(/^Free/),
      ]);
    },
  ],
  [
    'A newcomer joins',
    async (reader) => {
      const { ending } = await reader.play();
      expect(ending).toContain('Does the newcomer get that block? You guessed right');
      expect(ending).toContain('node-13 joined through node-12, and went on without it. Then node-14 joined');
      expect(await nodesIn(reader, 'ended')).toEqual(['node-12']);
      expect((await reader.status(14)).tip).toBe((await reader.status(1)).tip);
    },
  ],
  [
    'Try to stop it',
    async (reader) => {
      const { ending } = await reader.play();
      expect(ending).toContain('One kill broke the star into 13 parts.');
      const [, eclipsed, own, rest] =
        /node-(\d+) is still linked to .* at block (\d+), and the rest is at block (\d+)/.exec(ending)!;
      const { height, peers } = await reader.status(Number(eclipsed));
      expect([Number(own), Number(rest), peers.connected > 0]).toEqual([height, height + 1, true]);
      expect(await nodesIn(reader, 'ended')).toEqual([]);
    },
  ],
  [
    'Why ten minutes?',
    async (reader) => {
      await checkStaleBlocks(reader);
      await raceWithoutCounting(reader);
      await stopRaceByKill(reader);
    },
  ],
]);
