import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { sourceStack } from './source-stack.js';

it('sourceStack maps frames to source lines if a source map exists', () => {
  const directory = mkdtempSync(join(tmpdir(), 'minichain-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // One segment, which maps line 1, column 4 to line 3, column 2 of the source.
  const map = { version: 3, sources: ['../src/a.ts'], names: [], mappings: 'IAEE' };
  writeFileSync(join(directory, 'a.js.map'), JSON.stringify(map));
  const [mapped, plain] = ['a.js', 'b.js'].map((name) => pathToFileURL(join(directory, name)).href);
  const error = new Error('no');
  error.stack = `Error: no\n    at run (${mapped}:1:9)\n    at ${plain}:7:1\n    at node:events:5:1`;
  const source = new URL('../src/a.ts', mapped).href;
  expect(sourceStack(error)).toBe(`Error: no\n    at run (${source}:3:3)\n    at ${plain}:7:1\n    at node:events:5:1`);
});
