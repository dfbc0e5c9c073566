import type { Finality } from '../../../consensus/membership/finality.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type { Alarms } from '../alarms.js';
import type { MemberDeps } from '../member-deps.js';
import type { RecordRebuild } from '../record/record-rebuild.js';
import type { SigningGate, VotingState } from '../record/signing-gate.js';

export interface RecordCompletionDeps extends Pick<MemberDeps, 'events' | 'log'> {
  readonly alarms: Alarms;
  readonly finality: Finality<SignedVote>;
  readonly gate: SigningGate;
  readonly isStopped: () => boolean;
  readonly rebuild: RecordRebuild;
  readonly state: () => VotingState;
}

/** Tells `RecordRebuild` what the votes show, and acts when the vote record turns out to be old or becomes complete. */
export class RecordCompletion {
  readonly #deps: RecordCompletionDeps;

  constructor(deps: RecordCompletionDeps) {
    this.#deps = deps;
  }

  /** Call this when a peer has sent votes of this member that the node did not know. */
  noteUnknownVotes(own: readonly SignedVote[]): void {
    const { alarms, finality, gate, rebuild, state } = this.#deps;
    if (!own.some(({ key }) => key === gate.key)) {
      // They were signed with this member's previous key. Skip the rounds in which that key may have voted.
      finality.assumeLostVotes();
      return;
    }
    if (rebuild.isComplete) {
      alarms.raise(`another node votes with the key of ${gate.member}, or its vote record here is an old copy`);
    }
    rebuild.noteUnknownVote();
    this.tryToComplete();
    // After a restart, an old record that is not marked would look complete again.
    if (rebuild.hasGap) gate.save(state());
  }

  /** Ends the wait for the other members' votes if it can, and returns whether it did so now. */
  tryToComplete(): boolean {
    const { events, finality, gate, isStopped, log, rebuild } = this.#deps;
    const left = rebuild.tryToComplete({
      lacksBlocks: finality.missing !== undefined,
      certifiedRound: finality.certified.round,
      othersRound: finality.othersRound,
    });
    if (left === undefined || isStopped()) return false;
    if (left.name === 'rebuilding') finality.assumeLostVotes();
    if (gate.member !== undefined) log.info(`${gate.member} votes: its vote record is complete`);
    events.emit('recordComplete', undefined);
    return true;
  }
}
