import type { ChainService } from '../../chain/chain.service.js';
import { viewTransaction } from '../../chain/rest/block-view.js';
import { openBlock } from '../../../../consensus/block.js';
import { fingerprintOf } from '../../../../consensus/ssh-signature.js';
import type { ConfirmedEntry } from './mempool-schemas.js';

/**
 * Limits on how much of the chain one search reads. If a search stops at a limit, the response's `next` field gives the
 * height at which to continue.
 */
const MAX_BLOCKS = 1_000;
const MAX_BYTES = 64 * 1024 * 1024;

export interface AuthorSearch {
  /** SHA256 fingerprint of the key. */
  readonly author: string;
  /** Height at which to start searching downwards. Defaults to the tip. */
  readonly from?: number | undefined;
  /** The search stops once it has found this many entries, but it first finishes the current block. */
  readonly limit: number;
}

type Chain = Pick<ChainService, 'tip' | 'nodeAt' | 'blocks'>;

/**
 * Yields, in chunks, the JSON of the active chain's entries that were signed by the key `author`, newest block first.
 * Blocks are read as the caller consumes the chunks. Some chunks are empty, so that the caller gets a chance to yield
 * to the event loop.
 */
export function* textOfAuthorSearch(chain: Chain, { author, from, limit }: AuthorSearch): Generator<string> {
  const { tip } = chain;
  const start = Math.min(from ?? tip.height, tip.height);
  yield `${JSON.stringify({ author, from: start }).slice(0, -1)},"entries":[`;
  const isAuthor = memoised((key) => fingerprintOf(key) === author);
  let height = start;
  let found = 0;
  let bytes = 0;
  for (; height >= 0 && found < limit && start - height < MAX_BLOCKS && bytes < MAX_BYTES; height--) {
    const node = chain.nodeAt(height);
    // The chain may have become shorter since the search began.
    if (node === undefined) continue;
    const raw = chain.blocks.bytesOf(node.hash)!;
    bytes += raw.length;
    const position = { block: { index: height, hash: node.hash }, confirmations: tip.height - height + 1 };
    for (const transaction of openBlock(raw).transactions) {
      if (transaction.kind !== 'signed' || !isAuthor(transaction.publicKey)) {
        yield '';
        continue;
      }
      const entry: ConfirmedEntry = { ...viewTransaction(transaction), ...position };
      yield `${found++ > 0 ? ',' : ''}${JSON.stringify(entry)}`;
    }
  }
  yield `],"next":${height >= 0 ? height : null}}`;
}

/**
 * Caches the result of `test` for each key. Typically a few keys sign many entries, and `test` has to hash the key to
 * get its fingerprint.
 */
function memoised(test: (key: Buffer) => boolean): (key: Buffer) => boolean {
  const known = new Map<string, boolean>();
  return (key) => {
    const name = key.toString('latin1');
    const result = known.get(name) ?? test(key);
    known.set(name, result);
    return result;
  };
}
