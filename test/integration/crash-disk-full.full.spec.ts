// @build page phone
import { cpSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../support/node-process.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { mounts, smallDisk } from '../support/small-disk.js';
import { waitFor } from '../support/wait.js';

describe.skipIf(mounts.isMissing)(`a node on a full disk${mounts.note}`, () => {
  it('reports the problem, stores nothing partially, and recovers automatically once space is free', async () => {
    const dataDir = join(temporaryDirectory(), 'disk');
    const disk = await smallDisk(dataDir, '16m');
    const settings = { BLOCKCHAIN_DIFFICULTY: '2', BLOCKCHAIN_AUTO_MINE: 'false' };
    const node = await NodeProcess.create('small', dataDir, settings, disk.prefix);
    onTestFinished(async () => {
      if (node.exit === null) await node.kill('SIGKILL');
    });
    await node.spawn().ready();
    const acknowledged: string[] = [];
    const post = async (): Promise<Response> => {
      const data = `entry ${acknowledged.length} ${'x'.repeat(15_000)}`;
      const response = await fetch(`${node.url}/blocks`, { method: 'POST', body: JSON.stringify({ data }) });
      if (response.status === 202) acknowledged.push(((await response.clone().json()) as { id: string }).id);
      return response;
    };
    await post();
    await node.post('/mine', {});
    const filler = join(disk.path, 'filler');
    fill(disk.path, filler);

    const refused = await waitFor('a post is refused', async () => {
      const response = await post();
      return response.status === 202 ? undefined : response;
    });
    expect(refused.status).toBe(507);
    expect(refused.headers.get('content-type')).toContain('application/problem+json');
    expect(await refused.json()).toMatchObject({ code: 'disk-full', detail: expect.stringContaining('disk') });
    const ready = await fetch(`${node.url}/health/ready`);
    expect(ready.status).toBe(503);
    expect(await ready.text()).toContain('database or disk is full');
    expect((await fetch(`${node.url}/health/live`)).status).toBe(200);

    // Mining fails as well, and pending entries stay pending.
    const before = await node.chain();
    const mined = await fetch(`${node.url}/mine`, { method: 'POST' });
    expect(mined.status).toBeGreaterThanOrEqual(500);
    expect(await node.chain()).toEqual(before);
    expect(await idsOf(node)).toEqual(acknowledged);

    rmSync(filler);
    expect((await post()).status).toBe(202);
    await node.post('/mine', {});
    expect((await fetch(`${node.url}/health/ready`)).status).toBe(200);
    expect(await idsOf(node)).toEqual(acknowledged);

    // Fill the disk again and kill the node. The database must stay intact, a failed start must explain why, and the
    // node must recover once space is free.
    fill(disk.path, filler);
    await waitFor('a post is refused again', async () => (await post()).status !== 202);
    await node.kill('SIGKILL');
    const copy = temporaryDirectory();
    for (const part of ['node.db', 'node.db-wal']) cpSync(join(disk.path, part), join(copy, part));
    const database = new Sqlite(join(copy, 'node.db'));
    expect(database.pragma('integrity_check', { simple: true })).toBe('ok');
    database.close();
    const { bavail, bsize } = statfsSync(disk.path);
    const last = join(disk.path, 'last');
    writeFileSync(last, Buffer.alloc(bavail * bsize));
    node.spawn();
    const outputOffset = node.output.length;
    await waitFor('the node exits or starts on the completely full disk', async () => {
      return node.exit !== null || (await fetch(`${node.url}/health/live`)).ok;
    });
    if (node.exit === null) await node.kill('SIGKILL');
    else expect(node.output.slice(outputOffset)).toMatch(/^minichain: database \S+node\.db cannot be used: [^\n]+\n$/);
    rmSync(last);
    rmSync(filler);
    await node.spawn().ready();
    expect(await idsOf(node)).toEqual(acknowledged);
    expect(await node.kill('SIGTERM')).toBe(0);
  });
});

/** Fills the disk, leaving space for only a few entries. */
function fill(path: string, filler: string): void {
  const { bavail, bsize } = statfsSync(path);
  writeFileSync(filler, Buffer.alloc(bavail * bsize - 128 * 1024));
}

/** Returns the ids of all mined and pending entries, in order. */
async function idsOf(node: NodeProcess): Promise<string[]> {
  const { blocks } = await node.chain();
  const mined = blocks.flatMap(({ transactions }) => transactions.filter(({ kind }) => kind !== 'coinbase'));
  const { entries } = await node.get<{ entries: { id: string }[] }>('/mempool?limit=1000');
  return [...mined, ...entries].map(({ id }) => id);
}
