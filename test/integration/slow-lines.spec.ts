import { afterEach, describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { SlowLink, type SlowLinkConditions } from '../support/slow-link.js';
import { waitFor } from '../support/wait.js';

/** What HTTP/2 lets a sender have on its way at first. */
const FIRST_WINDOW_BYTES = 65_535;
const ENTRY_BYTES = 16_000;

describe('A late joiner', () => {
  const { create } = useNodeProcesses({ BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '0' });
  let line: SlowLink | undefined;
  afterEach(() => line?.close());

  /** Two nodes that reach each other over the line only. The source has blocks of so many entries when they meet. */
  const join = async (conditions: SlowLinkConditions, blocks: readonly number[], dialler = 'joiner') => {
    line = new SlowLink(conditions);
    const [sourcePlace, joinerPlace] = [await line.reserveAddress(), await line.reserveAddress()];
    const source = await create('source', sourcePlace.settings);
    const joiner = await create('joiner', joinerPlace.settings);
    await source.spawn().ready();
    for (const [block, entries] of blocks.entries()) {
      const data = Array.from({ length: entries }, (_, n) => `${block} ${n} `.padEnd(ENTRY_BYTES, 'x'));
      await source.post('/blocks', { data });
      await source.post('/mine', { blocks: 1 });
    }
    if (dialler === 'source') {
      await Promise.all([source.kill(), joiner.spawn().ready()]);
      source.spawn([joinerPlace]);
    } else joiner.spawn([sourcePlace]);
    await waitFor('the joiner has all blocks', async () => (await statusOf(joiner)).height === blocks.length);
    return joiner;
  };
  const statusOf = (node: NodeProcess): Promise<{ height: number }> => node.get('/status');
  /** A metric of a node, all labels that match together. */
  const metric = async (node: NodeProcess, pattern: RegExp): Promise<number> => {
    const text = await (await fetch(`${node.url}/metrics`)).text();
    const lines = text.split('\n').filter((row) => !row.startsWith('#') && pattern.test(row));
    return lines.reduce((sum, row) => sum + Number(row.slice(row.lastIndexOf(' '))), 0);
  };

  it.each(['joiner', 'source'])(
    'far away gets more than 64 KiB in a round trip, where the %s dials',
    async (dialler) => {
      await join({ roundTripMs: 100 }, [30], dialler);
      expect(line!.maxInFlight).toBeGreaterThan(4 * FIRST_WINDOW_BYTES);
    },
  );

  it('behind a line of 2 Mbit/s fetches each block once, and blames nobody', async () => {
    // Longer than a peer may be silent.
    const joiner = await join({ roundTripMs: 50, bytesPerSecond: 250_000 }, [40]);
    expect(await metric(joiner, /type="blocks",direction="received"/)).toBeLessThan(1.5 * 40 * ENTRY_BYTES);
    expect(await metric(joiner, /_misbehaviour_total/)).toBe(0);
  });
});
