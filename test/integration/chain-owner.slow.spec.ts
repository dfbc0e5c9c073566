import { afterAll, beforeAll, expect, it } from 'vitest';
import { walletKeyOf } from '../../src/client/payments/wallets.js';
import type { LabView } from '../../src/playground/lab/in-node/lab-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';

let cluster: ClusterProcess;
beforeAll(async () => {
  cluster = await ClusterProcess.startTemporary();
});
afterAll(() => cluster.stop());

const chains = async (n = 1) => (await cluster.lab(n)).chains!;
const current = async (n = 1) => (await chains(n)).find(({ isCurrent }) => isCurrent)!;

async function startLessonChain(): Promise<string> {
  const response = await cluster.post(1, '/lab/new-chain', { forLesson: true, coins: true });
  const { name } = ((await response.json()) as LabView).chains!.find(({ isCurrent }) => isCurrent)!;
  await cluster.onChain((chain) => chain.name === name);
  return name;
}

it("a lesson's chain belongs to the user who writes to it, and a command names the way back", async () => {
  const first = await startLessonChain();
  for (const [path, body] of [
    ['/lab/via/node-2/blocks', { data: "the lesson's entry" }],
    ['/mine', { to: walletKeyOf('alice') }],
  ] as const) {
    const init = { method: 'POST', headers: { 'minichain-lesson': '1' }, body: JSON.stringify(body) };
    expect((await fetch(cluster.url(1) + path, init)).ok).toBe(true);
  }
  expect(await cluster.command(1, 'mine')).toEqual({ code: 0, text: expect.not.stringContaining('lesson') });
  expect(await current()).toMatchObject({ lesson: { returnsTo: 'minichain' } });

  for (const command of [
    ['submit', 'my entry', '--node', 'node-3'],
    ['mine', '--to', 'bob'],
  ]) {
    const { text } = await cluster.command(1, ...command);
    expect(text).toMatch(/It is now yours,\n.*\n {2}minichain lab chain minichain\b/);
  }
  expect(await current(2)).not.toHaveProperty('lesson');

  const second = await startLessonChain();
  expect((await chains()).map(({ name }) => name)).toEqual(['minichain', first, second]);
  expect(await current()).toMatchObject({ lesson: { returnsTo: first } });
  expect((await cluster.command(2, 'mine', '--to', 'bob')).text).toContain(`lab chain ${first}`);
  // The user chooses to stay.
  await cluster.command(1, 'lab', 'chain', second);
  expect((await cluster.command(1, 'submit', 'another')).text).not.toContain('lesson');
});
