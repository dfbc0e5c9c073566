// Counts what `erase` finds, in memory that does not grow with the number of records, and reports it.
import { count, plural, printable, table, wrapped } from '../../../cli/kit/output/format.js';
import type { Doubt, Match } from './search-text.js';
import type { Legible } from './select-lines.js';

const MAX_EXAMPLES = 5;
const MAX_WIDTH = 160;
const MAX_GROUPS = 1000;
const MAX_ROWS = 20;

const DOUBTS: Readonly<Record<Doubt, (records: string) => string>> = {
  'other-case': (records) => `The text is in another letter case in ${records}, which --ignore-case would select.`,
  'longer-word': (records) =>
    `The text is only part of a longer word in ${records}, which --inside-words would select.`,
  chance: (records) => `Numbers spell the text, perhaps by chance, in ${records}, which the command keeps.`,
  unsearchable: (records) => `Could not fully search ${records} with compressed, binary or unreadable data.`,
};

/** Counts the records of the first MAX_GROUPS names. Further names count only towards the total. */
class Groups {
  readonly #records = new Map<string, number>();
  #total = 0;

  add(names: readonly string[]): void {
    this.#total += names.length;
    for (const name of names) {
      const records = this.#records.get(name);
      if (records !== undefined) this.#records.set(name, records + 1);
      // A substring would keep its whole record in memory.
      else if (this.#records.size < MAX_GROUPS) this.#records.set(structuredClone(name), 1);
    }
  }

  format(heading: string, width: number): string {
    if (this.#total === 0) return '';
    const groups = [...this.#records].toSorted(([, a], [, b]) => b - a).slice(0, MAX_ROWS);
    const rows = groups.map(([name, records]) => [records, printable(name, width - '1,000,000  '.length)]);
    const rest = groups.reduce((left, [, records]) => left - records, this.#total);
    if (rest > 0) rows.push([rest, '(others, not shown)']);
    return `\n${table([['RECORDS', heading], ...rows])}`;
  }
}

export class Tally {
  records = 0;
  selected = 0;
  selectedDamaged = 0;
  /** Selected lines that have the text only inside longer words. */
  partial = 0;
  interrupted = 0;
  deletedFiles = 0;
  /** Lines that are not records, and stay. */
  unreadable = 0;
  firstUnreadable: string | undefined;
  readonly examples: string[] = [];
  readonly words = new Groups();
  readonly keys = new Groups();
  readonly nearWords = new Groups();
  readonly doubts = new Map<Doubt, { records: number; readonly places: string[] }>();

  addMatch({ hash, keys, text }: Legible, { words, isPartial }: Match): void {
    this[hash === undefined ? 'selectedDamaged' : 'selected']++;
    if (isPartial) this.partial++;
    if (this.examples.length < MAX_EXAMPLES) this.examples.push(`${keys.join(', ')}  ${text.slice(0, 2 * MAX_WIDTH)}`);
    this.words.add(words);
    this.keys.add(keys);
  }

  addUnreadable(place: string): void {
    this.unreadable++;
    this.firstUnreadable ??= place;
  }

  addDoubt(kind: Doubt, place: string, words: readonly string[] = []): void {
    this.nearWords.add(kind === 'other-case' ? words.map((word) => `${word} (in another letter case)`) : words);
    const doubt = this.doubts.get(kind) ?? { records: 0, places: [] };
    // No option selects these records, so the user must look at each.
    if (doubt.places.length < (kind === 'unsearchable' ? MAX_ROWS : 1)) doubt.places.push(place);
    doubt.records++;
    this.doubts.set(kind, doubt);
  }
}

export function formatReport(tally: Tally, { yes, before }: { yes?: boolean; before?: string }, width: number): string {
  const { records, selected, selectedDamaged, partial, interrupted, deletedFiles, unreadable, firstUnreadable } = tally;
  let report = '';
  const say = (text: string): void => void (report += wrapped(text, width));
  const hasMatches = selected + selectedDamaged > 0;
  const isPreview = hasMatches && !yes;
  const period = before !== undefined && !yes ? `, stored before ${before}` : '';
  const damaged = selectedDamaged > 0 ? `, and ${plural(selectedDamaged, 'damaged line')}` : '';
  const amount = `${count(selected)} of ${plural(records, 'record')}${period}${damaged}`;
  say(
    `${hasMatches ? '' : 'Nothing matched. '}${yes ? 'Erased' : 'Would erase'} ${amount}${isPreview ? ', such as:' : '.'}`,
  );
  if (isPreview) {
    const columns = Math.min(width, MAX_WIDTH);
    for (const example of tally.examples) report += `  ${printable(example, columns - 2)}\n`;
    report += `${tally.words.format('WORD', columns)}${tally.keys.format('KEY', columns)}\n`;
    if (partial > 0)
      say(`The text is only part of a longer word in ${plural(partial, 'record')}, which --inside-words selects.`);
  }
  if (interrupted > 0)
    say(`${yes ? 'Finished' : 'Would finish'} an interrupted erasure of ${plural(interrupted, 'record')}.`);
  if (deletedFiles > 0) say(`${yes ? 'Deleted' : 'Would delete'} ${plural(deletedFiles, 'file')}.`);
  for (const [kind, doubt] of tally.doubts) {
    const [first = '', ...others] = doubt.places;
    say(`${DOUBTS[kind](plural(doubt.records, 'record'))} Check the first: ${printable(first)}`);
    for (const place of others) say(`Then: ${printable(place)}`);
  }
  // With --yes, the report may go to a log, which must not get any text.
  const nearWords = yes ? '' : tally.nearWords.format('NEAR MATCH, KEPT', Math.min(width, MAX_WIDTH));
  if (nearWords !== '') report += `${nearWords}\n`;
  if (firstUnreadable !== undefined)
    say(`Kept ${plural(unreadable, 'unreadable line')}. Check the first: ${printable(firstUnreadable)}`);
  if (!yes && (hasMatches || interrupted + deletedFiles > 0)) say('Nothing was changed. Add --yes to erase.');
  return report;
}
