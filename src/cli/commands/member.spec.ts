import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { needOf } from '../../../test/support/programs.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { ssh } from '../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { waitFor } from '../../../test/support/wait.js';

const need = needOf('ssh-keygen');
let directory: string;
let list: string;
beforeEach(() => {
  directory = temporaryDirectory();
  list = join(directory, 'members.txt');
});

const lineOf = async (name: string): Promise<string> =>
  (await run(['member', 'key', name, '--folder', join(directory, name)])).out;

describe('minichain member key', () => {
  it.skipIf(need.isMissing)(
    `makes a key that ssh-keygen reads, only for its owner, and prints its line${need.note}`,
    async () => {
      const line = await lineOf('acme');
      const key = join(directory, 'acme/key');
      expect(line).toBe(`acme ${ssh('ssh-keygen', ['-y', '-f', key]).out}`);
      expect(statSync(key).mode & 0o777).toBe(0o600);
      expect(readFileSync(join(directory, 'acme/votes.json'), 'utf8')).toBe('{}\n');
    },
  );

  it('prints the line again, and makes no second record for an old key', async () => {
    const line = await lineOf('acme');
    rmSync(join(directory, 'acme/votes.json'));
    expect(await lineOf('acme')).toBe(line);
    expect(() => statSync(join(directory, 'acme/votes.json'))).toThrow('ENOENT');
  });

  it('refuses a name that cannot stand in the list', async () => {
    expect(await run(['member', 'key', 'a b', '--folder', directory])).toMatchObject({ code: 2, out: '' });
  });
});

describe('members.txt', () => {
  let rest: RestApp;
  const change = (...argv: string[]) =>
    run(['member', ...argv, '--members', list, '--url', `http://127.0.0.1:${rest.port}`]);
  const start = async (): Promise<void> => {
    rest = await startRestApp({
      MINICHAIN_NETWORK_NAME: 'members',
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2',
      MINICHAIN_MEMBERS_LIST: list,
      MINICHAIN_MEMBERS_FOLDER: join(directory, 'acme'),
    });
  };
  afterEach(() => rest.close());

  it('changes by one member at a time: the second change waits for the first', async () => {
    writeFileSync(list, `# our members\n${await lineOf('acme')}`);
    await start();
    const words = (await lineOf('bolt')).trim().split(' ');
    expect(await change('add', ...words)).toMatchObject({ code: 0, err: '' });
    const [comment, acme, bolt] = readFileSync(list, 'utf8').split('\n');
    expect([comment, acme]).toEqual(['# our members', (await lineOf('acme')).trim()]);
    expect(bolt).toMatch(/^bolt valid-after="\d{14}Z" ssh-ed25519 \S+$/);
    const corp = (await lineOf('corp')).trim();
    expect(await change('add', corp)).toMatchObject({ code: 1, err: expect.stringContaining('restart it') });
    await rest.close();
    await start();
    const second = await change('add', corp);
    expect(second).toMatchObject({ code: 1, err: expect.stringContaining('not complete for') });
    expect(second.err).toContain('bolt (has not answered yet)');
    expect(readFileSync(list, 'utf8')).not.toContain('corp');
    // Whoever leaves need not answer.
    expect(await change('remove', 'bolt')).toMatchObject({ code: 1, err: expect.stringContaining('acme') });
  });

  it('keeps the dates of a key that is replaced or removed, and drops a stolen one', async () => {
    writeFileSync(list, await lineOf('acme'));
    await start();
    const replaced = await lineOf('acme-2');
    expect(await change('add', replaced.replace('acme-2', 'acme'))).toMatchObject({ code: 0 });
    expect(readFileSync(list, 'utf8')).toMatch(
      /^acme valid-before="\d{14}Z" ssh-.*\nacme valid-after="\d{14}Z" ssh-.*\n$/,
    );
    writeFileSync(list, await lineOf('acme'));
    expect(await change('add', replaced.replace('acme-2', 'acme'), '--stolen')).toMatchObject({ code: 0 });
    expect(readFileSync(list, 'utf8')).toMatch(/^acme valid-after="\d{14}Z" ssh-\S+ \S+\n$/);
  });

  it('remove --stolen drops the line of a member, also of one that has left before', async () => {
    const acme = await lineOf('acme');
    const bolt = await lineOf('bolt');
    // A node without a list waits for no earlier change.
    rest = await startRestApp();
    writeFileSync(list, acme + bolt);
    expect(await change('remove', 'bolt', '--stolen')).toMatchObject({ code: 0 });
    expect(readFileSync(list, 'utf8')).toBe(acme);
    writeFileSync(list, acme + bolt);
    expect(await change('remove', 'bolt')).toMatchObject({ code: 0 });
    expect(readFileSync(list, 'utf8')).toContain('bolt valid-before=');
    expect(await change('remove', 'bolt')).toMatchObject({ code: 2, err: expect.stringContaining('no vote of bolt') });
    expect(await change('remove', 'bolt', '--stolen')).toMatchObject({ code: 0 });
    expect(readFileSync(list, 'utf8')).toBe(acme);
  });

  it.each([
    [['remove', 'acme'], 'the only member'],
    [['remove', 'dora'], 'no vote of dora'],
    [['add', 'dora'], 'give the whole line'],
  ])('stays as it is after %j', async (argv, message) => {
    const text = await lineOf('acme');
    writeFileSync(list, text);
    await start();
    expect(await change(...argv)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
    expect(readFileSync(list, 'utf8')).toBe(text);
    expect(await change('add', text)).toMatchObject({ code: 2, err: expect.stringContaining('this key already') });
  });

  it('a member alone makes blocks final at once, and never again without its record', async () => {
    writeFileSync(list, await lineOf('acme'));
    await start();
    await rest.post('/mine', { blocks: 1 });
    await waitFor('block 1 is final', async () => (await rest.get('/members')).json.final.height === 1);
    expect((await change('list')).out).toContain('block 1 is final');
    await rest.close();
    rmSync(join(directory, 'acme/votes.json'));
    await start();
    await rest.post('/mine', { blocks: 1 });
    expect((await rest.get('/members')).json.problem).toContain('It needs a new key');
    expect((await rest.get('/status')).json.problems).toEqual([expect.stringContaining('members: acme does not vote')]);
  });
});
