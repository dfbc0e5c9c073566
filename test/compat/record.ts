// Runs a built release, and packs what it stores into VERSION.tar.br. See README.md.
// Node.js runs this file without a compiler, so it may import only types and modules of Node.js.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { brotliCompressSync } from 'node:zlib';
import type { CoinsRecording, LogRecording, Recording, Settings } from './recording.js';

const [checkout, option] = process.argv.slice(2);
if (checkout === undefined) throw new Error('usage: node test/compat/record.ts FOLDER [--long-history]');
const launcher = resolve(checkout, 'scripts/minichain.mjs');
const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { version: string };
const isAtLeast = (other: string): boolean => version.localeCompare(other, 'en', { numeric: true }) >= 0;

const PORTS = { acme: 18_101, bolt: 18_102 };
const P2P_OFFSET = 10;
const TIMEOUT_MS = 60_000;
type Name = keyof typeof PORTS;

const running = new Set<ChildProcess>();
const root = mkdtempSync(join(tmpdir(), 'minichain-recording-'));
process.chdir(root);
process.on('exit', () => {
  for (const child of running) child.kill();
  rmSync(root, { recursive: true, force: true });
});

const sparseChain = isAtLeast('1.1.0') ? await recordSparseChain() : undefined;
const recording: Recording = {
  log: await recordLog(),
  coins: isAtLeast('0.7.0') ? await recordCoins() : undefined,
  sparseChain,
  lastChain: isAtLeast('2.1.0') ? sparseChain : undefined,
  abandonedEntryId: isAtLeast('2.0.0') ? await recordAbandonedNode() : undefined,
};
writeFileSync('recording.json', JSON.stringify(recording));
const tarArgs = ['--owner=0', '--group=0', '--numeric-owner', '-cf', '-', ...readdirSync('.')];
const archive = execFileSync('tar', tarArgs, { maxBuffer: Infinity });
// Unlike gzip, Brotli finds the blocks that the databases share, which makes the archive four times smaller.
writeFileSync(join(import.meta.dirname, `${version}.tar.br`), brotliCompressSync(archive));

async function recordLog(): Promise<LogRecording> {
  const member = (name: Name): Settings => ({
    NETWORK_NAME: 'compat',
    BLOCKCHAIN_DIFFICULTY: '1',
    NODE_DATA_DIR: `${name}/data`,
    MEMBERS_LIST: 'members.txt',
    MEMBERS_FOLDER: `${name}/member`,
  });
  const acme = {
    ...member('acme'),
    ...(isAtLeast('0.3.0') && { HTTP_WRITE_TOKENS_FILE: 'tokens.txt' }),
    ...(isAtLeast('0.5.0') && { NODE_PRIVATE_DIR: 'private' }),
  };
  const bolt = member('bolt');
  for (const name of ['acme', 'bolt']) {
    mkdirSync(name);
    appendFileSync('members.txt', cli(`member key ${name} --folder ${name}/member`));
  }
  const tokens = addTokens(acme);
  await start('acme', acme);
  await start('bolt', bolt);
  if (isAtLeast('0.3.0')) {
    await until('version 1 is in force', async () => {
      const { versions } = await request<{ versions: { number: number }[] }>('bolt', '/members');
      return versions.at(-1)?.number === 1;
    });
    ask('bolt', 'member export --out export.txt');
  }

  const entryId = await submitFinal('{"key":"shipment/1","event":"loaded"}');
  ask('bolt', `proof ${entryId} --format tlog --out entry.tlog-proof`);
  const histories = isAtLeast('0.3.0') ? [prove('shipment/1', 'history')] : [];
  let idempotentId: string | undefined;
  let records: string[] | undefined;
  if (isAtLeast('0.4.0')) {
    const headers = { authorization: `Bearer ${tokens.write}`, 'idempotency-key': 'once' };
    idempotentId = (await request<{ id: string }>('acme', '/blocks', { data: 'paid' }, headers)).id;
    // The second record needs several parts.
    records = ['short', 'long '.repeat(8_000)];
    ask('acme', `submit --lines --under app --token ${tokens.write}`, `${records.join('\n')}\n`);
    await submitFinal('after the records', 'acme', tokens.write);
    ask('bolt', 'history app --join --json --cursor app.cursor');
    histories.push(prove('app', 'history.zip'));
  }
  if (isAtLeast('0.5.0')) {
    ask('acme', `submit --lines --private --under case --token ${tokens.private}`, 'Ada Lovelace\n');
    await submitFinal('after the private record', 'acme', tokens.write);
    cli(`disclose ${prove('case', 'case.zip')} --private private --out case.jsonl`);
  }
  let copiedKeys: string[] | undefined;
  let stampedFile: string | undefined;
  if (isAtLeast('2.0.0')) {
    copiedKeys = Array.from({ length: 9 }, (_, i) => `person/${i + 1}`);
    const headers = { authorization: `Bearer ${tokens.private}` };
    await request('acme', '/private/ingest/meeting?key-field=people', { people: copiedKeys }, headers);
    await submitFinal('after the copies', 'acme', tokens.write);
    stampedFile = 'contract.txt';
    writeFileSync(stampedFile, 'a contract\n');
    ask('bolt', `stamp ${stampedFile}`);
  }
  cli('backup bolt.backup', { ...bolt, NODE_NODE_ID: 'bolt' });
  const { blocks } = await request<{ blocks: { hash: string }[] }>('bolt', '/chain?from=0');
  const blockHashes = blocks.map(({ hash }) => hash);
  await submitFinal('after the backup', 'acme', tokens.write);
  await stopAll();
  const endMs = Date.now();
  if (option === '--long-history') histories.push(await recordLongHistory(bolt));
  return {
    settings: { acme, bolt },
    endMs,
    blockHashes,
    entryId,
    tokens,
    idempotentId,
    records,
    histories,
    copiedKeys,
    stampedFile,
  };
}

function addTokens(settings: Settings): LogRecording['tokens'] {
  if (!isAtLeast('0.3.0')) return {};
  if (!isAtLeast('0.4.0')) {
    const write = '5f0c1d9e7a2b48c6b3e1f4a7d8902c55';
    writeFileSync('tokens.txt', `billing ${write} 10MB\n`, { mode: 0o600 });
    return { write };
  }
  const add = (words: string): string => cli(`token add ${words}`, { ...settings, NODE_NODE_ID: 'acme' }).trim();
  return {
    write: add('billing --scope write --quota 10MB'),
    read: add('auditor --scope read'),
    ...(isAtLeast('0.5.0') && { private: add('shop --scope private') }),
  };
}

/** Proves a history of two parts. That takes over 8 MiB of entries, so the members run on copies of their folders. */
async function recordLongHistory(settings: Settings): Promise<string> {
  for (const name of ['acme', 'bolt'] as const) {
    cpSync(name, `copy/${name}`, { recursive: true });
    await start(name, { ...settings, NODE_DATA_DIR: `copy/${name}/data`, MEMBERS_FOLDER: `copy/${name}/member` });
  }
  const data = JSON.stringify({ key: 'long', text: 'x'.repeat(16_000) });
  for (let i = 0; i < 530; i++) await request('bolt', '/blocks', { data });
  await submitFinal('after the long history');
  // A folder, because the archive compresses its files better than a zip does.
  prove('long', 'long-history');
  await stopAll();
  rmSync('copy', { recursive: true });
  return 'long-history';
}

async function recordCoins(): Promise<CoinsRecording> {
  const settings = {
    NETWORK_NAME: 'compat-coins',
    BLOCKCHAIN_DIFFICULTY: '1',
    BLOCKCHAIN_AUTO_MINE: 'false',
    COINS_ENABLED: 'true',
    NODE_DATA_DIR: 'coins',
  };
  const rival = { ...settings, NODE_DATA_DIR: 'rival' };
  const pay = (name: Name, words: string): string =>
    (JSON.parse(ask(name, `pay ${words} --json`)) as { id: string }).id;
  const tipOf = async (name: Name): Promise<string> => (await request<{ tip: string }>(name, '/status')).tip;
  const startBoth = async (): Promise<void> => {
    await start('bolt', rival);
    await start('acme', settings);
    await until('the nodes agree', async () => (await tipOf('acme')) === (await tipOf('bolt')));
  };

  await start('acme', settings);
  ask('acme', 'mine 4 --to alice');
  const mined = pay('acme', 'alice bob 5 --mine');
  const walletFile = isAtLeast('2.1.0') ? 'ada' : undefined;
  if (walletFile !== undefined) {
    cli(`wallet new ${walletFile}`);
    pay('acme', `alice ${walletFile}.pub 7 --mine`);
  }
  await stopAll();
  await startBoth();
  await stopAll();

  // Bob spends his only output on each node while the other is down, and only the second payment is mined.
  await start('acme', settings);
  const lost = pay('acme', 'bob shop 4');
  await stopAll();
  await start('bolt', rival);
  pay('bolt', 'bob carol 3 --mine');
  await stopAll();
  await startBoth();

  const payments = { mined, pending: pay('acme', 'alice bob 1'), dropped: isAtLeast('1.0.0') ? lost : undefined };
  const balances: unknown = JSON.parse(ask('acme', 'balance alice bob --json'));
  const tip = await tipOf('acme');
  await stopAll();
  rmSync('rival', { recursive: true });
  return { settings, tip, payments, balances, walletFile };
}

async function recordSparseChain(): Promise<string> {
  await startCluster('lab', ['acme', 'bolt']);
  await request('acme', '/lab/new-chain', { difficulty: 2, outbound: 1 });
  await until('the cluster runs the new chain', async () => {
    const { chains } = await request<{ chains: { name: string; isStarting: boolean }[] }>('acme', '/lab');
    return chains.some(({ name, isStarting }) => name.startsWith('lab-') && !isStarting);
  });
  await stopAll();
  for (const path of ['config', 'lab/node1', 'lab/node2']) rmSync(path, { recursive: true });
  return readdirSync('lab/chains')[0]!;
}

async function recordAbandonedNode(): Promise<string> {
  await startCluster('abandoned', ['acme']);
  // The added node takes the next ports, which are bolt's.
  ask('acme', 'lab add');
  await request('acme', '/lab/partition', { groups: [['node-2']] });
  const { id } = await request<{ id: string }>('bolt', '/blocks', { data: 'only on the added node' });
  await stopAll('SIGKILL');
  // The nodes of a killed cluster stop by themselves.
  await until('the nodes have closed their databases', () => globSync('abandoned/*/node.db-wal').length === 0);
  rmSync('config', { recursive: true });
  return id;
}

/** Posts an entry, and waits until bolt can prove it. */
async function submitFinal(data: string, name: Name = 'bolt', token = ''): Promise<string> {
  const headers = token === '' ? {} : { authorization: `Bearer ${token}` };
  const { id } = await request<{ id: string }>(name, '/blocks', { data }, headers);
  await until(`${data} is final`, () => ask('bolt', `proof ${id} --format tlog`) !== '');
  return id;
}

function prove(key: string, path: string): string {
  ask('bolt', `history ${key} --prove ${path}`);
  return path;
}

function environmentOf(settings: Settings): NodeJS.ProcessEnv {
  const variables = Object.entries(settings).map(([key, value]) => [`MINICHAIN_${key}`, value] as const);
  return { PATH: process.env['PATH'], ...Object.fromEntries(variables) };
}

/** @returns the command's standard output. */
function cli(words: string, settings: Settings = {}, input = ''): string {
  const options = { env: environmentOf(settings), input, encoding: 'utf8', stdio: 'pipe' } as const;
  return execFileSync(process.execPath, [launcher, ...words.split(' ')], options);
}

function ask(name: Name, words: string, input?: string): string {
  return cli(`${words} --url http://127.0.0.1:${PORTS[name]}`, {}, input);
}

async function request<T>(name: Name, path: string, body?: object, headers: Record<string, string> = {}): Promise<T> {
  const response = await fetch(`http://127.0.0.1:${PORTS[name]}${path}`, {
    headers: { ...headers, connection: 'close' },
    ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
  });
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

function launch(words: string, settings: Settings): void {
  const env = environmentOf(settings);
  running.add(spawn(process.execPath, [launcher, ...words.split(' ')], { env, stdio: 'inherit' }));
}

async function start(name: Name, settings: Settings): Promise<void> {
  launch('start', {
    ...settings,
    NODE_NODE_ID: name,
    NODE_HTTP_PORT: String(PORTS[name]),
    NODE_P2P_PORT: String(PORTS[name] + P2P_OFFSET),
    NETWORK_BOOTSTRAP_NODES: `127.0.0.1:${PORTS[name === 'acme' ? 'bolt' : 'acme'] + P2P_OFFSET}`,
  });
  await untilReady(name);
}

/** Starts node-1, node-2 and so on, on the ports of these names. */
async function startCluster(dataDir: string, names: readonly Name[]): Promise<void> {
  mkdirSync('config');
  for (const [i, name] of names.entries()) {
    const node = `node_id = "node-${i + 1}"\nhttp_port = ${PORTS[name]}\np2p_port = ${PORTS[name] + P2P_OFFSET}`;
    writeFileSync(`config/node${i + 1}.toml`, `[node]\n${node}\n`);
  }
  launch(`cluster --nodes ${names.length} --config-dir config --data-dir ${dataDir}`, {});
  for (const name of names) await untilReady(name);
}

function untilReady(name: Name): Promise<void> {
  return until(`${name} is ready`, () => request(name, '/health/ready').then(() => true));
}

async function stopAll(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  await Promise.all([...running].filter((child) => child.kill(signal)).map((child) => once(child, 'exit')));
  running.clear();
}

async function until(what: string, isMet: () => boolean | Promise<boolean>): Promise<void> {
  let cause: unknown;
  for (const endMs = Date.now() + TIMEOUT_MS; Date.now() < endMs; await sleep(100)) {
    try {
      if (await isMet()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`timed out waiting until ${what}`, { cause });
}
