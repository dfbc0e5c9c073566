import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { acceptBatch, easyParams, genesisNode, mineChain, mineOn } from '../../../../../test/support/chain-builders.js';
import { coinParams, minePaying, paymentOf } from '../../../../../test/support/coins.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { PeersHost } from '../../../../../test/support/peers-host.js';
import { brokenRule } from '../../../../../test/support/rule-code.js';
import { signedEntry } from '../../../../../test/support/signing.js';
import type { Block } from '../../../../consensus/block.js';
import * as ed25519 from '../../../../consensus/ed25519.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { finishNow } from '../../../../consensus/steps.js';
import { checkSignature } from '../../../../consensus/transaction.js';
import { SignatureThread } from '../../../base/signatures/signature-thread.js';
import { SignatureMemory } from '../../chain/store/signature-memory.js';
import { BATCH_SIGNATURES, MIN_SIGNATURES, ThreadedChecks } from './threaded-checks.js';

// The spies only count. The signatures are verified by the real thread.
const thread = new SignatureThread();
const inThread = vi.spyOn(thread, 'verify');
const isSignedBy = vi.spyOn(ed25519, 'isSignedBy');
beforeEach(() => void vi.clearAllMocks());
afterAll(() => void vi.restoreAllMocks());

const PER_BLOCK = 2 * MIN_SIGNATURES;
const signedOf = (name: string) =>
  Array.from({ length: PER_BLOCK }, (_, at) => signedEntry(`${name} ${at}`, easyParams.genesis.hash));
const forged = signedEntry('for another network', 'ab'.repeat(32));
/** Counts only the entries' signatures, not the handshake's. */
const onMainThread = (): number =>
  isSignedBy.mock.calls.filter(([, key]) => Buffer.compare(key, forged.publicKey) === 0).length;
const running = (): number => inThread.mock.settledResults.filter(({ type }) => type === 'incomplete').length;

async function threadsAreIdle(): Promise<void> {
  while (running() > 0) await new Promise(setImmediate);
}

describe('a sync with threads', () => {
  let network: HostNetwork;
  onHostNetwork((begun) => (network = begun));

  function join(blocks: readonly Block[]): PeersHost {
    const source = network.open('a');
    source.chain.signatures.trust({ has: () => true });
    acceptBatch(source.chain, blocks);
    const joiner = network.open('b', { bootstrap: ['a:9000'] });
    joiner.chain.signatures.thread = thread;
    return joiner;
  }

  /** The virtual clock is paused while the threads work, so that no timeout depends on their speed. */
  async function until(isMet: () => boolean): Promise<void> {
    for (let ms = 0; !isMet(); ms++) {
      expect(ms).toBeLessThan(10_000);
      await threadsAreIdle();
      await network.clock.advance(1);
    }
  }

  it('verifies each signature once, and none on the main thread', async () => {
    const joiner = join(mineChain(genesisNode(), 4, (at) => signedOf(`block ${at}`)).blocks);
    await until(() => joiner.chain.tip.height === 4);
    expect(inThread.mock.calls.flatMap(([batch]) => batch)).toHaveLength(4 * PER_BLOCK);
    expect(onMainThread()).toBe(0);
  });

  it('keeps the blocks before a forged signature, which the ordinary check refuses', async () => {
    const { blocks } = mineChain(genesisNode(), 5, (at) =>
      signedOf(`block ${at}`).map((entry, place) => (at === 2 && place === MIN_SIGNATURES ? forged : entry)),
    );
    const bad = blocks.findIndex(({ transactions }) => transactions.includes(forged));
    const joiner = join(blocks);
    await until(() => joiner.peers.controls.bans().length === 1);
    expect(joiner.peers.controls.bans()).toMatchObject([{ code: 'bad-sig' }]);
    expect(joiner.chain.tip.hash).toBe(blocks[bad - 1]!.hash);
    expect(joiner.chain.validator.invalidCode(blocks[bad]!.hash)).toBe('bad-sig');
    expect(joiner.chain.signatures.has(forged.id)).toBe(false);
    expect(onMainThread()).toBe(1);
  });

  it('verifies on the main thread what a failed thread has left', async () => {
    inThread.mockRejectedValueOnce(new Error('out of memory'));
    const joiner = join(mineChain(genesisNode(), 3, (at) => signedOf(`block ${at}`)).blocks);
    await until(() => joiner.chain.tip.height === 3);
    expect(onMainThread()).toBe(PER_BLOCK);
  });

  it('hands over no more signatures after the node has stopped', async () => {
    const joiner = join(mineChain(genesisNode(), 3, (at) => signedOf(`block ${at}`)).blocks);
    const stopped = Promise.withResolvers<void>();
    vi.spyOn(joiner.chain.signatures, 'add').mockImplementationOnce(() => {
      joiner.close();
      stopped.resolve();
    });
    await until(() => inThread.mock.calls.length > 0);
    await stopped.promise;
    await threadsAreIdle();
    await network.clock.advance(1_000);
    expect(inThread).toHaveBeenCalledTimes(1);
    expect(joiner.chain.tip.height).toBe(0);
  });
});

describe('the checks of one block', () => {
  const chain = () => ({
    params: easyParams,
    signatures: Object.assign(new SignatureMemory(), { thread }),
  });

  async function check(block: Block, own: ReturnType<typeof chain>): Promise<void> {
    const done = Promise.withResolvers<void>();
    const checks = ThreadedChecks.of(block, own, done.resolve)!;
    finishNow(checks.handOver());
    if (checks.isRunning) await done.promise;
  }

  it('cover payments, in batches', async () => {
    const own = { ...chain(), params: coinParams };
    const payments = Array.from({ length: 2 * BATCH_SIGNATURES + 1 }, (_, index) =>
      paymentOf(['alice', 'bob', 5], [{ id: String(index + 1).padStart(64, '0'), index: 0, amountCents: 5 }]),
    );
    await check(minePaying(genesisNode(coinParams), 'miner', payments), own);
    expect(inThread.mock.calls.map(([batch]) => batch.length)).toEqual([BATCH_SIGNATURES, BATCH_SIGNATURES, 1]);
    expect(payments.filter(({ id }) => !own.signatures.has(id))).toEqual([]);
  });

  it.each([
    ['bad-sig-key', 'checkPublicKey'],
    ['bad-sig-encoding', 'checkSignatureEncoding'],
  ] as const)('apply a new rule for %s, as the ordinary check does', async (code, rule) => {
    const own = chain();
    const entries = signedOf('entry');
    const refuse = (): never => {
      throw new RuleError(code, 'a new rule');
    };
    await vi.spyOn(ed25519, rule).withImplementation(refuse, async () => {
      await check(mineOn(genesisNode(), entries), own);
      expect(brokenRule(() => checkSignature(entries[0]!, own.params.genesis.hash))).toBe(code);
    });
    expect(entries.filter(({ id }) => own.signatures.has(id))).toEqual([]);
  });

  it('do not start for a body that the header does not commit to', () => {
    const block = mineOn(genesisNode(), signedOf('entry'));
    const swapped = { ...block, transactions: [block.transactions[0]!, ...signedOf('other')] };
    expect(ThreadedChecks.of(swapped, chain(), () => {})).toBeUndefined();
    expect(inThread).not.toHaveBeenCalled();
  });
});
