import type { RecordedMessage } from '../../client/answers.js';

/** Returns the message without the texts of its entries. A payment has no text that a user chooses. */
export function withoutTexts(message: RecordedMessage): RecordedMessage {
  const { kind, facts, fields } = message;
  const quotesEntry = (kind === 'newTransactions' || kind === 'transactions') && facts.payments === undefined;
  return {
    ...message,
    facts: quotesEntry ? { ...facts, text: undefined } : facts,
    fields: JSON.parse(
      JSON.stringify(fields, (name, value: unknown) => (name === 'data' ? '…' : value)),
    ) as typeof fields,
  };
}
