import { Inject, Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import { DEFAULT_MAX_BLOCK_BYTES } from '../../../../consensus/params.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { nowSeconds, type Clock } from '../../../base/common/time/clock.js';
import { TransientFault } from '../../../base/common/transient-fault.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { RateLimiter } from '../../../base/common/limits/token-bucket.js';
import { READABLE_DETAILS, shortHashes } from '../../../base/common/logging/readable-log.js';
import type { Peer } from '../peer.js';
import { PeersEvents } from '../peers.events.js';
import { MESSAGES, WireError, type Body, type MessageKind } from '../protocol/messages.js';
import { PENALTIES, type PenaltyCode } from '../protocol/penalty-points.js';
import { ClockWatch } from '../reports/clock-watch.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { PeersMetrics } from '../reports/peers.metrics.js';
import { failureOf } from '../sessions/failure.js';
import type { Session } from '../sessions/session.js';
import { FAILED_HANDSHAKES, RARE_MESSAGES, type RareDecision } from './allowances.js';
import { announceBan, shortTermsOf, termsOf } from './ban-texts.js';
import { BAN_SCORE, Scoring } from './scoring.js';

/**
 * A repeated block announcement counts against the peer's `RARE_MESSAGES` limit, as one message per this many bytes.
 */
const REPEAT_BYTES = 64 * 1024;
const RARE_LIMIT = `at most ${RARE_MESSAGES.burst} at once and then ${RARE_MESSAGES.perSecond} a second allowed`;
const HANDSHAKE_MISTAKES: ReadonlySet<PenaltyCode> = new Set(['malformed-message', 'unexpected-message']);

/** Turns misbehaviour into scores, and ends the sessions of peers that are banned or send too much. */
@Injectable()
export class Penalties {
  readonly #failedHandshakes = new RateLimiter(FAILED_HANDSHAKES.perSecond, undefined, FAILED_HANDSHAKES.burst);

  constructor(
    private readonly scoring: Scoring,
    private readonly clockWatch: ClockWatch,
    private readonly events: PeersEvents,
    private readonly metrics: PeersMetrics,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
  ) {}

  /**
   * Penalises the peer for breaking a rule, and ends the session if that results in a ban. A block from the future
   * or with an unconfirmed verdict costs nothing, because our own clock or ledger may be wrong.
   */
  blame(peer: Peer, error: RuleError | WireError): void {
    if (!(error instanceof RuleError) || error.effect !== 'for-now') return this.penalise(peer.session, peer, error);
    if (error.code !== 'time-too-new') return;
    const time = Number(error.data['time']);
    this.clockWatch.tooNew(peer, time - nowSeconds(this.clock));
    this.events.emit('futureBlock', time);
  }

  /** Handles a failed exchange for callers that only try again later: blames the peer if it is at fault, or logs. */
  failed(peer: Peer, error: unknown): void {
    const failure = failureOf(error);
    const { nodeId, session } = peer;
    if (failure.of === 'peer') this.blame(peer, failure.error);
    // A TransientFault is logged once at its source.
    else if (failure.of === 'link' || error instanceof TransientFault) {
      const { message } = error as Error;
      this.log.debug({ peer: nodeId, reason: message }, `Exchange with ${nodeId} stopped: ${message}`);
    } else {
      const line = { level: 'error', kind: 'failed exchanges', host: session.remoteHost } as const;
      this.lines.write(line, { err: error, peer: nodeId }, `Exchange with ${nodeId} failed on our side`);
    }
  }

  /**
   * Like `blame`, but also works during the handshake, while `peer` is still undefined. During the handshake, any
   * broken rule ends the session.
   * @param name the node id under which a ban is listed, if the peer has sent one.
   */
  penalise(
    session: Session,
    peer: Peer | undefined,
    { code, message }: RuleError | WireError,
    name = peer?.nodeId,
  ): void {
    // Some rules carry no penalty, because the fault may lie with our own clock or our own pinned blocks. Nothing is
    // logged here; the code that checks those rules reports the mismatch.
    if (PENALTIES[code] === 0) return;
    const host = session.remoteHost;
    const isExcused = peer === undefined && this.#excuse(host, code);
    const banned = !isExcused && this.scoring.penalise(peer?.key, host, code, name);
    const ban = banned ? this.scoring.banOf(peer?.key, host) : undefined;
    this.metrics.penalised(code, banned);
    const facts = { peer: peer?.nodeId, host, code, detail: message, banned };
    const line = { level: 'warn', kind: banned ? 'banned peers' : 'misbehaving peers', host } as const;
    const what = `Peer ${peer?.nodeId ?? host} misbehaved`;
    if (ban === undefined) {
      this.lines.write(line, { ...facts, [READABLE_DETAILS]: [] }, `${what}: ${code} (${shortHashes(message)})`);
    } else {
      const details = [shortHashes(message), shortTermsOf(ban, this.clock.nowMs())];
      const banFacts = { ...facts, terms: termsOf(ban), [READABLE_DETAILS]: details };
      this.lines.write(line, banFacts, `${what} and is banned: ${code}`);
    }
    if (peer !== undefined) {
      const { key, nodeId } = peer;
      this.events.emit('penalised', { key, nodeId, code, points: PENALTIES[code], banned: ban?.subject });
    }
    if (ban !== undefined) session.close(`banned: ${code}`, announceBan(ban, causeOf(code, message, peer)));
    else if (peer === undefined) session.close(code, message);
  }

  /** Counts a mistake in a handshake. Returns true if it costs no points. */
  #excuse(host: string, code: PenaltyCode): boolean {
    return HANDSHAKE_MISTAKES.has(code) && this.#failedHandshakes.take(host, this.clock.monotonicMs()) === 0;
  }

  /** Charges the peer for an unsolicited message. Returns false if the message must be ignored. */
  mayHandle(peer: Peer, body: Body | undefined, bytes: number): boolean {
    peer.budget.received(bytes);
    const isRare = body === undefined || MESSAGES[body.$case].isRare === true;
    return !isRare || this.#enforce(peer, peer.allowances.countRare(), body?.$case ?? 'unknown');
  }

  /** Records an announced block. Returns false if it must be ignored, because the peer repeats itself too often. */
  mayAnnounce(peer: Peer, hash: Hash, bytes = DEFAULT_MAX_BLOCK_BYTES): boolean {
    if (peer.announced.add(hash)) return true;
    return this.#enforce(peer, peer.allowances.countRare(Math.ceil(bytes / REPEAT_BYTES)), 'newBlock');
  }

  #enforce(peer: Peer, decision: RareDecision, kind: MessageKind): boolean {
    if (decision === 'pass') return true;
    this.metrics.dropped(kind);
    if (decision === 'blame')
      this.blame(peer, new WireError('too-many-messages', `too many messages: ${kind}; ${RARE_LIMIT}`));
    else if (decision === 'flood') peer.session.close(`flood of ${kind}`, RARE_LIMIT);
    return false;
  }
}

/** Smaller penalties are not reported to the peer, so the detail says that they have added up. */
function causeOf(code: PenaltyCode, message: string, peer: Peer | undefined): string {
  if (peer === undefined && HANDSHAKE_MISTAKES.has(code)) return `too many failed handshakes; the last: ${message}`;
  const points = PENALTIES[code];
  if (points >= BAN_SCORE) return message;
  return `penalties have added up to ${BAN_SCORE} points; the last ${points} were for: ${message}`;
}
