import type { Hash } from '../../consensus/codec.js';
import type { Vote } from '../../consensus/finality.js';
import type { OwnKey } from '../../consensus/private-key.js';
import { cosign } from '../../consensus/proofs/checkpoint.js';
import { answerBytes, signVote, type SignedVote } from '../../consensus/vote.js';
import type { Recovery } from './recovery.js';
import type { KeptVotes, VoteFile } from './vote-file.js';

/** The part of the record that voting decides. */
export type VotingState = Omit<KeptVotes, 'genesis' | 'signed'>;
export type SignedCheckpoint = NonNullable<KeptVotes['signed']>;

export interface OwnMember {
  readonly name: string;
  readonly key: OwnKey;
}

export interface SigningGateOptions {
  /** Undefined on a node that only follows. */
  readonly member: OwnMember | undefined;
  readonly genesis: Hash;
  /** Undefined on a follower without a data directory. */
  readonly file: VoteFile | undefined;
  readonly lastCheckpoint: SignedCheckpoint | undefined;
  readonly recovery: Recovery;
}

/** Owns the member's key and the record of what the key has signed. */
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

  get isOpen(): boolean {
    return this.#options.recovery.isComplete;
  }

  get lastCheckpoint(): SignedCheckpoint | undefined {
    return this.#lastCheckpoint;
  }

  /** @param key 64 hex digits. */
  isOwnKey(key: string): boolean {
    return (
      this.#options.member !== undefined && key === Buffer.from(this.#options.member.key.publicKey).toString('hex')
    );
  }

  /** For `Finality`. The vote must be saved before it leaves the node. */
  get voter(): { readonly name: string; readonly sign: (vote: Vote) => SignedVote } | undefined {
    const { member, genesis } = this.#options;
    return member && { name: member.name, sign: (vote) => signVote(vote, member.key, genesis) };
  }

  /** Saves the checkpoint and then signs it, so that a crash cannot lead to a contradicting signature. */
  cosign(checkpoint: SignedCheckpoint, state: VotingState, timeSeconds: number): string | undefined {
    const { member } = this.#options;
    if (member === undefined || !this.isOpen) return undefined;
    this.#lastCheckpoint = checkpoint;
    this.save(state);
    return cosign(checkpoint.text, member.name, member.key, timeSeconds);
  }

  /** Signs a response to a peer. This needs no record, because a response commits the member to nothing. */
  signResponse(nonce: bigint, list: Uint8Array, votes: readonly Uint8Array[]): SignedResponse | undefined {
    const { member, genesis } = this.#options;
    if (member === undefined) return undefined;
    const signature = member.key.sign(answerBytes(genesis, nonce, list, votes));
    return { key: Buffer.from(member.key.publicKey), signature: Buffer.from(signature) };
  }

  /** Returns once the record is on disk. */
  save(state: VotingState): void {
    const { file, genesis, recovery } = this.#options;
    // A record without own votes makes the member continue its recovery after a restart.
    file?.save({ ...state, own: recovery.hasGap ? [] : state.own, genesis, signed: this.#lastCheckpoint });
  }
}

interface SignedResponse {
  readonly key: Buffer;
  readonly signature: Buffer;
}
