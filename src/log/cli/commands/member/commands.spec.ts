// Tests the commands against a scripted node. member.slow.spec.ts runs them against a real node.
import { chmodSync, chownSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { HASH, run, serve, stopServing, type Route } from '../../../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import type { Members } from '../../../../client/answers.js';
import { publicKeyOf } from '../../../../consensus/ed25519.js';
import { sha256 } from '../../../../consensus/hash.js';
import { readSigners } from '../../../../consensus/proofs/allowed-signers.js';
import { verifierKey } from '../../../consensus/proofs/log/checkpoint.js';
import { fingerprintOf, publicKeyLine } from '../../../../consensus/ssh-signature.js';

// In these helpers "bolt2" is the second key of the member bolt.
const nameOf = (id: string): string => id.replace(/\d$/, '');
const publicKey = (id: string): Uint8Array => publicKeyOf(sha256(Buffer.from(id)));
const key = (id: string): string => publicKeyLine(publicKey(id));
const line = (id: string): string => `${nameOf(id)} ${key(id)}`;
const ended = (id: string): string => `${nameOf(id)} valid-before="20260101000000Z" ${key(id)}`;
const listed = (id: string): { name: string; key: string } => ({ name: nameOf(id), key: fingerprintOf(publicKey(id)) });

const THREE = ['acme', 'bolt', 'corp'];
const FOUR = [...THREE, 'dora'];

/** @param lists the keys of each version of the member list, starting with version 0. */
function viewOf(lists: readonly (readonly string[])[], missing: readonly string[] = []): Members {
  return {
    summary: 'block 7 is final',
    final: { height: 7, hash: HASH },
    list: HASH,
    members: (lists.at(-1) ?? []).map((id) => ({
      name: nameOf(id),
      verifierKey: verifierKey(nameOf(id), publicKey(id)),
      isOwn: id === 'acme',
      state: missing.includes(id) ? 'unreachable' : 'voting',
      isProposer: false,
      lastSeen: null,
      missingSince: missing.includes(id) ? '2026-11-22T13:14:15.000Z' : null,
      hasSameList: true,
      hasFinalBlock: false,
      missingSeconds: null,
      canVote: null,
      finalHeight: null,
      clockAheadSeconds: null,
      release: null,
      lastVoteRound: null,
      lostRole: null,
      complaint: null,
      evidence: null,
    })),
    versions: lists.map((ids, number) => ({
      number,
      id: HASH,
      fingerprint: `000${number} `.repeat(10).trim(),
      block: HASH,
      since: number === 0 ? null : '2026-11-22T13:14:15.000Z',
      members: ids.map(listed),
      fileFingerprint: `100${number} `.repeat(10).trim(),
      stolen: [],
      isRecovery: false,
    })),
    miner: null,
    problem: null,
    obstacles: [],
    alarms: [],
  };
}

let path: string;
let url: string;
beforeEach(() => {
  path = join(temporaryDirectory(), 'members.txt');
});

async function setUp(lines: readonly string[], view: Members, routes: Record<string, Route> = {}): Promise<void> {
  writeFileSync(path, `${lines.join('\n')}\n`);
  url = await serve({
    'GET /members': () => ({ body: view }),
    'GET /network': () => ({ body: { genesis: HASH } }),
    ...routes,
  });
}

/** Sets up a node where version 1 is in force and the file matches it. */
const inForce = (ids: readonly string[], missing?: readonly string[]): Promise<void> =>
  setUp(ids.map(line), viewOf([ids, ids], missing));
const change = (...argv: string[]) => run(['member', ...argv, '--members', path, '--url', url]);
/** Returns the lines of the file, with each date replaced by DATE. */
const saved = (): string[] =>
  readFileSync(path, 'utf8')
    .replaceAll(/"\d{14}Z"/g, 'DATE')
    .trimEnd()
    .split('\n');

describe('member add and member remove', () => {
  it('make several changes in a row, and print the list as JSON', async () => {
    await inForce(FOUR);
    expect(await change('add', ...line('erin').split(' '))).toMatchObject({ code: 0, err: '' });
    const { out, err } = await change('remove', 'corp', '--json');
    expect(saved().slice(2)).toEqual([
      `corp valid-before=DATE ${key('corp')}`,
      line('dora'),
      `erin valid-after=DATE ${key('erin')}`,
    ]);
    expect([JSON.parse(out), err]).toEqual([{ members: readFileSync(path, 'utf8').trimEnd().split('\n') }, '']);
  });

  it('warn that a key is replaced; remove then withdraws the new key', async () => {
    await inForce(THREE);
    expect((await change('add', line('bolt2'))).err).toContain(`bolt already has the key ${listed('bolt').key}`);
    expect(saved()).toContain(`bolt valid-before=DATE ${key('bolt')}`);
    expect((await change('remove', 'bolt')).out).toContain('Withdrew');
    expect(saved()).toEqual(THREE.map(line));
  });

  it('drop a pending key that another one replaces', async () => {
    await inForce(THREE);
    await change('add', line('bolt2'));
    await change('add', line('bolt3'));
    expect(saved().slice(3)).toEqual([`bolt valid-after=DATE ${key('bolt3')}`]);
  });

  it.each([[[]], [['--stolen']]])('withdraw a pending removal %j', async (flags) => {
    await inForce(FOUR);
    await change('remove', 'corp', ...flags);
    expect(await change('add', line('corp'))).toMatchObject({ code: 0, out: expect.stringContaining('Restored') });
    expect(saved()).toEqual(FOUR.map(line));
  });

  it('never restore a stolen key when its successor is withdrawn', async () => {
    await inForce(FOUR);
    await change('add', line('bolt2'), '--stolen');
    expect((await change('remove', 'bolt')).out).toContain('bolt will leave');
    expect(saved()).toEqual(FOUR.map(line).with(1, `# stolen bolt valid-before=DATE ${key('bolt')}`));
  });

  it('declare retired keys stolen', async () => {
    const now = ['acme', 'bolt2', 'dora'];
    await setUp([...now.map(line), ended('bolt'), ended('corp')], viewOf([THREE, THREE, now]));
    expect(await change('remove', 'corp', '--stolen')).toMatchObject({ code: 0 });
    expect(await change('add', line('bolt2'), '--stolen')).toMatchObject({ code: 0 });
    expect(readFileSync(path, 'utf8')).toContain(`# stolen ${ended('bolt')}\n# stolen ${ended('corp')}\n`);
    expect(await change('add', line('bolt2'), '--stolen')).toMatchObject({ code: 2 });
  });

  it.each([[[ended('dora')]], [[]]])('let a member return only with a new key (file: %j)', async (lines) => {
    await setUp([...THREE.map(line), ...lines], viewOf([FOUR, FOUR, THREE]));
    expect(await change('add', line('dora'))).toMatchObject({
      code: 2,
      err: expect.stringMatching(/retired.*member key/),
    });
    expect(await change('add', line('dora2'))).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    [THREE, ['bolt'], ['remove', 'corp'], /new list has no reachable quorum.* bolt cannot be reached/],
    [FOUR, ['corp', 'dora'], ['remove', 'dora'], /\(3 of 4\), but corp and dora cannot.*member recover/],
    [['acme', 'bolt'], [], ['add', line('bolt2')], /depends on the old key of bolt.*member recover/],
    [['acme'], [], ['add', line('acme2')], /depends on the old key of acme/],
    [THREE, ['corp'], ['remove', 'corp'], /^$/],
  ])('with members %j of which %j are missing, %j warns %s', async (ids, missing, argv, warning) => {
    await inForce(ids, missing);
    expect(await change(...argv)).toMatchObject({ code: 0, err: expect.stringMatching(warning) });
  });

  it.each([
    [4, 'add', /^$/],
    [5, 'add', /6 members tolerates 1 dishonest member, .*4, 5 or 7/s],
    [6, 'add', /^$/],
    [7, 'add', /8 members tolerates 1 dishonest member,/],
    [8, 'add', /9 members tolerates 2 dishonest members,/],
    [7, 'remove', /6 members tolerates 1 dishonest member,/],
    [6, 'remove', /^$/],
  ])('with %i members, %s warns about the size: %s', async (size, command, warning) => {
    await inForce([...FOUR, 'erin', 'fred', 'gina', 'hugo'].slice(0, size));
    const result = await change(command, command === 'add' ? line('zoe') : 'dora');
    expect(result).toMatchObject({ code: 0, err: expect.stringMatching(warning) });
  });

  it('point to member export if the file is stale', async () => {
    await setUp(THREE.map(line), viewOf([THREE, THREE, FOUR]));
    const err = expect.stringMatching(/stale.*lacks the key of dora.*member export/);
    expect(await change('remove', 'dora')).toMatchObject({ code: 2, err });
    expect(await change('add', line('erin'))).toMatchObject({ code: 0, err });
    expect(await change('add', line('dora'))).toMatchObject({ code: 0, err: '' });
  });

  it('work without a node, and then never drop a line', async () => {
    await inForce(FOUR);
    await stopServing();
    expect(await change('add', line('erin'))).toMatchObject({
      code: 0,
      err: expect.stringContaining('no node reachable'),
    });
    expect(await change('remove', 'erin')).toMatchObject({ code: 0 });
    const erin = readSigners(readFileSync(path, 'utf8')).at(-1);
    expect(erin?.names).toEqual(['erin']);
    expect(erin?.validBefore).toBeGreaterThan(erin?.validAfter ?? Infinity);
  });

  it('warn without a node that a restored key may be retired, and that it replaces another', async () => {
    await setUp([...THREE.map(line), ended('bolt2')], viewOf([THREE]));
    await stopServing();
    expect((await change('add', line('bolt2'))).err).toMatch(/bolt already has the key[^]*it cannot return/);
  });

  it('ask for copies of one file in version 0', async () => {
    await setUp(THREE.map(line), viewOf([THREE]));
    expect((await change('add', line('dora'))).out).toContain('dates included');
  });

  it.each([
    [['remove', 'acme'], 'the only member'],
    [['remove', 'dora'], 'gives no vote to dora'],
    [['add', 'dora'], 'give the whole line'],
    [['add', `${line('bolt')}\n${line('corp')}`], 'give the whole line'],
    [['add', ended('bolt')], 'gives no vote'],
    [['add', line('acme')], 'this key already'],
    [['add', `bolt ${key('acme')}`], 'under the name acme'],
  ])('leave the file unchanged after %j', async (argv, message) => {
    await inForce(['acme']);
    expect(await change(...argv)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
    expect(saved()).toEqual([line('acme')]);
  });
});

describe('the written file', () => {
  it.each([
    ['UTF-16 with CRLF', (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['CR', (text: string) => Buffer.from(text.replaceAll('\n', '\r'))],
  ])('keeps comments, quoted names and options of a file in %s, and drops export lines', async (_, encode) => {
    await inForce(THREE);
    const other = `corp namespaces="git" ${key('corp2')}`;
    const dora = `"Dora ssh-Team" namespaces="git,*" ${key('dora')} a comment`;
    const lines = ['# Zürich', '', ...THREE.map(line), other, dora];
    writeFileSync(path, encode(`#| minichain members: version 1\n${lines.join('\n')}\n`));
    await stopServing();
    expect(await change('remove', 'Dora ssh-Team')).toMatchObject({ code: 0 });
    expect(saved()).toEqual([...lines.slice(0, -1), dora.replace('*"', '*",valid-before=DATE')]);
  });

  it('keeps the lines for other networks', async () => {
    const other = `corp namespaces="git" ${key('corp2')}`;
    await setUp([...FOUR.map(line), other], viewOf([FOUR, FOUR]));
    await change('remove', 'corp');
    expect(saved().slice(2)).toEqual([`corp valid-before=DATE ${key('corp')}`, line('dora'), other]);
  });

  it('replaces the old file, keeping its mode and owner', async () => {
    await inForce(THREE);
    chmodSync(path, 0o640);
    if (process.geteuid?.() === 0) chownSync(path, 1234, 2345);
    const { mode, uid, gid, ino } = statSync(path);
    await change('add', line('dora'));
    expect(statSync(path)).toMatchObject({ mode, uid, gid });
    expect(statSync(path).ino).not.toBe(ino);
  });

  it('is not touched if it has a malformed line', async () => {
    await setUp([line('acme'), 'bolt'], viewOf([THREE]));
    expect(await change('add', line('dora'))).toMatchObject({ code: 2, err: expect.stringContaining('line 2') });
    expect(saved()).toEqual([line('acme'), 'bolt']);
  });
});

describe('member list', () => {
  it('shows all versions without a file, within 80 columns and as plain text', async () => {
    await setUp([], { ...viewOf([THREE, THREE, FOUR], ['corp']), notes: ['clear \u001b[2J'] });
    const { code, out } = await run(['member', 'list', '--url', url], { width: 80 });
    expect(code).toBe(0);
    expect(out).toMatch(/^corp +SHA256:\S+ +cannot be reached since 2026-11-22 13:14:15Z$/m);
    expect(out).toMatch(/^1 +(0001 ){10} 2026-11-22 13:14:15Z\n2 +(0002 ){10}.*\nVersion 2 is in force/m);
    expect(out).toContain('Note: clear \\u{1b}[2J');
    expect(Math.max(...out.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80);
  });

  it('shows the file with a node and without one', async () => {
    await setUp([...THREE.map(line), ended('dora'), `# stolen ${ended('erin')}`], viewOf([THREE]));
    expect((await change('list')).out).toMatch(
      /^acme .* this one$[^]*^dora .* until 2026-01-01 00:00:00Z\nerin .* stolen$/m,
    );
    await stopServing();
    expect(await change('list')).toMatchObject({ code: 0, out: expect.stringMatching(/^acme[^]*no node reachable/m) });
    expect(await run(['member', 'list', '--url', url])).toMatchObject({ code: 3 });
  });
});

it('member export fails in version 0', async () => {
  await setUp([], viewOf([THREE]));
  const err = expect.stringContaining('not in the log yet');
  expect(await run(['member', 'export', '--url', url])).toEqual({ code: 1, out: '', err });
});

it.each([[['list']], [['remove', 'corp']]])('%j warns about a line that almost declares a key stolen', async (argv) => {
  await setUp([...FOUR.map(line), `# Stolen ${line('bolt')}`], viewOf([FOUR, FOUR]));
  expect((await change(...argv)).err).toContain('line 5 does not declare a key stolen');
});

it('member list says who complains, escaped and within 80 columns', async () => {
  const view = viewOf([FOUR, FOUR]);
  const text = 'acme complains for its follower \u001b[2J that entries are overdue';
  const complaint = { since: '2026-11-22T13:14:15.000Z', follower: '\u001b[2J', text };
  await setUp([], { ...view, members: view.members.map((one) => (one.isOwn ? { ...one, complaint } : one)) });
  const { out } = await run(['member', 'list', '--url', url], { width: 80 });
  expect(out.split('\n').filter((row) => row.length > 80)).toEqual([]);
  expect(out.replaceAll(/\s+/g, ' ')).toContain(
    'Since 2026-11-22 13:14:15Z, acme complains for its follower \\u{1b}[2J that entries are overdue',
  );
});
