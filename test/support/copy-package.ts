import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Copies only the files that the package contains, without its dependencies. @returns the launcher of the copy. */
export function copyPackage(directory: string): string {
  const { files } = JSON.parse(readFileSync('package.json', 'utf8')) as { files: string[] };
  for (const file of ['package.json', ...files].filter((path) => existsSync(path))) {
    cpSync(file, join(directory, file), { recursive: true });
  }
  return join(directory, 'scripts/minichain.mjs');
}
