import type { EntrySafety } from '../../client/answers.js';
import { locale } from '../../common/text/texts.js';
import { duration, t } from '../model/format.js';

/** Smaller probabilities are displayed as zero. */
const MIN_CHANCE = 1e-9;

/**
 * Describes in the user's language what it would take to undo an entry. The node's own sentence is always in English.
 */
export function safetyText(safety: EntrySafety): string {
  const { block, confirmations, final, minesAlways } = safety;
  if (block === null) return t('entry.safety.none');
  if (final === true) return t('entry.safety.final');
  const rest = t(minesAlways ? 'entry.safety.race' : 'entry.safety.rest', figuresOf(safety));
  return `${t('entry.safety.blocks', { n: confirmations })} ${rest}${final === false ? ` ${t('entry.safety.notFinal')}` : ''}`;
}

export function figuresOf({ hashes, chances, secondsToRedo }: EntrySafety): {
  odds: string[];
  hashes: number;
  time: string;
} {
  const odds = chances.map(({ powerPercent: power, chance }) => {
    const share = (chance < MIN_CHANCE ? 0 : chance).toLocaleString(locale(), {
      style: 'percent',
      maximumSignificantDigits: 2,
    });
    return t('entry.safety.chance', { power, share });
  });
  return { odds, hashes: Number(hashes.toPrecision(2)), time: duration(Math.max(1, secondsToRedo * 1_000)) };
}
