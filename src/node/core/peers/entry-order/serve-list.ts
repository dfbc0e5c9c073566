import { hashToBytes } from '../../../../consensus/codec.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { Peer } from '../peer.js';
import type { Body } from '../protocol/messages.js';
import { LIMITS, encodeTip } from '../protocol/wire.js';
import type { EntryExchange, EntryExchangeDeps } from './entry-exchange.js';

/** Budget cost of one id, including its overhead in a message. */
const ID_BYTES = 64;
/** Number of ids encoded per event-loop iteration. */
const SLICE_IDS = 5_000;

/** Responds to GetMempool, unless the request waits too long for the peer's budget. */
export async function serveList(
  peer: Peer,
  exchange: EntryExchange | undefined,
  { chain, mempool, turns }: EntryExchangeDeps,
): Promise<Body | undefined> {
  const bytes = (Math.min(mempool.queueSize, LIMITS.mempoolIds) + ancestorCount(chain)) * ID_BYTES;
  const isAllowed = await peer.budget.answer(
    () => ({ answer: true, bytes }),
    () => false,
  );
  if (isAllowed !== true) return undefined;
  const hashes = exchange?.serveMempool() ?? [];
  const below = Array.from({ length: ancestorCount(chain) }, (_, n) => chain.nodeAt(chain.tip.height - 1 - n)!);
  const ancestors = Buffer.concat(below.map(({ hash }) => hashToBytes(hash)));
  const state = { tip: encodeTip(chain.tip), ancestors, isReturning: mempool.isReturning };
  const ids: Buffer[] = [];
  for (let start = 0; start < hashes.length; start += SLICE_IDS) {
    if (start > 0) await turns.next();
    for (const hash of hashes.slice(start, start + SLICE_IDS)) ids.push(hashToBytes(hash));
  }
  return { $case: 'mempool', value: { ids, ...state } };
}

/** The ancestors in a Mempool message end at the final block, because every peer will get that block by syncing. */
function ancestorCount({ tip, finalBlock }: ChainService): number {
  return Math.min(LIMITS.ancestors, tip.height - (finalBlock?.height ?? 0));
}
