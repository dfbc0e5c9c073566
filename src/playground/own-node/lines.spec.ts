import { expect, it } from 'vitest';
import { readLine, writeLine } from './lines.js';
import { Mistake } from './mistake.js';

const HASH = 'ab'.repeat(32);
const lineOf = (message: object): string => JSON.stringify([{ peer: 'bob', ...message }]);

function explanationOf(line: string): string {
  try {
    return `no mistake in ${JSON.stringify(readLine(line))}`;
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    return error.rows.map((row) => row.join(': ')).join(' | ');
  }
}

it('writes an event without spaces or absent fields', () => {
  expect(writeLine({ kind: 'tick', body: { now: 5, mine: false } })).toBe('{"tick":{"now":5,"mine":false}}');
  expect(writeLine({ kind: 'peers', peer: 'bob', inReplyTo: 2, body: { peers: [] } })).toBe(
    '{"peer":"bob","in_reply_to":2,"peers":{"peers":[]}}',
  );
});

it('reads null as absent, a missing list as empty, and hex in either case', () => {
  expect(readLine('null')).toEqual([]);
  expect(readLine('[{"dial":"bob:9091","peer":null}]')).toEqual([{ kind: 'dial', address: 'bob:9091' }]);
  expect(readLine(lineOf({ peers: {}, ping: null }))).toEqual([{ kind: 'peers', peer: 'bob', body: { peers: [] } }]);
  expect(readLine(lineOf({ id: 1, get_blocks: { hashes: [HASH.toUpperCase()] } }))).toEqual([
    { kind: 'get_blocks', peer: 'bob', id: 1, body: { hashes: [HASH] } },
  ]);
});

it.each([
  ['a note', 'got a ping', /standard error/],
  ['a note in brackets', '[debug] got a ping', /standard error/],
  ['a printed Python dict', "{'tip': 1}", /broken JSON.*standard error/],
  ['the first line of indented JSON', '[', /each on one line.*standard error/],
  ['an empty line', '', /an empty line/],
  ['a hash without quotes', `[{"get_headers":{"locator":[9${HASH}]}}]`, /broken JSON.*\[9 <HERE> abab/],
  ['a last comma', '[{"dial":"bob:9091"},]', /broken JSON/],
  ['a message without a list', '{"dial":"bob:9091"}', /Print a list/],
  ['a number as a message', '[1]', /an object for each message/],
  ['an empty address', '[{"dial":""}]', /Dial only real addresses/],
  ['an empty address with a peer', lineOf({ dial: '' }), /Dial only real addresses/],
  ['an unknown kind', lineOf({ constructor: {} }), /one of dial, ping.*Got: constructor/],
  ['two kinds', lineOf({ get_peers: {}, get_mempool: {} }), /get_peers and get_mempool/],
  ['no receiver', '[{"goodbye":{}}]', /the name of the receiver/],
  ['a request without an id', lineOf({ get_peers: {} }), /needs an "id"/],
  ['an answer without in_reply_to', lineOf({ mempool: {} }), /as "in_reply_to"/],
  ['a misspelt field', lineOf({ id: 1, ping: { tip: { length: 1, hash: HASH, work: '01' } } }), /the field "work"/],
  ['a short hash', lineOf({ id: 1, get_blocks: { hashes: [HASH, 'ab'] } }), /64 hex digits in "get_blocks.hashes.1"/],
  ['a long list', lineOf({ id: 1, get_blocks: { hashes: Array(513).fill(HASH) } }), /at most 512.*513 items/],
])('explains %s', (_, line, explanation) => {
  expect(explanationOf(line)).toMatch(explanation);
});
