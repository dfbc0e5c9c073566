import { guestNumber } from '../../common/chain-words/guest-label.js';
import { t } from './format.js';
import { guests } from './plug.js';

/** Returns the display name of a miner. A guest is shown by name if that name is public, and by number otherwise. */
export function minerName(miner: string): string {
  const number = guestNumber(miner);
  return number === undefined ? miner : (guests.value?.get(number) ?? t('both.guest', { number: String(number) }));
}
