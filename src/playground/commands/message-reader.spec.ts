import { describe, expect, it, onTestFinished } from 'vitest';
import { serve, stopServing } from '../../../test/support/cli-rig.js';
import { NodeClient } from '../../cli/kit/ask/node-client.js';
import type { LabView, RecordedMessage } from '../../client/answers.js';
import { MessageReader } from './message-reader.js';
import { lineOf, mermaidOf } from './message-texts.js';
import type { PresentNode } from './lab-network.js';

const START_MS = Date.now();

/** A message from a to b. */
function record(
  id: string,
  end: 'sent' | 'received',
  afterMs = 0,
  more: Partial<RecordedMessage> = {},
): RecordedMessage {
  const common = { session: 'ab', from: 'a', to: 'b', kind: 'newBlock', bytes: 80, role: 'request' } as const;
  return { ...common, id, end, atMs: START_MS + afterMs, exchange: id, facts: { height: 1 }, fields: {}, ...more };
}

/** Serves a node that returns each added record once. */
async function nodeWith(nodeId: string, records: RecordedMessage[], nowMs?: number): Promise<PresentNode> {
  const reply = () => ({ body: { nodeId, cursor: 'c', startedMs: 0, nowMs, skipped: 0, messages: records.splice(0) } });
  const url = await serve({ 'GET /lab/messages?limit=1': reply, 'GET /lab/messages?limit=1000&after=c': reply });
  return { name: nodeId, client: new NodeClient(url), answer: { body: {} as LabView, text: '', eventId: undefined } };
}

async function readerOf(a: RecordedMessage[], b: RecordedMessage[], isFollowing: boolean): Promise<MessageReader> {
  const reader = new MessageReader([await nodeWith('a', a), await nodeWith('b', b)], { limit: 1 }, isFollowing);
  onTestFinished(() => reader.close());
  return reader;
}

/** Returns what the lines of the next reading have in brackets. */
async function nextMarks(reader: MessageReader): Promise<string[]> {
  return (await reader.next()).arrows.flatMap((arrow) => /\((.*)\)$/.exec(lineOf(arrow, 80))?.[1] ?? []);
}

describe('a follower', () => {
  it('holds a message until it arrives, shows its delay, and then reads beyond the first limit', async () => {
    const b: RecordedMessage[] = [];
    const reader = await readerOf([record('1', 'sent')], b, true);
    expect([await nextMarks(reader), await nextMarks(reader)]).toEqual([[], []]);
    b.push(record('1', 'received', 2_200));
    expect([await nextMarks(reader), await nextMarks(reader)]).toEqual([['80 B, 2.2 s'], []]);
  });

  it('marks a held message when its session ends', async () => {
    const b: RecordedMessage[] = [];
    const reader = await readerOf([record('1', 'sent')], b, true);
    await reader.next();
    b.push(record('end', 'sent', 5, { kind: 'closed', from: 'b', to: 'a' }));
    expect(await nextMarks(reader)).toEqual(['80 B, never arrived']);
  });

  it('marks a held message when its receiver dies', async () => {
    const reader = await readerOf([record('1', 'sent')], [], true);
    await reader.next();
    await stopServing();
    expect(await nextMarks(reader)).toEqual(['80 B, may not have arrived']);
  });
});

it("without the receiver's record, only the messages after its last response are in doubt", async () => {
  const reply = record('reply', 'received', 2, { from: 'b', to: 'a', role: 'response', exchange: '2' });
  const reader = await readerOf(
    [record('1', 'sent'), record('2', 'sent', 1), reply, record('3', 'sent', 3)],
    [],
    false,
  );
  await stopServing();
  const reading = await reader.next();
  expect(reading.arrows.map(({ arrival }) => arrival)).toEqual([undefined, undefined, undefined, 'unconfirmed']);
  expect(mermaidOf(reading.arrows, reading.notes).text).toMatch(/n1--xn2: new block 1 \(may not have arrived\)\n$/);
});

it.each([
  ['is a minute behind', -60_000, START_MS - 59_000, 'underway'],
  ['is an hour ahead', 3_600_000, START_MS + 3_660_000, 'lost'],
  ['is not reported', -60_000, undefined, 'lost'],
])("the first reading judges a message's age if the sender's clock %s", async (_, afterMs, nowMs, arrival) => {
  const nodes = [await nodeWith('a', [record('1', 'sent', afterMs)], nowMs), await nodeWith('b', [], START_MS)];
  expect((await new MessageReader(nodes, { limit: 1 }).next()).arrows).toMatchObject([{ arrival }]);
});

it('a diagram keeps the newest messages that Mermaid renders, and says so', async () => {
  const sent = Array.from({ length: 3_000 }, (_, i) => record(`${i}`, 'sent', i, { facts: { height: i }, to: 'c' }));
  const { text, notes } = mermaidOf((await (await readerOf(sent, [], false)).next()).arrows, []);
  expect(text.length).toBeLessThanOrEqual(50_000);
  expect(text.length).toBeGreaterThan(45_000);
  expect(text).toMatch(/new block 2,?999\n$/);
  expect(notes).toEqual([expect.stringMatching(/^left out the oldest [\d,]+ messages, because Mermaid/)]);
});
