import type { LabView } from '../../client/answers.js';
import { plural } from '../../common/text/words.js';

/** Describes a node's mining settings. With mining off, a limit is still named, because it applies to `mine`. */
export function miningText({ mode, hashRate, share, maxPayments }: LabView['mining']): string {
  const unlimited = mode === 'off' ? [] : ['as fast as it can'];
  const limit = hashRate === 0 ? unlimited : [`at most ${hashRate} hashes/s`];
  const room = maxPayments === undefined ? [] : [`at most ${plural(maxPayments, 'payment')} per block`];
  return [mode, ...limit, ...(share === null ? [] : [`${share} % of the hash rate`]), ...room].join(', ');
}
