import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readPrivateLine } from '../../src/log/common/records/private-record.js';
import { run } from '../support/cli-rig.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { linux, needOf } from '../support/programs.js';
import { mounts, smallDisk } from '../support/small-disk.js';
import { waitFor } from '../support/wait.js';
import { namesBesideMarker } from '../support/private-files.js';

const compiler = linux.isMissing ? linux : needOf('cc');
const SOURCE = fileURLToPath(new URL('../support/failing-disk.c', import.meta.url));
const nodes = useNodeProcesses({ BLOCKCHAIN_AUTO_MINE: 'false' });
const at = (...names: string[]): string => join(nodes.path, ...names);
let token: string;

async function start(prefix: readonly string[] = []): Promise<NodeProcess> {
  const env = { MINICHAIN_HTTP_WRITE_TOKENS_FILE: at('tokens') };
  token = (await run(['token', 'add', 'app', '--scope', 'private'], { env })).out.trim();
  const settings = { HTTP_WRITE_TOKENS_FILE: at('tokens'), NODE_PRIVATE_DIR: at('private') };
  return (await nodes.create('acme', settings, prefix)).spawn().ready();
}

async function post(node: NodeProcess, text: string): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'idempotency-key': text.slice(0, 20), connection: 'close' };
  const response = await fetch(`${node.url}/private/ingest`, { method: 'POST', headers, body: text });
  await response.text();
  return response.status;
}

/** Returns the text of each entry in order, or undefined where it is lost. Fails if a file has a broken line. */
async function textsOf(node: NodeProcess, folder = at('private')): Promise<(string | undefined)[]> {
  const lines = namesBesideMarker(folder).flatMap(
    (name) => readFileSync(join(folder, name), 'utf8').match(/.+/g) ?? [],
  );
  const records = lines.map(readPrivateLine);
  expect(records).not.toContain(undefined);
  const { entries } = await node.get<{ entries: { data: string }[] }>('/mempool?limit=1000');
  return entries.map(({ data }) => records.find((record) => data.includes(record!.hash))?.text);
}

/** Kills the node amid the requests of eight senders, which repeat their last requests after the restart. */
async function expectToSurviveKill(node: NodeProcess, whileDown?: () => void): Promise<void> {
  const acknowledged: string[] = [];
  let killed: Promise<unknown> | undefined;
  const send = async (sender: number): Promise<string> => {
    for (let count = 0; ; count++) {
      const text = `${sender}-${count}`;
      if ((await post(node, text).catch(() => 0)) !== 200) return text;
      if (acknowledged.push(text) === 100) killed = node.kill('SIGKILL');
    }
  };
  const unanswered = await Promise.all(Array.from({ length: 8 }, (_, sender) => send(sender)));
  expect(await killed).toBe('SIGKILL');
  whileDown?.();
  await node.spawn().ready();
  for (const text of unanswered) expect(await post(node, text)).toBe(200);
  expect((await textsOf(node)).map(String).toSorted()).toEqual([...acknowledged, ...unanswered].toSorted());
}

it('keeps every acknowledged private record exactly once through a kill', async () => {
  await expectToSurviveKill(await start());
});

describe.skipIf(compiler.isMissing)(`private records on a failing disk${compiler.note}`, () => {
  function startOnFailingDisk(): Promise<NodeProcess> {
    execFileSync('cc', ['-shared', '-fPIC', '-o', at('disk.so'), SOURCE]);
    return start([
      'env',
      `LD_LIBRARY_PATH=${nodes.path}`,
      'LD_PRELOAD=disk.so',
      `FAILING_DISK=${at('plan')}`,
      `SYNC_LOG=${at('syncs')}`,
    ]);
  }

  /**
   * The worst case: the database keeps all its writes, but the folder only what was synced. Each file ends with zeros
   * or with the start of a line.
   */
  function cutPower(): void {
    const syncs = readFileSync(at('syncs'), 'utf8').split('\n');
    const of = (path: string) => (line: string) => line.endsWith(` ${path}`);
    for (const file of namesBesideMarker(at('private')).map((name) => at('private', name))) {
      const first = syncs.findIndex(of(file));
      const isListed = first >= 0 && syncs.slice(first).some(of(at('private'))) && syncs.some(of(nodes.path));
      if (isListed) truncateSync(file, Number.parseInt(syncs.findLast(of(file))!, 10) + 20);
      else rmSync(file);
    }
  }

  it('survive a power cut, which leaves no entry without its text', async () => {
    await expectToSurviveKill(await startOnFailingDisk(), cutPower);
  });

  it('get no entry if the sync of their file or folder fails, which stops the node', async () => {
    const node = await startOnFailingDisk();
    expect(await post(node, 'before')).toBe(200);
    for (const plan of [`.jsonl ${constants.errno.ENOSPC} worker`, `/private ${constants.errno.EIO} main`]) {
      writeFileSync(at('plan'), plan);
      await expect(post(node, 'MARKER')).rejects.toThrow('fetch failed');
      expect(await waitFor('the node exits', () => node.exit ?? undefined)).toBe(1);
      expect(await textsOf(await node.spawn().ready())).toEqual(['before']);
    }
    expect(node.output.match(/Disk failure: cannot sync/g)).toHaveLength(2);
    expect(await post(node, 'MARKER')).toBe(200);
    await node.kill('SIGKILL');
    cutPower();
    expect(await textsOf(await node.spawn().ready())).toEqual(['before', 'MARKER']);
    expect(node.output).not.toContain('MARKER');
  });
});

describe.skipIf(mounts.isMissing)(`private records on a full disk${mounts.note}`, () => {
  it('are refused whole, also after a restart, until space is free', async () => {
    const disk = await smallDisk(at('private'), '1m');
    const node = await start(disk.prefix);
    expect(await post(node, 'before')).toBe(200);
    const [file] = namesBesideMarker(disk.path);
    const content = readFileSync(join(disk.path, file!), 'utf8');
    const { bavail, bsize } = statfsSync(disk.path);
    writeFileSync(join(disk.path, 'filler'), Buffer.alloc(bavail * bsize));
    // The second line still fits into the file's last page.
    const batch = ['the first line of the batch', 'fits', 'x'.repeat(100_000)];
    expect(await post(node, batch.join('\n'))).toBe(503);
    expect(readFileSync(join(disk.path, file!), 'utf8')).toBe(content);
    const metrics = await (await fetch(`${node.url}/metrics`)).text();
    expect(metrics).toMatch(/^minichain_disk_free_bytes\{.*volume="private".*\} 0$/m);
    expect(metrics).toMatch(/^minichain_disk_free_bytes\{node="acme"\} [1-9]/m);

    await node.kill('SIGKILL');
    expect(await post(await node.spawn().ready(), batch.join('\n'))).toBe(503);
    rmSync(join(disk.path, 'filler'));
    expect(namesBesideMarker(disk.path)).toEqual([file]);
    expect(await post(node, batch.join('\n'))).toBe(200);
    expect(await textsOf(node, disk.path)).toEqual(['before', ...batch]);
  });
});
