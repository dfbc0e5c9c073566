import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { runCli } from '../../src/run-cli.js';
import { OTHER_VARIABLES } from '../../src/node/base/config/read-settings.js';
import { SETTINGS } from '../../src/node/base/config/schema.js';
import { exportedSeries } from '../support/exported-series.js';

const PAGES = globSync([
  '*.md',
  '{docs,docs/log,proto,test,src/page,src/playground,src/playground/tab}/*.md',
  'test/*/README.md',
  '{examples,src/consensus,src/node,src/log}/**/*.md',
]).sort();
const textOf = (page: string): string => readFileSync(page, 'utf8');
const ALL = PAGES.map(textOf).join('\n');

/** Files, fields and methods that look like settings. */
const NO_SETTINGS = [
  'network.genesis',
  'node.db',
  'node.key',
  'node.toml',
  'node.ts',
  'members.txt',
  'members.sh',
  'members.proto',
];

const SOURCES = new Set(globSync(['src/**/*.ts', 'test/**/*.ts']).map((path) => basename(path)));

/** Returns the distinct matches, sorted. If the pattern has a group, returns the group instead of the whole match. */
function found(text: string, pattern: RegExp): string[] {
  return [...new Set([...text.matchAll(pattern)].map(([whole, group]) => group ?? whole))].sort();
}

/** Returns the link fragments that GitHub generates for a page's headings. */
function fragmentsOf(page: string): string[] {
  const headings = [...textOf(page).matchAll(/^#+ (.*)$/gm)].map(([, title]) => title!);
  return headings.map((title) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns the links whose text names a class or a function, such as [`Pool.has`](pool.ts). */
function linkedNames(page: string): { name: string; path: string }[] {
  const links = textOf(page).matchAll(/\[`(\w+(?:\.(?!ts`)#?\w+)?)`\]\(([^)]+\.ts)\)/g);
  return [...links].map(([, name, path]) => ({ name: name!, path: join(dirname(page), path!) }));
}

/** Returns the names that a file declares, and the members of its classes as `Class.member`. */
function declaredNames(path: string): string[] {
  const { statements } = ts.createSourceFile(path, textOf(path), ts.ScriptTarget.Latest, true);
  const nameOf = (node: ts.Node): string => ts.getNameOfDeclaration(node as ts.Declaration)?.getText() ?? '';
  return statements.flatMap((statement) => {
    if (ts.isVariableStatement(statement)) return statement.declarationList.declarations.map(nameOf);
    const members = ts.isClassDeclaration(statement) || ts.isInterfaceDeclaration(statement) ? statement.members : [];
    return [nameOf(statement), ...[...members].map((member) => `${nameOf(statement)}.${nameOf(member)}`)];
  });
}

it.each(['docs/follow-a-block.md', 'src/node/core/README.md'])('%s names the function of each step', (page) => {
  expect(linkedNames(page).length).toBeGreaterThanOrEqual(6);
});

describe('the manual', () => {
  it('names only variables that exist', () => {
    const known = new Set<string>([...SETTINGS.map(({ variable }) => variable), ...OTHER_VARIABLES]);
    const named = found(ALL, /MINICHAIN_[A-Z0-9_]*[A-Z0-9]/g);
    expect(named.length).toBeGreaterThan(5);
    expect(named.filter((name) => !known.has(name))).toEqual([]);
  });

  it('uses no option that curl 7.76 lacks', () => {
    const examples = globSync('examples/**/*.sh').map(textOf).join('\n');
    const newer = /\bcurl\b.*(--(?:json|url-query|variable|expand-\w+|remove-on-error|no-clobber|rate)\b)/g;
    expect(found(`${ALL}\n${examples}`.replaceAll('\\\n', ' '), newer)).toEqual([]);
  });

  it('names only settings that exist', () => {
    const named = found(
      ALL,
      /`((?:node|network|blockchain|mempool|http|lab|rpc|members|anchor|witness)\.[a-z_]+)(?: = [^`]+)?`/g,
    );
    expect(named.length).toBeGreaterThan(10);
    const known = new Set([...SETTINGS.map(({ section, key }) => `${section}.${key}`), ...NO_SETTINGS]);
    expect(named.filter((name) => !known.has(name))).toEqual([]);
  });

  it('names only commands that exist', async () => {
    const commands = found(ALL, /\bminichain (?!minichain\b)([a-z]+)\b(?= |`|\n|$)/gm);
    expect(commands).toEqual(expect.arrayContaining(['backup', 'certs', 'reindex', 'restore', 'start', 'status']));
    for (const command of commands) {
      let err = '';
      const output = { write: (line: string) => (err += line) };
      const code = await runCli([command, '--help'], {
        ...{ env: {}, stdin: Readable.from([]), stdout: { write: () => '' }, stderr: output },
      });
      expect([command, code, err]).toEqual([command, 0, '']);
    }
  });

  it('names only metrics that a node exports', async () => {
    const { metrics } = await exportedSeries();
    const named = found(ALL, /`((?:minichain|nodejs|process)_[a-z0-9_]+)`/g);
    expect(named.length).toBeGreaterThan(20);
    expect(named.filter((name) => !metrics.has(name.replace(/_count$/, '')))).toEqual([]);
  });
});

it('the manual uses every image in docs/images', () => {
  expect(globSync('docs/images/*').filter((path) => !ALL.includes(`images/${basename(path)}`))).toEqual([]);
});

describe.each(PAGES)('%s', (page) => {
  it('has no dead link', () => {
    for (const link of found(textOf(page), /\]\(([^) ]+)(?: "[^"]*")?\)/g)) {
      if (/^https?:/.test(link)) continue;
      const [path, anchor] = link.split('#') as [string, string?];
      const target = path === '' ? page : join(dirname(page), path);
      expect([link, existsSync(target)]).toEqual([link, true]);
      if (anchor !== undefined) expect([link, fragmentsOf(target)]).toEqual([link, expect.arrayContaining([anchor])]);
    }
  });

  it('links only to functions that exist', () => {
    expect(linkedNames(page).filter(({ name, path }) => !declaredNames(path).includes(name))).toEqual([]);
  });

  it('names only files that exist', () => {
    const paths = found(textOf(page), /(?<![\w./-])(?:deploy|config|test|scripts|examples)\/[\w./-]*\w/g);
    expect(paths.filter((path) => !existsSync(path))).toEqual([]);
    const sources = found(textOf(page), /`([a-z][a-z.-]*\.ts)`/g);
    expect(sources.filter((name) => !SOURCES.has(name))).toEqual([]);
  });
});
