import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import type { TestProject } from 'vitest/node';

/** A comment such as `// @build program page`, which names targets of scripts/build.mjs. */
const DECLARATION = /^\/\/ @build (.+)$/gm;
/** An import of values from a relative path, without the extension. */
const IMPORT = /^import (?!type )[^;]*?'(\.[^']+)\.js';$/gm;
const GENERATED_CODE = ['protocol', 'kernel'];

/**
 * Vitest's global setup. It generates the code that the sources import, and builds what the selected test files
 * declare. Most tests run the sources directly, declare nothing, and so wait for no build.
 */
export default function setup(project: TestProject): void {
  buildFor(project.vitest.state.getPaths().filter((file) => project.matchesTestGlob(file)));
  project.onTestsRerun((tests) =>
    buildFor(tests.filter((test) => test.project === project).map((test) => test.moduleId)),
  );
}

function buildFor(files: readonly string[]): void {
  if (files.length === 0) return;
  // Vitest sets NODE_ENV to "test", with which Vite builds larger pages than those that users get.
  const env = { ...process.env, NODE_ENV: undefined };
  execFileSync(process.execPath, ['scripts/build.mjs', ...GENERATED_CODE, ...targetsOf(files)], {
    env,
    stdio: 'inherit',
  });
}

/** Returns the targets that the files declare, either themselves or in a helper that they import from test/. */
export function targetsOf(files: readonly string[]): string[] {
  const targets = new Set<string>();
  // The loop also visits the helpers that it adds.
  const toRead = new Set(files);
  for (const file of toRead) {
    const text = readFileSync(file, 'utf8');
    for (const [, names] of text.matchAll(DECLARATION)) for (const name of names!.split(' ')) targets.add(name);
    for (const [, path] of text.matchAll(IMPORT)) {
      const helper = resolve(dirname(file), `${path}.ts`);
      if (helper.startsWith(resolve('test') + sep) && existsSync(helper)) toRead.add(helper);
    }
  }
  return [...targets].toSorted();
}
