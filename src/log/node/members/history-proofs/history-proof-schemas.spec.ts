import { expect, it } from 'vitest';
import { historyProofInputSchema } from './history-proof-schemas.js';

it.each(['since', 'until'])('does not read a date without hyphens in %s as seconds', (field) => {
  expect(() => historyProofInputSchema.parse({ key: 'k', [field]: 20_260_301 })).toThrow('such as 2026-03-01');
});
