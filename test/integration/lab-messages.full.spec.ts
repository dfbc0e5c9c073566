import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Cheat, Peers, RecordedMessages } from '../../src/client/answers.js';
import { createBlock } from '../../src/consensus/block.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { hashHeader } from '../../src/consensus/header.js';
import { merkleRootOf } from '../../src/consensus/merkle.js';
import { createParams } from '../../src/consensus/params.js';
import { isHashBelowTarget } from '../../src/consensus/target.js';
import type { BodyOf } from '../../src/node/core/peers/protocol/messages.js';
import type { HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { connectGrpcPeer, type GrpcPeer } from '../support/grpc-peer.js';
import { keyOf } from '../support/test-identity.js';
import { waitFor } from '../support/wait.js';

let cluster: ClusterProcess;

const text = async (n: number, path: string): Promise<string> => (await fetch(cluster.url(n) + path)).text();
const get = async <T>(n: number, path: string): Promise<T> => JSON.parse(await text(n, path)) as T;
const tipOf = async (n: number): Promise<string> => (await get<{ tip: string }>(n, '/status')).tip;
const bansOf = async (n: number) => (await get<{ bans: { code: string }[] }>(n, '/peers/bans')).bans;
const run = async (...args: string[]): Promise<string> => {
  const { code, text: output } = await cluster.command(1, ...args);
  expect([code, output]).toEqual([0, expect.any(String)]);
  return output;
};

interface Line {
  readonly label: string;
  readonly kind: string;
  readonly from: string;
  readonly to: string;
  readonly exchange: string | null;
  readonly sentMs?: number;
  readonly receivedMs?: number;
  readonly fields: object;
}

async function messages(...options: string[]): Promise<Line[]> {
  const lines = (await run('lab', 'messages', '--json', ...options)).split('\n');
  return lines.flatMap((line) => (line.startsWith('{') ? (JSON.parse(line) as Line) : []));
}

async function meshed(): Promise<void> {
  const hasBoth = async (n: number) => (await get<{ connected: number }>(n, '/peers')).connected === 2;
  await waitFor('all nodes are connected', async () => (await Promise.all([1, 2, 3].map(hasBoth))).every(Boolean));
}

async function mineEverywhere(): Promise<string> {
  await run('mine');
  const tip = await tipOf(1);
  await waitFor('all nodes have the block', async () => (await tipOf(2)) === tip && (await tipOf(3)) === tip);
  return tip;
}

beforeAll(async () => {
  cluster = await ClusterProcess.startTemporary();
  await run('lab', 'mining', 'off');
}, 120_000);

beforeEach(async () => {
  await cluster.post(1, '/lab/heal');
  await meshed();
});

afterAll(() => cluster.stop());

describe('the recorded messages', () => {
  it("equal each node's traffic metrics, in number and in bytes", async () => {
    /** Both sums as text, by direction and kind. */
    async function sums(
      n: number,
      after: string,
    ): Promise<{ cursor: string; recorded: Map<string, number>; metered: Map<string, number> }> {
      for (;;) {
        const path = `/lab/messages?routine=true&limit=1000&after=${after}`;
        const before = await get<RecordedMessages>(n, path);
        const metrics = await text(n, '/metrics');
        // A ping between the two readings would make them differ.
        if ((await get<RecordedMessages>(n, path)).cursor !== before.cursor) continue;
        const recorded = new Map<string, number>();
        for (const { end, kind, bytes } of before.messages) {
          recorded.set(`messages ${end} ${kind}`, (recorded.get(`messages ${end} ${kind}`) ?? 0) + 1);
          recorded.set(`message_bytes ${end} ${kind}`, (recorded.get(`message_bytes ${end} ${kind}`) ?? 0) + bytes);
        }
        const rows = metrics.matchAll(/^minichain_peer_(messages|message_bytes)_total\{(.*)\} (\d+)$/gm);
        const label = (labels: string, name: string): string => new RegExp(`${name}="(\\w+)"`).exec(labels)![1]!;
        const metered = new Map(
          rows.map(([, unit, labels, value]) => [
            `${unit} ${label(labels!, 'direction')} ${label(labels!, 'type')}`,
            Number(value),
          ]),
        );
        return { cursor: before.cursor, recorded, metered };
      }
    }
    const starts = await Promise.all([1, 2, 3].map((n) => sums(n, '')));
    await run('submit', 'counted');
    await mineEverywhere();
    for (const [i, start] of starts.entries()) {
      const { recorded, metered } = await sums(i + 1, start.cursor);
      const growth = [...metered].map(([name, value]) => [name, value - (start.metered.get(name) ?? 0)] as const);
      expect(recorded).toEqual(new Map(growth.filter(([, value]) => value > 0)));
      expect([...recorded.keys()].join()).toMatch(/verdict/);
    }
  });

  it('follow an entry and its block to both peers, and keep its text from acting in a terminal or in Mermaid', async () => {
    const { id } = JSON.parse(await run('submit', '--json', 'a;<b>#\u001b[2J\nn1->>n2: x')) as { id: string };
    await waitFor('the entry has spread', async () => (await messages('--entry', id)).length >= 2);
    const hash = await mineEverywhere();
    const aboutBlock = await messages('--block', hash);
    const announced = aboutBlock.filter(({ kind }) => /^new(Compact)?Block$/.test(kind));
    // A node that first hears of the block from the other peer may announce it to its miner, too.
    expect(announced.map(({ to }) => to)).toEqual(expect.arrayContaining(['node-2', 'node-3']));
    expect(announced[0]!.from).toBe('node-1');
    const verdict = aboutBlock.find(({ kind }) => kind === 'verdict')!;
    expect(announced.find(({ exchange }) => exchange === verdict.exchange)).toMatchObject({
      from: verdict.to,
      to: verdict.from,
    });
    expect((await messages('--entry', id)).map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['newTransactions', 'verdict']),
    );
    expect(await run('lab', 'messages', '--entry', id)).not.toContain('\u001b');
    const [, ...lines] = (await run('lab', 'messages', '--entry', id, '--mermaid')).trimEnd().split('\n');
    for (const line of lines)
      expect(line.replaceAll(/#\d+;/g, '')).toMatch(/^ +(participant n\d as |n\d--?>>n\d: )[^;<>#:]+$/);
  });

  it('are selected by a height with leading zeros, with a warning that it is not the start of a hash', async () => {
    expect(await run('lab', 'messages', '--block', '0000')).toContain('warning: 0000 is read as height 0');
  });

  it('show a slow link as a delay, and a cut as a closed session', async () => {
    await run('lab', 'slow', 'node-2', '300');
    const hash = await mineEverywhere();
    const slow = await waitFor('the block has crossed the slow link', async () =>
      (await messages('--block', hash)).find(
        ({ from, to, receivedMs }) => from === 'node-1' && to === 'node-2' && receivedMs,
      ),
    );
    expect(slow.receivedMs! - slow.sentMs!).toBeGreaterThan(250);
    const closedBefore = (await messages('--kind', 'closed')).length;
    await run('lab', 'cut', 'node-3');
    const closed = await waitFor('the link is closed', async () => (await messages('--kind', 'closed'))[closedBefore]);
    expect([closed.from, closed.to].toSorted()).toEqual(['node-1', 'node-3']);
  });

  it("show a late joiner's handshake and sync, and a stopped node's absence", async () => {
    await run('lab', 'stop', 'node-3');
    await run('mine', '3');
    expect(await run('lab', 'messages')).toContain('node-3 does not respond');
    await run('lab', 'start', 'node-3');
    await waitFor('node-3 has caught up', async () => (await tipOf(3).catch(() => '')) === (await tipOf(1)));
    const labels = (await messages('--node', 'node-3')).map(({ label }) => label).join('\n');
    expect(labels).toMatch(/^hello.*proof.*which headers follow block \d+\?.*3 headers.*send me \d blocks?/s);
    await run('lab', 'mining', 'off');
  });

  it('fold a reconnection into one line, unless the reader asks for each message', async () => {
    await run('lab', 'cut', 'node-3');
    await run('lab', 'heal');
    await meshed();
    const folded = await waitFor('the handshake is complete', async () => {
      const text = await run('lab', 'messages');
      return /goodbye: the lab has[^]*▸ node-\d connected to .*\(\d+ messages\)/.test(text) && text;
    });
    expect(folded).not.toMatch(/proof that|no entry is waiting/);
    expect(await run('lab', 'messages', '--mermaid')).toMatch(/Note over n1,n3: node-\d connected to/);
    for (const options of [['--all'], ['--json'], ['--kind', 'hello,proof']]) {
      const output = await run('lab', 'messages', ...options);
      expect(output).toContain('proof that I own my key');
      expect(output).not.toContain('▸');
    }
  });

  it('can limit the new entries apart from the others', async () => {
    const { cursor } = await get<RecordedMessages>(1, '/lab/messages?limit=1');
    await mineEverywhere();
    const read = (query: string) => get<RecordedMessages>(1, `/lab/messages?after=${cursor}&${query}`);
    let posted = 0;
    await waitFor('the entries have displaced the block', async () => {
      await cluster.post(1, '/blocks', { data: `displacing ${posted++}` });
      return (await read('limit=20')).messages.every(({ kind }) => kind === 'newTransactions');
    });
    const { messages: kept, skipped } = await read('limit=20&entryLimit=2');
    expect(kept.filter(({ kind }) => kind === 'newTransactions')).toHaveLength(2);
    expect(kept.map(({ kind }) => kind)).toContain('verdict');
    expect(skipped).toBeGreaterThanOrEqual(18);
  });

  it('say how many were skipped', async () => {
    expect(await run('lab', 'messages', '--limit', '1')).toMatch(/warning: skipped \d+ of the messages of node-1/);
  });
});

describe('a cheat', () => {
  const cheat = async (body: object): Promise<Cheat> => {
    const response = await fetch(`${cluster.url(3)}/lab/cheat`, { method: 'POST', body: JSON.stringify(body) });
    return (await response.json()) as Cheat;
  };
  const refusals = async (n: number, code: string): Promise<number> =>
    Number(
      new RegExp(`^minichain_blocks_rejected_total\\{.*"${code}".*\\} (\\d+)$`, 'm').exec(
        await text(n, '/metrics'),
      )?.[1] ?? 0,
    );

  it.each([
    ['little-work', 'high-hash', /is above the target/],
    ['changed-entry', 'bad-txnmrklroot', /Merkle root is/],
    ['easy-target', 'high-hash', /within the limit/],
    ['future-time', 'time-too-new', /ahead of our clock/],
    ['repeated-entry', 'txn-already-in-chain', /already in this chain|twice/],
    ['forged-signature', 'bad-sig', /signature does not match/],
  ])('%s is refused by both receivers as %s, and goes no further', async (kind, code, detail) => {
    const tip = await mineEverywhere();
    const before = [await refusals(1, code), await refusals(2, code)];
    const { hash, verdicts } = await cheat({ kind });
    const isBanned = kind !== 'future-time';
    const verdict = {
      result: 'rejected',
      code,
      detail: expect.stringMatching(detail),
      isBanned,
      points: isBanned ? 100 : 0,
      place: 'none',
    };
    expect(verdicts).toEqual([
      { nodeId: 'node-1', ...verdict },
      { nodeId: 'node-2', ...verdict },
    ]);
    for (const n of [1, 2]) {
      expect(await refusals(n, code)).toBe(before[n - 1]! + 1);
      expect(await bansOf(n)).toMatchObject(isBanned ? [{ code }] : []);
    }
    expect(await Promise.all([1, 2, 3].map(tipOf))).toEqual([tip, tip, tip]);
    const senders = (await messages('--block', hash)).flatMap((line) => (line.kind === 'newBlock' ? line.from : []));
    expect(senders).toEqual(['node-3', 'node-3']);
  });

  it.each(['double-spend', 'stolen-output', 'large-reward'])(
    '%s says how to get a network with coins',
    async (kind) => {
      const { code, text: output } = await cluster.command(1, 'lab', 'cheat', kind);
      expect([code, output]).toEqual([1, expect.stringMatching(/needs a network with coins.*--coins/s)]);
    },
  );

  it('lifts the bans of the one before, and prints each verdict', async () => {
    await cheat({ kind: 'little-work' });
    const output = await run('lab', 'cheat', 'changed-entry', '--node', 'node-3');
    expect(output.match(/refused it: entries do not match the header/g)).toHaveLength(2);
    expect(output).toContain('src/consensus/check-block.ts');
    expect(output).toContain('100 penalty points: node-3 is banned.');
  });

  it('leaves no ban that survives a restart of the receiver', async () => {
    await cheat({ kind: 'little-work' });
    await run('lab', 'kill', 'node-2');
    await run('lab', 'start', 'node-2');
    expect(await waitFor('node-2 is up', () => bansOf(2).catch(() => undefined))).toEqual([]);
    await run('lab', 'mining', 'off');
  });

  it('does not cross a partition', async () => {
    await run('lab', 'partition', 'node-1');
    const { verdicts } = await cheat({ kind: 'future-time' });
    expect(verdicts.map(({ result }) => result)).toEqual(['unreached', 'rejected']);
    expect(verdicts[0]).toMatchObject({ place: 'none', points: null });
  });

  it('does not call a node down that is two hops away', async () => {
    await cluster.post(3, '/lab/links/node-1', { cut: true });
    const output = await run('lab', 'cheat', 'changed-entry', '--node', 'node-3');
    expect(output).toContain('node-1 did not get it: it has no link to the sender, and no node passed the block on');
    expect(output).toContain('node-2 refused it');
  });

  it('waits for a valid block to reach a node that is two hops away', async () => {
    const previousHash = await mineEverywhere();
    const tip = await get<{ index: number; version: number; time: number; bits: string }>(3, `/blocks/${previousHash}`);
    const transactions = [createCoinbase(tip.index + 1, 0n, 'node-3')];
    const header = {
      version: tip.version,
      previousHash,
      merkleRoot: merkleRootOf(transactions).root,
      time: tip.time + 1,
      bits: Number.parseInt(tip.bits, 16),
      nonce: 0,
    };
    while (!isHashBelowTarget(hashHeader(header), header.bits)) header.nonce++;
    await cluster.post(3, '/lab/links/node-1', { cut: true });
    await cluster.post(2, '/lab/links/node-1', { delayMs: 300 });
    const { verdicts } = await cheat({ block: createBlock(header, transactions).bytes.toString('base64') });
    expect(verdicts).toMatchObject([
      { result: 'unreached', place: 'active' },
      { result: 'accepted', place: 'active' },
    ]);
  });

  it("can be the caller's own bytes, whose messages stay readable", async () => {
    const { verdicts } = await cheat({ block: Buffer.from('no block').toString('base64') });
    expect(verdicts.map(({ code }) => code)).toEqual(['bad-header-encoding', 'bad-header-encoding']);
    expect((await messages('--kind', 'new_block')).at(-1)).toMatchObject({ label: 'new block ?' });
  });
});

describe('a node outside the lab', () => {
  const PARAMS = createParams({ network: 'minichain', difficulty: 2 });
  const ACCEPTED = 1;
  const REJECTED = 4;
  const words = (output: string): string => output.replaceAll(/\s+/g, ' ');
  const cheatTo = (name: string, kind = 'little-work') => cluster.command(3, 'lab', 'cheat', kind, '--to', name);

  /** Connects to node `n` with the key of this start. The node may turn it away. */
  async function dial(n: number, name: string, handlers: HandlerTable = {}, start = 1): Promise<GrpcPeer> {
    const peer = await connectGrpcPeer(cluster.p2pAddress(n), PARAMS, handlers, name, undefined, keyOf(name + start));
    onTestFinished(() => peer.session.close('done'));
    return peer;
  }

  async function join(n: number, name: string, handlers: HandlerTable = {}, start = 1): Promise<GrpcPeer> {
    const peer = await dial(n, name, handlers, start);
    await waitFor(`${name} is a peer of node-${n}`, async () => {
      const { peers } = await get<Peers>(n, '/peers');
      return peers.some(({ key, connected }) => connected && key === keyOf(name + start).id);
    });
    return peer;
  }

  async function refusal(n: number, name: string, start = 1): Promise<string> {
    return dial(n, name, {}, start).then((peer) => waitFor('the node hangs up', () => peer.closedBecause()), String);
  }

  function answering(verdict: Partial<BodyOf<'verdict'>>, blocks: BodyOf<'newBlock'>[] = []): HandlerTable {
    return {
      newBlock: (block) => {
        blocks.push(block);
        return { $case: 'verdict', value: { result: REJECTED, code: '', detail: '', ...verdict } };
      },
    };
  }

  it('gets each cheat only if it is named, and its verdict is shown as plain text', async () => {
    const [adas, bobs]: [BodyOf<'newBlock'>[], BodyOf<'newBlock'>[]] = [[], []];
    await join(3, 'ada', answering({ code: 'my-rule\u001b[2J', detail: 'x'.repeat(5_000) }, adas));
    await join(3, 'bob', answering({}, bobs));
    for (const kind of ['little-work', 'changed-entry']) {
      const { text: output } = await cheatTo('ada', kind);
      expect(output.match(/^node-\d refused it/gm)).toHaveLength(2);
      expect(words(output)).toMatch(/ada \(outside the lab\) refused it rule my-rule\\u\{1b\}\[2J values x{200}… /);
    }
    await run('lab', 'cheat', 'future-time', '--node', 'node-3');
    expect([adas.length, bobs.length]).toEqual([2, 0]);
  });

  it('is reported if it hangs up instead of answering', async () => {
    const peer: GrpcPeer = await join(3, 'mute', { newBlock: () => peer.session.close('no') });
    expect(words((await cheatTo('mute')).text)).toContain(
      'mute (outside the lab) gave no answer because the connection',
    );
  });

  it('must be one connected peer, or nobody gets the block', async () => {
    await Promise.all([join(3, 'twin'), join(3, 'twin', {}, 2), join(1, 'far'), join(3, 'cut')]);
    await cluster.post(3, '/lab/links/cut', { cut: true });
    const { refused } = await cluster.lab(1);
    for (const [name, problem] of [
      ['far', 'node-3 has no peer "far"; its peers outside the lab are twin'],
      ['twin', '2 peers of node-3 are named twin'],
      ['cut', 'the link between node-3 and cut is cut'],
      ['node-2', 'node-2 is a node of the lab'],
    ]) {
      const response = await cluster.post(3, '/lab/cheat', { kind: 'little-work', to: name });
      expect(await response.json()).toMatchObject({ detail: expect.stringContaining(problem!) });
    }
    expect((await cluster.lab(1)).refused).toEqual(refused);
  });

  it('is banned for passing a cheat on, until the lab heals', async () => {
    const links = await Promise.all([join(1, 'naive'), join(2, 'naive')]);
    await join(3, 'naive', {
      newBlock: (value) => {
        for (const { session } of links) session.notify({ $case: 'newBlock', value });
        return { $case: 'verdict', value: { result: ACCEPTED, code: '', detail: '' } };
      },
    });
    const { text: output } = await cheatTo('naive', 'repeated-entry');
    expect(words(output)).toMatch(/naive \(outside the lab\) accepted it mistake .* node-1, node-2 banned naive/);
    expect(await refusal(1, 'naive')).toContain('banned');
    expect(await run('lab', 'heal')).toContain('Ended: node-1 has banned naive');
    await join(1, 'naive');
  });

  it('stays on its side of a partition, also with a new key, and is kept out if it has no side', async () => {
    const [near, far, unnamed] = await Promise.all([join(2, 'eve'), join(3, 'eve'), join(2, 'max')]);
    // node-1 has never met these nodes.
    const bridged = await cluster.post(1, '/lab/partition', {
      groups: [
        ['node-2', 'eve'],
        ['node-3', 'max'],
      ],
    });
    expect(await bridged.json()).toMatchObject({ code: 'bridged-groups' });
    const output = words(await run('lab', 'partition', 'node-2,eve'));
    expect(output).toContain('The network is cut: node-2, eve / node-1, node-3');
    expect(output).toContain("The lab's nodes refuse max, which is in no group");
    expect(await waitFor('eve is cut off', () => far.closedBecause())).toMatch(
      /split the network.*between these two nodes/,
    );
    expect(await waitFor('max is cut off', () => unnamed.closedBecause())).toMatch(/split the network.*in no group/);
    expect(near.closedBecause()).toBeUndefined();

    near.session.close('restarting');
    await join(2, 'eve', {}, 2);
    expect(await refusal(1, 'eve', 2)).toContain('between these two nodes');
    await run('lab', 'heal');
    await Promise.all([join(1, 'eve', {}, 2), join(2, 'max')]);
    expect((await cluster.lab(2)).keptOut).toBeUndefined();
  });
});
