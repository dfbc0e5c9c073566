import { expect, it } from 'vitest';
import { entry } from '../../../../test/support/chain-builders.js';
import { paymentOf } from '../../../../test/support/coins.js';
import { walletNamer } from '../../../client/payments/wallets.js';
import '../../../common/english.js';
import { decodeMessage, encodeMessage, type BodyOf } from '../../../node/core/peers/protocol/messages.js';
import { labelOf } from '../labels.js';
import { factsOf, fieldsOf } from './describe.js';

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

const payment = paymentOf(['node-1', 'bob', 510], [{ id: 'ab'.repeat(32), index: 0, amountCents: 5_000 }]).bytes;
const text = entry('hello').bytes;

it.each([
  ['new payment: node-1 → bob 5.10', [payment]],
  ['new entry “hello”', [text]],
  ['2 payments', [payment, payment]],
  ['1 payment, 2 entries', [payment, text, text]],
  ['1 payment', [payment.subarray(0, 40)]],
])('labels new transactions as "%s"', (label, all) => {
  const value = { transactions: all.map((raw) => ({ raw })) } as BodyOf<'newTransactions'>;
  const knowledge = { heightOf: () => undefined, walletNameOf: walletNamer(['node-1']) };
  const facts = factsOf({ $case: 'newTransactions', value }, knowledge);
  expect(labelOf({ kind: 'newTransactions', facts })).toBe(label);
});
