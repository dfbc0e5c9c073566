import { expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../node/core/peers/protocol/messages.js';
import { fieldsOf } from './describe.js';

it('shows the detail of a Goodbye, and cuts a long one', () => {
  const shown = (detail: string): unknown => {
    const bytes = encodeMessage({
      id: 0,
      inReplyTo: 0,
      body: { $case: 'goodbye', value: { reason: 'banned', detail } },
    });
    return fieldsOf(decodeMessage(bytes).body?.value ?? {});
  };
  expect(shown('a tip is missing')).toEqual({ reason: 'banned', detail: 'a tip is missing' });
  expect(shown('x'.repeat(9_000))).toEqual({ reason: 'banned', detail: `${'x'.repeat(200)}…` });
});
