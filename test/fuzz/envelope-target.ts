import * as fc from 'fast-check';
import { Joiner } from '../../src/log/client/history/joiner.js';
import { corrupted } from '../support/arbitraries.js';
import { historyRow, partText } from '../support/history-rows.js';
import type { FuzzTarget } from './fuzz.js';
import { check } from './outcome.js';

/** Fuzzes `history --join`. Each line of the input is an entry. */
export function envelopeTarget(): FuzzTarget {
  const encoded = { encoding: 'base64' };
  const texts = [
    partText(1, 1, 'a'),
    partText(1, 2, 'b'),
    partText(2, 2, 'c'),
    partText(1, 2, '/w', encoded),
    partText(2, 2, '==', encoded),
  ];
  const seeds = [...texts, texts.join('\n')].map((text) => Buffer.from(text));
  const field = fc.constantFrom('key', 'run', 'seq', 'part', 'parts', 'encoding', 'line');
  const changed = fc.tuple(field, fc.jsonValue()).map(([name, value]) => partText(1, 2, 'b', { [name]: value }));
  return {
    seeds,
    tokens: ['null', '[]', '-1', '1e9', '"__proto__":', '\\ud800', '\n'].map((token) => Buffer.from(token)),
    structured: fc.oneof(
      corrupted(fc.constantFrom(...seeds)),
      fc.array(fc.oneof(changed, fc.constantFrom(...texts))).map((lines) => Buffer.from(lines.join('\n'))),
    ),
    run: (input) => {
      const entries = input
        .toString()
        .split('\n')
        .map((text, at) => historyRow(at, text));
      const joiner = new Joiner();
      const rows = [...entries.flatMap((entry) => joiner.add(entry)), ...joiner.end()];
      const ids = rows.flatMap(({ id, record }) => record?.ids ?? id);
      check(ids.length === entries.length && new Set(ids).size === ids.length, 'an entry is lost or repeated');
      check(
        rows.every(({ record, data, height }) => record !== undefined || data === entries[height]!.data),
        'an entry is changed',
      );
      return rows.some(({ record }) => record !== undefined) ? 'accepted' : 'rejected';
    },
  };
}
