import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

function checkAs(version: string, system = 'linux-x64', cwd = '.'): { status: number | null; stderr: string } {
  const [platform, arch] = system.split('-');
  const imitation = `data:text/javascript,
    Object.defineProperty(process.versions, "node", { value: "${version}" });
    Object.defineProperties(process, { platform: { value: "${platform}" }, arch: { value: "${arch}" } });`;
  return spawnSync(process.execPath, ['--import', imitation, 'scripts/check-node.mjs'], { cwd, encoding: 'utf8' });
}

it.each(['26.1.0', '26.10.0', '27.0.0', '100.0.0'])('Node.js %s is accepted', (version) => {
  expect(checkAs(version)).toMatchObject({ status: 0, stderr: '' });
});

it.each(['8.17.0', '22.22.0', '24.21.0', '25.9.0', '26.0.0'])('Node.js %s is refused', (version) => {
  const stderr: unknown = expect.stringContaining(`needs Node.js 26.1 or newer, this is ${version}`);
  expect(checkAs(version)).toMatchObject({ status: 1, stderr });
});

describe('the advice for an old Node.js', () => {
  const INSTALL = 'install a newer one from https://nodejs.org';
  const RUN_NPM_CI = `run \`npm ci\`, which installs one for this clone, or ${INSTALL}`;
  const OWN_NODE = 'node_modules/.bin/node';

  function installation(...folders: string[]): string {
    const root = temporaryDirectory();
    for (const file of ['package.json', 'scripts/check-node.mjs']) cpSync(file, join(root, file));
    for (const folder of folders) mkdirSync(join(root, folder), { recursive: true });
    return root;
  }

  const clone = (): string => installation('src/cli', 'node_modules/.bin');
  const adviceOn = (system: string, root: string): string | undefined =>
    /\): (.*)\n$/.exec(checkAs('22.14.0', system, root).stderr)?.[1];

  it.each(['linux-x64', 'darwin-arm64', 'win32-x64'])('is to install a newer one for the package on %s', (system) => {
    expect(adviceOn(system, installation())).toBe(INSTALL);
  });

  it.each(['darwin-arm64', 'win32-x64', 'linux-arm'])('is to install a newer one for a clone on %s', (system) => {
    expect(adviceOn(system, clone())).toBe(INSTALL);
  });

  it.each(['linux-x64', 'linux-arm64'])('is `npm ci` for a fresh clone on %s', (system) => {
    expect(adviceOn(system, clone())).toBe(RUN_NPM_CI);
  });

  it("names the commands that use the clone's own Node.js, if it has one", () => {
    const root = clone();
    writeFileSync(join(root, OWN_NODE), '');
    expect(adviceOn('linux-x64', root)).toMatch(/^start it with `npm start` or `.\/minichain`/);
  });

  it("is `npm ci` if the clone's own Node.js is the old one", () => {
    const root = clone();
    symlinkSync(process.execPath, join(root, OWN_NODE));
    expect(adviceOn('linux-x64', root)).toBe(RUN_NPM_CI);
  });
});
