import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { SigningGate } from '../../src/log/node/members/record/signing-gate.js';
import { asReleasedRecord } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';

let net: SimNetwork;
let recordPath: string;

const problem = (): string | undefined => net.node('acme').app.get(MembersService).problem;

async function finalizeEntry(data: string): Promise<void> {
  await net.post('acme', data);
  await net.final();
}

function currentRecord(): object {
  return JSON.parse(readFileSync(recordPath, 'utf8').split('\n').at(-2)!) as object;
}

async function restartWith(record: () => object): Promise<void> {
  await net.stop('acme');
  writeFileSync(recordPath, asReleasedRecord(record()));
  await net.restart('acme');
}

/** Starts the only member of a network of minichain 0.2. Like that release, it approves no list, and stays in version 0. */
beforeEach(async () => {
  vi.spyOn(SigningGate.prototype, 'approve').mockReturnValue(undefined);
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  const genesis = (await net.add('probe')).chain.genesis.hash;
  await net.stop('probe');
  recordPath = join(net.createMemberFolder('acme'), 'votes.json');
  const start = { round: 0, hash: genesis, votes: [] };
  const record = { genesis, lists: [['acme']], own: [], certified: start, final: start, forgotten: 0 };
  writeFileSync(recordPath, `${JSON.stringify({ ...record, isRecovering: false })}\n`);
  await net.addMembers(['acme']);
  await finalizeEntry('first');
});

afterEach(async () => {
  await net.close();
  vi.restoreAllMocks();
});

it('the only member moves the list of its record of minichain 0.2 into the log', async () => {
  await net.stop('acme');
  writeFileSync(recordPath, asReleasedRecord(currentRecord()));
  vi.restoreAllMocks();
  await net.restart('acme');
  await net.inVersion(1);
  await finalizeEntry('second');
  expect(problem()).toBeUndefined();
});

it('the only member votes when it is upgraded again after a downgrade', async () => {
  await restartWith(currentRecord);
  expect(problem()).toBeUndefined();
  await finalizeEntry('second');
});

it('the only member does not vote with an old record of minichain 0.2', async () => {
  const old = currentRecord();
  await finalizeEntry('second');
  await restartWith(() => old);
  expect(problem()).toContain('missing or old');
});
