import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it('exports signals only as ReadonlySignal, so that a module changes only its own', () => {
  const files = globSync('src/{page,log/page,playground}/**/*.{ts,tsx}');
  const writable = /^export const \w+(: Signal<.*)? =\s+signal[<(]/m;
  expect(files).not.toEqual([]);
  expect(files.filter((file) => writable.test(readFileSync(file, 'utf8')))).toEqual([]);
});
