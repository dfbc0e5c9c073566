import { expect, it } from 'vitest';
import { entry } from '../../../test/support/chain-builders.js';
import type { RecordedMessage } from '../../client/answers.js';
import '../../common/english.js';
import type { BodyOf } from '../../node/core/peers/protocol/messages.js';
import { factsOf, fieldsOf } from './in-node/describe.js';
import { labelOf } from './labels.js';
import { withoutTexts } from './without-texts.js';

it.each(['newTransactions', 'transactions'] as const)("removes an entry's text from %s", (kind) => {
  const value = { transactions: [{ raw: entry('not for the wall').bytes }] } as BodyOf<'transactions'>;
  const facts = factsOf(
    { $case: kind, value },
    {
      heightOf: () => undefined,
      walletNameOf: String,
    },
  );
  const message = { kind, facts, fields: fieldsOf(value) } as RecordedMessage;
  expect(JSON.stringify(message)).toContain('wall');
  expect(JSON.stringify(withoutTexts(message))).not.toContain('wall');
  expect(labelOf(withoutTexts(message))).toMatch(/^1 .*entry$/);
});
