import { HEADER_BYTES } from '../../../../consensus/header.js';
import type { Peer } from '../peer.js';
import type { Body } from '../protocol/messages.js';
import { LIMITS } from '../protocol/wire.js';
import type { Serving } from './budget.js';

/**
 * Answers a request for data as soon as the peer's budget allows it, and charges the peer for the answer.
 * @param late the answer if the request has waited too long. Without one, the peer retries or asks another node.
 */
export function withinBudget(peer: Peer, make: () => Body, late?: Body): Promise<Body | undefined> {
  const serve = (): Serving<Body> => {
    const answer = make();
    return { answer, bytes: bytesOf(answer) };
  };
  return peer.budget.answer(serve, () => late);
}

function bytesOf({ $case, value }: Body): number {
  if ($case === 'headers') return sizeOf(value.headers);
  if ($case === 'blocks') return sizeOf(value.blocks);
  if ($case === 'blockEntries') return sizeOf(value.entries);
  if ($case === 'transactions') return sizeOf(value.transactions);
  // A declined request may have read as much as a full message of headers.
  return LIMITS.headers * HEADER_BYTES;
}

function sizeOf(items: readonly { readonly raw: Uint8Array }[]): number {
  return items.reduce((sum, { raw }) => sum + raw.length, 0);
}
