/*
 * What the rest of a node does until the next voting step. Members run in one of two modes (proposer/rule-switch.ts):
 *
 * - With the proposer rule on, one member mines, and its vote names the next block. Entries go to that member, and a
 *   node fetches the blocks that votes name. Any other block is probably waste, so peers may send only a few.
 * - With the rule off, chain work selects the block. Any branch may win, so a node syncs and relays as it does in a
 *   network without members. The members take over the mining from each other in the order of the list.
 *
 * `planWithProposer` and `planByWork` turn the mode into decisions. They read no clock and change nothing. Gossip, mining
 * and the mempool's window follow the resulting `Plan`, and never ask for the mode. They combine it with what changes
 * between steps: the tip, the mempool, the peers and the time.
 */
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { LiveMember } from '../proposer/presence.js';
import type { RuleState } from '../proposer/rule-switch.js';
import type { RoundSupply } from './round-supply.js';

/** About 1 Mbit/s. A node that is only a little late gets only a little more than the others. */
const LAG_BYTES_PER_MS = 128;
/** The proposer may get this much at once from a lagging node, and other nodes' entries wait behind it. */
export const MAX_LAG_BYTES = 512 * 1024;

/** What the votes have established. It is the same in both modes. */
interface Standing {
  readonly finalBlock: BlockNode;
  readonly finalRound: number;
  readonly certifiedHash: Hash;
  readonly certifiedRound: number;
  /** A block that the members follow and that this node lacks. It is wanted even if its branch has less work. */
  readonly missingBlock: Hash | undefined;
  /** The newest block that is known to be final, if this node lacks it. */
  readonly missingFinalBlock: Hash | undefined;
}

/** The first three are the miner's roles (see `MiningRole`). */
export type MiningTurn =
  | { readonly name: 'lead' | 'standby' | 'alone' }
  | {
      /** The node starts mining once an entry has waited for `afterMs`. */
      readonly name: 'takeover';
      readonly afterMs: number;
      /** If no live member mines, there is nobody to wait for. */
      readonly hasLiveMiner: boolean;
    };

export interface Plan extends Standing {
  /** Undefined while the rule is off, and while the node lacks the certified block. */
  readonly proposer: string | undefined;
  /** The blocks that the proposers of the open rounds have prepared. They are wanted, like `missingBlock`. */
  readonly proposals: readonly Hash[];
  /**
   * Which blocks are stored although no vote names them. `rationed` blocks count against their sender's allowance, and
   * a sync fetches them only up to the final height that the members report.
   */
  readonly otherBlocks: { readonly name: 'all' } | { readonly name: 'rationed'; readonly syncHeight: number };
  readonly sync: 'never' | 'by work' | 'for the missing block';
  /** An `unlinked` peer has no link to the block's sender. */
  readonly blocksGoTo: 'all peers' | 'unlinked peers';
  /** Whether votes or blocks exist that should reach this node soon. If they do not, the node asks for them. */
  readonly hasGap: boolean;
  /** Who needs a new entry at once. The other peers can wait for it. */
  readonly entriesGoTo: 'all peers' | 'the proposer' | 'nobody';
  readonly miningTurn: MiningTurn;
  /** The tips on which this node mines automatically. `UncertifiedBytes` limits a `short branch`. */
  readonly minesOn: 'the certified block' | 'a short branch' | 'any branch' | 'no block';
  /** How many bytes of entries this node puts into a block, and into the mempool's window. */
  readonly blockBytes: number;
  /**
   * Zero unless this node lags, which means that it has lacked a final block for longer than a timeout. The blocks that
   * contain its new entries arrive last, and receipts queue behind the download, so neither its window nor its link
   * credit would move. Both therefore get this much more. It grows with the wait, up to `MAX_LAG_BYTES`.
   */
  readonly lagBytes: number;
  /** How long a block may take to arrive. */
  readonly timeoutMs: number;
}

/** What both modes plan from. */
export interface Facts extends Pick<Plan, 'blockBytes' | 'timeoutMs'> {
  readonly standing: Standing;
  /** See `FinalBlockWait`. */
  readonly finalBlockWaitMs: number;
  /** This node's member. */
  readonly self: string | undefined;
  /** The live members that mine, in the order of the list. */
  readonly miners: readonly string[];
  /** What the live members with this node's list say about themselves. */
  readonly reports: readonly Pick<LiveMember, 'finalHeight' | 'lastVoteRound' | 'name'>[];
  /** For every member, the round of its last vote that this node has, or 0. */
  readonly voteRounds: ReadonlyMap<string, number>;
}

export interface ProposerFacts extends Facts, Pick<Plan, 'proposals' | 'proposer'> {
  /** Whether this member is the proposer, and has decided to mine. */
  readonly needsOwnBlock: boolean;
  readonly vouchedHeight: number;
}

export interface WorkFacts extends Facts {
  readonly ruleState: RuleState;
  readonly roundSupply: RoundSupply;
  /** How long to wait for one member's block. */
  readonly turnMs: number;
}

export function planWithProposer(facts: ProposerFacts): Plan {
  const { blockBytes, miners, needsOwnBlock, proposals, proposer, standing, timeoutMs, voteRounds } = facts;
  const isRoundOpen = [...voteRounds.values()].some((round) => round > standing.finalRound);
  const role = needsOwnBlock ? 'lead' : 'standby';
  return {
    ...standing,
    proposer,
    proposals,
    otherBlocks: { name: 'rationed', syncHeight: facts.vouchedHeight },
    sync: standing.missingBlock === undefined ? 'never' : 'for the missing block',
    blocksGoTo: 'unlinked peers',
    hasGap: isRoundOpen || isBehind(facts),
    entriesGoTo: entryTargetOf(facts),
    miningTurn: { name: miners.length === 0 ? 'alone' : role },
    // Only a child of the certified block can be proposed.
    minesOn: standing.missingFinalBlock === undefined ? 'the certified block' : 'no block',
    blockBytes,
    lagBytes: lagBytesOf(facts),
    timeoutMs,
  };
}

export function planByWork(facts: WorkFacts): Plan {
  const { blockBytes, miners, self, standing, timeoutMs, turnMs, voteRounds } = facts;
  // The first live member that mines does so at once, each further one a turn later, and other nodes after all members.
  const place = self !== undefined && miners.includes(self) ? miners.indexOf(self) : voteRounds.size;
  return {
    ...standing,
    proposer: undefined,
    proposals: [],
    otherBlocks: { name: 'all' },
    sync: standing.missingBlock === undefined ? 'by work' : 'for the missing block',
    // No vote would tell a peer that the sender has left it out. A lagging node's blocks are old, though, and its
    // entries would queue behind them.
    blocksGoTo: lagBytesOf(facts) > 0 ? 'unlinked peers' : 'all peers',
    // An open round is normal, and its timeout requests votes.
    hasGap: isBehind(facts),
    entriesGoTo: 'all peers',
    miningTurn: { name: 'takeover', afterMs: place * turnMs, hasLiveMiner: miners.length > 0 },
    minesOn: branchLimitOf(facts),
    blockBytes,
    lagBytes: lagBytesOf(facts),
    timeoutMs,
  };
}

/** Reports whether this node lacks a block that the members follow, or a member reports more than this node has seen. */
function isBehind({ reports, standing, voteRounds }: Facts): boolean {
  if (standing.missingBlock !== undefined) return true;
  return reports.some(
    ({ finalHeight, lastVoteRound, name }) =>
      finalHeight > standing.finalBlock.height ||
      lastVoteRound > Math.max(standing.finalRound, voteRounds.get(name) ?? 0),
  );
}

function lagBytesOf({ finalBlockWaitMs, timeoutMs }: Facts): number {
  return Math.min(MAX_LAG_BYTES, Math.max(0, finalBlockWaitMs - timeoutMs) * LAG_BYTES_PER_MS);
}

function entryTargetOf(facts: ProposerFacts): Plan['entriesGoTo'] {
  const { miners, proposer, self } = facts;
  // The role may have moved in the rounds that this node has missed.
  if (lagBytesOf(facts) > 0) return 'all peers';
  // A proposer that will not mine loses the role once the members see an entry.
  if (proposer === undefined || !miners.includes(proposer)) return 'all peers';
  return proposer === self ? 'nobody' : 'the proposer';
}

function branchLimitOf({ roundSupply, ruleState, standing }: WorkFacts): Plan['minesOn'] {
  // The new block could never become final, and would take this node's entries out of the queue that peers get.
  if (standing.missingFinalBlock !== undefined) return 'no block';
  // A warm-up would not end while the branch keeps growing.
  if (ruleState === 'warming-up') return 'the certified block';
  // In these two states, voting may depend on a block with the approvals of the next list version.
  return ruleState === 'version-zero' || roundSupply !== 'available' ? 'any branch' : 'a short branch';
}
