import { afterEach, expect, it, onTestFinished } from 'vitest';
import { EventClient } from '../../../../../test/support/event-client.js';
import { memberFolder, writeMembers } from '../../../../../test/support/members.js';
import { startRestApp, type RestApp } from '../../../../../test/support/rest-app.js';
import { SettableClock } from '../../../../../test/support/settable-clock.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../../test/support/wait.js';
import { systemClock } from '../../../../node/base/common/time/clock.js';

const clock = new SettableClock(systemClock);
afterEach(() => (clock.offsetMs = 0));

/** Starts the node of the first member; the other members never vote. Without names, the network has no members. */
async function startNode(...names: readonly string[]): Promise<RestApp> {
  const directory = temporaryDirectory();
  const settings = names[0] && {
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, names),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, names[0]),
  };
  const rest = await startRestApp({ MINICHAIN_NETWORK_NAME: 'members', ...settings }, { clock });
  onTestFinished(() => rest.close());
  return rest;
}

async function mined(rest: RestApp): Promise<{ readonly id: string; readonly hash: string }> {
  const { json } = await rest.post('/blocks', { data: 'Hello' });
  await rest.post('/mine');
  return { id: json.id, hash: rest.node.chain.tip.hash };
}

const bodies = async (rest: RestApp, ...paths: readonly string[]): Promise<unknown[]> =>
  (await Promise.all(paths.map((path) => rest.get(path)))).map(({ json }) => json);

it('reports entries and blocks as final once the members have voted, along with the last final block', async () => {
  const rest = await startNode('alice');
  const { id, hash } = await mined(rest);
  const { json: waiting } = await rest.post('/blocks', { data: 'more' });
  const final = { height: 1, hash };
  expect(
    await bodies(rest, '/status', '/chain', `/transactions/${id}`, '/blocks/1', `/transactions/${waiting.id}`),
  ).toMatchObject([{ final }, { final }, { final: true }, { final: true }, { status: 'pending', final: false }]);
  expect(await bodies(rest, `/transactions/${id}/safety`, `/transactions/${waiting.id}/safety`)).toMatchObject([
    { final: true, confirmations: 1, sentence: expect.stringMatching(/^This entry is final: .*\.tlog-proof/) },
    { final: false, sentence: expect.stringContaining('It is not final yet') },
  ]);
});

it("emits a block's final event after its tip event", async () => {
  const rest = await startNode('alice');
  const client = await EventClient.open(`http://127.0.0.1:${rest.port}`);
  onTestFinished(() => client.close());
  const { hash } = await mined(rest);
  await waitFor('the block is final', () => client.of('final').length === 1);
  expect(client.of('final')).toMatchObject([{ block: { height: 1, hash } }]);
  const types = client.events.map(({ event }) => event);
  expect(types.indexOf('final')).toBeGreaterThan(types.indexOf('tip'));
});

it('nothing after the genesis is final while too few members vote', async () => {
  const rest = await startNode('alice', 'bob');
  const { id } = await mined(rest);
  const final = { height: 0, hash: rest.node.chain.genesis.hash };
  expect(await bodies(rest, '/status', '/chain', `/transactions/${id}`, '/blocks/1', '/blocks/0')).toMatchObject([
    { final },
    { final },
    { final: false },
    { final: false },
    { final: true },
  ]);
  expect((await rest.get(`/transactions/${id}/safety`)).json).toMatchObject({
    final: false,
    sentence: expect.stringMatching(/^1 block protects this entry.* It is not final yet/),
  });
});

it('reports `final` as null in a network without members', async () => {
  const rest = await startNode();
  const { id } = await mined(rest);
  for (const body of await bodies(rest, '/status', '/chain', `/transactions/${id}`, '/blocks/1'))
    expect(body).toMatchObject({ final: null });
  expect((await rest.get(`/transactions/${id}/safety`)).json).toMatchObject({
    final: null,
    sentence: expect.not.stringContaining('final'),
  });
});

/** Returns the metrics about members and finality, keyed by metric name plus member label. */
async function metrics(rest: RestApp): Promise<Record<string, number>> {
  const { text } = await rest.get('/metrics');
  const samples = text.matchAll(/^minichain_((?:final_|not_final|member)\w+)\{(?:member="(\w+)",)?.*\} (.*)$/gm);
  return Object.fromEntries(Array.from(samples, ([, name, member = '', value]) => [name + member, Number(value)]));
}

it('metrics report the final height, how long a block has waited, and missing members', async () => {
  const rest = await startNode('alice', 'bob');
  expect(await metrics(rest)).toMatchObject({ final_height: 0, not_final_seconds: 0, members_alarms: 0 });
  await mined(rest);
  await waitFor('bob is missing', async () => (await metrics(rest))['member_missingbob'] === 1);
  clock.offsetMs = 600_000;
  const { not_final_seconds: seconds, ...others } = await metrics(rest);
  expect(others).toMatchObject({
    members_margin: -2,
    final_height: 0,
    members_alarms: 0,
    members_list_version: 0,
    members_quorum: 2,
    member_votingalice: 0,
    member_miningalice: 0,
    member_miningbob: 0,
    member_missingalice: 0,
    member_missingbob: 1,
  });
  expect(seconds).toBeGreaterThanOrEqual(600);
  expect((await rest.get('/metrics')).text).toMatch(/^minichain_finality_obstacle\{reason="unreachable".* 1$/m);
});

it('a network without members has none of these metrics', async () => {
  expect(await metrics(await startNode())).toEqual({});
});
