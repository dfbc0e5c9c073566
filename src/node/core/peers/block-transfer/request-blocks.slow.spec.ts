import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { mineChain } from '../../../../../test/support/chain-builders.js';
import { ScriptedPeer, serving } from '../../../../../test/support/scripted-peer.js';
import { SimNetwork } from '../../../../../test/support/sim-network.js';
import { addressOf } from '../../../../../test/support/sim-node.js';
import { NO_EXTENSION, type ExtensionHost } from '../extension/peer-extension.js';
import type { BlockQuery } from './request-blocks.js';

/** A node, and a peer that responds to GetBlocks with the blocks at the given positions of a chain of three. */
async function setUp(positions: readonly number[]) {
  const net = new SimNetwork();
  onTestFinished(() => net.close());
  await net.add('a');
  const { chain, peers } = net.node('a');
  let host!: ExtensionHost;
  peers.useExtension((given) => ((host = given), NO_EXTENSION));
  const { blocks } = mineChain(chain.genesis, 3);
  const response = { $case: 'blocks' as const, value: { blocks: positions.map((at) => ({ raw: blocks[at]!.bytes })) } };
  const peer = new ScriptedPeer(net.net, 'peer', { ...serving(chain), getBlocks: () => response });
  peer.dial(addressOf('a'));
  peer.sayHello(chain.genesis);
  await net.until('the peer is connected', () => peers.views.summary().connected === 1);
  const fetch = async (query: BlockQuery): Promise<void> => {
    let isDone = false;
    void host.fetchBlocks([...host.peers()][0]!, query).then(() => (isDone = true));
    await net.until('the fetch has ended', () => isDone);
  };
  const score = (): number => peers.views.list()[0]!.score;
  return { net, chain, hashes: blocks.map(({ hash }) => hash), fetch, score };
}

describe('a node that requests blocks', () => {
  it.each([
    ['stores the requested ones', [0, 1], [0, 1], { height: 2, score: 0 }],
    ['accepts that some are left out', [0, 1], [0], { height: 1, score: 0 }],
    ['refuses another block, although it is valid', [1], [0], { height: 0, score: 20 }],
    ['refuses a block that comes twice', [0, 1], [0, 0], { height: 0, score: 20 }],
  ])('by hash %s', async (_name, asked, sent, expected) => {
    const { chain, hashes, fetch, score } = await setUp(sent);
    await fetch({ hashes: asked.map((at) => hashes[at]!) });
    expect({ height: chain.tip.height, score: score() }).toEqual(expected);
  });

  it.each([
    ['stores a chain', [0, 1, 2], { height: 3, score: 0 }],
    ['refuses blocks that form no chain', [0, 2], { height: 0, score: 20 }],
  ])('by height %s', async (_name, sent, expected) => {
    const { chain, fetch, score } = await setUp(sent);
    await fetch({ height: 1, limit: 3 });
    expect({ height: chain.tip.height, score: score() }).toEqual(expected);
  });

  it('logs its own fault as an error, and does not blame the peer', async () => {
    const { net, chain, hashes, fetch, score } = await setUp([0]);
    vi.spyOn(chain, 'accept').mockImplementation(() => {
      throw new Error('a bug');
    });
    await fetch({ hashes: [hashes[0]!] });
    expect(net.takeFaults()).toEqual([expect.stringContaining('Exchange with peer failed on our side')]);
    expect(score()).toBe(0);
  });
});
