import { expect, it } from 'vitest';
import { COIN_SCHEMA, SCHEMA } from './migrations.js';

it('has no step that would make `hasCoins` wrong, which tests for exactly the schema of coins', () => {
  expect(SCHEMA).toBeLessThan(COIN_SCHEMA);
});
