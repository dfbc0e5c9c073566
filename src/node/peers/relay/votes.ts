import { Buffer } from 'node:buffer';
import { isSignedBy } from '../../../consensus/ed25519.js';
import { answerBytes, isGenuine, type SignedVote } from '../../../consensus/vote.js';
import { hashToBytes } from '../../../consensus/codec.js';
import type { OwnKey } from '../../../consensus/private-key.js';
import { readCheckpoint } from '../../../consensus/proofs/checkpoint.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { LogService } from '../../log/log.service.js';
import type { Random } from '../../common/random.js';
import type { MembersService } from '../../members/members.service.js';
import type { MemberAnswer, Vote } from '../generated/minichain/v1/peer.js';
import { costOf } from '../link/budget.js';
import { WireError, type BodyOf } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import { checkCount, decodeHash } from '../link/wire.js';

/** Of each member: the last vote of each kind, and its part in two certificates. */
const VOTES_PER_MEMBER = 4;
/** To check a vote, and to pass it on, takes as long as so many entries; so does an answer. */
const COST = costOf(0, 16);
/** Questions whose answers may still come. */
const MAX_QUESTIONS = 8;
/** Of the log, in one message: one turn of the event loop checks them. */
const MAX_SIGNATURES = 200;
const MAX_NOTE_CHARS = 32_768;

export interface VoteGossipInit {
  readonly members: MembersService;
  readonly signedLog: LogService;
  readonly genesis: string;
  /** Of this node's member. */
  readonly key: OwnKey | undefined;
  readonly random: Random;
  readonly peers: () => Iterable<Peer>;
  /** The peer has blocks that the members follow, and this node lacks. */
  readonly considerSync: (peer: Peer) => void;
}

/** Carries the votes of members, and their signatures of the log, between the nodes that know them. */
export class VoteGossip {
  readonly #given: VoteGossipInit;
  readonly #asked: bigint[] = [];
  #unsubscribe: (() => void)[] = [];

  constructor(given: VoteGossipInit) {
    this.#given = given;
  }

  start(): void {
    const { events } = this.#given.members;
    this.#given.signedLog.onSigned = (note) => this.#pass([], [note]);
    this.#unsubscribe = [
      events.on('votes', (votes) => this.#pass(votes, [])),
      events.on('overdue', () => this.#ask(this.#partners())),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
  }

  /** Both sides of a new session show what they know, and ask for the same. */
  connected(peer: Peer): void {
    if (this.#given.members.voters !== undefined && peer.supports('finality')) this.#ask([peer]);
  }

  /** @throws WireError for what no honest node sends. */
  receive(peer: Peer, message: BodyOf<'votes'>): void {
    const { members, considerSync } = this.#given;
    if (members.voters === undefined || !peer.supports('finality')) {
      throw new WireError('unexpected-message', 'Votes between nodes that do not both name the feature');
    }
    // After a change of the list, a peer may know one member more.
    checkCount(message.votes.length, VOTES_PER_MEMBER * (members.voters.names.length + 1) * 2, 'votes');
    checkCount(message.checkpoints.length, MAX_SIGNATURES, 'checkpoints');
    const votes = message.votes.flatMap((vote) => this.#read(peer, vote) ?? []);
    const news = members.take(votes);
    const notes = this.#takeSignatures(peer, message.checkpoints);
    if (news.length + notes.length > 0) this.#pass(news, notes, peer);
    if (message.answer !== undefined) this.#hear(message.answer, message.votes);
    if (members.lacksBlocks) considerSync(peer);
    if (message.asks === 0n) return;
    const value = this.#answer(message.asks);
    peer.budget.charge(COST * (1 + value.checkpoints.length));
    peer.session.notify({ $case: 'votes', value });
  }

  /** @returns undefined for a vote of a stranger, or one that is old news. @throws WireError */
  #read(peer: Peer, { key, commit, round, source, hash, signature }: Vote): SignedVote | undefined {
    const { genesis, members } = this.#given;
    if (key.length !== 32 || signature.length !== 64)
      throw new WireError('malformed-message', 'a vote without its key');
    const keyText = Buffer.from(key).toString('hex');
    const member = members.voters!.nameOf(keyText);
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
    if (members.isKnown(vote)) return vote;
    peer.budget.charge(COST);
    if (isGenuine(vote, genesis)) return vote;
    throw new WireError('wrong-proof', `a vote that ${member} has not signed`);
  }

  /** @returns the news. @throws WireError */
  #takeSignatures(peer: Peer, notes: readonly string[]): string[] {
    let count = 0;
    return notes.flatMap((note) => {
      try {
        const checkpoint = readCheckpoint(note.slice(0, MAX_NOTE_CHARS));
        checkCount((count += checkpoint.signatures.length), MAX_SIGNATURES, 'signatures');
        peer.budget.charge(COST * checkpoint.signatures.length);
        return this.#given.signedLog.take(checkpoint) ?? [];
      } catch (error) {
        throw error instanceof ProofError ? new WireError('malformed-message', 'a damaged checkpoint') : error;
      }
    });
  }

  #partners(): Peer[] {
    return [...this.#given.peers()].filter((peer) => peer.supports('finality'));
  }

  #pass(votes: readonly SignedVote[], checkpoints: string[], from?: Peer): void {
    const value = { votes: votes.map(encode), checkpoints, asks: 0n, answer: undefined };
    for (const peer of this.#partners()) if (peer !== from) peer.session.notify({ $case: 'votes', value });
  }

  #ask(peers: readonly Peer[]): void {
    const asks = Buffer.from(this.#given.random.bytes(8)).readBigUInt64LE() | 1n;
    this.#asked.push(asks);
    if (this.#asked.length > MAX_QUESTIONS) this.#asked.shift();
    const value = { votes: this.#given.members.view.map(encode), checkpoints: [], asks, answer: undefined };
    for (const peer of peers) peer.session.notify({ $case: 'votes', value });
  }

  #answer(asked: bigint): BodyOf<'votes'> {
    const { genesis, key, members, signedLog } = this.#given;
    const votes = members.view.map(encode);
    const own = { votes, checkpoints: signedLog.view, asks: 0n };
    if (key === undefined || members.self === undefined) return { ...own, answer: undefined };
    const list = members.rollCall!.shownList;
    const signature = Buffer.from(key.sign(answerBytes(genesis, asked, list, signaturesOf(votes))));
    return { ...own, answer: { asked, key: Buffer.from(key.publicKey), list: Buffer.from(list, 'hex'), signature } };
  }

  /** @param votes that came with the answer. */
  #hear({ asked, key, list, signature }: MemberAnswer, votes: readonly Vote[]): void {
    const { genesis, members } = this.#given;
    if (!this.#asked.includes(asked) || key.length !== 32 || list.length !== 33 || signature.length !== 64) return;
    const member = members.voters!.voterOf(Buffer.from(key).toString('hex'));
    if (member === undefined) return;
    const digest = Buffer.from(list).toString('hex');
    if (isSignedBy(answerBytes(genesis, asked, digest, signaturesOf(votes)), key, signature))
      members.heard(member, digest);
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
