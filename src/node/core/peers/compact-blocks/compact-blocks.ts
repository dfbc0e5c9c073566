import { Injectable } from '@nestjs/common';
import type { Block } from '../../../../consensus/block.js';
import type { Hash } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import { MempoolService } from '../../mempool/mempool.service.js';
import { KNOWN_ITEMS, type Peer } from '../peer.js';
import type { BodyOf } from '../protocol/messages.js';
import { decodeHash } from '../protocol/wire.js';
import { decodePositions, encodePositions } from './entry-positions.js';
import { shortIdsOf } from './short-ids.js';

/**
 * TCP's initial congestion window (RFC 6928). A block of up to this size is sent in a single burst, so it would arrive
 * no sooner in compact form.
 */
const FIRST_FLIGHT_BYTES = 14_600;
/**
 * Number of announced blocks whose entries peers may still request. It equals the maximum number of blocks that are
 * announced together after a reorganisation.
 */
const REMEMBERED_BLOCKS = 8;

/** The methods that this file needs from the peer to which a block is announced. */
type Receiver = Pick<Peer, 'supports' | 'has'>;

interface Outline {
  readonly bytes: Buffer;
  readonly shortIds: Buffer;
  /** Offset of each entry in the block's bytes, followed by the end offset of the last entry. */
  readonly offsets: Uint32Array;
}

/**
 * Builds block announcements that omit the entries a peer already has, and serves those entries if the peer lacks them
 * after all.
 */
@Injectable()
export class CompactBlocks {
  readonly #outlines = new BoundedMap<Hash, Outline>(REMEMBERED_BLOCKS);

  constructor(private readonly mempool: MempoolService) {}

  /** Returns undefined if the peer does not support compact blocks, or if sending the full block is better. */
  announcementFor(peer: Receiver, block: Block): Omit<BodyOf<'newCompactBlock'>, 'tip'> | undefined {
    const { transactions, bytes } = block;
    const [coinbase, ...entries] = transactions;
    if (bytes.length <= FIRST_FLIGHT_BYTES || !peer.supports('compact-blocks')) return undefined;
    const lacking = this.#lackingAt(peer, entries);
    const included = lacking.map((position) => ({ raw: entries[position]!.bytes }));
    const { shortIds } = this.#outlineOf(block, entries);
    const size = included.reduce((sum, { raw }) => sum + raw.length, shortIds.length);
    if (size > bytes.length / 2) return undefined;
    return {
      header: { raw: bytes.subarray(0, HEADER_BYTES) },
      coinbase: { raw: coinbase!.bytes },
      shortIds,
      included: encodePositions(lacking),
      entries: included,
    };
  }

  /** @throws WireError `malformed-message`. */
  serveEntries({ hash, wanted }: BodyOf<'getBlockEntries'>): BodyOf<'blockEntries'> {
    const outline = this.#outlines.get(decodeHash(hash));
    if (outline === undefined) return { entries: [] };
    const { bytes, offsets } = outline;
    const positions = decodePositions(wanted, offsets.length - 1);
    return {
      entries: positions.map((position) => ({ raw: bytes.subarray(offsets[position], offsets[position + 1]) })),
    };
  }

  #lackingAt(peer: Receiver, entries: readonly Transaction[]): number[] {
    // `peer.known` holds only the most recent KNOWN_ITEMS ids. With more pending entries than that, the block's
    // entries, which are the oldest, have already dropped out of it. Assume that the peer has them.
    if (this.mempool.queueSize + entries.length > KNOWN_ITEMS) return [];
    return entries.flatMap(({ id }, position) => (peer.has(id) ? [] : position));
  }

  #outlineOf({ hash, bytes }: Block, entries: readonly Transaction[]): Outline {
    let outline = this.#outlines.get(hash);
    if (outline === undefined) {
      const offsets = new Uint32Array(entries.length + 1);
      let offset = (offsets[entries.length] = bytes.length);
      for (let position = entries.length - 1; position >= 0; position--) {
        offset -= entries[position]!.bytes.length;
        offsets[position] = offset;
      }
      const ids = entries.map(({ id }) => id);
      outline = { bytes, shortIds: shortIdsOf(hash, ids), offsets };
      this.#outlines.set(hash, outline);
    }
    return outline;
  }
}
