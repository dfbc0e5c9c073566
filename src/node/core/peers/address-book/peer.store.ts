import type { Provider } from '@nestjs/common';
import type { Database } from 'better-sqlite3';
import { Faults, TransientFault } from '../../../base/common/faults.js';
import { DATABASE } from '../../../base/common/injection-keys.js';
import type { MetaKey } from '../../../base/storage/tables.js';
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
}

/**
 * Key of the `meta` row that lists the protected peers' addresses, separated by spaces. "Anchors" is another name for
 * protected peers.
 */
const PROTECTED_PEERS_KEY: MetaKey = 'peer_anchors';

/** Maximum number of pending writes. This exceeds the capacity of the address book and the ban list together. */
const MAX_UNWRITTEN = 20_000;

/**
 * Stores addresses and bans on disk. They matter only for the next start, so a failed write is reported to `onFault`
 * and retried later. A full disk must not end sessions with peers.
 */
export class PeerStore {
  readonly #transact: Transact;
  /** Pending writes, keyed by the row that they affect, oldest first. */
  readonly #unwritten = new Map<string, () => void>();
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
    this.#write(
      `address ${row.address}`,
      `INSERT INTO peers (address, source, node_id, key, last_seen_ms) VALUES (?, ?, ?, ?, ?)
       ON CONFLICT (address) DO UPDATE SET source = excluded.source, node_id = excluded.node_id, key = excluded.key,
         last_seen_ms = excluded.last_seen_ms`,
      row.address,
      row.source,
      row.nodeId,
      row.key,
      row.lastSeenMs,
    );
  }

  deleteAddress(address: string): void {
    this.#write(`address ${address}`, 'DELETE FROM peers WHERE address = ?', address);
  }

  /** Returns the bans that expire after `nowMs`, a wall-clock time. */
  loadBans(nowMs: number): BanRow[] {
    return this.database
      .prepare<[number], BanRow>('SELECT subject, until_ms AS untilMs, code FROM bans WHERE until_ms > ?')
      .all(nowMs);
  }

  saveBan(ban: BanRow): void {
    this.#write(
      `ban ${ban.subject}`,
      `INSERT INTO bans (subject, until_ms, code) VALUES (?, ?, ?)
       ON CONFLICT (subject) DO UPDATE SET until_ms = excluded.until_ms, code = excluded.code`,
      ban.subject,
      ban.untilMs,
      ban.code,
    );
  }

  deleteBan(subject: string): void {
    this.#write(`ban ${subject}`, 'DELETE FROM bans WHERE subject = ?', subject);
  }

  deleteExpiredBans(nowMs: number): void {
    this.#write('expired bans', 'DELETE FROM bans WHERE until_ms <= ?', nowMs);
  }

  /** Returns the addresses of the protected peers, which are dialled first after a start. */
  loadProtectedPeers(): string[] {
    const value = this.database.prepare('SELECT value FROM meta WHERE key = ?').pluck().get(PROTECTED_PEERS_KEY);
    return typeof value === 'string' && value !== '' ? value.split(' ') : [];
  }

  saveProtectedPeers(addresses: readonly string[]): void {
    this.#write(
      'protected peers',
      'INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value',
      PROTECTED_PEERS_KEY,
      addresses.join(' '),
    );
  }

  /** @param row identifies the affected row. A later write to the same row replaces a pending one. */
  #write(row: string, sql: string, ...values: readonly (string | number | null)[]): void {
    this.#unwritten.delete(row);
    this.#unwritten.set(row, () => this.database.prepare(sql).run(...values));
    if (this.#unwritten.size > MAX_UNWRITTEN) this.#unwritten.delete(this.#unwritten.keys().next().value!);
    this.#writeAll();
  }

  #writeAll(): void {
    try {
      this.#transact(() => {
        for (const write of this.#unwritten.values()) write();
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
