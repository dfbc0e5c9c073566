import { describe, expect, it, vi } from 'vitest';
import { genesisNode, mineChain, mineOn, openChain } from '../../../../test/support/chain-builders.js';
import { onHostNetwork, type HostNetwork } from '../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { greet } from '../../../../test/support/peers-host.js';
import { malleated, signedEntry } from '../../../../test/support/signing.js';
import type { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../consensus/block.js';
import { encodeSignedTransaction, type SignedTransaction } from '../../../consensus/signed-entry.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { SteppedWork, IterationBudget } from '../../../consensus/steps.js';
import { verifyWireBlock } from './protocol/wire.js';
import { encodeTip } from './protocol/wire.js';

const GENESIS = genesisNode().hash;
const forged = encodeSignedTransaction('forged', signedEntry('other', GENESIS));

const signedOf = (name: string, count: number): SignedTransaction[] =>
  Array.from({ length: count }, (_, i) => signedEntry(`${name} ${i}`, GENESIS));

describe('gossip of signed entries', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const entriesMessage = (transactions: readonly Transaction[]) =>
    ({
      $case: 'newTransactions',
      value: { transactions: transactions.map(({ bytes }) => ({ raw: bytes })) },
    }) as const;
  const blockMessage = (block: Block) =>
    ({ $case: 'newBlock', value: { block: { raw: block.bytes }, tip: encodeTip(genesisNode()) } }) as const;

  it('accepts signed entries from a peer and relays them', async () => {
    const [first, second] = [open('a'), open('b', { bootstrap: ['a:9000'] })];
    const peer = await greet(net, first, 'x');
    const entries = signedOf('entry', 250);
    peer.session.notify(entriesMessage(entries));
    await clock.until('the second node has all entries', () => second.mempool.size === entries.length);
    expect(second.mempool.ids()).toEqual(entries.map(({ id }) => id));
  });

  it.each<[string, Transaction, string]>([
    ['a forged entry', forged, 'bad-sig'],
    ['an entry signed for another network', signedEntry('x', 'ab'.repeat(32)), 'bad-sig'],
    [
      'a malleated signature (S + L)',
      encodeSignedTransaction('good', {
        publicKey: signedEntry('good', GENESIS).publicKey,
        signature: malleated(signedEntry('good', GENESIS).signature),
      }),
      'bad-sig-encoding',
    ],
    [
      'an entry with a weak key',
      encodeSignedTransaction('good', {
        publicKey: Buffer.alloc(32),
        signature: signedEntry('good', GENESIS).signature,
      }),
      'bad-sig-key',
    ],
  ])('bans a peer that sends %s, and keeps the valid entries', async (_name, bad, code) => {
    const host = open('a');
    const peer = await greet(net, host, 'x');
    const good = signedEntry('good', GENESIS);
    peer.session.notify(entriesMessage([good, bad]));
    await clock.until('the peer is banned', () => host.peers.controls.bans().length === 1);
    expect(host.peers.controls.bans()[0]).toMatchObject({ code });
    expect(host.mempool.ids()).toEqual([good.id]);
  });

  it('accepts a small block with more signatures than one event-loop iteration checks, and rejects one with a forgery', async () => {
    const host = open('a');
    const peer = await greet(net, host, 'x');
    const block = mineOn(host.chain.genesis, signedOf('mined', 240));
    const verdict = await clock.during('a verdict', peer.session.request(blockMessage(block), 'verdict', 5_000));
    expect(verdict.code).toBe('');
    expect(host.chain.tip.hash).toBe(block.hash);
    const bad = mineOn(host.chain.tip, [...signedOf('honest', 240), forged]);
    const refusal = await clock.during('a verdict', peer.session.request(blockMessage(bad), 'verdict', 5_000));
    expect(refusal.code).toBe('bad-sig');
    await clock.until('the peer is banned', () => host.peers.controls.bans().length === 1);
    expect(host.chain.validator.invalidCode(bad.hash)).toBe('bad-sig');
  });

  it('syncs a chain with signed entries from another node', async () => {
    const first = open('a');
    const { blocks } = mineChain(first.chain.genesis, 6, (i) => signedOf(`block ${i}`, 90));
    for (const block of blocks) first.chain.accept(first.chain.validator.verify(block));
    const second = open('b', { bootstrap: ['a:9000'] });
    await clock.until('the second node has all blocks', () => second.chain.tip === second.chain.node(blocks[5]!.hash));
  });
});

describe('the signatures of a block', () => {
  it('are checked over several event-loop iterations, at most 100 in each', () => {
    const test = openChain();
    const { chain } = test;
    const turnsOf = (block: Block): number[] => {
      const verification = new SteppedWork(verifyWireBlock(block.bytes, chain));
      const turns: number[] = [];
      for (let isOver = false; !isOver;) {
        const before = check.mock.calls.length;
        isOver = verification.advance(new IterationBudget()) !== undefined;
        turns.push(check.mock.calls.length - before);
      }
      return turns;
    };
    const check = vi.spyOn(chain.signatures, 'add');
    const turns = turnsOf(mineOn(genesisNode(), signedOf('entry', 250)));
    expect(turns.reduce((sum, signatures) => sum + signatures)).toBe(250);
    expect(Math.max(...turns)).toBeLessThanOrEqual(100);
    test.close();
  });
});
