import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { STATUS } from '../../../test/support/cli-rig.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { waitFor } from '../../../test/support/wait.js';
import type { Status } from '../answers.js';
import { MinichainClient, openOutbox, type NoBlocks, type OutboxStore } from '../client.js';
import { stallOf, whyNoBlocks } from './no-blocks.js';

describe('whyNoBlocks', () => {
  const why = (confirmations: number, mining: Partial<typeof STATUS.mining>): string | undefined =>
    whyNoBlocks({ ...STATUS, mining: { ...STATUS.mining, ...mining } }, confirmations);

  it.each([
    [0, { auto: false }, 'only on request'],
    [0, {}, 'its log says why'],
    [1, {}, 'when no entry is pending'],
    [1, { emptyBlocks: 'until_settled' }, 'too few of its bootstrap nodes'],
    [6, { emptyBlocks: 'until_settled', settles: true }, 'has 6 confirmations'],
  ] as const)('with %i confirmations and %j: %s', (confirmations, mining, reason) => {
    expect(why(confirmations, mining)).toContain(reason);
  });

  it('returns undefined if the node is mining or about to mine', () => {
    expect(why(0, { auto: false, active: true })).toBeUndefined();
    expect(why(1, { emptyBlocks: 'until_settled', settles: true })).toBeUndefined();
    expect(why(9, { emptyBlocks: 'always', settles: true })).toBeUndefined();
  });
});

describe('stallOf, with members', () => {
  type State = NonNullable<Status['health']>['state'];
  const statusOf = (state: State, auto: boolean, transactions: number, backlog: number): Status => ({
    ...STATUS,
    final: { height: STATUS.height, hash: STATUS.tip },
    members: 'block 12 is final',
    health: { state, voting: 3, quorum: 3, margin: 0, waitingSeconds: 3, text: '' },
    mining: { ...STATUS.mining, auto },
    mempool: { transactions, bytes: 0, backlog, oldestAgeSeconds: 0 },
  });

  it.each([
    ['a backlog drains', statusOf('healthy', true, 9, 5), 0, undefined],
    ['a backlog drains from a node that never mines', statusOf('degraded', false, 9, 5), 0, undefined],
    ['the last entries of a backlog wait for the proposer', statusOf('healthy', true, 4, 0), 0, undefined],
    ['later entries will add confirmations', statusOf('healthy', true, 9, 5), 1, undefined],
    ['the quorum is lost', statusOf('no-quorum', true, 9, 5), 0, 'members'],
    ['no entry is left to add confirmations', statusOf('healthy', true, 0, 0), 1, 'blocks'],
    ['the node mines only on request', statusOf('healthy', false, 1, 0), 0, 'blocks'],
  ])('if %s', (_, status, confirmations, needs) => {
    expect(stallOf(status, confirmations, false)?.needs).toBe(needs);
  });
});

describe('waiting for confirmations on an idle node', () => {
  let rest: RestApp;
  let client: MinichainClient;
  beforeEach(async () => {
    rest = await startRestApp({ MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true' });
    client = new MinichainClient(`http://127.0.0.1:${rest.port}`);
  });
  afterEach(() => rest.close());

  const idleReason = expect.stringContaining('nodes stop mining when no entry is pending');

  it('reports the reason through waitFor, follow and an outbox, and ends once the missing blocks are mined', async () => {
    const kept: OutboxStore = { keep: async () => {}, waiting: async () => [], done: async () => {} };
    const errors: unknown[] = [];
    const outbox = await openOutbox(client, kept, { onError: (error) => errors.push(error) });
    const id = await outbox.add('to be settled');
    await waitFor('the entry is in a block', async () => (await client.status()).height === 1);

    const followed: NoBlocks[] = [];
    const first = client.follow({ confirmations: 4, onNoBlocks: (stall) => followed.push(stall) }).next();
    const waited: NoBlocks[] = [];
    const waiting = client.waitFor(id, { confirmations: 6, onNoBlocks: (stall) => waited.push(stall) });
    await waitFor(
      'all three have reported a reason',
      () => waited.length > 0 && followed.length > 0 && errors.length > 0,
    );
    expect(errors).toEqual([expect.objectContaining({ code: 'no-blocks', detail: idleReason })]);
    expect(followed).toEqual([{ confirmations: 1, missing: 3, reason: idleReason }]);
    expect(waited).toEqual([{ confirmations: 1, missing: 5, reason: idleReason }]);

    await client.mine(waited[0]!.missing);
    expect((await waiting).confirmations).toBe(6);
    expect((await first).value).toMatchObject({ entry: { id } });
    await waitFor('the outbox has its receipt', () => outbox.waiting === 0);
    await outbox.close();
  });
});
