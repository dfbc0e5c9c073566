import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { pino } from 'pino';
import { afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { chainData, entry } from '../../../../test/support/chain-builders.js';
import { rawPayment, walletOf } from '../../../../test/support/coins.js';
import { writeMembers } from '../../../../test/support/members.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { createCoinbase } from '../../../consensus/coinbase.js';
import type { Transaction } from '../../../consensus/transaction.js';
import type { Logger } from '../../../node/base/common/logging/logger.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { loadMyRule, warnOfUnknownIds } from './my-rule-runner.js';
import { MY_RULES, type MyRule } from './my-rule.js';

function removeRules(): void {
  for (const id of Object.keys(MY_RULES)) Reflect.deleteProperty(MY_RULES, id);
}

// A learner may have added rules to the file.
beforeAll(removeRules);
afterEach(removeRules);

describe("the reading guide's exercise", () => {
  const guide = readFileSync(new URL('../../../node/core/README.md', import.meta.url), 'utf8');
  const snippet = /```ts\n(.*?)```/s.exec(guide)?.[1];

  async function start(nodeId: string, env: Record<string, string> = {}): Promise<RestApp> {
    Object.assign(MY_RULES, runInThisContext(`({ ${snippet} })`));
    const rest = await startRestApp({ MINICHAIN_NODE_NODE_ID: nodeId, MINICHAIN_LAB_ENABLED: 'true', ...env });
    onTestFinished(() => rest.close());
    return rest;
  }

  async function mine(rest: RestApp, ...texts: string[]): Promise<string[]> {
    for (const data of texts) await rest.post('/blocks', { data });
    expect((await rest.post('/mine')).status).toBe(200);
    return chainData(rest.node.app.get(ChainService));
  }

  it('makes one node refuse a block with spam, and skip spam when it mines', async () => {
    const [plain, strict] = [await start('node-1'), await start('node-3')];
    expect(await mine(plain, 'buy spam')).toEqual(['buy spam']);
    await copyBlocks(plain, strict, 1, 1);
    expect((await strict.get('/lab')).json).toMatchObject({
      ownRule: { name: 'no spam', fromHeight: 1 },
      breaches: [{ height: 1, rule: 'own', reason: expect.stringContaining('"no spam"') }],
    });
    expect(await mine(strict, 'more spam', 'ham')).toEqual(['ham']);
  });

  it('works beside a limit, and lasts through a reset', async () => {
    const strict = await start('node-3');
    await strict.post('/lab/limit', { max: 2 });
    expect(await mine(strict, 'spam', 'a', 'b', 'c', 'd', 'e')).toEqual(['a', 'b']);
    await strict.post('/lab/reset');
    expect(await mine(strict)).toEqual(['a', 'b', 'c', 'd', 'e']);
  });

  it('does not count spam towards a block that breaks away', async () => {
    const strict = await start('node-3');
    await strict.post('/lab/limit', { max: 2, breakAway: true });
    for (const data of ['spam', 'a']) await strict.post('/blocks', { data });
    expect((await strict.post('/mine')).json).toMatchObject({
      status: 409,
      code: 'own-rule',
      height: 1,
      missing: 2,
      detail: expect.stringContaining('2 entries are missing'),
    });
    expect(await mine(strict, 'b', 'c')).toEqual(['a', 'b', 'c']);
  });

  it('has no effect without the lab', async () => {
    expect(await mine(await start('node-3', { MINICHAIN_LAB_ENABLED: 'false' }), 'buy spam')).toEqual(['buy spam']);
  });

  it('has no effect with members', async () => {
    const list = writeMembers(temporaryDirectory(), ['acme']);
    const rest = await start('node-3', { MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_MEMBERS_LIST: list });
    expect((await rest.get('/lab')).json).not.toHaveProperty('ownRule');
    expect(rest.node.app.get(ChainService).branches.own.rules).toEqual([]);
  });
});

describe("a learner's mistakes", () => {
  function recorder(): { log: Logger; lines: string[] } {
    const lines: string[] = [];
    return { log: pino({ level: 'warn' }, { write: (line) => void lines.push(JSON.parse(line).msg) }), lines };
  }
  const ruleOf = (allows: unknown): MyRule => ({ name: 'mine', fromHeight: 1, allows }) as MyRule;
  function load(rule: unknown, log: Logger = recorder().log): ((transaction: Transaction) => boolean) | undefined {
    Object.assign(MY_RULES, { 'node-1': rule });
    const check = loadMyRule('node-1', log)?.reasonToRefuse;
    return check && ((transaction) => check(transaction) === undefined);
  }
  const payment = rawPayment(['alice', 'bob'], [{ id: entry('source').id, index: 0 }], [500]);

  it.each<[string, (input: Record<string, string>) => unknown]>([
    ['threw TypeError: Cannot read', ({ data }) => data!.includes('spam')],
    ['threw TypeError: Cannot assign', (input) => (input['text'] = 'changed')],
    ['returned undefined instead of true or false', () => undefined],
    ["returned 'no' instead", () => 'no'],
    ['returned a promise', () => Promise.reject(new Error('late'))],
  ])('a rule that %s is reported once, and refuses nothing', (failure, allows) => {
    const { log, lines } = recorder();
    const transactions = [entry('a'), entry('b'), payment];
    expect(transactions.map(load(ruleOf(allows), log)!)).toEqual([true, true, true]);
    expect(lines).toEqual([expect.stringContaining(`my-rule.ts ${failure}`)]);
    expect(transactions[0]).toMatchObject({ data: 'a' });
  });

  it('a rule sees a payment, but cannot change it', () => {
    const allows = vi.fn<MyRule['allows']>(
      ({ outputs }) => Object.assign(outputs[0]!, { amountCents: 1 }).owner !== '',
    );
    load(ruleOf(allows))!(payment);
    const [signer, owner] = ['alice', 'bob'].map((name) => walletOf(name).key.toString('hex'));
    expect(allows).toHaveBeenCalledWith({ kind: 'payment', text: '', signer, outputs: [{ owner, amountCents: 500 }] });
    expect(payment.outputs).toMatchObject([{ amountCents: 500 }]);
  });

  it('a rule that refuses everything still allows an empty block', () => {
    expect([createCoinbase(1, 0n, 'node-1'), entry('a')].map(load(ruleOf(() => false))!)).toEqual([true, false]);
  });

  it('a rule that keeps state gives each transaction one verdict', () => {
    let calls = 0;
    const allows = load(ruleOf(() => ++calls === 1))!;
    const [first, second] = [entry('a'), entry('b')];
    expect([first, second, { ...first }].map(allows)).toEqual([true, false, true]);
  });

  it.each([
    ['name', null],
    ['fromHeight', { ...ruleOf(() => true), fromHeight: '5' }],
    ['allows', ruleOf(undefined)],
  ])('a rule without a usable "%s" is ignored', (field, rule) => {
    const { log, lines } = recorder();
    expect(load(rule, log)).toBeUndefined();
    expect(lines).toEqual([expect.stringContaining(`"${field}"`)]);
  });

  it('one node of the cluster warns of an id that matches no node', () => {
    const { log, lines } = recorder();
    const nodeIds = ['node-1', 'node-2'];
    Object.assign(MY_RULES, { 'node-2': ruleOf(() => true), node2: ruleOf(() => true) });
    for (const id of nodeIds) warnOfUnknownIds(id, nodeIds, log);
    expect(lines).toEqual([expect.stringContaining('a rule for "node2", but the nodes are node-1 and node-2')]);
  });
});
