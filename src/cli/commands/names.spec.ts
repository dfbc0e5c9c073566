import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HASH, STATUS, run, serve } from '../../../test/support/cli-rig.js';
import { signedHistory, writeHistoryFolder } from '../../../test/support/history-proof.js';
import { historyPage, historyRow, pageRoute } from '../../../test/support/history-rows.js';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { signedEntry, testKey } from '../../../test/support/signing.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { memberLine, proofSignedAt } from '../../../test/support/tlog.js';
import { ENCLOSED_LIST_FILE } from '../../log/consensus/proofs/history/folder.js';
import { fingerprintOf } from '../../consensus/ssh-signature.js';

const KEY = fingerprintOf(testKey('alice').publicKey);
const ALICE = memberLine('alice');
const MEMBERS = ['acme', 'bolt', 'corp'].map((name) => memberLine(name)).join('');

function fileWith(text: string, name = 'file', folder = temporaryDirectory()): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function history(stdin: string, flags: string[], versions: object[] = []): Promise<string> {
  const page = historyPage([historyRow(1, 'text', { author: KEY })]);
  const url = await serve({
    'GET /status': () => ({ body: STATUS }),
    'GET /members': () => ({ body: { versions } }),
    [pageRoute()]: page,
    [`${pageRoute()}&author=${encodeURIComponent(KEY)}`]: page,
  });
  return (await run(['history', '--url', url, '--names', '-', ...flags], { stdin })).out;
}

it.each([
  ['alice', memberLine('alice', `namespaces="minichain/${HASH}"`)],
  ['', memberLine('alice', 'namespaces="git"')],
  ['expired: alice', memberLine('alice', 'valid-before="20260228Z"')],
  ['early: alice', memberLine('alice', 'valid-after="20260302Z"')],
  ['bob', memberLine('alice', 'valid-before="20260228Z"') + memberLine('bob', '', 'alice')],
  ['stolen: alice', `${ALICE}# stolen ${memberLine('alice', 'namespaces="git"')}`],
  ["'=1\\u{1b}", memberLine('=1\u001b', '', 'alice')],
])('labels the author of a row as "%s"', async (label, names) => {
  expect(await history(names, ['--all', '--csv'])).toContain(`,"text","${label}"\r\n`);
});

it('selects an author by any name of its line', async () => {
  const out = await history(memberLine('alice,billing', '', 'alice'), ['--author', 'billing', '--json']);
  expect(JSON.parse(out)).toMatchObject({ author: KEY, signer: { name: 'alice', status: 'valid' } });
});

it("keeps the members' stolen mark", async () => {
  expect(await history(ALICE, ['--all'], [{ members: [{ name: 'acme', key: KEY }], stolen: [KEY] }])).toContain(
    'stolen: alice',
  );
});

it('marks a stolen key that was never a member', async () => {
  expect(await history(ALICE, ['--all'], [{ members: [], stolen: [KEY] }])).toContain('stolen: alice');
});

it('names the author in a JSON proof', async () => {
  const genesis = ProofChain.mine(0, () => []).params.genesis.hash;
  const chain = ProofChain.mine(1, () => [signedEntry('text', genesis)]);
  const { out } = await run(['verify', fileWith(JSON.stringify(chain.json(1, 1))), '--names', fileWith(ALICE)]);
  expect(out).toContain(`${KEY}  alice\n`);
});

it('names the authors of a history, and does not count them as members', async () => {
  const verify = (...signers: string[]): ReturnType<typeof run> => {
    const folder = writeHistoryFolder(temporaryDirectory(), signedHistory(signers, { author: KEY }));
    return run(['verify', folder, '--members', fileWith(MEMBERS), '--names', fileWith(ALICE)]);
  };
  expect((await verify('acme', 'bolt')).out).toContain(`${KEY}  alice, 3 entries\n`);
  expect((await verify('acme', 'alice')).code).toBe(1);
});

it('names the author in a .tlog-proof, alone or in a folder that also holds the names', async () => {
  const folder = temporaryDirectory();
  const document = fileWith('text', 'note', folder);
  fileWith(proofSignedAt({ acme: 3_000, bolt: 3_000 }, signedEntry('text', HASH)), 'note.tlog-proof', folder);
  const flags = ['--members', fileWith(MEMBERS), '--names', fileWith(ALICE, 'names', folder)];
  for (const path of [document, folder]) {
    expect(await run(['verify', path, ...flags])).toMatchObject({
      code: 0,
      out: expect.stringContaining(`${KEY}  alice\n`) as string,
    });
    expect((await run(['verify', path, ...flags, '--json'])).out).toContain('"name":"alice","status":"valid"');
  }
});

it.each(['history', '.tlog-proof'])(
  'marks the author of a %s whose key the member list declares stolen',
  async (form) => {
    const proof =
      form === 'history'
        ? writeHistoryFolder(temporaryDirectory(), signedHistory(['acme', 'bolt', 'corp'], { author: KEY }))
        : fileWith(proofSignedAt({ acme: 3_000, bolt: 3_000, corp: 3_000 }, signedEntry('text', HASH)));
    const verify = (mark: string, ...flags: string[]): ReturnType<typeof run> =>
      run(['verify', proof, '--members', fileWith(`${MEMBERS}${mark} ${ALICE}`), ...flags]);
    const { out } = await verify('# stolen');
    expect(out).toContain('was declared stolen');
    expect(out).not.toContain('The owner of the key');
    expect((await verify('# stolen', '--names', fileWith(ALICE))).out).toContain(`${KEY}  stolen: alice`);
    expect((await verify('# stolen', '--names', fileWith(MEMBERS))).out).toContain(`${KEY}  (stolen)`);

    const almost = await verify('# Stolen', '--names', fileWith(`${ALICE}# stolen: ${ALICE}`, 'names'));
    expect(almost.code).toBe(0);
    expect((almost.out + almost.err).match(/line 4 does not declare/g)).toHaveLength(1);
    expect(JSON.parse((await verify('# Stolen', '--json')).out)).toMatchObject({
      warnings: [],
      listWarnings: [expect.stringContaining('line 4')],
    });
    expect(almost.err).toContain('names: line 2 does not declare');
  },
);

it('warns once about a line of the list that came with a history', async () => {
  const folder = writeHistoryFolder(temporaryDirectory(), signedHistory(['acme', 'bolt']));
  fileWith(`${MEMBERS}# Stolen ${ALICE}`, ENCLOSED_LIST_FILE, folder);
  const { fingerprint } = JSON.parse((await run(['verify', folder, '--members', fileWith(MEMBERS), '--json'])).out) as {
    fingerprint: string;
  };
  const { out, err } = await run(['verify', folder, '--fingerprint', fingerprint]);
  expect((out + err).match(/line 4 does not declare/g)).toHaveLength(1);
});
