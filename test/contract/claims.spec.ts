import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';

const CLAIMS = 'test/claims.md';
const text = readFileSync(CLAIMS, 'utf8');

interface Claim {
  readonly name: string;
  /** The spec files that support the claim, each with fragments of test titles. */
  readonly tests: readonly { readonly file: string; readonly titles: readonly string[] }[];
}

/** Returns the claims under this heading of claims.md. */
function claimsOf(heading: string): Claim[] {
  const section = text.split(/^## /m).find((part) => part.startsWith(`${heading}\n`)) ?? '';
  return section
    .split(/^- \*\*/m)
    .slice(1)
    .map((part) => {
      const [name, ...lines] = part.split('\n');
      const tests = lines
        .filter((line) => line.startsWith('  - '))
        .map((line) => {
          const [file, titles] = line.slice('  - '.length).split(/: (.*)/) as [string, string?];
          return { file, titles: titles?.split('; ') ?? [] };
        });
      return { name: name!.replace(/\*\*$/, ''), tests };
    });
}

/** Returns the first cell of every table row on a page. */
function rowsOf(page: string): string[] {
  const tables = readFileSync(`docs/${page}`, 'utf8').matchAll(/^\| (.*?) +\|.*\n\| -.*((?:\n\|.*)*)/gm);
  return [...tables].flatMap(([, , rows]) => [...rows!.matchAll(/^\| (.*?) +\|/gm)].map(([, cell]) => cell!));
}

describe.each([
  ['security.md', 30],
  ['Attacks without a known remaining risk', 20],
  ['log/guarantees.md', 10],
  ['coins.md', 10],
  ['minichain.html', 5],
])('%s', (heading, minClaims) => {
  const claims = claimsOf(heading);

  it('lists tests for each claim', () => {
    expect(claims.length).toBeGreaterThan(minClaims);
    expect(claims.filter(({ tests }) => tests.length === 0)).toEqual([]);
  });

  it('names only tests that exist', () => {
    const tests = claims.flatMap((claim) => claim.tests);
    expect(tests.filter(({ file }) => !existsSync(file))).toEqual([]);
    const missing = tests.flatMap(({ file, titles }) => {
      const code = readFileSync(file, 'utf8');
      return titles.filter((title) => !code.includes(title)).map((title) => `${file}: ${title}`);
    });
    expect(missing).toEqual([]);
  });
});

it.each(['security.md', 'log/guarantees.md'])('each table row of %s has a claim', (page) => {
  expect(claimsOf(page).map(({ name }) => name)).toEqual(rowsOf(page));
});

it("the comparison with Bitcoin Core's functional tests names only tests that exist", () => {
  const section = text.split("## Bitcoin Core's functional tests\n")[1]!;
  const pathOf = (file: string): string => (existsSync(file) ? file : `src/${file}`);
  const files = section.match(/[\w/.-]+[.]spec[.]ts/g)!.map(pathOf);
  expect(files.length).toBeGreaterThan(30);
  expect(files.filter((file) => !existsSync(file))).toEqual([]);
  let file = '';
  const missing: string[] = [];
  for (const row of section.split('\n').filter((line) => line.startsWith('| '))) {
    for (const part of row
      .split(' | ')
      .at(-1)!
      .replace(/ *\|$/, '')
      .split(/; |[.] /)) {
      const [, path, title] = /^([\w/.-]+[.]spec[.]ts): (.*)$/.exec(part) ?? [];
      if (path !== undefined) file = pathOf(path);
      if (title !== undefined && !readFileSync(file, 'utf8').includes(title)) missing.push(`${file}: ${title}`);
    }
  }
  expect(missing).toEqual([]);
});
