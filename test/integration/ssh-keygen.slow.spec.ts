import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { encodeArmour } from '../../src/consensus/ssh-signature.js';
import { MINICHAIN, shellCommand, LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { run } from '../support/cli-rig.js';
import { startRestApp, type RestApp } from '../support/rest-app.js';
import { armourOf, signedEntry, testKey } from '../support/signing.js';
import { makeKey, ssh } from '../support/ssh.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { Tmux } from '../support/tmux.js';
import { waitFor } from '../support/wait.js';

const DATA = 'Grüße, signed\n';
const openssh = needOf('ssh-keygen');
const tmux = needOf('tmux');
const setsid = needOf('setsid');
const env = { PATH: process.env['PATH']! };

describe.skipIf(openssh.isMissing)(`signed entries and OpenSSH${openssh.note}`, () => {
  let rest: RestApp;
  let url: string;
  let genesis: string;
  let namespace: string;
  beforeAll(async () => {
    rest = await startRestApp();
    url = `http://127.0.0.1:${rest.port}`;
    genesis = rest.node.chain.genesis.hash;
    namespace = `minichain/${genesis}`;
  });
  afterAll(() => rest.close());

  /** Creates a directory with a key and a file to sign. */
  function createWorkspace(): { directory: string; key: string; note: string } {
    const directory = temporaryDirectory();
    const note = join(directory, 'note.txt');
    writeFileSync(note, DATA);
    return { directory, key: makeKey(directory), note };
  }

  /** Returns the key file with a changed public key that no longer matches its private key. */
  function otherPublicKey(file: string): string {
    const blob = Buffer.from(file.replaceAll(/-----.*-----/g, ''), 'base64');
    blob[blob.lastIndexOf('ssh-ed25519') + 'ssh-ed25519'.length + 4]! ^= 1;
    return `-----BEGIN OPENSSH PRIVATE KEY-----\n${blob.toString('base64')}\n-----END OPENSSH PRIVATE KEY-----\n`;
  }

  const viewOf = async (id: string): Promise<Record<string, string>> => (await rest.get(`/transactions/${id}`)).json;
  const idOf = (out: string): string => /^([0-9a-f]{64}) is pending/.exec(out)?.[1] ?? `no id in: ${out}`;

  it('the node accepts a signature from ssh-keygen, and returns it byte for byte', async () => {
    const { key, note } = createWorkspace();
    expect(ssh('ssh-keygen', ['-Y', 'sign', '-n', namespace, '-f', key, note])).toMatchObject({ code: 0 });
    const signature = readFileSync(`${note}.sig`, 'utf8');
    const { status, json } = await rest.post('/blocks', { data: DATA, signature });
    expect([status, json.code]).toEqual([202, undefined]);
    expect((await rest.get(`/transactions/${json.id}?format=sig`)).text).toBe(signature);
    const fingerprint = ssh('ssh-keygen', ['-l', '-f', key]).out.split(' ')[1];
    const line = readFileSync(`${key}.pub`, 'utf8').split(' ').slice(0, 2).join(' ');
    expect(await viewOf(json.id)).toMatchObject({ author: fingerprint, publicKey: line });
  });

  it('ssh-keygen -Y verify accepts a pending or mined entry from `minichain export`, and rejects any change', async () => {
    const { directory, key, note } = createWorkspace();
    const posted = await run(['submit', '--file', note, '--key', key, '--url', url], { env });
    expect(posted.err).toBe('');
    const id = idOf(posted.out);
    for (let round = 0; round < 2; round++) {
      const out = join(directory, `alice's round ${round}`);
      const exported = await run(['export', id, '--out', out, '--as', 'alice', '--url', url], { env });
      expect(exported).toMatchObject({ code: 0, err: '' });
      const command = spawnSync('sh', ['-c', exported.out], { encoding: 'utf8' });
      expect([command.status, command.stdout.trim()]).toEqual([
        0,
        expect.stringMatching(/^Good .* signature for alice/),
      ]);
      const verify = (data: string, name = 'alice', space = namespace) =>
        ssh(
          'ssh-keygen',
          [
            ...['-Y', 'verify', '-f', join(out, `${id}.allowed_signers`), '-I', name, '-n', space],
            ...['-s', join(out, `${id}.sig`)],
          ],
          data,
        );
      const text = readFileSync(join(out, `${id}.txt`), 'utf8');
      expect(text).toBe(DATA);
      expect(verify(text)).toMatchObject({
        code: 0,
        out: expect.stringMatching(/^Good "minichain\/.*" signature for alice/),
      });
      expect(verify(`${text}\n`).code).not.toBe(0);
      expect(verify(text, 'bob').code).not.toBe(0);
      expect(verify(text, 'alice', 'file').code).not.toBe(0);
      await rest.post('/mine');
    }
    const unnamed = await run(['export', id, '--out', directory, '--url', url], { env });
    expect(spawnSync('sh', ['-c', unnamed.out], { encoding: 'utf8' }).stdout).toMatch(/^Good .* signature for SHA256:/);
  });

  it('`minichain sign` writes the same signature as ssh-keygen, without a node', async () => {
    const { key, note } = createWorkspace();
    ssh('ssh-keygen', ['-Y', 'sign', '-n', namespace, '-f', key, note]);
    const theirs = readFileSync(`${note}.sig`, 'utf8');
    const offline = ['--key', key, '--genesis', genesis.toUpperCase()];
    expect(await run(['sign', '--file', note, ...offline], { env })).toEqual({ code: 0, out: theirs, err: '' });
    const ours = `${note}.ours`;
    expect((await run(['sign', '-', ...offline, '--out', ours], { env, stdin: `${DATA}\n` })).code).toBe(0);
    expect(readFileSync(ours, 'utf8')).toBe(theirs);
    expect((await run(['sign', DATA, '--key', key, '--url', url], { env })).out).toBe(theirs);
    const posted = await run(['submit', '--file', note, '--signature', ours, '--url', url], { env });
    expect(await viewOf(idOf(posted.out))).toMatchObject({ kind: 'signed', data: DATA });
  });

  it('a key with a passphrase signs after ssh-keygen has prompted for it', async () => {
    const { directory } = createWorkspace();
    const key = makeKey(directory, 'ed25519', 'open sesame');
    const asks = (answer: string): Record<string, string> => {
      const program = join(directory, `ask-${answer.length}`);
      writeFileSync(program, `#!/bin/sh\necho '${answer}'\n`, { mode: 0o700 });
      return { ...env, SSH_ASKPASS: program, SSH_ASKPASS_REQUIRE: 'force' };
    };
    const posted = await run(['submit', 'locked', '--key', key, '--url', url], { env: asks('open sesame') });
    expect(posted.err).toBe('');
    expect(await viewOf(idOf(posted.out))).toMatchObject({ kind: 'signed', data: 'locked' });
    const wrong = await run(['submit', 'locked', '--key', key, '--url', url], { env: asks('open') });
    expect(wrong).toMatchObject({
      code: 1,
      err: expect.stringMatching(/^minichain: ssh-keygen could not sign with .*[a-z]\n$/),
    });
    const bare = await run(['submit', 'locked', '--key', key, '--url', url], { env: { PATH: directory } });
    expect(bare).toMatchObject({ code: 1, err: expect.stringMatching(/ssh-keygen, which is not installed/) });
  });

  it.skipIf(tmux.isMissing)(
    `the passphrase prompt appears in the terminal, even if DISPLAY is set${tmux.note}`,
    async () => {
      const { directory } = createWorkspace();
      const key = makeKey(directory, 'ed25519', 'open sesame');
      const screen = new Tmux('bash --norc', { columns: 200, env: { DISPLAY: ':0', WAYLAND_DISPLAY: 'wayland-0' } });
      onTestFinished(() => screen.close());
      // The data arrives through a pipe, so the terminal is reachable only through /dev/tty.
      const sign = `${MINICHAIN} sign - ${shellCommand('--key', key, '--genesis', genesis, '--out', `${directory}/sig`)}`;
      screen.keys(`echo locked | ${sign}; echo code $?`, 'Enter');
      await screen.shows(/Enter passphrase/);
      screen.keys('open sesame', 'Enter');
      await screen.shows(/^code 0$/m);
      const theirs = { ...env, SSH_ASKPASS: `${directory}/ask`, SSH_ASKPASS_REQUIRE: 'force' };
      writeFileSync(theirs.SSH_ASKPASS, "#!/bin/sh\necho 'open sesame'\n", { mode: 0o700 });
      const expected = await run(['sign', 'locked', '--key', key, '--genesis', genesis], { env: theirs });
      expect(readFileSync(`${directory}/sig`, 'utf8')).toBe(expected.out);
    },
  );

  it.skipIf(setsid.isMissing)(
    `signing fails with a clear error if there is no terminal for the passphrase prompt${setsid.note}`,
    () => {
      const key = makeKey(createWorkspace().directory, 'ed25519', 'open sesame');
      for (const more of [{}, { DISPLAY: ':0' }]) {
        // A new session has no terminal. The first line of the data equals the passphrase, but must not be used as one.
        const { status, stdout, stderr } = spawnSync(
          'setsid',
          ['-w', process.execPath, LAUNCHER, 'sign', '-', '--key', key, '--genesis', genesis],
          { env: { ...env, ...more }, input: 'open sesame\nmore', encoding: 'utf8' },
        );
        expect([status, stdout]).toEqual([1, '']);
        expect(stderr).toMatch(
          /^minichain: .*the key has a passphrase, and there is no terminal to ask for it: [^\n]+\n$/,
        );
      }
    },
  );

  it.skipIf(process.getuid?.() !== 0)(
    'a key owned by another user is accepted whatever its permissions, as in ssh',
    async () => {
      const { directory, key } = createWorkspace();
      // Imitate the way Kubernetes and Docker mount secrets.
      mkdirSync(join(directory, '..data'));
      renameSync(key, join(directory, '..data', 'key'));
      symlinkSync('..data/key', key);
      for (const mode of [0o440, 0o444]) {
        chmodSync(key, mode);
        chownSync(key, 12_345, 0);
        expect(await run(['sign', 'x', '--key', key, '--genesis', genesis], { env })).toMatchObject({
          code: 0,
          err: '',
        });
        chownSync(key, 0, 0);
        expect((await run(['sign', 'x', '--key', key, '--genesis', genesis], { env })).err).toMatch(
          /others can read it/,
        );
      }
    },
  );

  it('a key in the agent is selected by its .pub file', async () => {
    const { directory, key } = createWorkspace();
    const socket = join(directory, 'agent');
    const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
    onTestFinished(() => void agent.kill());
    await waitFor('the agent listens', () => existsSync(socket));
    const withAgent = { ...env, SSH_AUTH_SOCK: socket };
    expect(ssh('ssh-add', ['-q', key], '', withAgent)).toMatchObject({ code: 0 });
    rmSync(key);
    const posted = await run(['submit', 'by the agent', '--key', `${key}.pub`, '--url', url], { env: withAgent });
    expect(posted.err).toBe('');
    expect(await viewOf(idOf(posted.out))).toMatchObject({ kind: 'signed', data: 'by the agent' });
    const alone = await run(['submit', 'nobody', '--key', `${key}.pub`, '--url', url], { env });
    expect(alone).toMatchObject({ code: 1, err: expect.stringMatching(/ssh-keygen could not sign/) });
  });

  it('a key that others can read is rejected, as in ssh', async () => {
    const { directory, key } = createWorkspace();
    const locked = makeKey(directory, 'ed25519', 'secret');
    for (const path of [key, locked]) {
      chmodSync(path, 0o644);
      const { code, out, err } = await run(['submit', 'x', '--key', path, '--url', url], { env });
      expect([code, out]).toEqual([1, '']);
      expect(err).toBe(
        `minichain: the key ${path} is not used, because others can read it (permissions 0644): \`chmod 600 ${path}\`\n`,
      );
      chmodSync(path, 0o400);
    }
    expect((await run(['sign', 'x', '--key', key, '--genesis', genesis], { env })).code).toBe(0);
  });

  it('unsupported and invalid key files are rejected with the reason', async () => {
    const { directory, key } = createWorkspace();
    const [rsa, ecdsa] = [makeKey(directory, 'rsa'), makeKey(directory, 'ecdsa')];
    const write = (name: string, content: string): string => {
      writeFileSync(join(directory, name), content, { mode: 0o600 });
      return join(directory, name);
    };
    const token = 'sk-ssh-ed25519@openssh.com AAAAGnNrLXNzaC1lZDI1NTE5QG9wZW5zc2guY29tAAAAIA== x';
    const whole = readFileSync(key, 'latin1');
    for (const [path, reason] of [
      [rsa, /a key of type ssh-rsa, and only Ed25519 keys/],
      [`${rsa}.pub`, /a key of type ssh-rsa/],
      [ecdsa, /a key of type ecdsa-sha2-nistp256/],
      [write('token.pub', token), /a key of type sk-ssh-ed25519@openssh.com/],
      [write('pem', '-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n'), /a key of type RSA/],
      [write('note', 'hello'), /not an OpenSSH key file/],
      [write('empty', ''), /not an OpenSSH key file/],
      [write('two', otherPublicKey(whole)), /corrupt/],
      [write('cut', whole.replace(/\n[^\n]+\n[^\n]+\n(?=-----END)/, '\n')), /corrupt/],
      ['/dev/zero', /is not a file/],
      ['/dev/null', /not an OpenSSH key file/],
      [directory, /is not a file/],
      [join(directory, 'none'), /cannot read the key .*none: ENOENT/],
    ] as const) {
      const { code, out, err } = await run(['submit', 'x', '--key', path, '--url', url], { env });
      expect([code > 0, out]).toEqual([true, '']);
      expect(err).toMatch(reason);
      expect(err.trim().split('\n')).toHaveLength(1);
    }
  });

  it('an invalid signature is rejected with the reason before it is sent', async () => {
    const { directory } = createWorkspace();
    const post = async (signature: string): Promise<string> => {
      const path = join(directory, 'given.sig');
      writeFileSync(path, signature);
      const { code, err } = await run(['submit', 'x', '--signature', path, '--url', url], { env });
      expect(code).toBe(1);
      return err;
    };
    expect(await post(armourOf('x', 'ab'.repeat(32)))).toMatch(/namespace "minichain\/abab.* but this network uses/);
    expect(await post(encodeArmour(signedEntry('x', genesis), 'file'))).toMatch(
      /for namespace "file", but this network/,
    );
    expect(await post(armourOf('y', genesis))).toMatch(/does not match this key and data .*\(bad-sig\)\n$/);
    expect(await post(`${armourOf('x', genesis)}more`)).toMatch(/with no other text around it/);
    const endless = await run(['submit', 'x', '--signature', '/dev/zero', '--url', url], { env });
    expect(endless).toMatchObject({ code: 2, err: expect.stringMatching(/^minichain: .* is not a file/) });
    const size = rest.node.mempool.size;
    const key = testKey('alice');
    expect(await post(armourOf('x\n', genesis, key))).toMatch(/bad-sig/);
    expect(rest.node.mempool.size).toBe(size);
  });

  it('export fails for an unsigned entry, an unknown entry and an invalid name', async () => {
    const { directory } = createWorkspace();
    const { id } = (await rest.post('/blocks', { data: 'plain' })).json;
    const exporting = (...args: string[]) => run(['export', ...args, '--out', directory, '--url', url], { env });
    expect(await exporting(id)).toMatchObject({ code: 1, err: expect.stringMatching(/not signed/) });
    expect(await exporting('0'.repeat(64))).toMatchObject({ code: 1, err: expect.stringMatching(/no entry/) });
    expect(await exporting('12')).toMatchObject({ code: 2, err: expect.stringMatching(/64 hex digits/) });
    expect(await exporting(id, '--as', 'a b')).toMatchObject({ code: 2, err: expect.stringMatching(/--as takes/) });
  });
});
