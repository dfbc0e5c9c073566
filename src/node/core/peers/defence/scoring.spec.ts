import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLog } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { RULE_CODES } from '../../../../consensus/rule-error.js';
import { openDatabase, type Database } from '../../../base/storage/database.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { PeerStore } from '../address-book/peer.store.js';
import { PENALTIES } from '../protocol/penalty-points.js';
import { LocalHosts } from './local-hosts.js';
import { Scoring } from './scoring.js';

const HOST = '10.0.0.7';
const MINUTE_MS = 60_000;

function configOf(localHosts: readonly string[]): NodeConfig {
  return { network: { banSeconds: 3_600, localHosts } } as NodeConfig;
}

describe('Scoring', () => {
  let clock: VirtualClock;
  let database: Database;
  let faults: Error[];
  beforeEach(() => {
    clock = new VirtualClock();
    database = openDatabase(':memory:', silentLog);
    faults = [];
  });
  afterEach(() => void database.close());

  const open = (localHosts = new LocalHosts(configOf([]), {})): Scoring =>
    new Scoring(new PeerStore(database, (error) => void faults.push(error)), clock, configOf([]), localHosts);

  it('bans by key at the current address of a local host, and by address elsewhere', async () => {
    const lookups: PromiseWithResolvers<string[]>[] = [];
    const resolve = (): Promise<string[]> => lookups[lookups.push(Promise.withResolvers()) - 1]!.promise;
    const localHosts = new LocalHosts(configOf(['neighbour']), { resolve });
    const scoring = open(localHosts);
    for (let connection = 0; connection < 3; connection++) localHosts.refresh();
    expect(lookups).toHaveLength(1);
    lookups[0]!.resolve([HOST]);
    await expect.poll(() => lookups).toHaveLength(2);
    scoring.penalise('n1', HOST, 'high-hash');
    scoring.penalise('n2', '10.0.0.8', 'high-hash');
    expect(scoring.bans.map(({ subject }) => subject)).toEqual(['node:n1', 'host:10.0.0.8']);
    expect(scoring.isBanned('n3', HOST)).toBe(false);

    lookups[1]!.reject(new Error('ENOTFOUND'));
    await expect.poll(() => scoring.subjectOf('n3', HOST)).toBe(`host:${HOST}`);
  });

  it('bans a peer when its score reaches 100, and not before', () => {
    const scoring = open();
    for (let slip = 1; slip <= 4; slip++) {
      expect(scoring.penalise('n1', HOST, 'unexpected-message')).toBe(false);
      expect(scoring.score('n1', HOST)).toBe(20 * slip);
    }
    expect(scoring.isBanned('n1', HOST)).toBe(false);
    expect(scoring.penalise('n1', HOST, 'unrequested-data')).toBe(true);
    expect(scoring.isBanned('n1', HOST)).toBe(true);
    expect(scoring.bans).toHaveLength(1);
    expect(scoring.score('n1', HOST)).toBe(0);
  });

  it('bans immediately for a broken consensus rule', () => {
    expect(open().penalise('n1', HOST, 'high-hash')).toBe(true);
  });

  it('halves a score every ten minutes', async () => {
    const scoring = open();
    for (let slip = 0; slip < 4; slip++) scoring.penalise('n1', HOST, 'unexpected-message');
    await clock.advance(10 * MINUTE_MS);
    expect(scoring.score('n1', HOST)).toBe(40);
    await clock.advance(10 * MINUTE_MS);
    expect(scoring.penalise('n1', HOST, 'unexpected-message')).toBe(false);
    expect(scoring.score('n1', HOST)).toBe(40);
  });

  it('never penalises a peer for a clock difference or for our own settings', () => {
    const scoring = open();
    for (let count = 0; count < 1_000; count++) {
      expect(scoring.penalise('n1', HOST, 'time-too-new')).toBe(false);
      expect(scoring.penalise('n1', HOST, 'checkpoint-mismatch')).toBe(false);
      expect(scoring.penalise('n1', HOST, 'bad-prevblk')).toBe(false);
    }
    expect(scoring.score('n1', HOST)).toBe(0);
  });

  it('lets bans expire', async () => {
    const scoring = open();
    scoring.penalise('n1', HOST, 'high-hash');
    await clock.advance(3_600_000 - 1);
    expect(scoring.isBanned('n1', HOST)).toBe(true);
    await clock.advance(1);
    expect(scoring.isBanned('n1', HOST)).toBe(false);
    expect(scoring.bans).toHaveLength(0);
    expect(scoring.penalise('n1', HOST, 'unexpected-message')).toBe(false);
  });

  it('bans the host regardless of the key, but not the same key from another host', () => {
    const scoring = open();
    scoring.penalise('n1', HOST, 'high-hash');
    expect(scoring.isBanned('n2', HOST)).toBe(true);
    expect(scoring.isBanned(undefined, HOST)).toBe(true);
    expect(scoring.isBanned('n1', '10.0.0.8')).toBe(false);
    expect(scoring.isBanned('n1', '127.0.0.1')).toBe(false);
  });

  it('bans by key on loopback, which all nodes of a local cluster share', () => {
    const scoring = open();
    for (const host of ['127.0.0.1', '::1']) expect(scoring.penalise(undefined, host, 'high-hash')).toBe(false);
    expect(scoring.penalise('n1', '127.0.0.1', 'high-hash')).toBe(true);
    expect(scoring.isBanned('n1', '::1')).toBe(true);
    expect(scoring.isBanned('n2', '127.0.0.1')).toBe(false);
    expect(scoring.isBanned(undefined, '127.0.0.1')).toBe(false);
    expect(scoring.isBanned('n1', HOST)).toBe(false);
  });

  it('keeps bans across a restart until they expire', async () => {
    database.close();
    const directory = temporaryDirectory();
    database = openDatabase(directory, silentLog);
    open().penalise('n1', HOST, 'high-hash');
    database.close();
    database = openDatabase(directory, silentLog);
    expect(open().isBanned('n1', HOST)).toBe(true);
    await clock.advance(3_600_000);
    const scoring = open();
    expect(scoring.isBanned('n1', HOST)).toBe(false);
    expect(database.prepare('SELECT count(*) FROM bans').pluck().get()).toBe(0);
  });

  it('lifts bans by host or subject, on disk too, and resets the score', () => {
    const scoring = open();
    scoring.penalise('n1', HOST, 'high-hash');
    scoring.penalise('n2', '127.0.0.1', 'high-hash');
    scoring.penalise('n3', '10.0.0.9', 'unexpected-message');
    expect(scoring.bans.map(({ subject, code }) => [subject, code])).toEqual([
      [`host:${HOST}`, 'high-hash'],
      ['node:n2', 'high-hash'],
    ]);
    expect(scoring.pardon('n1')).toEqual([]);
    expect(scoring.pardon(HOST)).toHaveLength(1);
    expect(scoring.pardon('node:n2')).toHaveLength(1);
    scoring.pardon('10.0.0.9');
    expect([scoring.isBanned('n1', HOST), scoring.score('n3', '10.0.0.9')]).toEqual([false, 0]);
    expect(open().bans).toEqual([]);
  });

  it('bans in memory and reports the fault if the write to disk fails', () => {
    const scoring = open();
    database.exec('DROP TABLE bans');
    expect(scoring.penalise('n1', HOST, 'high-hash')).toBe(true);
    expect(scoring.isBanned('n1', HOST)).toBe(true);
    expect(faults.map(({ message }) => message)).toContain('no such table: bans');
  });

  describe.each([-5 * 60_000, -24 * 3_600_000, 24 * 3_600_000])('when the wall clock jumps by %i ms', (jumpMs) => {
    it('leaves scores unchanged', async () => {
      const scoring = open();
      scoring.penalise('n1', HOST, 'unexpected-message');
      clock.jumpWall(jumpMs);
      expect(scoring.score('n1', HOST)).toBe(20);
      await clock.advance(10 * 60_000);
      expect(scoring.score('n1', HOST)).toBe(10);
    });

    it('ends a ban after its duration, and reports its expiry by the adjusted clock', async () => {
      const scoring = open();
      scoring.penalise('n1', HOST, 'high-hash');
      clock.jumpWall(jumpMs);
      // A new ban triggers the removal of expired bans.
      scoring.penalise('n2', '10.0.0.9', 'high-hash');
      await clock.advance(3_599_999);
      expect(scoring.isBanned('n1', HOST)).toBe(true);
      expect(scoring.bans.map(({ untilMs }) => untilMs)).toEqual([clock.nowMs() + 1, clock.nowMs() + 1]);
      await clock.advance(1);
      expect(scoring.isBanned('n1', HOST)).toBe(false);
      scoring.penalise('n3', '10.0.0.8', 'high-hash');
      expect(database.prepare('SELECT subject FROM bans').pluck().all()).toEqual(['host:10.0.0.8']);
    });
  });

  it('does not extend a ban across restarts if the clock was set back by a day', async () => {
    open().penalise('n1', HOST, 'high-hash');
    clock.jumpWall(-24 * 3_600_000);
    expect(open().isBanned('n1', HOST)).toBe(true);
    await clock.advance(3_599_000);
    const scoring = open();
    expect(scoring.isBanned('n1', HOST)).toBe(true);
    await clock.advance(1_000);
    expect([scoring.isBanned('n1', HOST), open().isBanned('n1', HOST)]).toEqual([false, false]);
  });

  it('limits the number of misbehaving hosts that it tracks', () => {
    const scoring = open();
    scoring.penalise('x', 'first', 'unexpected-message');
    for (let host = 0; host < 10_000; host++) scoring.penalise('x', `h${host}`, 'unexpected-message');
    expect(scoring.score('x', 'first')).toBe(0);
    expect(scoring.score('x', 'h9999')).toBe(20);
  });
});

describe('PENALTIES', () => {
  it('has a number for every rule code, 0 to 100', () => {
    for (const code of RULE_CODES) expect(PENALTIES[code], code).toBeTypeOf('number');
    for (const points of Object.values(PENALTIES)) expect(points >= 0 && points <= 100).toBe(true);
    expect(Object.keys(PENALTIES).slice(RULE_CODES.length)).toEqual([
      'malformed-message',
      'oversized-message',
      'wrong-proof',
      'unexpected-message',
      'unrequested-data',
      'too-many-messages',
      'unproven-work',
      'stalling',
      'low-work-headers',
    ]);
  });
});
