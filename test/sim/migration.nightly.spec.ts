import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MembersService } from '../../src/node/members/members.service.js';
import { asReleasedRecord } from '../support/members.js';
import { ScriptedPeer, serving } from '../support/scripted-peer.js';
import { SimNetwork } from '../support/sim-network.js';
import { addressOf } from '../support/sim-node.js';

const MEMBERS = ['acme', 'bolt', 'corp'];
const MINUTE_MS = 60_000;
let net: SimNetwork;

const members = (name: string): MembersService => net.node(name).app.get(MembersService);
const versions = (): number[] => MEMBERS.map((name) => members(name).listSummary!.version);
const notesOf = (name: string): string => members(name).listSummary!.notes.join('\n');
const recordPathOf = (name: string): string => join(net.createMemberFolder(name), 'votes.json');

function writeReleasedRecord(name: string, record: object): void {
  writeFileSync(recordPathOf(name), asReleasedRecord(record));
}

function connectPeer(features: string[]): ScriptedPeer {
  const { chain } = net.node('acme');
  const peer = new ScriptedPeer(net.net, 'watcher', serving(chain));
  peer.dial(addressOf('acme'));
  peer.sayHello(chain.genesis, chain.tip, { features });
  return peer;
}

/** Starts three members whose records were last written by minichain 0.2. */
beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  const genesis = (await net.add('probe')).chain.genesis.hash;
  await net.stop('probe');
  const start = { round: 0, hash: genesis, votes: [] };
  for (const name of MEMBERS) {
    writeReleasedRecord(name, { genesis, lists: [MEMBERS], own: [], certified: start, final: start, forgotten: 0 });
  }
  await net.addMembers(MEMBERS, { bootstrap: MEMBERS });
  await net.post('acme', 'an entry in version 0');
  await net.final();
});

afterEach(async () => {
  const problems = [...net.violations, ...net.contradictions, ...MEMBERS.flatMap((name) => members(name).alarms)];
  await net.close();
  if (problems.length > 0) throw new Error(problems.join('\n'));
});

/** Must be called immediately after the ten-minute wait has begun. */
async function expectMigrationAfterTenMinutes(): Promise<void> {
  await net.pass(9 * MINUTE_MS);
  expect(versions()).toEqual([0, 0, 0]);
  await net.inVersion(1, MEMBERS, 2 * MINUTE_MS);
}

it('a 0.2 network migrates after ten minutes, and a peer on the current release does not delay it', async () => {
  expect(notesOf('acme')).toContain('moves into the log in 10 min');
  await net.pass(9 * MINUTE_MS);
  const peer = connectPeer(['finality', 'member-versions']);
  await net.until('the peer gets votes', () => peer.count('votes') > 0);
  expect(versions()).toEqual([0, 0, 0]);
  await net.inVersion(1, MEMBERS, 2 * MINUTE_MS);
  expect(new Set(MEMBERS.map((name) => members(name).export())).size).toBe(1);
});

it('an old peer of one member delays the migration until it has been gone for ten minutes', async () => {
  const peer = connectPeer(['finality']);
  await net.pass(12 * MINUTE_MS);
  expect(peer.closedBecause).toBeUndefined();
  expect(notesOf('acme')).toContain('upgrade watcher;');
  expect(members('bolt').listSummary!.pending).toEqual([expect.stringMatching(/bolt and corp, not yet by acme$/)]);
  peer.session.close('upgrading');
  await expectMigrationAfterTenMinutes();
});

it.each([
  ['a restart', (): void => {}],
  [
    'running minichain 0.2',
    (): void => {
      const lastLine = readFileSync(recordPathOf('acme'), 'utf8').split('\n').at(-2)!;
      writeReleasedRecord('acme', JSON.parse(lastLine) as object);
    },
  ],
])('a member waits ten minutes again after %s', async (_title, whileStopped) => {
  await net.pass(5 * MINUTE_MS);
  await net.stop('acme');
  whileStopped();
  await net.restart('acme');
  await expectMigrationAfterTenMinutes();
});

it('`member migrate` skips the wait, and an old peer then gets no more votes', async () => {
  const peer = connectPeer(['finality']);
  await net.until('the peer gets votes', () => peer.count('votes') > 0);
  for (const name of MEMBERS) members(name).migrate();
  await net.inVersion(1, MEMBERS, MINUTE_MS);
  // Votes of version 0 may still be in flight.
  await net.pass(1_000);
  const received = peer.count('votes');
  await net.post('acme', 'an entry in version 1');
  await net.final();
  expect([peer.count('votes'), peer.closedBecause]).toEqual([received, undefined]);
});
