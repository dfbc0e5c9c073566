import type { Hash } from '../../../../consensus/codec.js';
import type { Vote, VoteRecord } from '../../../consensus/membership/finality.js';
import {
  requestText,
  statementText,
  type HistoryRequest,
  type HistoryStatement,
} from '../../../consensus/history/statement.js';
import { endorsementBytes, type Endorsement } from '../../../consensus/membership/endorsement.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import type { OwnKey } from '../../../../consensus/private-key.js';
import { cosign } from '../../../consensus/proofs/log/checkpoint.js';
import { bytesToSign, signatureNamespace, type KeyAndSignature } from '../../../../consensus/ssh-signature.js';
import { responseBytes, presenceBytes, signVote, type SignedVote } from '../../../consensus/membership/vote.js';
import type { RecordKeeper } from './record-keeper.js';
import type { RecordRebuild } from './record-rebuild.js';
import { isPinned, type KeptVotes, type PinnedList } from './vote-file.js';

/** The part of the vote record that `Voting` maintains. */
export type VotingState = VoteRecord<SignedVote> & Pick<KeptVotes, 'lists'>;
export type SignedCheckpoint = NonNullable<KeptVotes['signed']>;

/** The operations that the gate needs from `Voting`. */
export interface VoteSource {
  state(): VotingState;
  /** Casts and counts the votes that are due. `undo` restores the previous state. */
  cast(sign: (vote: Vote) => SignedVote): { readonly votes: readonly SignedVote[]; readonly undo: () => void };
}

export interface SigningGateOptions {
  /** The member's key, or undefined on a follower. */
  readonly key: OwnKey | undefined;
  /** The member's name, or undefined if the key is not in this version of the list. */
  readonly member: string | undefined;
  readonly network: Hash;
  readonly versionId: string;
  readonly zero: PinnedList | undefined;
  readonly keeper: RecordKeeper;
  readonly rebuild: RecordRebuild;
}

/**
 * Owns the member's key. This class releases a new vote, cosignature, approval or history statement only if:
 * 1. the block that it refers to is synced to disk;
 * 2. the vote record that contains it is synced to disk;
 * 3. the vote record has all earlier votes of this member;
 * 4. no contradicting final block is known.
 */
export class SigningGate {
  readonly key: MemberKey | undefined;
  /** The name of this node's member in the version in force. */
  readonly member: string | undefined;
  readonly #options: SigningGateOptions;

  constructor(options: SigningGateOptions) {
    this.#options = options;
    this.key = options.key && Buffer.from(options.key.publicKey).toString('hex');
    this.member = options.member;
  }

  get lastCheckpoint(): SignedCheckpoint | undefined {
    return this.#options.keeper.record?.signed;
  }

  /** Why the last save failed; undefined if it succeeded. */
  get diskFailure(): string | undefined {
    return this.#options.keeper.failure;
  }

  /** Whether the last save succeeded and the record belongs to the version in force. */
  get isRecordUpToDate(): boolean {
    const { keeper, network, versionId } = this.#options;
    return keeper.isLastSaveComplete && (versionId === network || keeper.record?.genesis === versionId);
  }

  /**
   * Casts the votes that are due and returns them. Votes that could not be saved are undone, so no response or
   * certificate contains them.
   */
  vote(source: VoteSource): readonly SignedVote[] {
    const key = this.#usableKey(source.state());
    if (key === undefined || this.member === undefined) return [];
    const { votes, undo } = source.cast((vote) => signVote(vote, key, this.#options.versionId));
    if (votes.length === 0 || this.save(source.state())) return votes;
    undo();
    return [];
  }

  /** Signs a checkpoint. Returns the signature line, or undefined if the member may not sign now. */
  cosign(checkpoint: SignedCheckpoint, state: VotingState, timeSeconds: number): string | undefined {
    const key = this.#usableKey(state);
    if (key === undefined || this.member === undefined || !this.#save(state, checkpoint)) return undefined;
    return cosign(checkpoint.text, this.member, key, timeSeconds);
  }

  /** Signs an approval of a member list. Returns undefined if the key may not sign now. */
  approve(text: string, state: VotingState): KeyAndSignature | undefined {
    return this.#signEntryIfOpen(text, state);
  }

  /**
   * Signs a history request, or returns undefined if the member may not sign now. The method takes a request instead of
   * a text, so that no caller can choose what the key signs.
   */
  signHistoryRequest(request: HistoryRequest, state: VotingState): KeyAndSignature | undefined {
    return this.member === undefined ? undefined : this.#signEntryIfOpen(requestText(request), state);
  }

  /**
   * Signs a history statement, or returns undefined if the key may not sign now. A key that has left the list since the
   * request may still sign.
   */
  signHistoryStatement(statement: HistoryStatement, state: VotingState): KeyAndSignature | undefined {
    return this.#signEntryIfOpen(statementText(statement), state);
  }

  /**
   * Reports whether the gate would sign now, so that callers can skip needless work. Signing can still fail on a disk
   * error.
   */
  isOpen(state: VotingState): boolean {
    return this.#usableKey(state) !== undefined && this.diskFailure === undefined;
  }

  /**
   * Signs an approval without checking the conditions in the class comment. A key that joins with version 1 may never
   * be able to complete its vote record in version 0, so it might never meet them.
   */
  approveAsNewcomer(text: string): KeyAndSignature | undefined {
    return this.#signEntry(text);
  }

  /**
   * Signs a response to a request for votes. The conditions in the class comment are not checked, because two
   * members that rebuild their records would otherwise wait for each other.
   */
  signResponse(nonce: bigint, list: Uint8Array, votes: readonly Uint8Array[]): KeyAndSignature | undefined {
    return this.member === undefined ? undefined : this.#sign(responseBytes(this.#options.network, nonce, list, votes));
  }

  /**
   * Signs a presence message. The conditions in the class comment are not checked, because a member that cannot vote
   * says so in that message.
   */
  signPresence(state: Uint8Array): KeyAndSignature | undefined {
    return this.member === undefined ? undefined : this.#sign(presenceBytes(this.#options.network, state));
  }

  /**
   * Endorses the version in force. The conditions in the class comment are not checked, because a version is always on
   * disk before it takes effect.
   */
  endorse(): Endorsement | undefined {
    const signed = this.member === undefined ? undefined : this.#sign(endorsementBytes(this.#options.versionId));
    if (signed === undefined || this.key === undefined) return undefined;
    return { key: this.key, signature: Buffer.from(signed.signature).toString('hex') };
  }

  /** Establishes condition 1 of the class comment ahead of time. */
  syncBlocks(): void {
    this.#options.keeper.syncBlocks();
  }

  /** Saves the vote record, and reports whether it is on disk. */
  save(state: VotingState): boolean {
    return this.#save(state, this.lastCheckpoint);
  }

  /**
   * Returns the key if the vote record has all earlier votes of this member and no contradicting final block is known
   * (conditions 3 and 4 of the class comment).
   */
  #usableKey({ contradiction }: VotingState): OwnKey | undefined {
    const { key, rebuild } = this.#options;
    return rebuild.isComplete && contradiction === undefined ? key : undefined;
  }

  /** Saves the record, which establishes conditions 1 and 2 of the class comment. */
  #save(state: VotingState, signed: SignedCheckpoint | undefined): boolean {
    const { keeper, network, rebuild, versionId, zero } = this.#options;
    return keeper.save({
      ...state,
      genesis: versionId,
      network,
      signed,
      isRecovering: rebuild.hasGap,
      zero: rebuild.isComplete || isPinned(keeper.record) ? zero : undefined,
    });
  }

  #signEntryIfOpen(text: string, state: VotingState): KeyAndSignature | undefined {
    return this.#usableKey(state) !== undefined && this.save(state) ? this.#signEntry(text) : undefined;
  }

  #signEntry(text: string): KeyAndSignature | undefined {
    return this.#sign(bytesToSign(Buffer.from(text), signatureNamespace(this.#options.network)));
  }

  #sign(bytes: Uint8Array): KeyAndSignature | undefined {
    const { key } = this.#options;
    return key && { publicKey: key.publicKey, signature: key.sign(bytes) };
  }
}
