import { generateKeyPairSync } from 'node:crypto';
import {
  chmodSync,
  chownSync,
  readFileSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { memberFolder, writeMembers } from '../../../../test/support/members.js';
import { quickPolls } from '../../../../test/support/quick-polls.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { publicKeyLine } from '../../../consensus/ssh-signature.js';

const OLD = 'a1'.repeat(16);
const OLD_LINES = `# ours\nold ${OLD} # until May\n`;
let directory: string;
let file: string;
let env: Record<string, string>;

const token = (...args: string[]) => run(['token', ...args], { env });

beforeEach(() => {
  directory = temporaryDirectory();
  file = join(directory, 'tokens.txt');
  env = { MINICHAIN_HTTP_WRITE_TOKENS_FILE: file, MINICHAIN_NODE_NODE_ID: 'a' };
});

it('creates a private file with a token that works until it is removed', async () => {
  const { out } = await token('add', 'billing', '--scope', 'write');
  expect(out).toMatch(/^[0-9a-f]{64}\n$/);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const rest = await startRestApp(env, { clock: quickPolls });
  onTestFinished(() => rest.close());
  const post = async (path: string) =>
    (await rest.post(path, { data: 'x' }, { authorization: `Bearer ${out.trim()}` })).status;
  expect([await post('/blocks'), await post('/sync')]).toEqual([202, 403]);
  expect((await token('remove', 'billing')).code).toBe(0);
  await waitFor('the token is refused', async () => (await post('/blocks')) === 401);
});

it('keeps comments, permissions and a symbolic link, and lists no secrets', async () => {
  const target = join(directory, 'real.txt');
  writeFileSync(target, Buffer.from(`\ufeff${OLD_LINES.trim().replace('\n', '\r\n')}`, 'utf16le'));
  chmodSync(target, 0o640);
  symlinkSync(target, file);
  await token('add', 'shop', '--scope', 'read', '--quota', '2 kB');
  expect(JSON.parse((await token('list', '--json')).out).tokens).toEqual([
    { name: 'old', scope: null, dailyBytes: null, key: null },
    { name: 'shop', scope: 'read', dailyBytes: 2_000, key: null },
  ]);
  expect((await token('list')).out).toMatch(/\nold +not set \(admin\) +unlimited\nshop +read +2,000\n2 tokens\n$/);
  await token('remove', 'shop');
  expect([readFileSync(target, 'utf8'), statSync(target).mode & 0o777]).toEqual([OLD_LINES, 0o640]);
});

it('waits for another command that is editing the file', async () => {
  writeFileSync(`${file}.lock`, OLD_LINES);
  const adding = token('add', 'shop', '--scope', 'read');
  expect((await token('list')).err).toContain('`minichain token add` creates it');
  renameSync(`${file}.lock`, file);
  const { out } = await adding;
  expect(readFileSync(file, 'utf8')).toBe(`${OLD_LINES}shop ${out.trim()} scope=read\n`);
});

it.each([
  [['add', 'shop'], '--scope'],
  [['add', 'old', '--scope', 'read'], 'already has a token'],
  [['add', 'my shop', '--scope', 'read'], 'up to 31 letters'],
  [['add', 'shop', '--scope', 'read', '--quota', 'much'], 'a quota is'],
  [['remove', OLD], 'no token with that name'],
  [['remove', 'old'], 'would keep the scope admin'],
])('refuses %j and changes nothing', async (args, reason) => {
  writeFileSync(file, OLD_LINES);
  env['MINICHAIN_HTTP_WRITE_TOKEN'] = OLD;
  const { code, out, err } = await token(...args);
  expect([code > 0, out, err]).toEqual([true, '', expect.stringContaining(reason)]);
  expect(err).not.toContain(OLD);
  expect([readdirSync(directory), readFileSync(file, 'utf8')]).toEqual([['tokens.txt'], OLD_LINES]);
});

it('says how to configure a token file', async () => {
  env = { MINICHAIN_NODE_NODE_ID: 'a' };
  expect(await token('list')).toMatchObject({ code: 2, err: expect.stringContaining('--config') });
  env['MINICHAIN_HTTP_REQUIRE_READ_TOKEN'] = 'true';
  expect(await token('list')).toMatchObject({ code: 2, err: expect.stringContaining('set http.write_tokens_file') });
});

it('check-config points out tokens without a scope, and refuses read tokens with an open peer port', async () => {
  writeFileSync(file, OLD_LINES, { mode: 0o600 });
  await token('add', 'shop', '--scope', 'admin');
  Object.assign(env, { MINICHAIN_HTTP_REQUIRE_READ_TOKEN: 'true', MINICHAIN_NODE_P2P_HOST: '0.0.0.0' });
  const refusal = { code: 2, err: expect.stringMatching(/MINICHAIN_NODE_P2P_HOST.*network\.port_is_protected/s) };
  expect(await run(['check-config'], { env })).toMatchObject(refusal);
  expect(await run(['start'], { env })).toMatchObject(refusal);
  expect((await token('list')).code).toBe(0);
  env['MINICHAIN_NETWORK_PORT_IS_PROTECTED'] = 'true';
  const { code, err } = await run(['check-config'], { env });
  expect(code).toBe(0);
  expect(err).toMatch(/^Warning: the token "old" has no scope.*\n$/);
});

it('names a signing key relative to the token file, and lists it', async () => {
  const key = join(memberFolder(directory, "Bob's #2 write"), 'key');
  expect((await token('add', 'app', '--scope', 'write', '--key', key)).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toContain(` key="Bob's #2 write/key"\n`);
  expect((await token('list')).out).toContain(key);
});

it.each([
  [undefined, 'does not exist'],
  [publicKeyLine(Buffer.alloc(32, 1)), 'without .pub'],
  ['-----BEGIN RSA PRIVATE KEY-----', 'type RSA'],
  ['-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----', 'passphrase'],
])('adds no token with the key file %j', async (content, reason) => {
  const key = join(directory, 'key');
  if (content !== undefined) writeFileSync(key, content, { mode: 0o600 });
  expect((await token('add', 'app', '--scope', 'write', '--key', key)).err).toContain(reason);
  expect(readdirSync(directory)).not.toContain('tokens.txt');
});

it("refuses a member's key, and never shows a pasted key", async () => {
  env = { ...env, MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['acme']) };
  const key = join(memberFolder(directory, 'acme'), 'key');
  expect((await token('add', 'app', '--scope', 'write', '--key', key)).err).toContain("member's key");
  const pasted = readFileSync(key, 'utf8');
  expect((await token('add', 'app', '--scope', 'write', `--key=${pasted}`)).err).not.toContain(pasted.split('\n')[1]);
});

it.runIf(process.getuid?.() === 0)('warns root of a signing key that the service cannot read', async () => {
  const key = join(directory, 'key');
  writeFileSync(key, generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }), {
    mode: 0o600,
  });
  chownSync(directory, 1234, 1234);
  expect((await token('add', 'app', '--scope', 'write', '--key', key)).err).toContain(`chown 1234 ${key}`);
  chownSync(key, 1234, 1234);
  expect((await run(['check-config'], { env })).err).not.toContain('signing key');
  chownSync(directory, 0, 0);
  expect((await run(['check-config'], { env })).err).toContain(`cannot enter "${directory}"`);
});
