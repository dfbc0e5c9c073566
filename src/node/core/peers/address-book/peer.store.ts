import type { Provider } from '@nestjs/common';
import type { Database } from 'better-sqlite3';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import { Faults } from '../../../base/common/faults.js';
import { TransientFault } from '../../../base/common/transient-fault.js';
import { DATABASE } from '../../../base/common/injection-keys.js';
import { SET_META, type MetaKey } from '../../../base/storage/tables.js';
import { createTransact, type Transact } from '../../../base/storage/transact.js';
import { ChainService } from '../../chain/chain.service.js';
import type { KeyId } from '../protocol/node-key.js';

export interface AddressRow {
  readonly address: string;
  readonly source: string;
  readonly nodeId: string | null;
  readonly key: KeyId | null;
  readonly lastSeenMs: number | null;
}

export interface BanRow {
  /** "node:<key>" or "host:<address>". */
  readonly subject: string;
  /** Expiry, in wall-clock time. */
  readonly untilMs: number;
  readonly code: string;
  /** The node id that the peer gave itself, if any. */
  readonly nodeId?: string | undefined;
}

/**
 * Key of the `meta` row that lists the protected peers' addresses, separated by spaces. "Anchors" is another name for
 * protected peers.
 */
const PROTECTED_PEERS_KEY: MetaKey = 'peer_anchors';
/** The names of banned peers are in `meta`, because a column in `bans` would change the released schema. */
const BAN_NAME_PREFIX: MetaKey = 'ban_name:';

/** Maximum number of pending writes. This exceeds the capacity of the address book and the ban list together. */
const MAX_UNWRITTEN = 20_000;

/**
 * Stores addresses and bans on disk. They matter only for the next start, so a failed write is reported to `onFault`
 * and retried later. A full disk must not end sessions with peers.
 */
export class PeerStore {
  readonly #transact: Transact;
  /** Pending writes, keyed by the row that they affect, oldest first. */
  readonly #unwritten = new BoundedMap<string, () => void>(MAX_UNWRITTEN);
  #isFaultTransient = false;

  constructor(
    private readonly database: Database,
    private readonly onFault: (error: Error) => void,
  ) {
    this.#transact = createTransact(database);
  }

  /**
   * Retries the pending writes if they failed because of a transient fault, such as another program's lock. After any
   * other fault this does nothing; the pending writes are then retried with the next new write.
   */
  retry(): void {
    if (this.#isFaultTransient) this.#writeAll();
  }

  loadAddresses(): AddressRow[] {
    return this.database
      .prepare<[], AddressRow>(
        `SELECT address, source, node_id AS nodeId, key, last_seen_ms AS lastSeenMs FROM peers
         ORDER BY last_seen_ms DESC, address`,
      )
      .all();
  }

  saveAddress(row: AddressRow): void {
    this.#write(`address ${row.address}`, () =>
      this.#run(
        `INSERT INTO peers (address, source, node_id, key, last_seen_ms) VALUES (?, ?, ?, ?, ?)
       ON CONFLICT (address) DO UPDATE SET source = excluded.source, node_id = excluded.node_id, key = excluded.key,
         last_seen_ms = excluded.last_seen_ms`,
        row.address,
        row.source,
        row.nodeId,
        row.key,
        row.lastSeenMs,
      ),
    );
  }

  deleteAddress(address: string): void {
    this.#write(`address ${address}`, () => this.#run('DELETE FROM peers WHERE address = ?', address));
  }

  /** Returns the bans that expire after `nowMs`, a wall-clock time. */
  loadBans(nowMs: number): BanRow[] {
    return this.database
      .prepare<[string, number], Omit<BanRow, 'nodeId'> & { nodeId: string | null }>(
        `SELECT subject, until_ms AS untilMs, code, meta.value AS nodeId
         FROM bans LEFT JOIN meta ON meta.key = ? || subject WHERE until_ms > ?`,
      )
      .all(BAN_NAME_PREFIX, nowMs)
      .map(({ nodeId, ...ban }) => ({ ...ban, nodeId: nodeId ?? undefined }));
  }

  saveBan({ subject, untilMs, code, nodeId }: BanRow): void {
    this.#write(`ban ${subject}`, () => {
      this.#run(
        `INSERT INTO bans (subject, until_ms, code) VALUES (?, ?, ?)
         ON CONFLICT (subject) DO UPDATE SET until_ms = excluded.until_ms, code = excluded.code`,
        subject,
        untilMs,
        code,
      );
      if (nodeId === undefined) this.#deleteBanName(subject);
      else this.#run(SET_META, BAN_NAME_PREFIX + subject, nodeId);
    });
  }

  deleteBan(subject: string): void {
    this.#write(`ban ${subject}`, () => {
      this.#run('DELETE FROM bans WHERE subject = ?', subject);
      this.#deleteBanName(subject);
    });
  }

  /** Also deletes every name that has no ban. */
  deleteExpiredBans(nowMs: number): void {
    this.#write('expired bans', () => {
      this.#run('DELETE FROM bans WHERE until_ms <= ?', nowMs);
      this.#run(
        'DELETE FROM meta WHERE key GLOB ? AND key NOT IN (SELECT ? || subject FROM bans)',
        `${BAN_NAME_PREFIX}*`,
        BAN_NAME_PREFIX,
      );
    });
  }

  /** Returns the addresses of the protected peers, which are dialled first after a start. */
  loadProtectedPeers(): string[] {
    const value = this.database.prepare('SELECT value FROM meta WHERE key = ?').pluck().get(PROTECTED_PEERS_KEY);
    return typeof value === 'string' && value !== '' ? value.split(' ') : [];
  }

  saveProtectedPeers(addresses: readonly string[]): void {
    this.#write('protected peers', () => this.#run(SET_META, PROTECTED_PEERS_KEY, addresses.join(' ')));
  }

  #deleteBanName(subject: string): void {
    this.#run('DELETE FROM meta WHERE key = ?', BAN_NAME_PREFIX + subject);
  }

  #run(sql: string, ...values: readonly (string | number | null)[]): void {
    this.database.prepare(sql).run(...values);
  }

  /** @param row identifies the affected row. A later write to the same row replaces a pending one. */
  #write(row: string, write: () => void): void {
    this.#unwritten.set(row, write);
    this.#writeAll();
  }

  #writeAll(): void {
    try {
      this.#transact(() => {
        for (const [, write] of this.#unwritten) write();
      }, 'soon');
      this.#unwritten.clear();
      this.#isFaultTransient = false;
    } catch (error) {
      this.#isFaultTransient = error instanceof TransientFault;
      this.onFault(error as Error);
    }
  }
}

export const peerStoreProvider: Provider = {
  provide: PeerStore,
  useFactory: (database: Database, faults: Faults) => new PeerStore(database, faults.report),
  // With ChainService, Nest waits until the chain is loaded, so that nothing is written to a database that it refuses.
  inject: [DATABASE, Faults, ChainService],
};
