import { afterEach, describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { SlowLink, type SlowLinkConditions } from '../support/slow-link.js';
import { waitFor } from '../support/wait.js';

/** The initial flow-control window of HTTP/2. */
const FIRST_WINDOW_BYTES = 65_535;
const ENTRY_BYTES = 16_000;

describe('a late joiner', () => {
  const { create } = useNodeProcesses({ BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '0' });
  let link: SlowLink | undefined;
  afterEach(() => link?.close());

  /**
   * Connects two nodes over the slow link only, and waits until the joiner has synced. `blocks` gives the number of
   * entries in each block that the source mines beforehand.
   */
  const join = async (conditions: SlowLinkConditions, blocks: readonly number[], dialler = 'joiner') => {
    link = new SlowLink(conditions);
    const [sourceAddress, joinerAddress] = [await link.reserveAddress(), await link.reserveAddress()];
    const source = await create('source', sourceAddress.settings);
    const joiner = await create('joiner', joinerAddress.settings);
    await source.spawn().ready();
    for (const [block, entries] of blocks.entries()) {
      const data = Array.from({ length: entries }, (_, n) => `${block} ${n} `.padEnd(ENTRY_BYTES, 'x'));
      await source.post('/blocks', { data });
      await source.post('/mine', { blocks: 1 });
    }
    if (dialler === 'source') {
      await Promise.all([source.kill(), joiner.spawn().ready()]);
      source.spawn([joinerAddress]);
    } else joiner.spawn([sourceAddress]);
    await waitFor('the joiner has all blocks', async () => (await statusOf(joiner)).height === blocks.length);
    return joiner;
  };
  const statusOf = (node: NodeProcess): Promise<{ height: number }> => node.get('/status');
  /** Returns the sum of the node's metric series that match the pattern. */
  const metric = async (node: NodeProcess, pattern: RegExp): Promise<number> => {
    const text = await (await fetch(`${node.url}/metrics`)).text();
    const lines = text.split('\n').filter((row) => !row.startsWith('#') && pattern.test(row));
    return lines.reduce((sum, row) => sum + Number(row.slice(row.lastIndexOf(' '))), 0);
  };

  it.each(['joiner', 'source'])(
    'receives more than 64 KiB per round trip on a high-latency link if the %s dials',
    async (dialler) => {
      await join({ roundTripMs: 100 }, [30], dialler);
      expect(link!.maxInFlight).toBeGreaterThan(4 * FIRST_WINDOW_BYTES);
    },
  );

  it('fetches each block once and penalises no peer on a 2 Mbit/s link', async () => {
    // The transfer takes longer than a peer is allowed to be silent.
    const joiner = await join({ roundTripMs: 50, bytesPerSecond: 250_000 }, [40]);
    expect(await metric(joiner, /type="blocks",direction="received"/)).toBeLessThan(1.5 * 40 * ENTRY_BYTES);
    expect(await metric(joiner, /_misbehaviour_total/)).toBe(0);
  });
});
