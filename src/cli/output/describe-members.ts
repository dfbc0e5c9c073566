import { quorumOf } from '../../consensus/finality.js';
import { list } from '../../common/words.js';
import { printable } from './format.js';

/** The limit of a network with three members. */
export const THREE_MEMBERS =
  'Four members are better than three: of three, one liar can make two blocks final while the others are cut off from each other';

/** Who votes, and how many votes a block needs. */
export function describeVoters(names: readonly string[]): string {
  return `${list(names.map((name) => printable(name)))}; a final block needs ${quorumOf(names.length)}`;
}
