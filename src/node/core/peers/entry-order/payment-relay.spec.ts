import { describe, expect, it } from 'vitest';
import { accept, acceptBatch, entry, mineChain, mineOn } from '../../../../../test/support/chain-builders.js';
import { coinParams, earn, outputsFor, paymentOf, rawPayment } from '../../../../../test/support/coins.js';
import { handlersOf, messageOf, type Source } from '../../../../../test/support/entry-dialogue.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import type { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Unspent } from '../../../../consensus/coins/check-coins.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import type { MempoolLimits } from '../../mempool/intake/capacity.js';
import { decodeTransactions } from '../protocol/wire.js';

interface Dialogue {
  readonly host: PeersHost;
  readonly peer: ScriptedPeer;
  readonly source: Source;
  /** Two rewards of alice. The second needs one more block. */
  readonly mature: Unspent[];
  readonly immature: Unspent[];
  /** Sends transactions, and waits until the host has judged them. */
  readonly send: (...transactions: Poolable[]) => Promise<void>;
}

describe('the relay of payments', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  async function connect(limits: Partial<MempoolLimits> = {}): Promise<Dialogue> {
    const host = open('a', { params: coinParams, limits: { maxTransactions: 1_000, maxBytes: 1 << 24, ...limits } });
    const [mature, immature] = [earn(host.chain, 'alice', 1), earn(host.chain, 'alice', 1)];
    earn(host.chain, 'miner', 1);
    const source: Source = { tip: host.chain.genesis, pending: [] };
    const peer = await greet(net, host, 'x', handlersOf(source));
    await clock.advance(1_000);
    const send = async (...transactions: Poolable[]): Promise<void> => {
      const last = entry('last');
      peer.session.notify({ $case: 'newTransactions', value: messageOf([...transactions, last], source.tip) });
      await clock.until('the message is judged', () => host.mempool.has(last.id));
    };
    return { host, peer, source, mature, immature, send };
  }

  const post = ({ mempool }: PeersHost, payment: Payment) => clock.during('a post', mempool.postPayment(payment));

  function untilSent({ received }: ScriptedPeer, payment: Payment, times: number): Promise<void> {
    const copies = (): unknown[] =>
      received
        .flatMap(({ $case, value }) => ($case === 'newTransactions' ? [...decodeTransactions(value)] : []))
        .filter(({ id }) => id === payment.id);
    return clock.until(`the payment is sent ${times} times`, () => copies().length === times, 5_000);
  }

  it('does not penalise a peer for a conflict, a missing input or an immature reward', async () => {
    const { host, peer, mature, immature, send } = await connect();
    const [first, rival] = [paymentOf(['alice', 'shop', 5], mature), paymentOf(['alice', 'eve', 5], mature)];
    const orphan = paymentOf(['eve', 'bob', 5], outputsFor('eve', rival));
    await send(first, rival, orphan, paymentOf(['alice', 'bob', 5], immature));
    await clock.advance(1_000);
    expect(host.mempool.list(0, 9).map(({ kind }) => kind)).toEqual(['payment', 'data']);
    expect(peer.session.isClosed).toBe(false);
    expect(await host.registry.metrics()).not.toMatch(/^minichain_peer_misbehaviour_total\S+ [1-9]/m);
  });

  it('slows down a peer that floods it with refused payments', async () => {
    const { send } = await connect();
    const inputs = Array.from({ length: 100 }, (_, index) => ({ id: 'ab'.repeat(32), index }));
    const unknown = rawPayment(['eve', 'eve'], inputs, [1]);
    await send(...Array.from({ length: 400 }, () => unknown));
    const floodedMs = clock.monotonicMs();
    await send();
    await send();
    // The flood costs 44 MiB. The burst and the idle second before it cover 32, and a second repays 16.
    expect(clock.monotonicMs() - floodedMs).toBeGreaterThan(500);
  });

  it.each<[string, (inputs: Unspent[]) => Payment]>([
    ['bad-txns-inputs-owner', (inputs) => rawPayment(['eve', 'eve'], inputs, [5])],
    ['bad-txns-in-belowout', (inputs) => rawPayment(['alice', 'eve'], inputs, [5_001])],
    ['bad-txns-inputs-duplicate', (inputs) => rawPayment(['alice', 'eve'], [...inputs, ...inputs], [5])],
    ['bad-sig', (inputs) => rawPayment(['alice', 'eve'], inputs, [5], 'ab'.repeat(32))],
  ])('bans a peer for a payment that can never be valid: %s', async (code, paymentFrom) => {
    const { host, mature, send } = await connect();
    await post(host, paymentOf(['alice', 'shop', 5], mature));
    await send(paymentFrom(mature));
    await clock.until('the peer is banned', () => host.peers.controls.bans().length === 1);
    expect(host.peers.controls.bans()).toMatchObject([{ code }]);
  });

  it('fetches a refused payment at the next tip, and does not ask at other times', async () => {
    const { host, peer, source, immature, send } = await connect();
    const early = paymentOf(['alice', 'shop', 5], immature);
    source.pending = [early];
    await send(early);
    await clock.advance(3_000);
    expect(peer.count('getMempool')).toBe(1);
    earn(host.chain, 'miner', 1);
    await clock.until('the payment is pending', () => host.mempool.has(early.id), 5_000);
    earn(host.chain, 'miner', 1);
    await clock.advance(3_000);
    expect(peer.count('getMempool')).toBe(2);
  });

  it.each([
    ['the room for payments', {}, 48],
    ['the whole mempool', { maxTransactions: 25 }, 19],
  ])('lets entries pass the payments that do not fit into %s, and fetches those later', async (_, limits, fitting) => {
    const { host, peer, source, mature, send } = await connect(limits);
    const flood: Payment[] = [];
    for (let inputs = mature; flood.length < 50; inputs = outputsFor('alice', flood.at(-1)!).slice(0, 1))
      flood.push(rawPayment(['alice', 'alice'], inputs, [inputs[0]!.amountCents - 98, ...Array<number>(98).fill(1)]));
    source.pending = flood;
    await send(...flood.slice(0, fitting));
    peer.session.notify({ $case: 'newTransactions', value: messageOf(flood.slice(fitting), source.tip) });
    await clock.advance(1_000);
    expect(host.mempool.payments!.inMiningOrder).toHaveLength(fitting);

    const mineBlock = (): unknown => accept(host.chain, mineOn(host.chain.tip, host.mempool.list(0, 20)));
    const sending = send(...flood.slice(fitting));
    await clock.advance(500);
    // An entry itself needs a place in the mempool.
    if ('maxTransactions' in limits) mineBlock();
    await sending;
    while (!host.mempool.has(flood.at(-1)!.id)) {
      const lacking = flood.find(({ id }) => !host.mempool.has(id) && host.chain.entries.find(id) === undefined)!;
      mineBlock();
      await clock.until('more payments have arrived', () => host.mempool.has(lacking.id), 5_000);
      await clock.advance(1_000);
    }
    expect(await host.registry.metrics()).not.toMatch(/^minichain_peer_misbehaviour_total\S+ [1-9]/m);
  });

  it('sends a payment to the peer whose copy it has refused earlier', async () => {
    const { host, peer, immature, send } = await connect();
    const early = paymentOf(['alice', 'shop', 5], immature);
    await send(early);
    earn(host.chain, 'miner', 1);
    await post(host, early);
    await untilSent(peer, early, 1);
  });

  it('sends a returned payment again, with its pending child', async () => {
    const { host, peer, mature } = await connect();
    const parent = paymentOf(['alice', 'shop', 5], mature);
    const child = paymentOf(['shop', 'bob', 5], outputsFor('shop', parent));
    for (const payment of [parent, child]) await post(host, payment);
    await untilSent(peer, child, 1);
    const fork = host.chain.tip;
    accept(host.chain, mineOn(fork, [parent]));
    acceptBatch(host.chain, mineChain(fork, 2).blocks);
    await untilSent(peer, parent, 2);
    await untilSent(peer, child, 2);
  });

  it('sends a dropped payment again when it is posted again', async () => {
    const { host, peer, mature } = await connect();
    const { chain, mempool } = host;
    const payment = paymentOf(['alice', 'shop', 5], mature);
    await post(host, payment);
    await untilSent(peer, payment, 1);
    const oldTip = chain.tip;
    acceptBatch(chain, mineChain(chain.genesis, 4).blocks);
    await clock.until('the payment is dropped', () => mempool.size === 0);
    acceptBatch(chain, mineChain(oldTip, 2).blocks);
    expect(await post(host, payment)).toBe('accepted');
    await untilSent(peer, payment, 2);
  });
});
