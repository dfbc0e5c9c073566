import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commandName } from '../../src/cli/kit/npm-parent.js';
import { temporaryDirectory } from '../support/temp-dir.js';

/** A package runner or installer that is given the bare name, which on npmjs.com belongs to an unrelated program. */
const FETCHES_BY_NAME =
  /\b(npx|bunx|pnpx|(npm|pnpm|yarn|bun) (exec|x|dlx|i|install|add))( +-[-\w=]*)* +minichain(?![-\w/]|\.\w)/;

describe('suggested commands', () => {
  it.each([
    ['npx minichain lab heal', true],
    ['run `npx --no minichain`', true],
    ['npm exec -- minichain@latest', true],
    ['npm install --global minichain', true],
    ['npm install --global minichain-0.5.0.tgz', false],
    ['./minichain lab heal', false],
  ])('%s asks the registry for the name: %s', (command, isFetched) => {
    expect(FETCHES_BY_NAME.test(command)).toBe(isFetched);
  });

  it('never ask the registry for minichain, in the program, the page, the manual or a script', () => {
    const files = globSync(['*', '{.devcontainer,config,deploy,docs,examples,scripts,src}/**', 'test/*.md']).filter(
      (file) => statSync(file).isFile() && !/\.spec\.tsx?$|\.png$|node_modules|^CHANGELOG\.md$/.test(file),
    );
    expect(files).toContain('README.md');
    const found = files.flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        // The program's comments may describe npm, but nobody is told to run them.
        .filter((line) => FETCHES_BY_NAME.test(line) && !(file.startsWith('src/') && /^\s*(\/\*|\*|\/\/)/.test(line)))
        .map((line) => `${file}: ${line}`),
    );
    expect(found).toEqual([]);
  });

  it("name the clone's script under npm, and the installed command otherwise", () => {
    expect(commandName({ npm_execpath: 'npm-cli.js' })).toBe('./minichain');
    expect(commandName({})).toBe('minichain');
  });

  it("work when pasted after the clone's script has run in another folder", () => {
    const options = { cwd: temporaryDirectory(), env: { PATH: process.env['PATH'] }, encoding: 'utf8' } as const;
    const [, suggested] = /Play one with\s+`(.*) play /.exec(execFileSync(resolve('minichain'), ['play'], options))!;
    expect(suggested).toContain(resolve('minichain'));
    expect(execFileSync('sh', ['-c', `${suggested} --version`], options)).toMatch(/^\d+\.\d+\.\d+/);
  });
});
