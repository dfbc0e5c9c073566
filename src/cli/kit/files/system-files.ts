import { readdirSync } from 'node:fs';

/** Files that file managers and file systems create automatically. */
const SYSTEM_FILE = /^(\.DS_Store|desktop\.ini|Thumbs\.db|\._.*|lost\+found)$/is;

/** Lists a folder without the system files. A folder that contains only system files counts as empty. */
export function userFilesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) => !SYSTEM_FILE.test(name));
}
