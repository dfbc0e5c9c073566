import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MembersService } from '../../src/node/members/members.service.js';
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

/** Starts the only member of a released network, which stays in version 0 for ten minutes. */
beforeEach(async () => {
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

afterEach(() => net.close());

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
