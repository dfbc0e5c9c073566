import { execFile, spawnSync, type ExecFileException } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { hashToBytes } from '../../src/consensus/codec.js';
import { hash256 } from '../../src/consensus/hash.js';
import { entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses, useSharedProcesses } from '../support/node-processes.js';
import { startPrivateNode, TOKENS } from '../support/private-node.js';
import { needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

const EXAMPLES = resolve('examples');
const TYPESCRIPT = [process.execPath, `${EXAMPLES}/typescript/post-and-prove.mts`];
const PYTHON = ['python3', `${EXAMPLES}/python/post_and_prove.py`];
const SHELL = ['bash', `${EXAMPLES}/shell/post-and-prove.sh`];

const DEAD_PROXY = { http_proxy: 'http://127.0.0.1:1', HTTP_PROXY: 'http://127.0.0.1:1', no_proxy: 'example.org' };

interface Ended {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function run([command, ...args]: readonly string[], env: Record<string, string> = {}, cwd?: string): Promise<Ended> {
  const options = { env: { PATH: process.env['PATH'], HOME: process.env['HOME'], ...env }, cwd };
  return new Promise((done) => {
    execFile(command!, args, options, (error: ExecFileException | null, out, err) => {
      done({ code: error === null ? 0 : Number(error.code ?? 1), out, err });
    });
  });
}

interface Entry {
  readonly id: string;
  readonly data: string;
  readonly status: string;
}

/**
 * Runs the program `argv[1]` with `--check` on each given file. All runs share one interpreter, because start-up takes
 * most of the time.
 */
const CHECK_ALL = `
import contextlib, io, json, runpy, sys
script, *files = sys.argv[1:]
ended = []
for file in files:
    sys.argv = [script, "--check", file]
    out, code = io.StringIO(), None
    with contextlib.redirect_stdout(out):
        try:
            runpy.run_path(script, run_name="__main__")
        except SystemExit as end:
            code = end.code
    ended.append({"code": 0 if code is None else 1, "out": out.getvalue(), "err": code or ""})
print(json.dumps(ended))
`;

const DIFFICULTY = { BLOCKCHAIN_DIFFICULTY: '2' };
const processes = useNodeProcesses(DIFFICULTY);
const shared = useSharedProcesses(DIFFICULTY);
/** A node that mines automatically and requires a write token. */
let guarded: NodeProcess;
/** A node that mines only on request. */
let onDemand: NodeProcess;
beforeAll(async () => {
  guarded = (await shared.create('guarded', { HTTP_WRITE_TOKEN: 'secret' })).spawn();
  onDemand = (await shared.create('patient', { BLOCKCHAIN_AUTO_MINE: 'false' })).spawn();
  await Promise.all([guarded.ready(), onDemand.ready()]);
});
let servers: Server[] = [];

afterEach(() => {
  for (const server of servers) {
    server.closeAllConnections();
    server.close();
  }
  servers = [];
});

const python = needOf('python3');
const PROGRAMS = [
  ['TypeScript', TYPESCRIPT, needOf()],
  ['Python', PYTHON, python],
  ['shell', SHELL, needOf('curl', 'jq')],
] as const;

describe.each(PROGRAMS)('the example in %s', (_, command, { isMissing, note }) => {
  it.skipIf(isMissing)(`posts an entry, waits for it, and proves it${note}`, async () => {
    const one = guarded;
    // The example must bypass the proxy for a local node, and accept the trailing slash of a pasted URL.
    const env = { MINICHAIN_URL: `${one.url}/`, MINICHAIN_TOKEN: 'secret', ...DEAD_PROXY };
    // With the default salt, a text of 37 bytes would produce a 64-byte entry, which is forbidden.
    for (const text of ['a "quoted" text\nof two lines, ✓', 'x'.repeat(37), 'y'.repeat(5_000)]) {
      const { code, out, err } = await run([...command, text], env);
      expect([code, err]).toEqual([0, '']);
      expect(out).toMatch(/^entry [0-9a-f]{64}\nblock \d+ 00[0-9a-f]{62}\n/);
      expect(out).not.toMatch(/\b1 blocks/);
      const id = /^entry (.*)$/m.exec(out)![1]!;
      expect(await one.get<Entry>(`/transactions/${id}`)).toMatchObject({ id, data: text, status: 'confirmed' });
    }
  });

  it.skipIf(isMissing)(`reports that the node rejected its entry${note}`, async () => {
    const refused = await run([...command, 'no token'], { MINICHAIN_URL: guarded.url });
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('unauthorized') });
  });
});

it('each example posts exactly one entry if the node starts late', async () => {
  const late = await processes.create('node-1');
  const present = PROGRAMS.filter(([, , { isMissing }]) => !isMissing);
  const running = present.map(([name, command]) => run([...command, `early ${name}`], { MINICHAIN_URL: late.url }));
  await late.spawn().ready();
  for (const { code, out } of await Promise.all(running)) {
    expect([code, out]).toEqual([0, expect.stringMatching(/^entry .*\nblock /)]);
  }
  expect(entriesOf(await late.chain()).toSorted()).toEqual(present.map(([name]) => `early ${name}`).toSorted());
});

describe.skipIf(python.isMissing)(`the Python proof checker${python.note}`, () => {
  it('accepts an intact proof and rejects every modified one', async () => {
    const one = onDemand;
    const ids = await Promise.all(['a', 'b', 'c'].map((text) => one.submit(text)));
    await one.post('/mine', { blocks: 2 });
    const text = await (await fetch(`${one.url}/transactions/${ids[1]}/proof`)).text();
    const check = async (contents: readonly (string | Buffer)[], env?: Record<string, string>): Promise<Ended[]> => {
      const files = contents.map((content, n) => {
        writeFileSync(`${processes.path}/${n}.json`, content);
        return `${processes.path}/${n}.json`;
      });
      const { out, err } = await run(['python3', '-c', CHECK_ALL, PYTHON[1]!, ...files], env);
      expect(err).toBe('');
      return JSON.parse(out) as Ended[];
    };
    for (const { out } of await check([text, `\ufeff${text}`, Buffer.from(`\ufeff${text}`, 'utf16le')])) {
      expect(out).toContain(`proven: entry ${ids[1]} is in block 1 of network minichain\n`);
    }
    const proof = JSON.parse(text) as Record<'transaction' | 'id' | 'block_hash', string> & {
      merkle: string[];
      headers: string[];
      pos: number;
      tip: { height: number; hash: string };
    };
    const flip = (hex: string): string => hex.slice(0, -1) + (hex.endsWith('0') ? '1' : '0');
    const [first, second] = proof.headers;
    const changed = [
      { transaction: flip(proof.transaction) },
      { id: flip(proof.id) },
      { block_hash: flip(proof.block_hash) },
      { block_height: 2 },
      { pos: proof.pos ^ 1 },
      { merkle: [flip(proof.merkle[0]!), ...proof.merkle.slice(1)] },
      { headers: [flip(first!), second] },
      { headers: [first] },
      { headers: [second] },
      { tip: { ...proof.tip, hash: flip(proof.tip.hash) } },
    ];
    for (const [n, { code, err }] of (
      await check(changed.map((change) => JSON.stringify({ ...proof, ...change })))
    ).entries()) {
      expect([changed[n], code, err]).toEqual([changed[n], 1, expect.stringMatching(/^not proven: /)]);
    }
    const { transactions } = await one.get<{ transactions: { id: string }[] }>('/blocks/1');
    const leaves = transactions.map(({ id }) => hashToBytes(id));
    const [left, right] = [Buffer.concat(leaves.slice(0, 2)), Buffer.concat(leaves.slice(2))];
    const inner = { transaction: right.toString('hex'), id: hash256(right), merkle: [hash256(left)], pos: 1 };
    const [nodeOfTree] = await check([JSON.stringify({ ...proof, ...inner })]);
    expect(nodeOfTree).toMatchObject({
      err: 'not proven: a 64-byte transaction could be an inner node of the Merkle tree',
    });
    // Run the program directly, as a user would.
    writeFileSync(`${processes.path}/proof.json`, text);
    const other = await run([...PYTHON, '--check', `${processes.path}/proof.json`], {
      MINICHAIN_GENESIS: 'ab'.repeat(32),
    });
    expect(other).toMatchObject({ code: 1, err: expect.stringContaining('the proof belongs to another network') });
  });
});

it('the example that follows a chain shows each entry once, across restarts of the node and the program', async () => {
  const one = await (await processes.create('node-1')).spawn().ready();
  const position = `${processes.path}/position`;
  const options = { env: { PATH: process.env['PATH'], MINICHAIN_URL: one.url } };
  let shown = '';
  const follow = (): { stop: (signal: NodeJS.Signals) => Promise<number | null> } => {
    const child = execFile(process.execPath, [`${EXAMPLES}/typescript/follow.mts`, position], options);
    const ended = new Promise<number | null>((done) => child.once('close', done));
    child.stdout!.on('data', (text: string) => (shown += text));
    return {
      stop: (signal) => {
        child.kill(signal);
        return ended;
      },
    };
  };
  const shows = (text: string): Promise<unknown> =>
    waitFor(`the program shows ${text}`, () => shown.includes(`"${text}"\n`));
  const first = follow();
  await one.submit('one');
  await shows('one');
  await one.kill();
  await one.spawn().ready();
  await one.submit('two');
  await shows('two');
  await waitFor('the program has stored its position', () => readFileSync(position, 'utf8').startsWith('0-2.'));
  await first.stop('SIGKILL');
  await one.submit('three');
  const second = follow();
  await shows('three');
  expect(await second.stop('SIGINT')).toBe(0);
  expect(shown.match(/".*"/g)).toEqual(['"one"', '"two"', '"three"']);
});

const hook = needOf('git', 'curl');

describe.skipIf(hook.isMissing)(`the git hook${hook.note}`, () => {
  interface Repository {
    readonly path: string;
    /** Runs git and returns its output. `at` selects another working tree. */
    readonly git: (args: readonly string[], at?: string) => string;
    /** Creates a commit and returns its hash. */
    readonly commit: (message: string) => Promise<string>;
    readonly log: () => string;
  }

  /** Creates a repository with the hook installed, which posts commits to `url`. */
  function repository(url: string): Repository {
    const path = `${processes.path}/my repository`;
    mkdirSync(path);
    const who = { GIT_AUTHOR_NAME: 'a', GIT_AUTHOR_EMAIL: 'a@b', GIT_COMMITTER_NAME: 'a', GIT_COMMITTER_EMAIL: 'a@b' };
    const env = { PATH: process.env['PATH'], HOME: path, GIT_CONFIG_NOSYSTEM: '1', ...DEAD_PROXY, ...who };
    const git = (args: readonly string[], cwd = path): string => {
      const { status, stdout, stderr } = spawnSync('git', args, { cwd, env, encoding: 'utf8' });
      expect([args, status, stderr]).toEqual([args, 0, expect.any(String)]);
      return stdout.trim();
    };
    git(['init', '--quiet', '--initial-branch', 'main']);
    git(['config', 'minichain.url', url]);
    installHook(`${path}/.git/hooks`);
    const log = `${path}/.git/minichain.log`;
    return {
      path,
      git,
      commit: async (message) => {
        const { code, err } = await run(['git', 'commit', '--allow-empty', '-qm', message], env as never, path);
        expect([code, err]).toEqual([0, '']);
        return git(['rev-parse', 'HEAD']);
      },
      log: () => (existsSync(log) ? readFileSync(log, 'utf8') : ''),
    };
  }

  function installHook(directory: string): void {
    mkdirSync(directory, { recursive: true });
    copyFileSync(`${EXAMPLES}/git-hook/post-commit`, `${directory}/post-commit`);
    chmodSync(`${directory}/post-commit`, 0o755);
  }

  it('stamps every commit', async () => {
    const one = onDemand;
    const { commit, log } = repository(one.url);
    const commits = [await commit('first'), await commit('second "quoted"')];
    await waitFor('both are posted', () => log().split('\n').length === 3);
    for (const hash of commits) {
      const [, id] = new RegExp(`^${hash} .*"id":"([0-9a-f]{64})"`, 'm').exec(log())!;
      expect((await one.get<Entry>(`/transactions/${id}`)).data).toBe(`git commit ${hash}`);
    }
  });

  it('stamps commits from a merge, a patch, a rebase and another working tree, and with a custom hooks path', async () => {
    const one = onDemand;
    const { path, git, commit, log } = repository(`${one.url}/`);
    const write = (name: string, at = path): void => {
      writeFileSync(`${at}/${name}`, name);
      git(['add', name], at);
    };
    const made: Record<string, string> = { first: await commit('first') };
    const step = (name: string, ...commands: readonly string[][]): void => {
      for (const command of commands) git(command);
      made[name] = git(['rev-parse', 'HEAD']);
    };
    git(['checkout', '-qb', 'side']);
    write('a');
    step('side', ['commit', '-qm', 'side']);
    git(['checkout', '-q', 'main']);
    write('b');
    step('main', ['commit', '-qm', 'main']);
    step('rebase', ['checkout', '-q', 'side'], ['rebase', '-q', 'main']);
    step('merge', ['checkout', '-q', 'main'], ['merge', '-q', '--no-ff', '-m', 'merge', 'side']);
    const patch = git(['format-patch', '-1', 'side', '-o', processes.path]);
    step('patch', ['checkout', '-qb', 'patched', made['main']!], ['am', '-q', '--ignore-date', patch]);
    const tree = `${processes.path}/another tree`;
    git(['worktree', 'add', '-q', '-b', 'tree', tree]);
    git(['commit', '--allow-empty', '-qm', 'tree'], tree);
    made['worktree'] = git(['rev-parse', 'HEAD'], tree);
    installHook(`${processes.path}/my hooks`);
    git(['config', 'core.hooksPath', `${processes.path}/my hooks`]);
    made['hooksPath'] = await commit('by the hooks of another directory');
    const missing = (): string[] => Object.keys(made).filter((name) => !log().includes(`${made[name]} {"id"`));
    await waitFor('all are posted', () => missing().length === 0).catch(() => expect([missing(), log()]).toEqual([]));
  });

  const signer = needOf('ssh-keygen');

  it.skipIf(signer.isMissing)(`stamps signed commits when log.showSignature is set${signer.note}`, async () => {
    const one = onDemand;
    const { path, git, commit, log } = repository(one.url);
    spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', `${path}/key`]);
    writeFileSync(`${path}/signers`, `a@b ${readFileSync(`${path}/key.pub`, 'utf8')}`);
    const settings = { 'gpg.format': 'ssh', 'user.signingKey': `${path}/key`, 'commit.gpgSign': 'true' };
    for (const setting of Object.entries(settings)) git(['config', ...setting]);
    git(['config', 'gpg.ssh.allowedSignersFile', `${path}/signers`]);
    git(['config', 'log.showSignature', 'true']);
    const hash = await commit('signed');
    expect(git(['show', '-s', '--format=%ct'])).toContain('Good "git" signature');
    await waitFor('the commit is posted', () => log().includes(`${hash} {"id"`));
  });

  it('does not delay a commit while the node is unresponsive', async () => {
    let silent: ServerResponse | undefined;
    const server = createServer((_request, response) => (silent = response));
    servers.push(server);
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const { commit, log } = repository(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    // The server responds only after the commit has finished.
    const hash = await commit('lonely');
    const response = await waitFor('the hook sends its request', () => silent);
    expect(log()).toBe('');
    response.end('{"detail":"at last"}');
    await waitFor('the response is in the log', () => log() === `${hash} {"detail":"at last"}\n`);
  });

  it('posts a commit exactly once if the node starts late', async () => {
    const late = await processes.create('node-1', { BLOCKCHAIN_AUTO_MINE: 'false' });
    const { commit, log } = repository(late.url);
    const hash = await commit('early');
    await late.spawn().ready();
    await waitFor('the commit is posted', () => log().includes('"id"'), 60_000);
    expect(log()).toContain(hash);
    const { entries } = await late.get<{ entries: Entry[] }>('/mempool');
    expect(entries.map(({ data }) => data)).toEqual([`git commit ${hash}`]);
  });
});

describe.each([
  ['TypeScript', TYPESCRIPT, needOf()],
  ['Python', PYTHON, needOf('python3')],
  ['shell', SHELL, needOf('curl', 'jq')],
])('the %s example', (_, command, need) => {
  it.skipIf(need.isMissing)(`works over HTTPS when reads need a token${need.note}`, async () => {
    const { url, files } = await startPrivateNode(processes);
    const env = { MINICHAIN_URL: url, MINICHAIN_CA: files.ca, MINICHAIN_TOKEN: TOKENS.write };
    expect(await run(command, env)).toMatchObject({ code: 0 });
  });
});
