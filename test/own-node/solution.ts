import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../support/temp-dir.js';
import type { Edit } from './copies.js';

/** Returns the source of the solution, with the edits. */
export function solutionWith(edits: readonly Edit[] = []): string {
  let source = readFileSync(join(import.meta.dirname, 'solution.py'), 'utf8');
  for (const [right, changed] of edits) {
    const parts = source.split(right);
    if (parts.length !== 2) throw new Error(`the solution has ${parts.length - 1} places with: ${right}`);
    source = parts.join(changed);
  }
  return source;
}

/** Returns a temporary folder with the source as my_node.py. */
export function folderWith(source: string): string {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'my_node.py'), source);
  return folder;
}
