import { inLargestUnit } from '../../../common/text/words.js';
import type { LogHealth, Members } from '../../../client/answers.js';
import { locale } from '../../../common/text/texts.js';
import { list, t } from '../../../page/model/format.js';
import { printable } from '../../../page/model/printable.js';

type Member = Pick<Members['members'][number], 'name' | 'state' | 'lastSeen' | 'missingSeconds'>;

export interface HealthText {
  readonly mood: 'good' | 'warning' | 'bad' | 'unknown';
  readonly summary: string;
  readonly reason: string;
}

/** Words the node's own judgement in the reader's language. */
export function healthText(health: Omit<LogHealth, 'text'>, members: readonly Member[]): HealthText {
  const { state, margin, quorum, voting, waitingSeconds } = health;
  const faults = list(members.flatMap((member) => faultOf(member) ?? []));
  if (state === 'healthy' || state === 'degraded') {
    const reason = t(`log.health.${state}`, { faults, margin, voting });
    return { mood: state === 'healthy' ? 'good' : 'warning', summary: t('log.health.works'), reason };
  }
  const reasons = [
    state === 'no-quorum' && t('log.health.needs', { quorum, voting }),
    faults !== '' && `${faults}.`,
    state === 'stalled' && waitingSeconds > 0 && t('log.health.waited', { time: timeSpan(waitingSeconds) }),
  ];
  return {
    mood: state === 'starting' ? 'unknown' : 'bad',
    summary: t(`log.health.${state}`),
    reason: reasons.filter(Boolean).join(' '),
  };
}

function faultOf({ name, state, lastSeen, missingSeconds }: Member): string | undefined {
  if (state === 'voting') return undefined;
  const time = timeSpan(missingSeconds ?? 0);
  // A member that this node has never seen may have failed long before the node started.
  return t(`log.fault.${state}`, {
    name: printable(name),
    time: lastSeen === null ? t('log.atLeast', { time }) : time,
  });
}

function timeSpan(seconds: number): string {
  const { amount, unit } = inLargestUnit(seconds);
  return amount.toLocaleString(locale(), { style: 'unit', unit, unitDisplay: 'long' });
}
