import { readFileSync } from 'node:fs';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import { isNamedFile, unusedOldPath } from './files.js';
import { writeOut } from './out-file.js';

/**
 * Writes a proof. A different file at that path is first copied to `<path>.oldN`, so a failed write loses nothing.
 * @param fault why the existing file does not verify, if it was checked.
 */
export function replaceProof(path: string, content: Buffer, fault: string | undefined, { stderr }: Terminal): void {
  if (isNamedFile(path)) {
    const old = readFileSync(path);
    if (old.equals(content)) return;
    const oldPath = unusedOldPath(path);
    writeOut(oldPath, old);
    if (fault !== undefined) stderr.write(`minichain: ${printable(path)} did not verify: ${printable(fault)}\n`);
    stderr.write(`minichain: the previous file is kept as ${printable(oldPath)}\n`);
  }
  writeOut(path, content);
}
