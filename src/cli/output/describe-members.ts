import { quorumOf } from '../../consensus/finality.js';
import { list } from '../../common/words.js';
import { printable, wrapped } from './format.js';

/** Warning about the weakness of a network with three members. */
export const THREE_MEMBERS =
  'Four members are better than three: with three, one dishonest member can make two conflicting blocks final while the other two are cut off from each other';

export function describeVoters(names: readonly string[]): string {
  return `${list(names.map((name) => printable(name)))}; a final block needs ${quorumOf(names.length)}`;
}

/**
 * Returns one sentence for each pending change to the member list, and one for each remark in `notes`, which the node
 * reports along with the list.
 */
export function describeChanges(pending: readonly string[], notes: readonly string[]): string[] {
  return [...pending.map((summary) => `Pending: ${summary}`), ...notes.map((note) => `Note: ${note}`)];
}

/** Escapes and wraps each text as a paragraph. The texts may contain untrusted names. */
export function paragraphs(texts: readonly string[], width: number): string {
  return texts.map((text) => wrapped(printable(text), width)).join('');
}
