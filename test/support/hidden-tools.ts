import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HIDING_PREFIX, TOOLS } from './programs.js';

/** Common programs that no test may use, because a minimal machine lacks them. */
const OTHERS = ['make', 'pgrep', 'pkill', 'python', 'wget'];

/** Packages that every Debian installation has. */
const ESSENTIAL = new Set(['bash', 'bsdutils', 'util-linux']);

/**
 * Vitest's global setup. It shadows each optional tool in PATH with a script that fails. A test gets the real tool by
 * declaring it with needOf() from programs.ts. A test that uses an undeclared tool therefore fails on every machine,
 * not only on those that lack the tool.
 */
export default function setup(): () => void {
  const directory = mkdtempSync(join(tmpdir(), HIDING_PREFIX));
  const path = process.env['PATH'];
  const optional = Object.entries(TOOLS).filter(([, tool]) => !ESSENTIAL.has(tool.package));
  const hiding = [...optional.map(([name]) => name), ...OTHERS].map((name) => {
    mkdirSync(join(directory, name));
    const script = `#!/bin/sh\necho '${name}: a test that runs it says so with needOf (test/support/programs.ts)' >&2\nexit 127\n`;
    writeFileSync(join(directory, name, name), script, { mode: 0o755 });
    return join(directory, name);
  });
  process.env['PATH'] = [...hiding, path].join(':');
  return () => {
    process.env['PATH'] = path;
    rmSync(directory, { recursive: true, force: true });
  };
}
