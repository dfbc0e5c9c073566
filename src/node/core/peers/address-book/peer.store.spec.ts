import Sqlite from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLog } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { openDatabase, type Database } from '../../../base/storage/database.js';
import { DatabaseBusyError } from '../../../base/storage/storage-errors.js';
import { PeerStore } from './peer.store.js';

const ban = (subject: string, untilMs: number) => ({ subject, untilMs, code: 'high-hash' });
const address = (name: string) => ({ address: name, source: 'learnt', nodeId: 'n', key: null, lastSeenMs: 1 });

describe('PeerStore', () => {
  let database: Database;
  let faults: Error[];
  let store: PeerStore;
  beforeEach(() => {
    database = openDatabase(temporaryDirectory(), silentLog);
    faults = [];
    store = new PeerStore(database, (error) => void faults.push(error));
  });
  afterEach(() => void database.close());

  it('keeps the name of a banned peer exactly as long as its ban', () => {
    const names = (): unknown[] => database.prepare("SELECT value FROM meta WHERE key GLOB 'ban_name:*'").pluck().all();
    for (const nodeId of ['kept', 'lifted', 'renewed', 'older']) store.saveBan({ ...ban(`host:${nodeId}`, 9), nodeId });
    store.saveBan({ ...ban('host:expired', 1), nodeId: 'expired' });
    store.deleteBan('host:lifted');
    store.saveBan(ban('host:renewed', 9));
    // An older release lifts a ban without knowing of its name.
    database.exec("DELETE FROM bans WHERE subject = 'host:older'");
    store.deleteExpiredBans(5);
    expect(store.loadBans(5)).toEqual([{ ...ban('host:kept', 9), nodeId: 'kept' }, ban('host:renewed', 9)]);
    expect([names(), faults]).toEqual([['kept'], []]);
  });

  it("retries writes that another program's lock prevented, once the lock is released", () => {
    store.saveBan(ban('host:a', 1));
    const other = new Sqlite(database.name);
    other.exec('BEGIN IMMEDIATE');
    store.saveBan(ban('host:a', 2));
    store.saveBan(ban('host:b', 3));
    store.deleteBan('host:b');
    store.saveBan(ban('host:c', 4));
    store.saveAddress(address('c:1'));
    store.saveProtectedPeers(['c:1']);
    store.retry();
    expect(faults.every((error) => error instanceof DatabaseBusyError)).toBe(true);
    expect([faults.length, store.loadBans(0)]).toEqual([7, [ban('host:a', 1)]]);
    other.exec('ROLLBACK');
    other.close();
    store.retry();
    expect(store.loadBans(0)).toEqual([ban('host:a', 2), ban('host:c', 4)]);
    expect(store.loadAddresses()).toEqual([address('c:1')]);
    expect([faults.length, store.loadProtectedPeers()]).toEqual([7, ['c:1']]);
  });

  it('retries writes that a full disk prevented with the next write, and reports no faults in between', () => {
    database.pragma('query_only = 1');
    store.saveBan(ban('host:a', 1));
    for (let count = 0; count < 10; count++) store.retry();
    expect(faults).toHaveLength(1);
    database.pragma('query_only = 0');
    store.saveBan(ban('host:b', 2));
    expect(store.loadBans(0)).toHaveLength(2);
  });
});
