// @build program
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { MAX_BODY_BYTES } from '../../src/log/node/api/ingest/limits.js';

const DECODER = new URL('../../dist/log/node/api/ingest/otlp-json.js', import.meta.url).href;

it.each(['_a', '\\\\', '\\u0041b'])('decodes the largest request of %s within a heap of 128 MiB', (unit) => {
  const script = `
    const { decodeOtlpJson } = await import(${JSON.stringify(DECODER)});
    console.log(String(decodeOtlpJson(fs.readFileSync(0, 'latin1')).unknown[0][0].length));`;
  const name = `"\\u0041${unit.repeat(MAX_BODY_BYTES / unit.length)}"`;
  const flags = ['--max-old-space-size=128', '--input-type=module', '--eval', script];
  const length = execFileSync(process.execPath, flags, { input: `{${name}:1}`, encoding: 'utf8' });
  expect(Number(length)).toBe((JSON.parse(name) as string).length);
});
