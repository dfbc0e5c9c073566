import { quorumOf } from '../../consensus/finality.js';
import { list } from '../../common/words.js';
import { printable, wrapped } from './format.js';

/** The limit of a network with three members. */
export const THREE_MEMBERS =
  'Four members are better than three: of three, one liar can make two blocks final while the others are cut off from each other';

/** Who votes, and how many votes a block needs. */
export function describeVoters(names: readonly string[]): string {
  return `${list(names.map((name) => printable(name)))}; a final block needs ${quorumOf(names.length)}`;
}

/** One sentence for each pending change of the member list, and for each of the node's notes. */
export function describeChanges(pending: readonly string[], notes: readonly string[]): string[] {
  return [...pending.map((summary) => `Pending: ${summary}`), ...notes.map((note) => `Note: ${note}`)];
}

/** Each text starts a new line. The texts may contain names that others have chosen. */
export function paragraphs(texts: readonly string[], width: number): string {
  return texts.map((text) => wrapped(printable(text), width)).join('');
}
