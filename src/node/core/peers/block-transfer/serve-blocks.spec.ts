import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { brokenRow } from '../../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { TINY_TREE } from '../../../../../test/support/tiny-tree.js';
import { HashIndex } from '../../chain/tree/hash-index.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import type { BodyOf } from '../protocol/messages.js';
import { serveBlocks } from './serve-blocks.js';
import { LIMITS } from '../protocol/wire.js';
import { decodeBlock } from '../../../../consensus/block.js';

describe('serveBlocks', () => {
  let test: TestChain;
  beforeEach(() => {
    test = openChain();
  });
  afterEach(() => test.close());

  const ask = (message: Partial<BodyOf<'getBlocks'>>): string[] =>
    serveBlocks(test.chain, { hashes: [], startIndex: 0, limit: 0, ...message }).blocks.map(
      ({ raw }) => decodeBlock(raw).hash,
    );

  it('searches the hash index only for the first of consecutive blocks', () => {
    test.close();
    test = openChain({ treeSizes: TINY_TREE });
    const { blocks } = mineChain(test.chain.genesis, 40);
    acceptBatch(test.chain, blocks);
    const wanted = blocks.slice(10, 30).map(({ hash }) => hash);
    const search = vi.spyOn(HashIndex.prototype, 'find');
    expect(ask({ hashes: wanted.map((hash) => hashToBytes(hash)) })).toEqual(wanted);
    expect(ask({ startIndex: 11, limit: 20 })).toEqual(wanted);
    expect(search).toHaveBeenCalledOnce();
    search.mockRestore();
  });

  it('serves blocks by hash in request order, including side blocks, and skips unknown hashes', () => {
    const { blocks } = mineChain(test.chain.genesis, 3);
    acceptBatch(test.chain, blocks);
    const side = mineOn(test.chain.genesis);
    accept(test.chain, side);
    const [one, , three] = blocks;
    const hashes = [three!.hash, side.hash, 'f'.repeat(64), one!.hash].map(hashToBytes);
    expect(ask({ hashes })).toEqual([three!.hash, side.hash, one!.hash]);
  });

  it('serves blocks of the active chain by height, up to the tip', () => {
    const { blocks } = mineChain(test.chain.genesis, 5);
    acceptBatch(test.chain, blocks);
    const hashes = [test.chain.genesis.hash, ...blocks.map(({ hash }) => hash)];
    expect(ask({})).toEqual(hashes);
    expect(ask({ startIndex: 2, limit: 2 })).toEqual(hashes.slice(2, 4));
    expect(ask({ startIndex: 6 })).toEqual([]);
    expect(ask({ startIndex: 0xffff_ffff, limit: 0xffff_ffff })).toEqual([]);
  });

  it('returns an empty response every time SQLite reports the block as corrupt', () => {
    const dataDir = temporaryDirectory();
    test = openChain({ dataDir });
    const { blocks } = mineChain(test.chain.genesis, 3, (index) => Array<string>(40).fill(`${index}`.repeat(900)));
    acceptBatch(test.chain, blocks);
    test.database.pragma('wal_checkpoint(TRUNCATE)');
    brokenRow('1'.repeat(900))(join(dataDir, DATABASE_FILE));
    test.database.pragma('shrink_memory');
    const got = [0, 1, 1, 2].map((index) => ask({ hashes: [hashToBytes(blocks[index]!.hash)] }).length);
    expect(got).toEqual([1, 0, 0, 1]);
  });

  it('serves at most 512 blocks, and rejects a longer list of hashes', () => {
    acceptBatch(test.chain, mineChain(test.chain.genesis, 600).blocks);
    expect(ask({ limit: 10_000 })).toHaveLength(LIMITS.blocksRequested);
    const hashes = Array<Buffer>(LIMITS.blocksRequested + 1).fill(Buffer.alloc(32));
    expect(() => ask({ hashes })).toThrow(expect.objectContaining({ code: 'oversized-message' }));
    expect(() => ask({ hashes: [Buffer.alloc(5)] })).toThrow(expect.objectContaining({ code: 'malformed-message' }));
  });

  it('stops at the size limit of a response, but always serves at least one block', () => {
    const data = 'x'.repeat(16_000);
    const { blocks } = mineChain(test.chain.genesis, 4, () => Array<string>(60).fill(data));
    acceptBatch(test.chain, blocks);
    const size = blocks[0]!.bytes.length;
    const expected = Math.floor(LIMITS.blocksBytes / size);
    expect(ask({ startIndex: 1 })).toHaveLength(expected);
    expect(expected).toBeLessThan(4);
    // The size limit also applies if the same block is requested many times.
    expect(ask({ hashes: Array<Buffer>(500).fill(hashToBytes(blocks[0]!.hash)) })).toHaveLength(expected);
  });
});
