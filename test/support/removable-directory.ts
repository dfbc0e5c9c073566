import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates an empty directory that outlasts a single test. Unlike temp-dir.ts, this also works outside Vitest. */
export function removableDirectory(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), 'minichain-'));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}
