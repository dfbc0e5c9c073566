import { HEADER_BYTES } from '../../../../consensus/header.js';
import { Verdict_Result } from '../generated/minichain/v1/peer.js';
import type { Peer } from '../peer.js';
import { WireError, type BodyOf } from './messages.js';
import { decodeTip, type PeerTip } from './wire.js';

export type Verdict = BodyOf<'verdict'>;

export const [ACCEPTED, DUPLICATE, ORPHAN, REJECTED] = [
  Verdict_Result.RESULT_ACCEPTED,
  Verdict_Result.RESULT_DUPLICATE,
  Verdict_Result.RESULT_ORPHAN,
  Verdict_Result.RESULT_REJECTED,
].map((result) => ({ result, code: '', detail: '' })) as [Verdict, Verdict, Verdict, Verdict];

/** A block as announced by a peer: complete, or without the entries that this node should already have. */
export interface Announcement {
  readonly tip: PeerTip;
  readonly header: Uint8Array;
  readonly body: { readonly raw: Uint8Array } | { readonly compact: BodyOf<'newCompactBlock'> };
}

/** @throws WireError */
export function readNewBlock({ block, tip }: BodyOf<'newBlock'>): Announcement {
  if (block === undefined) throw new WireError('malformed-message', 'a NewBlock without a block');
  return { tip: decodeTip(tip), header: block.raw.subarray(0, HEADER_BYTES), body: block };
}

/** @throws WireError */
export function readNewCompactBlock(peer: Peer, message: BodyOf<'newCompactBlock'>): Announcement {
  if (!peer.supports('compact-blocks')) {
    throw new WireError('unexpected-message', 'a NewCompactBlock from a peer that does not advertise the feature');
  }
  if (message.header === undefined) throw new WireError('malformed-message', 'a NewCompactBlock without a header');
  return { tip: decodeTip(message.tip), header: message.header.raw, body: { compact: message } };
}
