import { describe, expect, it } from 'vitest';
import { entry, genesisNode, mineOn } from '../../../../../test/support/chain-builders.js';
import { brokenRule } from '../../../../../test/support/rule-code.js';
import { MAX_BLOCK_TRANSACTIONS, type Block } from '../../../../consensus/block.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { finishNow } from '../../../../consensus/steps.js';
import { BlockDraft } from './block-draft.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import { CompactBlocks } from './compact-blocks.js';
import { encodePositions } from './entry-positions.js';
import { encodeMessage } from '../protocol/messages.js';
import { SHORT_ID_BYTES } from './short-ids.js';
import { encodeTip } from '../protocol/wire.js';

const MIB = 1024 * 1024;
const tip = encodeTip(genesisNode());
const peer = { supports: () => true, has: () => true };
const newPeer = { supports: () => true, has: () => false };

const blockOf = (count: number, bytes: number): Block =>
  mineOn(
    genesisNode(),
    Array.from({ length: count }, () => entry('x'.repeat(bytes))),
  );

describe('BlockDraft', () => {
  const emptyDraftOf = ({ bytes, transactions }: Block): BlockDraft =>
    new BlockDraft({
      header: { raw: bytes.subarray(0, HEADER_BYTES) },
      coinbase: { raw: transactions[0]!.bytes },
      shortIds: Buffer.alloc((transactions.length - 1) * SHORT_ID_BYTES),
      included: Buffer.alloc(0),
      entries: [],
      tip,
    });

  it('refuses entries that exceed the block size limit', () => {
    const block = blockOf(100, 16_000);
    const draft = emptyDraftOf(block);
    for (const [position, pending] of block.transactions.slice(1).entries()) draft.put(position, pending);
    expect(brokenRule(() => draft.checkedSize())).toBe('bad-blk-length');
  });

  it('decodes the entries that the peer sent, and reuses those from the mempool', () => {
    const block = blockOf(2, 10);
    const [, pending, sent] = block.transactions;
    const draft = emptyDraftOf(block);
    draft.put(0, pending!);
    draft.putAll([1], [{ raw: sent!.bytes }]);
    const built = finishNow(draft.assemble(block.header));
    expect([built, draft.checkedSize()]).toEqual([block, block.bytes.length]);
    expect(built.transactions[1]).toBe(pending);
  });

  it('refuses an entry that is followed by other bytes', () => {
    const block = blockOf(1, 10);
    const draft = emptyDraftOf(block);
    draft.putAll([0], [{ raw: Buffer.concat([block.transactions[1]!.bytes, Buffer.of(0)]) }]);
    expect(brokenRule(() => finishNow(draft.assemble(block.header)))).toBe('bad-txn-encoding');
  });
});

describe('CompactBlocks', () => {
  it('encodes a 1 MiB block in less than a twentieth of its size, even with the smallest entries', () => {
    const full = blockOf(MAX_BLOCK_TRANSACTIONS - 1, 77);
    expect([full.bytes.length > 0.98 * MIB, full.bytes.length <= MIB]).toEqual([true, true]);
    const value = { ...new CompactBlocks({ queueSize: 0 } as MempoolService).announcementFor(peer, full)!, tip };
    const message = encodeMessage({ id: 1, inReplyTo: 0, body: { $case: 'newCompactBlock', value } });
    expect(message.length).toBeLessThan(full.bytes.length / 20);
  });

  it('includes no entries if the mempool is too large to track which entries the peer has', () => {
    const block = blockOf(50, 500);
    expect(new CompactBlocks({ queueSize: 100 } as MempoolService).announcementFor(newPeer, block)).toBeUndefined();
    const compact = new CompactBlocks({ queueSize: 30_000 } as MempoolService).announcementFor(newPeer, block)!;
    expect([compact.included.length, compact.entries.length]).toEqual([0, 0]);
  });

  it('serves entries of the most recently announced blocks', () => {
    const blocks = new CompactBlocks({ queueSize: 0 } as MempoolService);
    const sent = Array.from({ length: 9 }, () => blockOf(40, 500));
    for (const block of sent) blocks.announcementFor(peer, block);
    const ask = (block: Block, ...positions: number[]): Buffer[] =>
      blocks
        .serveEntries({ hash: hashToBytes(block.hash), wanted: encodePositions(positions) })
        .entries.map(({ raw }) => raw);
    for (const block of sent.slice(1)) {
      expect(ask(block, 0, 17, 39)).toEqual([1, 18, 40].map((index) => block.transactions[index]!.bytes));
    }
    expect(ask(sent[0]!, 0)).toEqual([]);
    expect(() => ask(sent[8]!, 40)).toThrow('a position beyond the last of 40 entries');
  });
});
