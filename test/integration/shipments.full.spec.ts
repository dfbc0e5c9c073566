import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MinichainClient, describeHistoryProof, verifyHistoryProof } from '../../src/client/client.js';
import { fingerprintOfVersions, writeExport } from '../../src/log/consensus/membership/export.js';
import { run } from '../support/cli-rig.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { TAMPERINGS, signedHistory, writeHistoryFolder } from '../support/history-proof.js';
import { versionsOf, member, successorOf, withVersion } from '../support/member-versions.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { runShipments, tamperedCopy, type Handover } from '../support/shipments.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const ssh = needOf('ssh-keygen');

function checkScript(folder: string, members: string): { code: number | null; text: string } {
  const { status, stdout, stderr } = spawnSync(resolve('examples/shipments/check.sh'), [folder, members], {
    encoding: 'utf8',
  });
  return { code: status, text: stdout + stderr };
}

describe.skipIf(ssh.isMissing)(`the shipments example${ssh.note}`, () => {
  let directory: ReturnType<typeof removableDirectory>;
  let cluster: ClusterProcess;
  let handover: Handover;

  beforeAll(async () => {
    directory = removableDirectory();
    cluster = await ClusterProcess.startTemporary({ options: ['--members'] });
    handover = await runShipments(cluster, join(directory.path, 'audit'));
  }, 180_000);
  afterAll(async () => {
    await cluster.stop();
    directory.remove();
  });

  it('hands over a history that minichain verify and the script accept', () => {
    expect(handover.output).toMatch(/This is valid only if[^]*exactly 4 entries under the key "shipment\/4711"/);
    expect(checkScript(handover.folder, handover.members)).toEqual({
      code: 0,
      text: expect.stringContaining('Entries: 4.'),
    });
  });

  it.each([
    ...Object.entries(TAMPERINGS).map(([name, tamper]) => [`a line ${name}`, 'history.jsonl', tamper] as const),
    ['another key in the statement', 'statement.json', (text: string) => text.replace('/4711', '/4712')] as const,
  ])('fails both checks with %s', async (_, file, tamper) => {
    const copy = tamperedCopy(handover.folder, file, tamper);
    expect(checkScript(copy, handover.members)).toEqual({ code: 1, text: expect.stringContaining('not proven') });
    expect(await run(['verify', copy, '--members', handover.members])).toMatchObject({ code: 1, out: '' });
  });

  it('proves absence through the client', async () => {
    const client = new MinichainClient(cluster.url(1));
    const proven = verifyHistoryProof(await client.proveHistory({ key: 'shipment/4713' }), await client.memberExport());
    expect(proven).toMatchObject({ count: 0, entries: [], grade: 'full' });
    expect(describeHistoryProof(proven).join(' ')).toContain('proves that absence');
  });
});

describe.skipIf(ssh.isMissing)(`check.sh${ssh.note}`, () => {
  const first = versionsOf([['acme', 'bolt', 'corp']]);
  const versions = withVersion(
    first,
    successorOf(first, ['acme', 'bolt', 'dora', 'emil', 'finn'], { stolen: [member('corp').key] }),
    2_000,
  );

  it.each([
    ['accepts a quorum of the named version', ['acme', 'bolt'], {}, 0, fingerprintOfVersions(versions)],
    ['counts a member once', ['acme', 'acme'], {}, 1, 'signed: 1'],
    ['ignores stolen keys', ['acme', 'corp'], {}, 1, 'signed: 1'],
    ['ignores members of other versions', ['acme', 'dora'], {}, 1, 'signed: 1'],
    ['requires four of five', ['acme', 'bolt', 'dora'], { listVersion: 2 }, 1, 'the quorum is 4'],
    ['rejects an older list', ['acme', 'bolt'], { listVersion: 3 }, 1, 'older than the proof'],
    ['rejects another network', ['acme', 'bolt'], { genesis: 'ef'.repeat(32) }, 1, 'signed: 0'],
  ])('%s', (_, signers, choices, code, text) => {
    const folder = writeHistoryFolder(temporaryDirectory(), signedHistory(signers, choices));
    writeFileSync(join(folder, 'members.txt'), writeExport(versions));
    expect(checkScript(folder, join(folder, 'members.txt'))).toEqual({ code, text: expect.stringContaining(text) });
  });
});
