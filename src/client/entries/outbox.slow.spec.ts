import { readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { memberFolder, writeMembers } from '../../../test/support/members.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { waitFor } from '../../../test/support/wait.js';
import {
  MinichainClient,
  openOutbox,
  prepareEntry,
  trustHeaders,
  verifyReceipt,
  type JsonProof,
  type KeptEntry,
} from '../client.js';

let rest: RestApp;
let client: MinichainClient;
let nowhere: MinichainClient;

beforeAll(async () => {
  rest = await startRestApp({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' });
  client = new MinichainClient(`http://127.0.0.1:${rest.port}`);
  nowhere = new MinichainClient(`http://127.0.0.1:${await freePort()}`);
});
afterAll(() => rest.close());

const receiptsIn = (folder: string): string[] => readdirSync(`${folder}/receipts`).sort();

describe('an outbox in a folder', () => {
  it('keeps entries while no node responds, and stores a receipt for each once it is settled', async () => {
    const folder = `${temporaryDirectory()}/new/outbox`;
    const errors: unknown[] = [];
    const early = await openOutbox(nowhere, folder, { onError: (error) => errors.push(error) });
    const ids = [await early.add('one'), await early.add('two')];
    const entry = prepareEntry('three');
    ids.push(await early.add(entry), await early.add(entry));
    await waitFor('the outbox reports an error', () => errors.length > 0);
    expect(errors[0]).toMatchObject({ code: 'unreachable' });
    expect(early.waiting).toBe(3);
    await early.close();

    const later = await openOutbox(client, folder);
    await waitFor('all are sent', async () => (await client.mempool()).entries.length === 3);
    await client.mine(5);
    await waitFor('the outbox has seen the blocks', async () => (await client.status()).height === 5);
    expect(receiptsIn(folder)).toEqual([]);
    await client.mine(1);
    await waitFor('all have receipts', () => later.waiting === 0);
    await later.close();

    expect(receiptsIn(folder)).toEqual([...new Set(ids)].map((id) => `${id}.json`).sort());
    expect(readdirSync(`${folder}/waiting`)).toEqual([]);
    const headers = trustHeaders([await client.headerFile()]);
    const texts = receiptsIn(folder).map((name) => readFileSync(`${folder}/receipts/${name}`, 'utf8'));
    const proven = texts.map((text) => verifyReceipt(text, headers).entry!.data);
    expect(proven.sort()).toEqual(['one', 'three', 'two']);
    expect(Math.max(...texts.map(({ length }) => length))).toBeLessThan(1_400);
  });

  it("does not resend an entry that has a receipt, even if a crash left the entry's file behind", async () => {
    const folder = temporaryDirectory();
    const entry = prepareEntry('once');
    const first = await openOutbox(client, folder, { confirmations: 1 });
    await first.add(entry);
    await waitFor('the entry is sent', async () => (await client.mempool()).entries.length === 1);
    await client.mine(1);
    await waitFor('the entry has a receipt', () => first.waiting === 0);
    await first.close();
    writeFileSync(`${folder}/waiting/${entry.id}.json`, JSON.stringify({ id: entry.id, body: entry.body }));
    const second = await openOutbox(nowhere, folder);
    expect(second.waiting).toBe(0);
    await second.close();
  });

  it('explains why its folder cannot be used, and loses no entry', async () => {
    const folder = temporaryDirectory();
    writeFileSync(`${folder}/file`, 'x');
    const detail = expect.stringMatching(/cannot be used: .* a file.*; entries stored earlier are not lost/);
    await expect(openOutbox(nowhere, `${folder}/file`)).rejects.toMatchObject({ code: 'outbox-folder', detail });

    if (process.platform === 'linux') {
      await expect(openOutbox(nowhere, '/proc/outbox')).rejects.toMatchObject({ code: 'outbox-folder' });
    }

    const outbox = await openOutbox(nowhere, folder);
    await outbox.add('kept');
    renameSync(`${folder}/waiting`, `${folder}/away`);
    await expect(outbox.add('not kept')).rejects.toMatchObject({ code: 'outbox-folder' });
    expect(outbox.waiting).toBe(1);
    await outbox.close();
    renameSync(`${folder}/away`, `${folder}/waiting`);
    writeFileSync(`${folder}/waiting/${'ab'.repeat(32)}.json`, '{"id');
    const corrupt = expect.stringContaining('abab.json is corrupt: move it away');
    await expect(openOutbox(nowhere, folder)).rejects.toMatchObject({ code: 'outbox-folder', detail: corrupt });
  });
});

describe('in a network with members', () => {
  const nodes: RestApp[] = [];
  afterEach(() => Promise.all(nodes.splice(0).map((node) => node.close())));

  async function startMember(...names: readonly string[]): Promise<MinichainClient> {
    const directory = temporaryDirectory();
    const node = await startRestApp({
      MINICHAIN_NETWORK_NAME: 'members',
      MINICHAIN_MEMBERS_LIST: writeMembers(directory, names),
      MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, names[0]!),
    });
    nodes.push(node);
    const member = new MinichainClient(`http://127.0.0.1:${node.port}`);
    if (names.length === 1) {
      // Mine the founder's approval of the member list now, so that it is not among the entries that the tests count.
      await waitFor('the list is approved', async () => (await member.mempool()).entries.length === 1);
      await member.mine(1);
      await waitFor('the approval is final', async () => (await member.status()).final?.height === 1);
    }
    return member;
  }

  it('the outbox stores a receipt, and submit and waitFor resolve, once the entry is final', async () => {
    const member = await startMember('alice');
    const outbox = await openOutbox(member, temporaryDirectory());
    const id = await outbox.add('final');
    const submitted = member.submit('also final', { final: true });
    await waitFor('both are sent', async () => (await member.mempool()).entries.length === 2);
    await member.mine(1);
    await waitFor('the entry has a receipt', () => outbox.waiting === 0);
    expect((await submitted).status).toBe('confirmed');
    expect(await member.waitFor(id, { final: true })).toMatchObject({ confirmations: 1, final: true });
    await outbox.close();
  });

  it('confirmations do not replace missing votes, unless the program asks for confirmations', async () => {
    const member = await startMember('alice', 'bob');
    const receipts: JsonProof[] = [];
    const errors: unknown[] = [];
    const outbox = await openOutbox(member, temporaryDirectory(), {
      onReceipt: (receipt) => receipts.push(receipt),
      onError: (error) => errors.push(error),
    });
    const counting = await openOutbox(member, temporaryDirectory(), { confirmations: 6 });
    const entry = prepareEntry('not final');
    await outbox.add(entry);
    await counting.add(entry);
    await waitFor('the entry is sent', async () => (await member.mempool()).entries.length === 1);
    await member.mine(7);
    await waitFor('the outbox that counts confirmations has a receipt', () => counting.waiting === 0);
    const waiting = member.waitFor(entry.id, { final: true, timeoutMs: 1_500 });
    await expect(waiting).rejects.toMatchObject({
      code: 'not-confirmed',
      detail: expect.stringContaining('not final'),
    });
    await waitFor('the outbox reports the reason', () => errors.length > 0);
    expect(errors).toEqual([
      expect.objectContaining({ code: 'not-final', detail: expect.stringContaining('block 7') }),
    ]);
    expect([outbox.waiting, receipts]).toEqual([1, []]);
    await outbox.close();
    await counting.close();
  });

  it('submit and waitFor reject `final` without posting if the network has no members', async () => {
    const submitted = client.submit('never final', { final: true });
    await expect(submitted).rejects.toMatchObject({ code: 'no-members' });
    expect((await client.mempool()).transactions).toBe(0);
    const { id } = await client.submit('an entry');
    await expect(client.waitFor(id, { final: true })).rejects.toMatchObject({ code: 'no-members' });
    await client.mine(1);
  });
});

describe('an entry that is added while many others wait', () => {
  const stored = Array.from({ length: 300 }, (_, at) => prepareEntry(`old ${at}`));
  const urgent = prepareEntry('urgent');
  const store = { keep: async () => {}, waiting: async () => stored, done: async () => {} };
  /** Returns a client that records, in order, each entry that it posts or requests a proof for. */
  const watched = (asked: string[]): MinichainClient =>
    new MinichainClient(client.url, {
      fetch: (url, init) => {
        const [id] = /[0-9a-f]{64}(?=.proof)/.exec(url) ?? [];
        if (id !== undefined || init.method === 'POST') asked.push(id ?? JSON.parse(init.body!).data);
        return fetch(url, init);
      },
    });

  it('is sent before older entries are sent or have their receipts fetched', async () => {
    for (const what of ['not sent', 'sent']) {
      const asked: string[] = [];
      const outbox = await openOutbox(watched(asked), store);
      if (what === 'sent') {
        await waitFor('all are sent', () => asked.length >= stored.length);
        await client.mine(1);
        asked.length = 0;
      }
      await waitFor('the outbox has sent a request', () => asked.length > 0);
      const before = asked.length;
      await outbox.add(urgent);
      await waitFor('the new entry is sent', () => asked.includes('urgent'));
      expect(asked.indexOf('urgent') - before, what).toBeLessThan(20);
      await outbox.close();
    }
  });
});

describe('a receipt that a reorganisation has undone', () => {
  const settings = { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' };
  const nodes: RestApp[] = [];
  afterEach(() => Promise.all(nodes.splice(0).map((node) => node.close())));

  it('is replaced, even if the outbox is closed before the entry is mined again', async () => {
    const [here, others] = [await startRestApp(settings), await startRestApp(settings)];
    nodes.push(here, others);
    const [node, network] = [here, others].map(({ port }) => new MinichainClient(`http://127.0.0.1:${port}`));
    const folder = temporaryDirectory();
    const outbox = await openOutbox(node!, folder, { confirmations: 1 });
    const ids: string[] = [];
    for (const text of ['one', 'two', 'three']) {
      ids.push(await outbox.add(text));
      await waitFor('the entry is sent', async () => (await node!.mempool()).entries.length === 1);
      await node!.mine(1);
      await waitFor('the entry has a receipt', () => outbox.waiting === 0);
      // Copy the first block to the other network, so that the reorganisation below does not undo it.
      if (ids.length === 1) await copyBlocks(here, others, 1, 1);
    }
    await network!.mine(3);
    await copyBlocks(others, here, 2, 4);
    await waitFor('two entries wait again', () => outbox.waiting === 2);
    await waitFor('their receipts are gone', () => receiptsIn(folder).length === 1);
    await outbox.close();

    const later = await openOutbox(node!, folder, { confirmations: 1 });
    expect(later.waiting).toBe(2);
    await node!.mine(1);
    await waitFor('all have receipts', () => later.waiting === 0);
    await later.close();
    const headers = await node!.headerFile();
    const heights = ids.map(
      (id) => verifyReceipt(readFileSync(`${folder}/receipts/${id}.json`, 'utf8'), headers).block,
    );
    expect(heights.map(({ height }) => height)).toEqual([1, 5, 5]);
  });
});

describe('waitFor', () => {
  it('waits for an entry that is still only in an outbox, until the outbox is closed', async () => {
    const port = await freePort();
    const outbox = await openOutbox(new MinichainClient(`http://127.0.0.1:${port}`), temporaryDirectory());
    const entry = prepareEntry('not sent yet');
    let questions = 0;
    const asking = new MinichainClient(client.url, { fetch: (url, init) => (questions++, fetch(url, init)) });
    const waiting = asking.waitFor(await outbox.add(entry));
    await waitFor('the node was asked twice', () => questions > 2);
    await client.submit(entry);
    await client.mine(1);
    expect((await waiting).data).toBe('not sent yet');
    const lost = await outbox.add('never sent');
    await outbox.close();
    await expect(client.waitFor(lost)).rejects.toMatchObject({ code: 'transaction-not-found' });
  });
});

it('an outbox passes each entry and its receipt to a custom store', async () => {
  const rows = new Map<string, { entry: KeptEntry; receipt?: JsonProof }>();
  const outbox = await openOutbox(
    client,
    {
      keep: async (entry) => void (rows.has(entry.id) || rows.set(entry.id, { entry })),
      waiting: async () => [...rows.values()].filter(({ receipt }) => !receipt).map(({ entry }) => entry),
      done: async (receipt) => void (rows.get(receipt.id)!.receipt = receipt),
    },
    { confirmations: 1 },
  );
  const id = await outbox.add('in a table');
  await waitFor('the entry is sent', async () => (await client.mempool()).entries.length === 1);
  await client.mine(1);
  await waitFor('the entry has a receipt', () => outbox.waiting === 0);
  await outbox.close();
  expect(verifyReceipt(rows.get(id)!.receipt!, await client.headerFile()).entry?.data).toBe('in a table');
});
