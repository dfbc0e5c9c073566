import { Buffer } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import { isSignedBy } from '../../../../consensus/ed25519.js';
import { readCheckpoint } from '../../../consensus/proofs/log/checkpoint.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { versionText } from '../../../consensus/membership/version.js';
import {
  responseBytes,
  decodeListStatus,
  encodeListStatus,
  isGenuine,
  type SignedVote,
} from '../../../consensus/membership/vote.js';
import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { EventSource } from '../../../../node/base/common/event-hub.js';
import type { Random } from '../../../../node/base/common/random.js';
import { RateLimiter } from '../../../../node/base/common/limits/token-bucket.js';
import type { SignedLog } from '../log/signed-log.js';
import type { MembersEventMap } from '../members.events.js';
import type { Membership } from '../membership/membership.js';
import type { MemberAnswer, Vote } from '../../../../node/core/peers/generated/minichain/v1/members.js';
import { costOf } from '../../../../node/core/peers/defence/budget.js';
import { WireError, type BodyOf } from '../../../../node/core/peers/protocol/messages.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import type { ExtensionHost } from '../../../../node/core/peers/extension/peer-extension.js';
import { checkCount } from '../../../../node/core/peers/protocol/wire.js';
import type { Links } from './links.js';
import {
  SIGNATURE_COST,
  decodeSigned,
  decodeVersionId,
  decodeVote,
  encodeSigned,
  encodeVersionId,
  encodeVote,
  hexOf,
} from './vote-codec.js';

type VersionExchange = Pick<
  Membership,
  'acceptOffer' | 'acceptResponse' | 'commitsThatEnded' | 'endorse' | 'version' | 'versions'
>;
type Message = BodyOf<'votes'>;

/**
 * For each member, a node keeps up to four votes: the last prepare, the last commit, and the member's votes in two
 * certificates.
 */
const VOTES_PER_MEMBER = 4;
/** Number of recent requests whose responses are still accepted. */
const MAX_OPEN_REQUESTS = 64;
/** Maximum number of cosignatures or endorsements in one message. All are checked in one event-loop iteration. */
const MAX_SIGNATURES = 200;
/**
 * Size of the cache of verified votes. The cache avoids verifying a vote twice when a relayed copy arrives late, after
 * the same member's next vote has replaced the original.
 */
const MAX_CHECKED_VOTES = 1_000;
/**
 * How many votes of one member for distant rounds are relayed. A faulty member can sign any number of them, and would
 * otherwise use up this node's budget at other peers.
 */
const DISTANT_VOTES_PER_SECOND = 10;
const MAX_NOTE_CHARS = 32_768;
/**
 * Limit on the combined text of all member-list versions in one message: about 2,000 versions with five members each.
 */
const MAX_VERSIONS_CHARS = 1_500_000;

export interface VoteGossipDeps extends Pick<ExtensionHost, 'considerSync' | 'peers'> {
  readonly clock: Clock;
  readonly links: Links;
  readonly membership: VersionExchange & Pick<Membership, 'file' | 'gate' | 'ownState' | 'voters' | 'voting' | 'zero'>;
  readonly events: EventSource<MembersEventMap>;
  readonly signedLog: SignedLog;
  readonly genesis: string;
  readonly random: Random;
}

/** Exchanges the members' votes, their signatures of the log, and versions of the member list with other nodes. */
export class VoteGossip {
  readonly #deps: VoteGossipDeps;
  readonly #nonces: bigint[] = [];
  /** For each peer, the id of the unknown member-list version about which we have already sent that peer a request. */
  readonly #requestedFor = new WeakMap<Peer, string>();
  /** Verified votes, keyed by version id and signature. */
  readonly #checked = new BoundedMap<string, SignedVote>(MAX_CHECKED_VOTES);
  readonly #distantVotes = new RateLimiter(DISTANT_VOTES_PER_SECOND);
  #unsubscribe: (() => void)[] = [];

  constructor(deps: VoteGossipDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { events, membership, peers, signedLog } = this.#deps;
    signedLog.onSigned = (note) => this.#sendAll(peers(), { ...this.#emptyMessage, checkpoints: [note] });
    this.#unsubscribe = [
      // A sole member can make many blocks final in one step, but peers need only its latest votes.
      events.on('votes', (votes) =>
        this.#sendAll(peers(), this.#messageOf(membership.version.id, votes.slice(-this.#maxVotes))),
      ),
      events.on('overdue', () => this.request(peers())),
      events.on('version', ({ after }) => {
        const commits = membership.commitsThatEnded(after);
        if (commits.length > 0) this.#sendAll(peers(), this.#messageOf(after, commits));
        // Peers that entered the version earlier may not ask again while blocks become final. They need this member's
        // endorsement, to pass it to new nodes while the member is down.
        this.request(peers(), membership.endorse().map(encodeSigned));
      }),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
  }

  /** Both sides of a new session send the votes that they know, and request the other side's. */
  connected(peer: Peer): void {
    this.request([peer]);
  }

  /** @throws WireError if the message contains something that an honest node never sends. */
  receive(peer: Peer, message: Message): void {
    const { considerSync, genesis, links, membership } = this.#deps;
    if (!peer.supports('finality')) return;
    const versionId = decodeVersionId(message.version, genesis);
    this.#acceptOffer(peer, versionId, message);
    const unseen = versionId === membership.version.id ? this.#acceptVotes(peer, message.votes) : [];
    const checkpoints = this.#acceptSignatures(peer, message.checkpoints);
    if (unseen.length + checkpoints.length > 0) {
      this.#sendAll(links.beyond(peer), { ...this.#messageOf(versionId, unseen), checkpoints });
    }
    if (message.answer !== undefined) this.#acceptResponse(peer, message.answer, versionId, message.votes);
    if (membership.voting.missingBlock !== undefined) considerSync(peer);
    if (message.asks !== 0n) this.#respond(peer, versionId, message.asks);
    // A peer that uses a member-list version unknown to us may be ahead of us, so send it a request, once per version.
    // If it is ahead, its response contains the commit votes that ended our current version.
    const isUnknown = !membership.versions.some(({ id }) => id === versionId);
    if (!isUnknown || this.#requestedFor.get(peer) === versionId) return;
    this.#requestedFor.set(peer, versionId);
    peer.budget.charge(SIGNATURE_COST);
    this.request([peer]);
  }

  #acceptOffer(peer: Peer, versionId: string, { endorsements, history }: Message): void {
    if (endorsements.length === 0) return;
    checkCount(endorsements.length, MAX_SIGNATURES, 'endorsements');
    checkCount(charsOf(history), MAX_VERSIONS_CHARS, 'characters of the member list');
    peer.budget.charge(SIGNATURE_COST * history.length);
    this.#deps.membership.acceptOffer(versionId, history, endorsements.map(decodeSigned), () =>
      peer.budget.charge(SIGNATURE_COST),
    );
  }

  /**
   * Returns the new votes that should be relayed.
   * @throws WireError
   */
  #acceptVotes(peer: Peer, votes: readonly Vote[]): readonly SignedVote[] {
    const { clock, membership } = this.#deps;
    if (membership.zero?.needsConfirmation) return [];
    // While we are on version 0 of the member list, an honest peer may have a longer list and hence more votes than we
    // allow. Ignore such a message instead of penalising the peer.
    const isExcess = membership.version.number === 0 && votes.length > this.#maxVotes;
    if (isExcess) return [];
    checkCount(votes.length, this.#maxVotes, 'votes');
    const { voting } = membership;
    const unseen = voting.accept(votes.flatMap((vote) => this.#check(peer, vote) ?? []));
    // Refund only votes up to one round past the last certified round. A member can sign any number of votes for later
    // rounds, so refunding those would let it flood us for free.
    const isNear = ({ round }: SignedVote): boolean => round <= voting.certifiedRound + 1;
    peer.budget.refund(SIGNATURE_COST * unseen.filter(isNear).length);
    return unseen.filter((vote) => isNear(vote) || this.#distantVotes.take(vote.member, clock.monotonicMs()) === 0);
  }

  /**
   * Verifies a vote. Returns undefined if its key is unknown.
   * @throws WireError
   */
  #check(peer: Peer, encoded: Vote): SignedVote | undefined {
    const { version, voters, voting } = this.#deps.membership;
    const decoded = decodeVote(encoded);
    const member = voters.nameOf(decoded.key);
    if (member === undefined) return undefined;
    const vote = { member, ...decoded };
    const id = version.id + vote.signature;
    if (voting.isKnown(vote) || isDeepStrictEqual(this.#checked.get(id), vote)) return vote;
    peer.budget.charge(SIGNATURE_COST);
    if (!isGenuine(vote, version.id)) throw new WireError('wrong-proof', `a vote that ${member} has not signed`);
    this.#checked.set(id, vote);
    return vote;
  }

  /**
   * Returns the checkpoints that contain new cosignatures.
   * @throws WireError
   */
  #acceptSignatures(peer: Peer, notes: readonly string[]): string[] {
    checkCount(notes.length, MAX_SIGNATURES, 'checkpoints');
    let count = 0;
    return notes.flatMap((note) => {
      try {
        const checkpoint = readCheckpoint(note.slice(0, MAX_NOTE_CHARS));
        checkCount((count += checkpoint.signatures.length), MAX_SIGNATURES, 'signatures');
        peer.budget.charge(costOf(0, 1 + checkpoint.signatures.length));
        return this.#deps.signedLog.accept(checkpoint, () => peer.budget.charge(SIGNATURE_COST)) ?? [];
      } catch (error) {
        throw error instanceof ProofError ? new WireError('malformed-message', 'a malformed checkpoint') : error;
      }
    });
  }

  /**
   * @param votes the votes in the same message as the response.
   * @throws WireError
   */
  #acceptResponse(peer: Peer, answer: MemberAnswer, versionId: string, votes: readonly Vote[]): void {
    const { genesis, membership } = this.#deps;
    const { asked, key, list, signature } = answer;
    const status = decodeListStatus(list);
    if (!this.#nonces.includes(asked) || status === undefined || key.length !== 32 || signature.length !== 64) return;
    if (membership.voters.voterOf(hexOf(key)) === undefined) return;
    peer.budget.charge(SIGNATURE_COST);
    if (!isSignedBy(responseBytes(genesis, asked, list, signaturesOf(votes)), key, signature)) {
      throw new WireError('wrong-proof', 'a response that its member has not signed');
    }
    membership.acceptResponse({
      ...status,
      key: hexOf(key),
      versionId,
      fileFingerprint: answer.fileFingerprint || undefined,
    });
  }

  /** Sends the votes that this node knows, and requests those of the peers. */
  request(peers: Iterable<Peer>, endorsements: Message['endorsements'] = []): void {
    const asks = Buffer.from(this.#deps.random.bytes(8)).readBigUInt64LE() | 1n;
    this.#nonces.push(asks);
    if (this.#nonces.length > MAX_OPEN_REQUESTS) this.#nonces.shift();
    this.#sendAll(peers, { ...this.#messageOf(this.#deps.membership.version.id, this.#view), asks, endorsements });
  }

  #respond(peer: Peer, peerVersionId: string, asked: bigint): void {
    const { genesis, membership, signedLog } = this.#deps;
    const { gate } = membership;
    const own = this.#messageOf(membership.version.id, this.#view);
    const list = encodeListStatus(membership.ownState);
    const signed = gate.signResponse(asked, list, signaturesOf(own.votes));
    const response: Message = {
      ...own,
      checkpoints: signedLog.view,
      history: peerVersionId === membership.version.id ? [] : membership.versions.slice(1).map(versionText),
      endorsements: membership.endorse().map(encodeSigned),
      answer: signed && {
        asked,
        list,
        key: Buffer.from(signed.publicKey),
        signature: Buffer.from(signed.signature),
        fileFingerprint: membership.file.fingerprint,
      },
    };
    peer.budget.charge(SIGNATURE_COST * (1 + response.checkpoints.length) + costOf(charsOf(response.history)));
    const commits = membership.commitsThatEnded(peerVersionId);
    const handover = commits.length === 0 ? [] : [this.#messageOf(peerVersionId, commits)];
    // A peer on version 0 of the member list may be a new node, which should adopt the current list rather than start
    // from the founders' list. It therefore gets the response, which contains the current list, before the commits that
    // ended version 0.
    const messages = peerVersionId === genesis ? [response, ...handover] : [...handover, response];
    for (const message of messages) this.#send(peer, message);
  }

  #sendAll(peers: Iterable<Peer>, message: Message): void {
    for (const peer of peers) this.#send(peer, message);
  }

  #send(peer: Peer, value: Message): void {
    if (peer.supports('finality')) peer.session.notify({ $case: 'votes', value });
  }

  get #emptyMessage(): Message {
    return this.#messageOf(this.#deps.membership.version.id, []);
  }

  #messageOf(versionId: string, votes: readonly SignedVote[]): Message {
    const version = encodeVersionId(versionId, this.#deps.genesis);
    return {
      version,
      votes: votes.map(encodeVote),
      checkpoints: [],
      asks: 0n,
      answer: undefined,
      history: [],
      endorsements: [],
    };
  }

  /**
   * Limit on votes per message. The `+ 1` allows for one extra member, because a peer may already know of a new member
   * while version 0 of the member list is being edited. The limit also leaves room for the votes that a peer adds as
   * evidence of a contradiction.
   */
  get #maxVotes(): number {
    return VOTES_PER_MEMBER * (this.#deps.membership.version.members.length + 1) * 2;
  }

  get #view(): SignedVote[] {
    const distinct = new Map(this.#deps.membership.voting.view.map((vote) => [vote.signature, vote]));
    return [...distinct.values()].slice(0, this.#maxVotes);
  }
}

const signaturesOf = (votes: readonly Vote[]): Uint8Array[] => votes.map(({ signature }) => signature);
const charsOf = (texts: readonly string[]): number => texts.reduce((sum, { length }) => sum + length, 0);
