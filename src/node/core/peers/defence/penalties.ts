import type { LogLimiter } from '../../../base/common/log-limiter.js';
import type { RuleError } from '../../../../consensus/rule-error.js';
import type { RareDecision } from './allowances.js';
import { MESSAGES, WireError, type Body, type MessageKind } from '../protocol/messages.js';
import type { Peer } from '../peer.js';
import { PENALTIES } from '../protocol/penalty-points.js';
import type { Penalty } from '../peers.events.js';
import { subjectOf, type Scoring } from './scoring.js';
import type { Session } from '../sessions/session.js';

/**
 * A repeated block announcement counts against the peer's `RARE_MESSAGES` limit, as one message per this many bytes.
 */
const REPEAT_BYTES = 64 * 1024;

export interface PenaltyMeter {
  penalised(code: string, banned: boolean): void;
  /** Counts a message that was ignored because it exceeded the peer's limits. */
  dropped(kind: MessageKind): void;
}

export interface PenaltiesDeps {
  readonly scoring: Scoring;
  readonly lines: LogLimiter;
  readonly meter: PenaltyMeter;
  readonly penalised: (penalty: Penalty) => void;
}

/** Turns misbehaviour into scores, and ends the sessions of peers that are banned or send too much. */
export class Penalties {
  readonly #scoring: Scoring;
  readonly #logLimiter: LogLimiter;
  readonly #meter: PenaltyMeter;
  readonly #penalised: PenaltiesDeps['penalised'];

  constructor({ scoring, lines, meter, penalised }: PenaltiesDeps) {
    this.#penalised = penalised;
    this.#scoring = scoring;
    this.#logLimiter = lines;
    this.#meter = meter;
  }

  /** Penalises the peer for breaking a rule, and ends the session if that results in a ban. */
  blame(peer: Peer, error: RuleError | WireError): void {
    this.penalise(peer.session, peer, error);
  }

  /**
   * Like `blame`, but also works during the handshake, while `peer` is still undefined. During the handshake, any
   * broken rule ends the session.
   */
  penalise(session: Session, peer: Peer | undefined, { code, message }: RuleError | WireError): void {
    // Some rules carry no penalty, because the fault may lie with our own clock or our own pinned blocks. Nothing is
    // logged here; the code that checks those rules reports the mismatch.
    if (PENALTIES[code] === 0) return;
    const banned = this.#scoring.penalise(peer?.key, session.remoteHost, code);
    this.#meter.penalised(code, banned);
    const host = session.remoteHost;
    const facts = { peer: peer?.nodeId, host, code, detail: message, banned };
    const line = { level: 'warn', kind: banned ? 'banned peers' : 'misbehaving peers', host } as const;
    this.#logLimiter.write(line, facts, `Peer ${peer?.nodeId ?? host} misbehaved: ${code}`);
    if (peer !== undefined) {
      const { key, nodeId } = peer;
      this.#penalised({
        key,
        nodeId,
        code,
        points: PENALTIES[code],
        banned: banned ? subjectOf(key, host) : undefined,
      });
    }
    if (banned || peer === undefined) session.close(banned ? `banned: ${code}` : code);
  }

  /** Charges the peer for an unsolicited message. Returns false if the message must be ignored. */
  mayHandle(peer: Peer, body: Body | undefined, bytes: number): boolean {
    peer.budget.received(bytes);
    const isRare = body === undefined || MESSAGES[body.$case].isRare === true;
    return !isRare || this.#enforce(peer, peer.allowances.countRare(), body?.$case ?? 'unknown');
  }

  /** Counts a block that the peer announces again. Returns false if the announcement must be ignored. */
  mayRepeat(peer: Peer, bytes: number): boolean {
    return this.#enforce(peer, peer.allowances.countRare(Math.ceil(bytes / REPEAT_BYTES)), 'newBlock');
  }

  #enforce(peer: Peer, decision: RareDecision, kind: MessageKind): boolean {
    if (decision === 'pass') return true;
    this.#meter.dropped(kind);
    if (decision === 'blame') this.blame(peer, new WireError('too-many-messages', `too many messages: ${kind}`));
    else if (decision === 'flood') peer.session.close(`flood of ${kind}`);
    return false;
  }
}
