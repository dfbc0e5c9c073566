import { readFileSync } from 'node:fs';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import { isNamedFile, unusedOldPath } from './files.js';
import { writeOut } from './out-file.js';

/**
 * Writes a proof. If `path` already holds a file with different content, first copies that file to `<path>.oldN`, so
 * that nothing is lost even if the write fails.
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
