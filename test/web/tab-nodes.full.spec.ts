// All nodes of minichain.html share one worker. These tests check that they still fail and end one by one.
import type { Browser, Worker } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ProcessVerb } from '../../src/playground/lab/in-node/cluster-port.js';
import { waitFor } from '../support/wait.js';
import { openBrowser } from './browser.js';
import { Tab } from './tab.js';

/** What the tests keep in the worker. */
declare const probe: { ticks: Record<string, number>; kernels: WeakRef<object>[]; code: () => void };
declare function gc(): void;

let browser: Browser;
let tab: Tab;
let worker: Worker;
beforeAll(async () => {
  browser = await openBrowser(['--js-flags=--expose-gc']);
  tab = await Tab.open(browser, { reducedMotion: 'reduce' });
  worker = await tab.worker();
  await worker.evaluate(() => Object.assign(globalThis, { probe: { ticks: {}, kernels: [] } }));
});
afterEach(() => tab.checkNoFaults());
afterAll(() => browser.close());

async function act(verb: ProcessVerb, id: string): Promise<void> {
  await tab.nodes[0].ask('POST /lab/nodes/:id/:verb', { params: { id, verb } });
}

async function states(): Promise<string[] | undefined> {
  return (await tab.lab()).cluster?.nodes.map(({ state }) => state);
}

async function restart(id: string): Promise<void> {
  await waitFor(`${id} has ended`, async () => (await states())?.includes('ended'));
  await act('start', id);
  await tab.meshed();
}

async function expectErrorOf(id: string): Promise<void> {
  const faults: string[] = [];
  await waitFor('the error is logged', () => faults.push(...tab.takeFaults()) > 0);
  expect(faults).toEqual([expect.stringMatching(`^${id}: Error: no luck`)]);
}

/** Runs `code` as a part of a node, at the moment at which that node parses a request. */
async function runIn(index: 0 | 1 | 2, code: string): Promise<void> {
  await worker.evaluate(`void (probe.code = () => { ${code} })`);
  await worker.evaluate(() => {
    const { parse } = JSON;
    JSON.parse = (text, reviver): unknown => {
      if (text === '"run the code"') {
        JSON.parse = parse;
        setTimeout(probe.code);
      }
      return parse(text, reviver);
    };
  });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '"run the code"' };
  // The node rejects this body, unless the code has ended the node by then.
  await tab.fetch(`${tab.nodes[index].url}/blocks`, request).catch(() => undefined);
}

it('holds the timers of a paused node, and drops those of a killed one', async () => {
  for (const index of [1, 2] as const) {
    await runIn(index, `probe.ticks[${index}] = 0; setInterval(() => probe.ticks[${index}]++, 1)`);
  }
  const ticksOf = (index: number): Promise<number> => worker.evaluate((at) => probe.ticks[at] ?? 0, index);
  const ticksOfThreeWhileTwoRuns = async (): Promise<number> => {
    const [two, three] = [await ticksOf(1), await ticksOf(2)];
    await waitFor('the timer of node-2 runs', async () => (await ticksOf(1)) > two + 20);
    return (await ticksOf(2)) - three;
  };

  await act('pause', 'node-3');
  expect(await ticksOfThreeWhileTwoRuns()).toBe(0);
  await act('resume', 'node-3');
  expect(await ticksOfThreeWhileTwoRuns()).toBeGreaterThan(0);
  await act('kill', 'node-3');
  await restart('node-3');
  expect(await ticksOfThreeWhileTwoRuns()).toBe(0);
  await act('kill', 'node-2');
  await restart('node-2');
});

it.each(['kill', 'stop'] as const)("frees a node's memory after a %s", async (verb) => {
  // Each miner has its own instance of the kernel, and nearly every part of a node leads to the miner.
  await worker.evaluate(() => {
    const { Instance } = WebAssembly;
    WebAssembly.Instance = class extends Instance {
      constructor(module: WebAssembly.Module) {
        super(module);
        WebAssembly.Instance = Instance;
        probe.kernels = [new WeakRef(this.exports)];
      }
    };
  });
  const keptKernels = (): Promise<number> =>
    worker.evaluate(() => {
      gc();
      return probe.kernels.filter((kernel) => kernel.deref() !== undefined).length;
    });
  await act(verb, 'node-3');
  await restart('node-3');
  // The node is in the middle of a request for blocks, and follows the events of the other nodes.
  const { url } = tab.nodes[2];
  await tab.nodes[2].ask('POST /lab/mining', { body: { hashRate: 1 } });
  await tab.page.evaluate(async (node) => {
    await fetch(`${node}/metrics`);
    fetch(`${node}/mine`, { method: 'POST', body: '{"blocks": 100}' }).catch(() => undefined);
    await fetch(`${node}/lab/events`);
  }, url);
  await waitFor('node-3 mines', async () => (await tab.nodes[2].status()).mining.active);
  expect(await keptKernels()).toBe(1);

  await act(verb, 'node-3');
  await expect.poll(keptKernels).toBe(0);
  await restart('node-3');
});

it('goes on with long responses when a node has ended in the middle of its own', async () => {
  // Each page of the chain uses up its time slice, and the first one ends its node while it waits for the next slice.
  await worker.evaluate(() => {
    const { stringify } = JSON;
    let pages = 0;
    JSON.stringify = (value: unknown, ...rest: []): string => {
      if (value instanceof Object && ['length', 'tip', 'from'].every((field) => field in value)) {
        for (const endMs = performance.now() + 20; performance.now() < endMs;);
        if (++pages === 1) queueMicrotask(() => reportError(new Error('no luck')));
        else JSON.stringify = stringify;
      }
      return stringify(value, ...rest);
    };
  });
  const [, two, three] = tab.nodes;
  await expect(tab.fetch(`${three.url}/chain`)).rejects.toThrow('fetch failed');
  await expectErrorOf('node-3');
  expect((await tab.fetch(`${two.url}/chain`)).status).toBe(200);
  await restart('node-3');
});

describe('while all nodes search at full speed', () => {
  beforeAll(() => tab.newChain({ difficulty: 10 }));
  beforeEach(async () => {
    for (const node of tab.nodes) await node.ask('POST /lab/mining', { body: { mode: 'always', hashRate: 0 } });
  });

  it('every node hashes, responds and relays', async () => {
    const { id } = await tab.nodes[0].submit('between two slices');
    for (const node of tab.nodes) {
      await waitFor(`${node.url} hashes`, async () => (await node.status()).mining.hashRate > 0);
      await waitFor(`${node.url} has the entry`, () => node.transaction(id));
    }
  });

  it.each([
    ['in a timer', 'throw new Error("no luck")'],
    ['in a promise', 'Promise.reject(new Error("no luck"))'],
    [
      'after a request to another node',
      'fetch("http://127.0.0.1:8091/status").then((answer) => answer.json()).then(() => { throw new Error("no luck") })',
    ],
  ])('an uncaught error %s names its node, and ends no other', async (_, code) => {
    await runIn(1, code);
    await expect.poll(states).toEqual(['running', 'ended', 'running']);
    await expectErrorOf('node-2');
    await restart('node-2');
  });
});
