import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import type { LimitedLine, LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { READABLE_DETAILS } from '../../../base/common/logging/readable-log.js';
import { KEY_IN_USE, SAME_NODE, reasonForLog } from './newcomer-checks.js';
import { describeBan, summariseBan, termsOf } from '../defence/ban-texts.js';
import type { Ban } from '../defence/scoring.js';
import type { Peer, PeerIdentity } from '../peer.js';
import { DUPLICATE_SESSION, isBan, type Farewell } from '../protocol/farewell.js';
import { limitOf } from '../protocol/peer-limits.js';
import { MAX_REASON_CHARS, cutText } from '../protocol/peer-text.js';
import type { Session } from '../sessions/session.js';

export const SHUTTING_DOWN = 'shutting down';
/** Reasons for closing a session that need no attention from the operator. */
export const BENIGN_REASONS: ReadonlySet<string> = new Set([DUPLICATE_SESSION, SAME_NODE, SHUTTING_DOWN]);

export const BANNED_BY_PEER = { level: 'warn', kind: 'bans of this node' } as const;

/**
 * Minimum interval before the same message is logged again. It is needed because a refused node redials every few
 * seconds for as long as the cause persists.
 */
const REMIND_MS = 60 * 60_000;
const MAX_REMEMBERED = 1_000;
/** Matches up to 70 characters of a long text. It ends after a comma if it can, and otherwise after a word. */
const TERMINAL_LINE = /\S.{0,69}(?:,(?= )|$)|\S.{0,69}(?= )|\S+/g;

/**
 * Logs why sessions were refused. Each combination of address and reason is logged once an hour. Repeats within the
 * hour appear only at debug level.
 */
export class HandshakeLog {
  readonly #loggedAtMs = new BoundedMap<string, number>(MAX_REMEMBERED);

  constructor(
    private readonly log: Logger,
    private readonly logLimiter: LogLimiter,
    private readonly clock: Clock,
    private readonly ownNodeId: string,
  ) {}

  /** Logs that we rejected the peer's Hello, or that the connection failed before it. */
  notAccepted({ remoteHost }: Session, dialled: string | undefined, text: string): void {
    const address = dialled ?? remoteHost;
    const reason = cutText(text, MAX_REASON_CHARS);
    const line = { level: 'warn', kind: 'Hellos that were not accepted', host: remoteHost } as const;
    this.#write(line, { address, reason }, `Peer at ${address} not accepted: ${reason}`);
  }

  refusedBy({ remoteHost }: Session, dialled: string | undefined, farewell: Farewell): void {
    const { reason, detail } = farewell;
    const address = dialled ?? remoteHost;
    const level = reason === KEY_IN_USE ? 'warn' : 'info';
    const refusal = `Peer at ${address} refused us: ${reasonForLog(reason, this.ownNodeId)}`;
    const facts = { address, reason, detail, [READABLE_DETAILS]: [] };
    if (isBan(farewell)) {
      // A bad block gets its sender banned by every peer at once, and their terms need to be shown only once.
      const areTermsNew = detail !== undefined && !this.#wasLogged(refusal) && this.#takeTurn(detail);
      const terms = areTermsNew ? (detail.match(TERMINAL_LINE) ?? []) : [];
      return this.#write({ ...BANNED_BY_PEER, host: remoteHost }, { ...facts, [READABLE_DETAILS]: terms }, refusal);
    }
    const message = detail ? `${refusal} (${detail})` : refusal;
    // A node that dialled us, and then found its own slots taken, has refused nothing that we asked for.
    const isWithdrawn = dialled === undefined && limitOf(reason) !== undefined;
    if (BENIGN_REASONS.has(reason) || isWithdrawn) this.log.debug(facts, message);
    else this.#write({ level, kind: 'refusals of this node', host: remoteHost }, facts, message, refusal);
  }

  refusedBanned(host: string, ban: Ban): void {
    const line = { level: 'info', kind: 'banned peers that return', host } as const;
    this.#write(line, { host, terms: termsOf(ban) }, `Peer refused: ${summariseBan(ban)}`, describeBan(ban));
  }

  /**
   * Logs that two processes use the same key.
   * @param other the connected peer that has the key, or undefined if it is this node's key.
   */
  keyInUse({ remoteHost }: Session, { key, nodeId, address }: PeerIdentity, other: Peer | undefined): void {
    const location = address ?? remoteHost;
    const advice = 'Was a data directory copied? Stop one of the two, delete its node.key and start it again';
    const message =
      other === undefined
        ? `Another process uses the key of this node, as ${nodeId} at ${location}. ${advice}`
        : `Two processes use the key of ${other.nodeId}: at ${other.displayAddress} and at ${location}. ${advice}`;
    const line = { level: 'warn', kind: 'node keys that are used twice', host: remoteHost } as const;
    this.#write(line, { key, address: location, other: other?.displayAddress }, message);
  }

  /** @param repeatKey lines with the same key count as repeats. */
  #write(line: LimitedLine, facts: object, message: string, repeatKey = message): void {
    if (this.#takeTurn(repeatKey)) this.logLimiter.write(line, facts, message);
    else this.log.debug(facts, message);
  }

  /** Reports whether `text` is due to be logged, and if so counts it as logged. */
  #takeTurn(text: string): boolean {
    if (this.#wasLogged(text)) return false;
    this.#loggedAtMs.set(text, this.clock.monotonicMs());
    return true;
  }

  #wasLogged(text: string): boolean {
    return this.clock.monotonicMs() - (this.#loggedAtMs.get(text) ?? -Infinity) < REMIND_MS;
  }
}
