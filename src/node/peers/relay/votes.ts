import { Buffer } from 'node:buffer';
import { isSignedBy } from '../../../consensus/ed25519.js';
import {
  answerBytes,
  decodeListStatus,
  encodeListStatus,
  isGenuine,
  type SignedVote,
} from '../../../consensus/vote.js';
import { hashToBytes } from '../../../consensus/codec.js';
import { readCheckpoint } from '../../../consensus/proofs/checkpoint.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { SignedLog } from '../../log/signed-log.js';
import type { Random } from '../../common/random.js';
import type { EventSource } from '../../common/event-hub.js';
import type { MemberParts } from '../../members/assemble-members.js';
import type { MembersEventMap } from '../../members/members.events.js';
import type { MemberAnswer, Vote } from '../generated/minichain/v1/peer.js';
import { costOf } from '../link/budget.js';
import { WireError, type BodyOf } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import { checkCount, decodeHash } from '../link/wire.js';

/** For each member: its last vote of each kind, and its votes in two certificates. */
const VOTES_PER_MEMBER = 4;
/** Checking and relaying a vote costs as much as this many entries. So does a response. */
const COST = costOf(0, 16);
/** Requests whose responses are still accepted. */
const MAX_OPEN_REQUESTS = 8;
/** Cosignatures in one message. They are all checked in one event-loop iteration. */
const MAX_SIGNATURES = 200;
const MAX_NOTE_CHARS = 32_768;

export interface VoteGossipDeps {
  readonly members: MemberParts;
  readonly events: EventSource<MembersEventMap>;
  readonly signedLog: SignedLog;
  readonly genesis: string;
  readonly random: Random;
  readonly peers: () => Iterable<Peer>;
  /** The peer has blocks that the members follow, and this node lacks. */
  readonly considerSync: (peer: Peer) => void;
}

/** Carries the votes of members, and their signatures of the log, between the nodes that know them. */
export class VoteGossip {
  readonly #deps: VoteGossipDeps;
  readonly #nonces: bigint[] = [];
  #unsubscribe: (() => void)[] = [];

  constructor(deps: VoteGossipDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { events } = this.#deps;
    this.#deps.signedLog.onSigned = (note) => this.#relay([], [note]);
    this.#unsubscribe = [
      events.on('votes', (votes) => this.#relay(votes, [])),
      events.on('overdue', () => this.#request(this.#partners())),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
  }

  /** Both sides of a new session send the votes that they know, and request the other side's. */
  connected(peer: Peer): void {
    if (peer.supports('finality')) this.#request([peer]);
  }

  /** @throws WireError for what no honest node sends. */
  receive(peer: Peer, message: BodyOf<'votes'>): void {
    const { members, considerSync } = this.#deps;
    checkCount(message.votes.length, this.#maxVotes, 'votes');
    checkCount(message.checkpoints.length, MAX_SIGNATURES, 'checkpoints');
    const votes = message.votes.flatMap((vote) => this.#read(peer, vote) ?? []);
    const unseen = members.voting.take(votes);
    const notes = this.#takeSignatures(peer, message.checkpoints);
    if (unseen.length + notes.length > 0) this.#relay(unseen, notes, peer);
    if (message.answer !== undefined) this.#takeResponse(message.answer, message.votes);
    if (members.voting.missingBlock !== undefined) considerSync(peer);
    if (message.asks === 0n) return;
    const value = this.#respond(message.asks);
    peer.budget.charge(COST * (1 + value.checkpoints.length));
    peer.session.notify({ $case: 'votes', value });
  }

  /** @returns undefined for a vote by an unknown key. @throws WireError */
  #read(peer: Peer, { key, commit, round, source, hash, signature }: Vote): SignedVote | undefined {
    const { genesis, members } = this.#deps;
    if (key.length !== 32 || signature.length !== 64)
      throw new WireError('malformed-message', 'a vote without its key');
    const keyText = Buffer.from(key).toString('hex');
    const member = members.voters.nameOf(keyText);
    if (member === undefined) return undefined;
    const vote: SignedVote = {
      member,
      kind: commit ? 'commit' : 'prepare',
      round,
      source,
      hash: decodeHash(hash),
      key: keyText,
      signature: Buffer.from(signature).toString('hex'),
    };
    if (members.voting.isKnown(vote)) return vote;
    peer.budget.charge(COST);
    if (isGenuine(vote, genesis)) return vote;
    throw new WireError('wrong-proof', `a vote that ${member} has not signed`);
  }

  /** @returns the new ones. @throws WireError */
  #takeSignatures(peer: Peer, notes: readonly string[]): string[] {
    let count = 0;
    return notes.flatMap((note) => {
      try {
        const checkpoint = readCheckpoint(note.slice(0, MAX_NOTE_CHARS));
        checkCount((count += checkpoint.signatures.length), MAX_SIGNATURES, 'signatures');
        peer.budget.charge(COST * checkpoint.signatures.length);
        return this.#deps.signedLog.take(checkpoint) ?? [];
      } catch (error) {
        throw error instanceof ProofError ? new WireError('malformed-message', 'a damaged checkpoint') : error;
      }
    });
  }

  /** A peer may know one member more during a change of the list, and adds evidence after a contradiction. */
  get #maxVotes(): number {
    return VOTES_PER_MEMBER * (this.#deps.members.voters.names.length + 1) * 2;
  }

  get #view(): Vote[] {
    const distinct = new Map(this.#deps.members.voting.view.map((vote) => [vote.signature, vote]));
    return [...distinct.values()].slice(0, this.#maxVotes).map(encode);
  }

  #partners(): Peer[] {
    return [...this.#deps.peers()].filter((peer) => peer.supports('finality'));
  }

  #relay(votes: readonly SignedVote[], checkpoints: string[], from?: Peer): void {
    const value = { votes: votes.map(encode), checkpoints, asks: 0n, answer: undefined };
    for (const peer of this.#partners()) if (peer !== from) peer.session.notify({ $case: 'votes', value });
  }

  #request(peers: readonly Peer[]): void {
    const asks = Buffer.from(this.#deps.random.bytes(8)).readBigUInt64LE() | 1n;
    this.#nonces.push(asks);
    if (this.#nonces.length > MAX_OPEN_REQUESTS) this.#nonces.shift();
    const value = { votes: this.#view, checkpoints: [], asks, answer: undefined };
    for (const peer of peers) peer.session.notify({ $case: 'votes', value });
  }

  #respond(asked: bigint): BodyOf<'votes'> {
    const { members, signedLog } = this.#deps;
    const votes = this.#view;
    const own = { votes, checkpoints: signedLog.view, asks: 0n };
    const list = encodeListStatus(members.rollCall.ownStatus);
    const signed = members.gate.signResponse(asked, list, signaturesOf(votes));
    return { ...own, answer: signed && { asked, list, ...signed } };
  }

  /** @param votes that came with the answer. */
  #takeResponse({ asked, key, list, signature }: MemberAnswer, votes: readonly Vote[]): void {
    const { genesis, members } = this.#deps;
    if (!this.#nonces.includes(asked) || key.length !== 32 || signature.length !== 64) return;
    const member = members.voters.voterOf(Buffer.from(key).toString('hex'));
    const status = decodeListStatus(list);
    if (member === undefined || status === undefined) return;
    if (!isSignedBy(answerBytes(genesis, asked, list, signaturesOf(votes)), key, signature)) return;
    members.rollCall.noteResponse(member, status);
    members.voting.noteResponse(member);
  }
}

function encode({ key, kind, round, source, hash, signature }: SignedVote): Vote {
  return {
    key: Buffer.from(key, 'hex'),
    commit: kind === 'commit',
    round,
    source,
    hash: hashToBytes(hash),
    signature: Buffer.from(signature, 'hex'),
  };
}

const signaturesOf = (votes: readonly Vote[]): Uint8Array[] => votes.map(({ signature }) => signature);
