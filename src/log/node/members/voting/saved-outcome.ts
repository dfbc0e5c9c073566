import type { BlockNode } from '../../../../consensus/block-tree.js';
import { quorumOf, type Finality, type Vote } from '../../../consensus/membership/finality.js';
import type { ListVersions } from '../../../consensus/membership/version.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type { Voters } from '../list/voters.js';
import type { MemberDeps } from '../member-deps.js';
import type { PastVotes } from '../record/past-votes.store.js';
import type { SigningGate, VotingState } from '../record/signing-gate.js';
import { earlierFinalBlock } from './fork-rule.js';

export interface SavedOutcomeDeps extends Pick<MemberDeps, 'chain'> {
  readonly finality: Finality<SignedVote>;
  readonly gate: SigningGate;
  readonly pastVotes: PastVotes;
  readonly state: () => VotingState;
  readonly versions: ListVersions;
  readonly voters: Voters;
}

/** Puts on disk what the votes have established: the final block, the end of a list change, and a contradiction. */
export class SavedOutcome {
  readonly #deps: SavedOutcomeDeps;
  /**
   * The round of the final block at start-up. That block became final before the current list was read, so it does not
   * count as final under that list.
   */
  readonly #firstRound: number;
  #finalBlock: BlockNode;
  #isContradictionSaved: boolean;

  constructor(deps: SavedOutcomeDeps) {
    this.#deps = deps;
    this.#finalBlock = this.#latestFinal;
    this.#isContradictionSaved = deps.finality.contradiction !== undefined;
    this.#firstRound = deps.finality.final.round;
  }

  /**
   * The final block according to the vote record on disk. While saves fail, `Finality` may already have a later final
   * block.
   */
  get finalBlock(): BlockNode {
    return this.#finalBlock;
  }

  /**
   * Brings the vote record up to date, and then `finalBlock`.
   * @param hasVoted whether a vote was just cast, which has already saved the record.
   */
  save(hasVoted: boolean): 'failed' | 'same final block' | 'new final block' {
    const { finality, gate, state } = this.#deps;
    const isListFinal = finality.lists.length > 1 && this.#isFinalByNewList();
    if (isListFinal) finality.dropPreviousList();
    const isSaved = !isListFinal && (hasVoted || !this.#hasUnsavedState());
    if (!isSaved && !gate.save(state())) return 'failed';
    this.#isContradictionSaved = finality.contradiction !== undefined;
    const final = this.#latestFinal;
    if (final.height <= this.#finalBlock.height) return 'same final block';
    this.#finalBlock = final;
    return 'new final block';
  }

  keepCertificates(): void {
    const { chain, finality, pastVotes } = this.#deps;
    for (const certificate of [finality.certified, finality.final]) {
      // After a restore from a backup, the record may name blocks that the database lacks. Skip their certificates.
      if (chain.node(certificate.hash) !== undefined) pastVotes.keep(certificate);
    }
  }

  get #latestFinal(): BlockNode {
    const { chain, finality, versions, pastVotes } = this.#deps;
    return chain.node(finality.final.hash) ?? earlierFinalBlock(chain, versions, pastVotes);
  }

  #hasUnsavedState(): boolean {
    const { finality, gate } = this.#deps;
    return (
      this.#latestFinal.height > this.#finalBlock.height ||
      (finality.contradiction !== undefined && !this.#isContradictionSaved) ||
      !gate.isRecordUpToDate
    );
  }

  /**
   * Reports whether a quorum of the new list has committed the final block. During a list change, a quorum of either
   * list can make a block final, so a quorum of the smaller list may have done so alone.
   */
  #isFinalByNewList(): boolean {
    const { finality, voters } = this.#deps;
    const { final } = finality;
    if (final.round === this.#firstRound) return false;
    const isCommit = (vote: Vote): boolean =>
      vote.kind === 'commit' && vote.round === final.round && vote.hash === final.hash;
    return voters.names.filter((name) => finality.votesOf(name).some(isCommit)).length >= quorumOf(voters.names.length);
  }
}
