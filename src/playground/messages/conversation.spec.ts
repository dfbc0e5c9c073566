import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RecordedMessage } from '../../client/answers.js';
import '../../common/english.js';
import { MESSAGES } from '../../node/core/peers/protocol/messages.js';
import { RULE_FILES } from '../cheats/rules.js';
import { conversationOf } from './conversation.js';
import { MESSAGE_KINDS, protoFileOf, protoNameOf, type RecordedKind } from './kinds.js';
import { labelOf, purposeOf } from './labels.js';

function record(id: string, end: 'sent' | 'received', atMs: number, from = 'a', to = 'b'): RecordedMessage {
  return {
    id,
    session: [from, to].includes('c') ? 'ac' : 'ab',
    end,
    atMs,
    from,
    to,
    kind: 'ping',
    bytes: 1,
    role: 'notification',
    exchange: null,
    facts: {},
    fields: {},
  };
}

it('a response follows its request, although the clock of its sender is behind', () => {
  const a = [record('ask', 'sent', 50), record('reply', 'received', 51, 'b', 'a')];
  const b = [record('ask', 'received', 10), record('reply', 'sent', 10, 'b', 'a')];
  expect(conversationOf([b, a]).map(({ id }) => id)).toEqual(['ask', 'reply']);
});

it('a slow message counts the messages that began before it arrived', () => {
  const a = [record('slow', 'sent', 0, 'a', 'c'), record('quick', 'sent', 1)];
  const arrows = conversationOf([a, [record('quick', 'received', 2)], [record('slow', 'received', 800, 'a', 'c')]]);
  expect(arrows.map(({ id, begunMeanwhile }) => [id, begunMeanwhile])).toEqual([
    ['slow', 1],
    ['quick', 0],
  ]);
});

it("the receiver's record names a peer that the sender knows only by its address", () => {
  const arrows = conversationOf([[record('hello', 'sent', 0, 'a', '10.0.0.2')], [record('hello', 'received', 1)]]);
  expect(arrows).toMatchObject([{ from: 'a', to: 'b', sentMs: 0, receivedMs: 1 }]);
});

it.each(Object.keys(MESSAGES))('%s has a label, and its name in a .proto file', (name) => {
  const kind = MESSAGE_KINDS.find((known) => known === name)!;
  expect(kind, 'its entry in kinds.ts').toBeDefined();
  expect(labelOf({ kind, facts: {} })).not.toMatch(/[{}]|undefined|\?\?/);
  expect(readFileSync('proto/minichain/v1/peer.proto', 'utf8')).toMatch(
    new RegExp(`^    ${protoNameOf(kind)} \\w+ = \\d+;$`, 'm'),
  );
  expect(readFileSync(`proto/minichain/v1/${protoFileOf(kind)}`, 'utf8')).toContain(`message ${protoNameOf(kind)} {`);
});

it('a kind without texts is labelled with its name, and has no purpose', () => {
  const kind = 'notTranslated' as RecordedKind;
  expect(labelOf({ kind, facts: {} })).toBe('NotTranslated');
  expect(labelOf({ kind, facts: { text: 'bonjour' } })).toBe('NotTranslated: bonjour');
  expect(purposeOf(kind)).toBeUndefined();
  expect(purposeOf('getPeers')).toMatch(/^Asks for addresses/);
});

it.each(Object.entries(RULE_FILES))('the rule %s is checked in %s', (code, file) => {
  expect(readFileSync(`src/${file}`, 'utf8')).toMatch(
    new RegExp(`new (RuleError|ByteReader)\\(\\s*(\\w+, )?'${code}'`),
  );
});
