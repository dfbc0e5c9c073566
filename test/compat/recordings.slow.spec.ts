// Opens what record.ts has recorded. The tests of a network of members build on each other.
/* oxlint-disable vitest/no-conditional-tests -- a release that lacks a format has no test for it, not a skipped one */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import { findAddedFolders } from '../../src/playground/cluster/folders/added-folders.js';
import { KeptChains } from '../../src/playground/cluster/chains/kept-chains.js';
import { planCluster, planNode } from '../../src/playground/cluster/plan/plan-cluster.js';
import { run } from '../support/cli-rig.js';
import type { NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';
import type { Recording, Settings } from './recording.js';

const ARCHIVES = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.tar.br'));
const PATH_SETTING = /_(DIR|LIST|FOLDER|FILE)$/;

function extract(archive: string, ...options: readonly string[]): string {
  const input = brotliDecompressSync(readFileSync(join(import.meta.dirname, archive)));
  return execFileSync('tar', ['-xf', '-', ...options], { input, encoding: 'utf8' });
}

/** Runs a command that must succeed, and returns its output. */
async function minichain(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await run(args);
  expect(code, err).toBe(0);
  return out;
}

/** A command prefix that starts a node's clock at this time. */
function clockAt(ms: number): string[] {
  const script = `const now = Date.now, offset = ${ms} - now(); Date.now = () => now() + offset;`;
  return ['env', `NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(script)}`];
}

function post(node: NodeProcess, data: string, token?: string, headers: object = {}): Promise<Response> {
  const authorization = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const init = { method: 'POST', headers: { ...headers, ...authorization }, body: JSON.stringify({ data }) };
  return fetch(`${node.url}/blocks`, init);
}

function textsOf(jsonLines: string): string[] {
  const lines = jsonLines.split('\n').filter((line) => line !== '');
  return lines.map((line) => (JSON.parse(line) as { data: string }).data);
}

describe.each(ARCHIVES)('the data in %s', (name) => {
  const recording = JSON.parse(extract(name, '-O', 'recording.json')) as Recording;
  const { log, coins, sparseChain, lastChain, abandonedEntryId } = recording;
  const { copiedKeys, stampedFile } = log;
  const processes = useSharedProcesses();
  const at = (path: string): string => join(processes.path, path);
  const resolved = (settings: Settings): Settings =>
    Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [key, PATH_SETTING.test(key) ? at(value) : value]),
    );

  // Unlike git, tar keeps the modes of keys and tokens.
  beforeAll(() => void extract(name, '-p', '-C', processes.path));

  async function expectRecordedChain(node: NodeProcess): Promise<void> {
    const { blocks } = await node.chain();
    expect(blocks.slice(0, log.blockHashes.length).map(({ hash }) => hash)).toEqual(log.blockHashes);
  }

  it('has proofs that verify with the member list and its export', async () => {
    const lists = readdirSync(processes.path).filter((file) => ['members.txt', 'export.txt'].includes(file));
    for (const list of lists) {
      expect(await minichain('verify', at('entry.tlog-proof'), '--members', at(list), '--json')).toContain(log.entryId);
    }
    for (const history of log.histories) await minichain('verify', at(history), '--members', at('export.txt'));
  });

  if (stampedFile !== undefined) {
    it('has a stamp that proves its file', async () => {
      const file = at(stampedFile);
      await minichain('verify', `${file}.tlog-proof`, '--data', file, '--members', at('export.txt'));
    });
  }

  it('has a backup that can be restored', async () => {
    const { MEMBERS_FOLDER: _, ...follower } = log.settings.bolt;
    const settings = resolved({ ...follower, NODE_NODE_ID: 'restored', NODE_DATA_DIR: 'restored' });
    const env = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`MINICHAIN_${key}`, value]));
    expect(await run(['restore', at('bolt.backup')], { env })).toMatchObject({ code: 0 });
    const node = await processes.create('restored', settings);
    await expectRecordedChain(await node.spawn().ready());
    await node.kill('SIGKILL');
  });

  describe('of two members', () => {
    let acme: NodeProcess;
    let bolt: NodeProcess;

    beforeAll(async () => {
      // The members resume when they were stopped, because an idempotency key expires after a day.
      const clock = clockAt(log.endMs);
      acme = await processes.create('acme', resolved(log.settings.acme), clock);
      bolt = await processes.create('bolt', resolved(log.settings.bolt), clock);
      await acme.spawn().ready();
    });

    it('gives a member its chain and its proofs before it has a peer', async () => {
      await expectRecordedChain(acme);
      expect(await acme.get(`/transactions/${log.entryId}`)).toMatchObject({ final: true });
      await minichain('proof', log.entryId, '--format', 'tlog', '--out', at('again.tlog-proof'), '--url', acme.url);
      await minichain('verify', at('again.tlog-proof'), '--members', at('members.txt'));
    });

    it('lets a member vote with its vote record, without asking the other', async () => {
      expect(await acme.get<Members>('/members')).toMatchObject({ problem: null, alarms: [] });
    });

    it('reaches version 1 of the list, whose export verifies old and new proofs', async () => {
      await processes.start([bolt], () => [acme]);
      for (const node of [acme, bolt]) {
        const isInForce = async (): Promise<boolean> =>
          (await node.get<Members>('/members')).versions?.at(-1)?.number === 1;
        await waitFor(`${node.nodeId} is in version 1`, isInForce);
      }
      const { id } = JSON.parse(await minichain('submit', 'new', '--wait', 'final', '--json', '--url', bolt.url)) as {
        id: string;
      };
      await minichain('proof', id, '--format', 'tlog', '--out', at('new.tlog-proof'), '--url', bolt.url);
      await minichain('member', 'export', '--out', at('new-export.txt'), '--url', bolt.url);
      for (const proof of ['entry.tlog-proof', 'new.tlog-proof']) {
        await minichain('verify', at(proof), '--members', at('new-export.txt'));
      }
    });

    it('has the history of a key', async () => {
      const history = await minichain('history', 'shipment/1', '--json', '--url', acme.url);
      expect(textsOf(history)).toEqual(['{"key":"shipment/1","event":"loaded"}']);
    });

    if (log.tokens.write !== undefined) {
      it('has tokens that keep their rights', async () => {
        expect((await post(acme, 'with a token', log.tokens.write)).ok).toBe(true);
        expect((await post(acme, 'without a token')).status).toBe(401);
        if (log.tokens.read !== undefined) expect((await post(acme, 'as a reader', log.tokens.read)).status).toBe(403);
      });
    }

    if (log.idempotentId !== undefined) {
      it('has an idempotency key that prevents a second entry', async () => {
        const response = await post(acme, 'paid', log.tokens.write, { 'idempotency-key': 'once' });
        expect(await response.json()).toMatchObject({ id: log.idempotentId });
      });
    }

    if (log.records !== undefined) {
      it('has records in envelopes, and a cursor that continues after them', async () => {
        const history = ['history', 'app', '--join', '--json', '--url', bolt.url];
        expect(textsOf(await minichain(...history))).toEqual(log.records);
        await minichain('submit', '{"key":"app"}', '--wait', 'final', '--url', bolt.url);
        expect(textsOf(await minichain(...history, '--cursor', at('app.cursor')))).toEqual(['{"key":"app"}']);
      });
    }

    if (log.tokens.private !== undefined) {
      it('has a private record and its disclosure', async () => {
        const records = ['--private', at('private')];
        const history = await minichain('history', 'case', '--join', '--json', ...records, '--url', acme.url);
        expect(textsOf(history)).toEqual(['Ada Lovelace']);
        expect(await minichain('disclose', at('case.zip'), ...records)).toBe(readFileSync(at('case.jsonl'), 'utf8'));
        await minichain('verify', at('case.zip'), '--members', at('export.txt'), '--private', at('case.jsonl'));
      });

      it('has a private folder that takes new records', async () => {
        const init = {
          method: 'POST',
          headers: { authorization: `Bearer ${log.tokens.private}` },
          body: 'Grace Hopper',
        };
        expect((await fetch(`${acme.url}/private/ingest/case`, init)).status).toBe(200);
      });
    }

    if (copiedKeys !== undefined) {
      it('has a private record in copies, which are erased together', async () => {
        const records = ['--private', at('private')];
        const text = JSON.stringify({ people: copiedKeys });
        const historyOf = async (key: string): Promise<string[]> =>
          textsOf(await minichain('history', key, '--join', '--json', ...records, '--url', acme.url));
        for (const key of copiedKeys) expect(await historyOf(key)).toEqual([text]);
        await minichain('erase', ...records, '--key', copiedKeys[0]!, '--yes');
        for (const key of copiedKeys) expect(await historyOf(key)).not.toContain(text);
      });
    }
  });

  if (coins !== undefined) {
    it('has balances, payments that keep their states, and any wallet file', async () => {
      const node = await processes.create('acme', resolved(coins.settings), clockAt(log.endMs));
      await node.spawn().ready();
      const { mined, pending, dropped } = coins.payments;
      const statusOf = async (id: string): Promise<string> =>
        (await node.get<{ status: string }>(`/transactions/${id}`)).status;
      expect((await node.chain()).tip).toBe(coins.tip);
      const balances: unknown = JSON.parse(await minichain('balance', 'alice', 'bob', '--json', '--url', node.url));
      expect(balances).toMatchObject(coins.balances as object);
      expect([await statusOf(mined), await statusOf(pending)]).toEqual(['confirmed', 'pending']);
      if (dropped !== undefined) expect(await statusOf(dropped)).toBe('dropped');
      await node.post('/mine', { blocks: 1 });
      expect(await statusOf(pending)).toBe('confirmed');
      if (coins.walletFile !== undefined) {
        const wallet = at(coins.walletFile);
        await minichain('pay', wallet, 'shop', '2', '--fee', '0', '--mine', '--url', node.url);
        expect(await minichain('balance', `${wallet}.pub`, '--json', '--url', node.url)).toMatch(
          /"totalCents": ?500\b/,
        );
      }
    });
  }

  if (sparseChain !== undefined) {
    it('has a sparse chain of the lab', () => {
      const nodes = planCluster({ nodes: 2, configDir: 'config', dataDir: at('lab'), env: {} });
      const kept = new KeptChains(nodes, (warning) => expect.fail(warning));
      expect(kept.read()[1]).toMatchObject({ name: sparseChain, rules: { difficulty: 2, outbound: 1 } });
      expect(kept.readLast()).toBe(lastChain);
    });
  }

  if (abandonedEntryId !== undefined) {
    it("has an added node's folder, which belongs to the first chain", async () => {
      const first = await processes.create('node-1', { NETWORK_NAME: 'minichain' });
      const env = Object.fromEntries(
        Object.entries(first.settings).map(([name, value]) => [`MINICHAIN_${name}`, value]),
      );
      const folders = findAddedFolders([at('abandoned')], planNode(undefined, env).config);
      expect(folders).toMatchObject([{ nodeId: 'node-2' }]);
      const added = await processes.create('node-2', { NETWORK_NAME: 'minichain', NODE_DATA_DIR: folders[0]!.path });
      await added.spawn().ready();
      expect(await added.get(`/transactions/${abandonedEntryId}`)).toMatchObject({ id: abandonedEntryId });
    });
  }
});
