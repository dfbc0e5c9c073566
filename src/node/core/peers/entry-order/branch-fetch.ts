import type { Hash } from '../../../../consensus/codec.js';
import { SteppedWork } from '../../../../consensus/steps.js';
import { isEntry } from '../../../../consensus/transaction.js';
import type { Turns } from '../../../base/common/time/turns.js';
import type { ChainService } from '../../chain/chain.service.js';
import { requestBlocks } from '../block-transfer/request-blocks.js';
import { intactBlock } from '../block-transfer/serve-blocks.js';
import { costOf } from '../defence/budget.js';
import type { Peer } from '../peer.js';
import type { BodyOf } from '../protocol/messages.js';
import { LIMITS, checkCount, decodeHash, decodeTip, verifyWireBlock } from '../protocol/wire.js';
import type { CoveredBlocks } from './covered-blocks.js';
import type { EntryIntake } from './entry-intake.js';

const HASH_BYTES = 32;

export interface BranchFetchDeps {
  readonly chain: ChainService;
  readonly covered: CoveredBlocks;
  readonly intake: EntryIntake;
  readonly turns: Turns;
}

/**
 * Covers the tip that a peer's Mempool message names. If this node does not follow the peer's branch, the entries of
 * that branch become pending here.
 * @returns false if the tip could not be covered yet.
 * @throws WireError, RuleError, RequestFailedError, or an internal error.
 */
export async function fetchBranch(peer: Peer, list: BodyOf<'mempool'>, deps: BranchFetchDeps): Promise<boolean> {
  const { covered } = deps;
  const tip = decodeTip(list.tip);
  if (await covered.reach(peer, tip)) return true;
  if (peer.session.isClosed) return false;
  const branch = [tip.hash, ...decodeAncestors(list)];
  const depth = branch.findIndex((hash) => covered.has(hash));
  if (depth < 0) return false;
  for (const hash of branch.slice(0, depth).toReversed()) {
    if (!covered.has(hash) && !(await fetchMined(peer, hash, deps))) return false;
  }
  return true;
}

/** Adds the entries of a block to the mempool, without storing the block. */
async function fetchMined(peer: Peer, hash: Hash, deps: BranchFetchDeps): Promise<boolean> {
  const { chain, covered, intake, turns } = deps;
  const raw = intactBlock(chain, hash) ?? (await requestBlocks(peer.session, { hashes: [hash] }))[0]?.raw;
  if (raw === undefined) return false;
  const block = await new SteppedWork(verifyWireBlock(raw, chain)).finish(() => turns.next());
  peer.budget.charge(costOf(raw.length, block.transactions.length));
  if (!covered.has(block.header.previousHash)) return false;
  await intake.accept(peer, block.transactions.filter(isEntry), 'wait');
  if (peer.session.isClosed) return false;
  covered.add(hash);
  return true;
}

/** @throws WireError */
function decodeAncestors({ ancestors = Buffer.alloc(0) }: BodyOf<'mempool'>): Hash[] {
  const count = Math.ceil(ancestors.length / HASH_BYTES);
  checkCount(count, LIMITS.ancestors, 'ancestors');
  return Array.from({ length: count }, (_, n) => decodeHash(ancestors.subarray(n * HASH_BYTES, (n + 1) * HASH_BYTES)));
}
