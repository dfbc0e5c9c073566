import { createHash } from 'node:crypto';
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../../../../../test/support/cli-rig.js';
import { needOf } from '../../../../../test/support/programs.js';
import { startRestApp, type RestApp } from '../../../../../test/support/rest-app.js';
import { ssh } from '../../../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../../test/support/wait.js';
import type { Members } from '../../../../client/answers.js';

const need = needOf('ssh-keygen');
let directory: string;
let list: string;
beforeEach(() => {
  directory = temporaryDirectory();
  list = join(directory, 'members.txt');
});

const lineOf = async (name: string): Promise<string> =>
  (await run(['member', 'key', name, '--folder', join(directory, name)])).out;

const settings = (): Record<string, string> => ({
  MINICHAIN_NETWORK_NAME: 'members',
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2',
  MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true',
  MINICHAIN_MEMBERS_LIST: list,
  MINICHAIN_MEMBERS_FOLDER: join(directory, 'acme'),
});

describe('minichain member key', () => {
  it.skipIf(need.isMissing)(
    `creates an owner-only key that ssh-keygen can read, and prints its line${need.note}`,
    async () => {
      const line = await lineOf('acme');
      const key = join(directory, 'acme/key');
      expect(line).toBe(`acme ${ssh('ssh-keygen', ['-y', '-f', key]).out}`);
      expect(statSync(key).mode & 0o777).toBe(0o600);
      expect(readFileSync(join(directory, 'acme/votes.json'), 'utf8')).toBe('{}\n');
    },
  );

  it('prints the line again for an existing key, without recreating the vote record', async () => {
    const line = await lineOf('acme');
    rmSync(join(directory, 'acme/votes.json'));
    expect(await lineOf('acme')).toBe(line);
    expect(() => statSync(join(directory, 'acme/votes.json'))).toThrow('ENOENT');
  });

  it('rejects a name that is not valid in the list', async () => {
    expect(await run(['member', 'key', 'a b', '--folder', directory])).toMatchObject({ code: 2, out: '' });
  });
});

describe('with a running node', () => {
  let rest: RestApp;
  const member = (...argv: string[]) => run(['member', ...argv, '--url', `http://127.0.0.1:${rest.port}`]);
  const start = async (): Promise<void> => {
    rest = await startRestApp(settings());
  };
  const view = async (): Promise<Members> => (await rest.get('/members')).json;
  const hasVersion = (version: number): Promise<unknown> =>
    waitFor(`version ${version} is in force`, async () => (await view()).versions?.at(-1)?.number === version);
  afterEach(() => rest.close());

  it('a change is pending until the new key approves, and can be withdrawn', async () => {
    const text = `# our members\n${await lineOf('acme')}`;
    writeFileSync(list, text);
    await start();
    await hasVersion(1);
    expect(await member('add', await lineOf('bolt'), '--members', list)).toMatchObject({ code: 0, err: '' });
    await waitFor('the change is pending', async () => (await view()).pending?.length === 1);
    expect((await member('list')).out).toMatch(/^bolt +SHA256:\S+ +waits to join$[^]*^Pending: .*bolt/m);
    expect(await member('remove', 'bolt', '--members', list)).toMatchObject({ code: 0, err: '' });
    expect(readFileSync(list, 'utf8')).toBe(text);
    await waitFor('the change is withdrawn', async () => (await view()).pending?.length === 0);
  });

  it('export writes the file whose fingerprint it reports', async () => {
    writeFileSync(list, await lineOf('acme'));
    await start();
    await hasVersion(1);
    const { code, out, err } = await member('export');
    const hash = createHash('sha256').update(out).digest('hex');
    expect([code, err.replaceAll(' ', '')]).toEqual([0, `Version1,fingerprint${hash.slice(0, 40)}\n`]);
    expect(await member('export', '--out', list)).toMatchObject({ code: 0, out: '' });
    expect(readFileSync(list, 'utf8')).toBe(out);
    expect(JSON.parse((await member('export', '--json')).out)).toMatchObject({ version: 1, text: out });
  });

  it('list shows the same fingerprints as verify, and whether a file matches one', async () => {
    const line = await lineOf('acme');
    writeFileSync(list, line);
    await start();
    await hasVersion(1);
    const { versions, file } = await view();
    const { fingerprint, fileFingerprint } = versions![0]!;
    expect(file!.fingerprint).toBe(fileFingerprint);
    const { out } = await run(['member', 'list', '--members', list, '--url', `http://127.0.0.1:${rest.port}`], {
      width: 80,
    });
    expect(out).toMatch(
      new RegExp(`^version 1, no dates +${fileFingerprint}\\nthis node's members.txt +${fileFingerprint}$`, 'm'),
    );
    expect(out).toContain(`Fingerprint of the file: ${fileFingerprint}\nThe file is a plain list of version 1`);
    expect(Math.max(...out.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80);

    const copy = join(directory, 'copy.txt');
    const compared = async (): Promise<unknown> => JSON.parse((await member('list', '--json', '--members', copy)).out);
    expect(await compared()).toMatchObject({ versions, match: { kind: 'none' } });
    await member('export', '--out', copy);
    expect(await compared()).toMatchObject({ versions, match: { kind: 'export', version: 1, fingerprint } });
    writeFileSync(copy, line.replace(' ', ' valid-after="20190101Z" '));
    expect(await compared()).toMatchObject({ match: { kind: 'none', version: null } });
    expect(await member('list', '--members', copy)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/do\snot\sconfirm\sit/),
    });
  });

  it('a single member finalises blocks, and stops voting once its vote record is lost', async () => {
    writeFileSync(list, await lineOf('acme'));
    await start();
    await hasVersion(1);
    await rest.post('/mine', { blocks: 1 });
    const { height } = (await rest.get('/status')).json;
    await waitFor('the tip is final', async () => (await view()).final?.height === height);
    expect((await member('list')).out).toContain(`block ${height} is final`);
    await rest.close();
    rmSync(join(directory, 'acme/votes.json'));
    await start();
    await rest.post('/mine', { blocks: 1 });
    expect((await view()).problem).toContain('minichain member recover');
    expect((await rest.get('/status')).json.problems).toEqual([expect.stringContaining('members: acme does not vote')]);
  });
});

describe('minichain check-config', () => {
  const ended = (line: string): string => line.replace(' ', ' valid-before="20260101Z" ');

  it.each([
    ['listed', (own: string) => own, 'votes as acme', { name: 'acme', hasVote: true }],
    ['not listed', () => '', 'has no vote', { name: null, hasVote: false }],
    ['ended', ended, 'acme has no vote', { name: 'acme', hasVote: false }],
  ])("reports the node's key when it is %s", async (_, edit, text, member) => {
    writeFileSync(list, (await lineOf('bolt')) + edit(await lineOf('acme')));
    expect((await run(['check-config'], { env: settings() })).out).toContain(text);
    expect(JSON.parse((await run(['check-config', '--json'], { env: settings() })).out)).toMatchObject({ member });
  });
});
