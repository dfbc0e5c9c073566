import type { Hash } from '../../consensus/codec.js';
import type { OwnKey } from '../../consensus/private-key.js';
import { cosign } from '../../consensus/proofs/checkpoint.js';
import { answerBytes, signVote, type SignedVote } from '../../consensus/vote.js';
import type { Vote } from '../../consensus/finality.js';
import type { RecordKeeper } from './record-keeper.js';
import type { Recovery } from './recovery.js';
import type { KeptVotes } from './vote-file.js';

/** The part of the record that voting decides. */
export type VotingState = Omit<KeptVotes, 'genesis' | 'signed' | 'saves'>;
export type SignedCheckpoint = NonNullable<KeptVotes['signed']>;

export interface OwnMember {
  readonly name: string;
  readonly key: OwnKey;
}

/** What the gate needs of voting. */
export interface VoteSource {
  state(): VotingState;
  /** Casts the votes that are due, and counts them. `undo` returns to the state before. */
  cast(sign: (vote: Vote) => SignedVote): { readonly votes: readonly SignedVote[]; readonly undo: () => void };
}

export interface SigningGateOptions {
  /** Undefined on a node that only follows. */
  readonly member: OwnMember | undefined;
  readonly genesis: Hash;
  readonly keeper: RecordKeeper;
  readonly lastCheckpoint: SignedCheckpoint | undefined;
  readonly recovery: Recovery;
}

/**
 * Owns the member's key. A new vote or cosignature comes out of this class only if:
 * 1. its block is synced to disk;
 * 2. the record that contains it is synced to disk;
 * 3. the record has all earlier votes of this member;
 * 4. no contradicting final block is known.
 */
export class SigningGate {
  readonly #options: SigningGateOptions;
  #lastCheckpoint: SignedCheckpoint | undefined;

  constructor(options: SigningGateOptions) {
    this.#options = options;
    this.#lastCheckpoint = options.lastCheckpoint;
  }

  /** The name of this node's member. */
  get member(): string | undefined {
    return this.#options.member?.name;
  }

  get lastCheckpoint(): SignedCheckpoint | undefined {
    return this.#lastCheckpoint;
  }

  /** Why the last save failed; undefined if it succeeded. */
  get diskFailure(): string | undefined {
    return this.#options.keeper.failure;
  }

  get isLastSaveComplete(): boolean {
    return this.#options.keeper.isLastSaveComplete;
  }

  /** @param key 64 hex digits. */
  isOwnKey(key: string): boolean {
    const { member } = this.#options;
    return member !== undefined && key === Buffer.from(member.key.publicKey).toString('hex');
  }

  /** @returns the new votes. Those that could not be saved are undone, so no response or certificate contains them. */
  vote(source: VoteSource): readonly SignedVote[] {
    const member = this.#signer(source.state());
    if (member === undefined) return [];
    const { votes, undo } = source.cast((vote) => signVote(vote, member.key, this.#options.genesis));
    if (votes.length === 0 || this.save(source.state())) return votes;
    undo();
    return [];
  }

  /** @returns the signature line; undefined if the member may not sign now. */
  cosign(checkpoint: SignedCheckpoint, state: VotingState, timeSeconds: number): string | undefined {
    const member = this.#signer(state);
    if (member === undefined || !this.#save(state, checkpoint)) return undefined;
    this.#lastCheckpoint = checkpoint;
    return cosign(checkpoint.text, member.name, member.key, timeSeconds);
  }

  /** A response is exempt from the conditions. Otherwise two recovering members would wait for each other. */
  signResponse(nonce: bigint, list: Uint8Array, votes: readonly Uint8Array[]): SignedResponse | undefined {
    const { member, genesis } = this.#options;
    if (member === undefined) return undefined;
    const signature = member.key.sign(answerBytes(genesis, nonce, list, votes));
    return { key: Buffer.from(member.key.publicKey), signature: Buffer.from(signature) };
  }

  /** @returns whether the record is on disk. */
  save(state: VotingState): boolean {
    return this.#save(state, this.#lastCheckpoint);
  }

  /** Conditions 3 and 4. */
  #signer({ contradiction }: VotingState): OwnMember | undefined {
    const { member, recovery } = this.#options;
    return recovery.isComplete && contradiction === undefined ? member : undefined;
  }

  /** Conditions 1 and 2. */
  #save(state: VotingState, signed: SignedCheckpoint | undefined): boolean {
    const { genesis, keeper, recovery } = this.#options;
    // A record without own votes makes the member continue its recovery after a restart.
    return keeper.save({ ...state, own: recovery.hasGap ? [] : state.own, genesis, signed });
  }
}

interface SignedResponse {
  readonly key: Buffer;
  readonly signature: Buffer;
}
