import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { acceptBatch, entry, mineChain, mineOn, openChain } from '../../../../../test/support/chain-builders.js';
import { DownloadStage, answerOf } from '../../../../../test/support/download-stage.js';
import { linkTo, serving, type ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { createBlock } from '../../../../consensus/block.js';
import { linkHeader } from '../../../../consensus/block-tree.js';
import type { HandlerTable } from '../sessions/session.js';
import { decodeHashes } from '../protocol/wire.js';

describe('BlockDownload', () => {
  let stage: DownloadStage;
  let clock: DownloadStage['clock'];
  let net: DownloadStage['net'];
  let ours: DownloadStage['ours'];
  let tuner: DownloadStage['tuner'];
  let links: DownloadStage['links'];
  let blamed: DownloadStage['blamed'];
  let mine: DownloadStage['mine'];
  let having: DownloadStage['having'];
  let add: DownloadStage['add'];
  let create: DownloadStage['create'];
  let finish: DownloadStage['finish'];
  beforeEach(() => {
    stage = new DownloadStage();
    ({ clock, net, ours, tuner, links, blamed, mine, having, add, create, finish } = stage);
  });
  afterEach(() => ours.close());

  const requests = (remote: ScriptedPeer): number => remote.count('getBlocks');

  it('fetches from all peers concurrently, and connects the blocks in order', async () => {
    const { blocks, branch } = mine(2_500);
    const remotes = ['a', 'b', 'c'].map((name) => add(name, having(blocks)));
    expect(await finish(create(branch))).toBe('complete');
    expect(ours.chain.tip.hash).toBe(branch.at(-1)!.hash);
    const sizes = remotes.map(({ received }) =>
      received.map((body) => (body.$case === 'getBlocks' ? body.value.hashes.length : 0)),
    );
    for (const list of sizes) {
      expect(list.length).toBeGreaterThanOrEqual(4);
      expect([list[0], Math.max(...list)]).toEqual([4, 128]);
    }
    expect(sizes.flat().reduce((sum, size) => sum + size, 0)).toBe(2_500);
    ours.chain.indexer.finish();
    expect(clock.pendingTimers).toBe(0);
  });

  it('requests no more than one window beyond the last connected block', async () => {
    const { blocks, branch } = mine(3_000);
    const asked = new Set<string>();
    const honest = having(blocks);
    add('slow head', {
      getBlocks: (message) => {
        const hashes = decodeHashes(message.hashes, 512);
        for (const hash of hashes) asked.add(hash);
        // The very first block is never sent.
        return hashes[0] === branch[0]!.hash ? undefined : honest.getBlocks!(message);
      },
    });
    await finish(create(branch));
    expect(asked.size).toBe(2_048);
    expect(ours.chain.tip.height).toBe(0);
  });

  it('skips a silent peer after two seconds, and finishes with another peer', async () => {
    const { blocks, branch } = mine(600);
    const silent = add('silent', {});
    add('good', having(blocks));
    const startMs = clock.nowMs();
    expect(await finish(create(branch))).toBe('complete');
    expect(clock.nowMs() - startMs).toBeGreaterThanOrEqual(2_000);
    expect(clock.nowMs() - startMs).toBeLessThan(2_200);
    expect(requests(silent)).toBe(2);
    expect(blamed).toEqual([]);
    // The next download uses the silent peer only if there is no other.
    const more = mineChain(branch.at(-1)!, 300);
    links.splice(1, 1);
    add('good', having(more.blocks));
    expect(await finish(create(more.nodes))).toBe('complete');
    expect(requests(silent)).toBe(2);
  });

  it('skips any number of silent peers without increasing the wait for each', async () => {
    const { blocks, branch } = mine(100);
    for (let index = 0; index < 10; index++) add(`silent${index}`, {});
    add('good', having(blocks));
    const startMs = clock.nowMs();
    expect(await finish(create(branch))).toBe('complete');
    expect(clock.nowMs() - startMs).toBeLessThan(11 * 2_000);
  });

  it("increases a peer's timeout after each timeout, and decreases it after each response", () => {
    add('slow', {});
    add('other', {});
    const [slow, other] = links.map(({ peer }) => peer);
    for (const expected of [4_000, 8_000, 16_000, 32_000, 64_000, 64_000]) {
      tuner.timedOut(slow!);
      expect(tuner.timeoutMs(slow!)).toBe(expected);
    }
    expect([tuner.isSlow(slow!), tuner.isSlow(other!)]).toEqual([true, false]);
    for (let count = 0; count < 30; count++) tuner.responded(slow!, 1_000, [1_000]);
    expect(tuner.timeoutMs(slow!)).toBe(2_000);
    expect(tuner.isSlow(slow!)).toBe(false);
  });

  it("accepts a slow peer's response once the timeout has grown enough, if it is the only peer", async () => {
    const { blocks, branch } = mine(10);
    const honest = having(blocks);
    add('slow', {
      getBlocks: (message) =>
        new Promise((resolve) => void clock.after(5_000, () => resolve(honest.getBlocks!(message)))),
    });
    const results: unknown[] = [];
    for (let attempt = 0; attempt < 3; attempt++) results.push(await finish(create(branch)));
    expect(results).toEqual(['no-source', 'no-source', 'complete']);
  });

  it('does not penalise a response that arrives after other peers delivered its blocks', async () => {
    const { blocks, branch } = mine(1_500);
    const { getBlocks } = having(blocks);
    const taking = (delayMs: number): HandlerTable => ({
      getBlocks: (message) =>
        new Promise((resolve) => {
          clock.after(delayMs, () => resolve(getBlocks!(message)));
        }),
    });
    add('slow', taking(3_000));
    add('quick', taking(300));
    // Give both peers a longer timeout, as if our own link had been slow before.
    for (const { peer } of links) tuner.timedOut(peer);
    expect(await finish(create(branch))).toBe('complete');
    expect(blamed).toEqual([]);
  });

  it('reassigns the requests of a peer that disconnects', async () => {
    const { blocks, branch } = mine(600);
    const leaver = add('leaver', { getBlocks: () => leaver.session.close('bye') });
    add('good', having(blocks));
    expect(await finish(create(branch))).toBe('complete');
  });

  it('uses a peer that connects during the download', async () => {
    const { blocks, branch } = mine(2_000);
    add('first', having(blocks.slice(0, 1_000)));
    const download = create(branch);
    const result = finish(download);
    const late = add('late', having(blocks));
    expect(await result).toBe('complete');
    expect(requests(late)).toBeGreaterThan(0);
  });

  it('requests again the blocks that did not fit in a response', async () => {
    const { blocks, branch } = mine(30, () => Array<string>(64).fill('x'.repeat(16_000)));
    const theirs = openChain({ clock });
    acceptBatch(theirs.chain, blocks);
    const remote = add('full', serving(theirs.chain));
    expect(await finish(create(branch))).toBe('complete');
    expect(requests(remote)).toBeGreaterThanOrEqual(30 / 2);
    expect(blamed).toEqual([]);
    theirs.close();
  });

  it('starts with small batches, grows them after fast responses, and shrinks them after slow ones', () => {
    add('peer', {});
    const [peer] = links.map((link) => link.peer);
    const batch = (): number => tuner.batchBlocks(peer!);
    expect(batch()).toBe(4);
    const answer = (tookMs: number, blocks = batch()): void =>
      tuner.responded(peer!, tookMs, Array<number>(blocks).fill(200));
    answer(1_000);
    expect(batch()).toBe(8);
    answer(40);
    expect(batch()).toBe(64);
    // A response with 8 blocks belongs to an earlier, smaller batch, so it must not increase the batch size.
    answer(40, 8);
    expect(batch()).toBe(64);
    answer(40);
    expect(batch()).toBe(128);
    answer(1_200);
    expect(batch()).toBe(128);
    answer(1_600);
    expect(batch()).toBe(64);
    for (const expected of [16, 4, 1, 1]) {
      tuner.timedOut(peer!);
      expect(batch()).toBe(expected);
    }
  });

  it('requests more small blocks from a distant peer, and no more large blocks than fit in a response', () => {
    for (const name of ['far', 'large']) add(name, {});
    const [far, large] = links.map((link) => link.peer);
    for (let count = 0; count < 4; count++) {
      for (const [peer, bytes] of [[far!, 200] as const, [large!, 105_000] as const]) {
        tuner.responded(peer, 100, Array<number>(tuner.batchBlocks(peer)).fill(bytes));
      }
    }
    expect([tuner.batchBlocks(far!), tuner.batchBlocks(large!)]).toEqual([512, 19]);
  });

  it('excludes a peer that has none of the blocks, without penalising it', async () => {
    const { blocks, branch } = mine(300);
    const empty = add('empty', having([]));
    add('good', having(blocks));
    expect(await finish(create(branch))).toBe('complete');
    expect(requests(empty)).toBeLessThanOrEqual(2);
    expect(blamed).toEqual([]);
  });

  describe('ends with no-source', () => {
    it('if there are no peers', async () => {
      expect(await finish(create(mine(3).branch))).toBe('no-source');
    });

    it('if all peers are silent, and keeps the blocks already received', async () => {
      const { blocks, branch } = mine(200);
      const honest = having(blocks);
      const fading = add('fading', {
        getBlocks: (message) => (requests(fading) === 1 ? honest.getBlocks!(message) : undefined),
      });
      add('silent', {});
      const startMs = clock.nowMs();
      expect(await finish(create(branch))).toBe('no-source');
      expect(ours.chain.tip.height).toBe(4);
      expect(clock.nowMs() - startMs).toBeLessThan(10_000);
      ours.chain.indexer.finish();
      expect(clock.pendingTimers).toBe(0);
    });

    it('if all peers have disconnected', async () => {
      const { branch } = mine(200);
      for (const name of ['a', 'b']) {
        const leaver = add(name, { getBlocks: () => leaver.session.close('bye') });
      }
      expect(await finish(create(branch))).toBe('no-source');
    });
  });

  describe('penalises and excludes', () => {
    it('a peer that sends a wrong body, and gets the right one from another', async () => {
      const { blocks, branch } = mine(5, () => ['honest']);
      const forged = blocks.map((block) => createBlock(block.header, [block.transactions[0]!, entry('forged')]));
      add('forger', having(forged));
      const download = create(branch);
      const result = finish(download);
      add('good', having(blocks));
      expect(await result).toBe('complete');
      expect(blamed).toEqual(['forger bad-txnmrklroot']);
      expect(ours.chain.tip.hash).toBe(branch.at(-1)!.hash);
    });

    it('a peer that sends unrequested or undecodable blocks', async () => {
      const { blocks, branch } = mine(5);
      add('pusher', { getBlocks: () => answerOf([mineOn(ours.chain.genesis)]) });
      const download = create(branch);
      const result = finish(download);
      add('garbler', {
        getBlocks: ({ hashes }) => {
          const asked = new Set<string>(decodeHashes(hashes, 512));
          const garbled = blocks
            .filter(({ hash }) => asked.has(hash))
            .map(({ bytes }) => ({ raw: Buffer.concat([bytes.subarray(0, 80), Buffer.alloc(10)]) }));
          return { $case: 'blocks', value: { blocks: garbled } };
        },
      });
      add('good', having(blocks));
      expect(await result).toBe('complete');
      expect(blamed.sort()).toEqual(['garbler bad-blk-encoding', 'pusher unrequested-data']);
    });

    it('the sender of a block that breaks a rule, and ends because the branch is invalid', async () => {
      const good = mineOn(ours.chain.genesis);
      const first = linkHeader(good.hash, good.header, ours.chain.genesis);
      const bad = mineOn(first, [], { coinbaseHeight: 7 });
      const branch = [first, linkHeader(bad.hash, bad.header, first)];
      add('miner', having([good, bad]));
      add('other', having([good, bad]));
      expect(await finish(create(branch))).toBe('invalid');
      expect(blamed).toEqual(['miner bad-cb-height']);
      expect(ours.chain.tip.hash).toBe(good.hash);
      expect(ours.chain.validator.invalidCode(bad.hash)).toBe('bad-cb-height');
    });
  });

  it('limits the buffered bytes if the first of many large blocks never arrives', async () => {
    const data = 'x'.repeat(16_000);
    const { blocks, branch } = mine(100, () => Array<string>(64).fill(data));
    const remote = add('headless', having(blocks.slice(1)));
    expect(await finish(create(branch))).toBe('no-source');
    // The window fills at 64 MiB. Each response has two blocks of 1 MiB.
    expect(requests(remote)).toBeLessThan(40);
  });

  it('rejects on an internal error, and sends no more requests', async () => {
    const { blocks, branch } = mine(300);
    const remote = add('good', having(blocks));
    ours.chain.events.on('committing', () => {
      throw new Error('disk full');
    });
    expect(await finish(create(branch))).toEqual(new Error('disk full'));
    await clock.advance(100);
    const before = requests(remote);
    await clock.advance(60_000);
    expect(requests(remote)).toBe(before);
    expect(blamed).toEqual([]);
  });

  it('ends when stopped, and no longer modifies the chain', async () => {
    const { blocks, branch } = mine(300);
    add('good', having(blocks));
    const download = create(branch);
    const result = finish(download);
    download.stop('stopped');
    expect(await result).toBe('stopped');
    await clock.advance(60_000);
    expect(ours.chain.tip.height).toBe(0);
  });

  it('tolerates blocks that arrive by gossip during the download', async () => {
    const { blocks, branch } = mine(300);
    const honest = having(blocks);
    add('good', {
      getBlocks: (message) => {
        acceptBatch(ours.chain, blocks.slice(0, 200));
        return honest.getBlocks!(message);
      },
    });
    expect(await finish(create(branch))).toBe('complete');
  });

  it('serves the downloaded blocks to other nodes', async () => {
    const { blocks, branch } = mine(20);
    add('good', having(blocks));
    await finish(create(branch));
    const next = openChain({ clock });
    const us = linkTo(net, 'us', serving(ours.chain), ours.chain.tip);
    const download = create(branch, next.chain, () => [us.peer]);
    expect(await finish(download)).toBe('complete');
    expect(next.chain.tip.hash).toBe(ours.chain.tip.hash);
    next.close();
  });
});
