import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Cheat } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { isolateWalletTurns } from '../support/wallet-turns.js';

isolateWalletTurns();

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { miners: [], settings: '[coins]\nenabled = true' });
});
afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

async function verdictsOn(kind: string): Promise<Cheat['verdicts']> {
  const { verdicts } = (await (await cluster.post(3, '/lab/cheat', { kind })).json()) as Cheat;
  return verdicts;
}

async function agree(): Promise<void> {
  await cluster.post(1, '/lab/heal');
  await cluster.agree((await cluster.get<{ tip: string }>(1, '/status')).tip, 2, 3);
}

it('a cheat that lacks an output names a command that creates one', async () => {
  const advice = /`minichain (mine [^`]+)` creates one/;
  const refusals = [
    await cluster.command(1, 'lab', 'cheat', 'double-spend'),
    await cluster.command(1, 'lab', 'cheat', 'stolen-output'),
  ];
  for (const refusal of refusals) expect(refusal).toEqual({ code: 1, text: expect.stringMatching(advice) });
  const [, command = ''] = advice.exec(refusals[0]?.text ?? '') ?? [];
  expect(await cluster.command(1, ...command.split(' '))).toMatchObject({ code: 0 });
  await agree();
  const { text } = await cluster.command(1, 'lab', 'cheat', 'double-spend', '--node', 'node-3');
  expect(text.match(/refused it: an output is spent or unknown/g)).toHaveLength(2);
  expect(text).toContain('An output can be spent only once');
});

it.each([
  ['double-spend', 'bad-txns-inputs-missingorspent'],
  ['stolen-output', 'bad-txns-inputs-owner'],
  ['large-reward', 'bad-cb-amount'],
  ['little-work', 'high-hash'],
  ['changed-entry', 'bad-txnmrklroot'],
  ['easy-target', 'high-hash'],
  ['future-time', 'time-too-new'],
  ['repeated-entry', 'txn-already-in-chain'],
  ['forged-signature', 'bad-sig'],
])('with coins, both receivers refuse %s as %s', async (kind, code) => {
  await cluster.mine(1, 3);
  await agree();
  const verdict = { result: 'rejected', code, isBanned: kind !== 'future-time', place: 'none' };
  expect(await verdictsOn(kind)).toMatchObject([verdict, verdict]);
});

it("the lab's messages name a payment's wallets, including a node's", async () => {
  await cluster.mine(1, 3);
  await agree();
  expect(await cluster.command(1, 'pay', 'node-1', 'bob', '5')).toMatchObject({ code: 0 });
  await waitFor('the payment has been relayed', async () => {
    const { text } = await cluster.command(1, 'lab', 'messages', '--json');
    return text.includes('"label":"new payment: node-1 → bob 5"');
  });
});
