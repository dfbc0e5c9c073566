import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../../../../test/support/cli-rig.js';
import { GENESIS, versionsOf } from '../../../../../test/support/member-versions.js';
import { memberFolder, writeMembers } from '../../../../../test/support/members.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../../test/support/tlog.js';
import type { MinichainClient } from '../../../../client/minichain-client.js';
import { sha256 } from '../../../../consensus/hash.js';
import { writeExport } from '../../../consensus/membership/export.js';
import { Deadline } from '../../../../cli/kit/ask/deadline.js';
import type { Terminal } from '../../../../cli/kit/output/terminal.js';
import { TlogProofs } from './tlog-proof.js';

it('fails if the members cannot sign, and still reports the .ots file', async () => {
  const directory = temporaryDirectory();
  const node = await startRestApp({
    MINICHAIN_NETWORK_NAME: 'members',
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['alice', 'bob']),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, 'alice'),
  });
  onTestFinished(() => node.close());
  const file = join(directory, 'report.txt');
  writeFileSync(file, 'a report');
  const { code, out, err } = await run(['stamp', file, '--mine', '--url', `http://127.0.0.1:${node.port}`]);
  expect([code, existsSync(`${file}.tlog-proof`)]).toEqual([1, false]);
  expect(out + err).toMatch(/\.ots: entry .*no valid .*\.tlog-proof yet/s);
});

it('waits for the signature of a connected member that signs after the quorum', async () => {
  const all = proofSignedAt({ acme: 1, bolt: 2, corp: 3 }, 'a');
  const answers = [proofSignedAt({ acme: 1, bolt: 2 }, 'a'), all];
  // A stub is needed because a test cannot control the order in which real nodes sign.
  const api = {
    members: () => Promise.resolve({ members: ['acme', 'bolt', 'corp'].map((name) => ({ name, missingSince: null })) }),
    memberExport: () => Promise.resolve(writeExport(versionsOf([['acme', 'bolt', 'corp']]))),
    tlogProof: () => Promise.resolve(answers.shift()),
  } as unknown as MinichainClient;
  const path = join(temporaryDirectory(), 'a.tlog-proof');
  const file = { sha256: sha256(Buffer.from('a')), bytes: undefined };
  await new TlogProofs({} as Terminal, new Deadline(Infinity)).ensure(api, {
    path,
    file,
    genesis: GENESIS,
    ids: ['any'],
  });
  expect(readFileSync(path, 'utf8')).toBe(all);
});
