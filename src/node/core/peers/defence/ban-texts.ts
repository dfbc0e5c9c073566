// The words for a ban. Both nodes show the same ones, so that either operator learns its cause, its end and how to lift it.
import { isIP } from 'node:net';
import { inLargestUnit, plural } from '../../../../common/text/words.js';
import type { KnownAddress } from '../address-book/book-entry.js';
import { hostOf } from '../protocol/address.js';
import { isKeyId } from '../protocol/node-key.js';
import { MAX_DETAIL_CHARS } from '../protocol/peer-text.js';
import type { Ban, Scoring } from './scoring.js';

const HOST_PREFIX = 'host:';

/** Says who is banned for what. It names a banned host, because another program there may have caused the ban. */
export function summariseBan(ban: Ban): string {
  const who = ban.subject.startsWith(HOST_PREFIX) ? `the host ${nameOf(ban)}` : nameOf(ban);
  return `${who} is banned for ${ban.code}`;
}

export function describeBan(ban: Ban): string {
  return `${summariseBan(ban)} ${termsOf(ban)}`;
}

/** Returns the detail of the Goodbye that begins a ban. A long cause is cut, so that the terms always fit. */
export function announceBan(ban: Ban, cause: string): string {
  const terms = `; banned ${termsOf(ban)}`;
  const room = MAX_DETAIL_CHARS - terms.length;
  return `${cause.length > room ? `${cause.slice(0, room - 1)}…` : cause}${terms}`;
}

/** Returns the problem of an address whose node this node has banned. */
export function ownBanProblem(ban: Ban): string {
  return `this node refuses it: ${describeBan(ban)}`;
}

/** Returns the problem of an address if that is a ban by either node, and otherwise undefined. */
export function banProblemOf(known: KnownAddress, scoring: Scoring): string | undefined {
  const ban = scoring.banOf(known.key, hostOf(known.address));
  if (ban !== undefined) return ownBanProblem(ban);
  return known.problemKind === 'banned' ? known.problem : undefined;
}

export function termsOf(ban: Ban): string {
  const end = new Date(ban.untilMs).toISOString().slice(0, 19).replace('T', ' ');
  return `until ${end} UTC, unless \`minichain bans remove ${nameOf(ban)}\` is run on the banning node`;
}

/** The terms in a form that fits one line of the banning node's terminal. */
export function shortTermsOf(ban: Ban, nowMs: number): string {
  const { amount, unit } = inLargestUnit(Math.round((ban.untilMs - nowMs) / 1000));
  return `For ${plural(amount, unit)}, or until \`minichain bans remove ${nameOf(ban)}\``;
}

/** Returns the shortest name that lifts the ban. A peer chooses its node id, which may look like something else. */
function nameOf({ subject, nodeId }: Ban): string {
  if (subject.startsWith(HOST_PREFIX)) return subject.slice(HOST_PREFIX.length);
  const isUsable = nodeId !== undefined && !nodeId.startsWith('-') && isIP(nodeId) === 0 && !isKeyId(nodeId);
  return isUsable ? nodeId : subject;
}
