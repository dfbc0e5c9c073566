import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { historyOf } from '../../../test/support/member-history.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../test/support/tlog.js';
import { fingerprintOfHistory, writeExport } from '../../consensus/membership/export.js';

const HISTORY = historyOf([['acme'], ['acme', 'bolt', 'corp']]);

function verify(times: Readonly<Record<string, number>>, ...options: string[]): ReturnType<typeof run> {
  const directory = temporaryDirectory();
  const [proof, list] = [join(directory, 'paid.tlog-proof'), join(directory, 'auditor.txt')];
  writeFileSync(proof, proofSignedAt(times));
  writeFileSync(list, writeExport(HISTORY));
  return run(['verify', proof, '--members', list, ...options]);
}

it('passes a weak proof, and starts with the reason', async () => {
  const { code, out } = await verify({ acme: 1_000 });
  expect(code).toBe(0);
  expect(out).toMatch(/^Weak proof: /);
  expect(out).toContain(fingerprintOfHistory(HISTORY));
});

it('rejects only weak proofs with --strict', async () => {
  const weak = await verify({ acme: 1_000 }, '--strict', '--json');
  expect([weak.code, JSON.parse(weak.out)]).toMatchObject([1, { holds: false, check: 'signers' }]);
  const full = await verify({ acme: 3_000, bolt: 3_000 }, '--strict', '--json');
  expect([full.code, JSON.parse(full.out)]).toMatchObject([
    0,
    { grade: 'full', fingerprint: fingerprintOfHistory(HISTORY) },
  ]);
});
