import { readdirSync } from 'node:fs';

/** What file managers and file systems put into a folder without being asked. */
const SYSTEM_FILE = /^(\.DS_Store|desktop\.ini|Thumbs\.db|\._.*|lost\+found)$/is;

/** The names in a folder, except those of the operating system. A folder without any counts as empty. */
export function userFilesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) => !SYSTEM_FILE.test(name));
}
