import { expect, it, onTestFinished } from 'vitest';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { MAX_BODY_BYTES, MAX_RECORDS } from './limits.js';

it('fits the largest request of text into the default mempool', async () => {
  const rest = await startRestApp();
  onTestFinished(() => rest.close());
  const line = `${'"'.repeat(Math.floor(MAX_BODY_BYTES / MAX_RECORDS) - 1)}\n`;
  const body = Buffer.from(line.repeat(MAX_RECORDS));
  const { json } = await rest.fetch(`/ingest/${'k'.repeat(256)}`, { method: 'POST', body });
  expect(json).toEqual({ records: MAX_RECORDS });
});
