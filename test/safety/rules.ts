import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { transformSync } from '@swc/core';
import type * as FinalityModule from '../../src/log/consensus/membership/finality.js';
import type * as RebuildModule from '../../src/log/node/members/record/record-rebuild.js';

/** The code under test. */
export type Rules = typeof FinalityModule & typeof RebuildModule;

const SOURCES = {
  finality: new URL('../../src/log/consensus/membership/finality.ts', import.meta.url),
  rebuild: new URL('../../src/log/node/members/record/record-rebuild.ts', import.meta.url),
};

/** A change to a source file. `from` must occur exactly once. */
export interface Edit {
  readonly file: keyof typeof SOURCES;
  readonly from: string;
  readonly to: string;
}

/**
 * Compiles the rules from their source files, with the edits applied in memory.
 * @throws Error if an edit no longer applies.
 */
export function loadRules(edits: readonly Edit[] = []): Rules {
  const modules = new Map<string, object>();
  const load = (url: URL): object => {
    const loaded = modules.get(url.href);
    if (loaded !== undefined) return loaded;
    const exports = {};
    modules.set(url.href, exports);
    const source = edits.filter(({ file }) => SOURCES[file].href === url.href).reduce(apply, readFileSync(url, 'utf8'));
    const require = (path: string): unknown =>
      path.startsWith('.') ? load(new URL(path.replace(/\.js$/, '.ts'), url)) : createRequire(url)(path);
    compileFunction(toCommonJs(source), ['exports', 'require'], { filename: fileURLToPath(url) })(exports, require);
    return exports;
  };
  return { ...load(SOURCES.finality), ...load(SOURCES.rebuild) } as Rules;
}

function apply(source: string, { file, from, to }: Edit): string {
  const parts = source.split(from);
  if (parts.length === 2) return parts.join(to);
  throw new Error(
    `${fileURLToPath(SOURCES[file])} contains \`${from}\` ${parts.length - 1} times instead of once: ` +
      'update the edit in test/safety/edits.ts',
  );
}

function toCommonJs(source: string): string {
  return transformSync(source, {
    swcrc: false,
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
    module: { type: 'commonjs' },
  }).code;
}
