import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { accept, mineChain } from '../../../../../test/support/chain-builders.js';
import { removableDirectory } from '../../../../../test/support/removable-directory.js';
import { startRestApp, type RestApp } from '../../../../../test/support/rest-app.js';
import { SettableClock } from '../../../../../test/support/settable-clock.js';
import { TimeServers } from '../../../../../test/support/time-servers.js';
import { systemClock } from '../../../../node/base/common/time/clock.js';
import { sha256 } from '../../../../consensus/hash.js';
import { trustHeaders } from '../../../../consensus/proofs/work/trusted-headers.js';
import { verifyOtsProof, type Proven } from '../../../../consensus/proofs/work/verify-proof.js';
import { describeProof } from '../../../../consensus/proofs/work/words.js';
import { AnchorService } from './anchor.service.js';

let time: TimeServers;
let rest: RestApp;
const directory = removableDirectory();

beforeEach(async () => {
  time = await TimeServers.start(2);
});

afterEach(async () => {
  time.close();
  await rest.close();
  directory.remove();
});

async function start(more: Record<string, string> = {}, overrides = {}): Promise<void> {
  rest = await startRestApp({ MINICHAIN_ANCHOR_CALENDARS: time.calendars.join(), ...more }, overrides);
}

/** Posts an entry and mines it. */
async function confirmed(data: string): Promise<string> {
  const { id } = (await rest.post('/blocks', { data })).json as { id: string };
  await rest.post('/mine', { blocks: 1 });
  return id;
}

async function bytesOf(path: string): Promise<Buffer> {
  const answer = await fetch(`http://127.0.0.1:${rest.port}${path}`);
  expect([path, answer.status]).toEqual([path, 200]);
  return Buffer.from(await answer.arrayBuffer());
}

/** Fetches an entry's anchored .ots file and verifies it against the node's headers. */
async function provenOf(id: string): Promise<Proven> {
  const bytes = await bytesOf(`/transactions/${id}?format=raw`);
  const { headers } = (await rest.get('/headers?from=0')).json as { headers: string[] };
  const source = { from: 0, headers: headers.map((hex) => Buffer.from(hex, 'hex')), network: undefined };
  const proof = await bytesOf(`/transactions/${id}/proof?format=ots&anchor=bitcoin`);
  return verifyOtsProof(proof, trustHeaders([source]), { data: { sha256: sha256(bytes), bytes } });
}

describe('anchors', () => {
  it('link an entry to the calendars, and later to Bitcoin', async () => {
    await start();
    const id = await confirmed('Hello');
    await rest.post('/mine', { blocks: 3 });
    expect((await rest.get(`/transactions/${id}/proof?format=ots&anchor=bitcoin`)).json).toMatchObject({
      code: 'block-unanchored',
      detail: expect.stringContaining('no anchor covers block 1 yet; `minichain anchor` creates one now'),
    });
    const { status, json } = await rest.post('/anchors');
    const calendars = expect.arrayContaining([...time.calendars]);
    const { hash } = rest.node.chain.tip;
    expect([status, json]).toMatchObject([
      200,
      { height: 4, hash, isActive: true, bitcoin: { blocks: [], calendars } },
    ]);
    expect(time.submitted.map(({ length }) => length)).toEqual([32, 32]);
    const pending = await provenOf(id);
    expect(pending).toMatchObject({ id, entry: { data: 'Hello' }, block: { height: 1 }, bitcoin: { blocks: [] } });
    expect(describeProof(pending).notProven.join()).toMatch(/waits for Bitcoin at http.*Come back in a few hours/);

    const height = time.confirm();
    expect((await rest.post('/anchors')).json).toMatchObject({
      bitcoin: { blocks: [height - 1, height], calendars: [] },
    });
    expect(time.submitted).toHaveLength(2);
    const complete = await provenOf(id);
    expect(complete.bitcoin).toEqual({ blocks: [height - 1, height], calendars: [] });
    expect(describeProof(complete).notProven.join()).toContain(
      'according to the calendars: check it with `ots verify`',
    );
  });

  it('survive a restart', async () => {
    const data = { MINICHAIN_NODE_DATA_DIR: directory.path };
    await start(data);
    const id = await confirmed('kept');
    await rest.post('/anchors');
    const before = (await rest.get('/anchors')).text;
    await rest.close();
    await start(data);
    expect((await rest.get('/anchors')).text).toBe(before);
    expect(await provenOf(id)).toMatchObject({ id, bitcoin: { blocks: [] } });
  });

  it('stay valid after a reorganisation only for the blocks that remain', async () => {
    await start();
    const stays = await confirmed('stays');
    const fork = rest.node.chain.tip;
    const goes = await confirmed('goes');
    await rest.post('/anchors');
    for (const block of mineChain(fork, 3).blocks) accept(rest.node.chain, block);
    await rest.post('/mine', { blocks: 1 });
    expect((await rest.get('/anchors')).json.anchors).toMatchObject([{ height: 2, isActive: false }]);
    expect(await provenOf(stays)).toMatchObject({ block: { height: 1 } });
    const path = `/transactions/${goes}/proof?format=ots&anchor=bitcoin`;
    expect((await rest.get(path)).json).toMatchObject({ code: 'block-unanchored' });
    await rest.post('/anchors');
    expect(await provenOf(goes)).toMatchObject({ block: { height: 5 } });
  });

  it('are created once an hour if there are new entries', async () => {
    const clock = new SettableClock(systemClock);
    await start({}, { clock });
    const service = rest.node.app.get(AnchorService);
    const heights = async (): Promise<number[]> =>
      ((await rest.get('/anchors')).json.anchors as { height: number }[]).map(({ height }) => height);
    await rest.post('/mine', { blocks: 1 });
    await service.wake();
    expect(await heights()).toEqual([]);
    await confirmed('news');
    await service.wake();
    await confirmed('more, too early');
    await service.wake();
    expect(await heights()).toEqual([2]);
    clock.offsetMs += 3_600_000;
    await service.wake();
    clock.offsetMs += 3_600_000;
    await service.wake();
    expect(await heights()).toEqual([3, 2]);
  });

  it('need only one working calendar; a failing one is logged once and retried', async () => {
    const [good, bad] = time.calendars as [string, string];
    time.failing.add(bad);
    await start();
    for (const text of ['one', 'two']) {
      await confirmed(text);
      expect((await rest.post('/anchors')).json).toMatchObject({ bitcoin: { calendars: [good] } });
    }
    const lines = rest.logged.filter(({ msg }) => String(msg).startsWith(`Calendar ${bad}`));
    expect(lines).toHaveLength(1);
    time.failing.add(good);
    await confirmed('three');
    const { status, json } = await rest.post('/anchors');
    expect([status, json]).toMatchObject([502, { code: 'calendars-failed', detail: expect.stringContaining(bad) }]);
  });

  it('are off by default', async () => {
    rest = await startRestApp();
    const id = await confirmed('Hello');
    expect((await rest.get('/anchors')).json).toEqual({ calendars: [], anchors: [] });
    expect([(await rest.post('/anchors')).json]).toMatchObject([{ status: 409, code: 'no-calendars' }]);
    expect((await rest.get(`/transactions/${id}/proof?format=ots&anchor=bitcoin`)).json.detail).toContain(
      'set anchor.calendars',
    );
    expect((await rest.get(`/transactions/${id}/proof?anchor=bitcoin`)).json.detail).toContain('only with format=ots');
  });
});
