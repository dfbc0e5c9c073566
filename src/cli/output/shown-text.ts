import { privateEntryOf, type ShownEntry } from '../../client/private-rows.js';

/** Returns what people see in place of an entry's data. The result still needs printable(). */
export function shownText(entry: ShownEntry): string {
  const found = privateEntryOf(entry);
  return found === undefined ? (entry.data ?? '') : `private record by ${found.author}`;
}
