import { Inject, Injectable } from '@nestjs/common';
import { hashFromBytes, hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { DATABASE } from '../../../../node/base/common/injection-keys.js';
import type { Database } from '../../../../node/base/storage/database.js';
import type { MetaKey } from '../../../../node/base/storage/tables.js';
import { createTransact, type Transact } from '../../../../node/base/storage/transact.js';
import type { BlockPlace } from '../../../../consensus/proofs/work/header-tree.js';

/** A block that a key has signed, and the entry that contains the statement. */
export interface SignedBlock extends BlockPlace {
  readonly entry: Hash;
}

/** A statement that was found in a block of the active chain. */
export interface FoundStatement extends SignedBlock {
  /** The fingerprint of the signing key. */
  readonly author: string;
  /** Whether the signed block is an ancestor of the block that contains the statement. Stored in the column `fits`. */
  readonly isOnChain: boolean;
}

interface Row {
  readonly author: string;
  readonly height: number;
  readonly hash: Buffer;
  readonly entry: Buffer;
}

/** The `meta` table stores under this key the hash of the last block whose statements have been indexed. */
const READ_TO: MetaKey = 'statements_read_to';
const COLUMNS = 'author, height, hash, entry';

/** Stores the witness statements of the active chain. */
@Injectable()
export class StatementStore {
  readonly #transact: Transact;
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(@Inject(DATABASE) database: Database) {
    this.#transact = createTransact(database);
    this.#statements = prepareStatements(database);
  }

  /** The hash of the last block whose statements have been indexed. */
  get readTo(): Hash | undefined {
    const hash = this.#statements.readTo.get();
    return hash === undefined ? undefined : hashFromBytes(hash);
  }

  /** Adds the statements of a block, and records that the chain was read up to that block. */
  add(found: readonly FoundStatement[], { height: foundAt, hash: readTo }: BlockPlace): void {
    this.#transact(() => {
      for (const { author, isOnChain, height, hash, entry } of found) {
        this.#statements.add.run(author, Number(isOnChain), height, hashToBytes(hash), hashToBytes(entry), foundAt);
      }
      this.#statements.setReadTo.run(hashToBytes(readTo));
    }, 'soon');
  }

  /** Deletes the statements that were found in blocks above this one. */
  forgetAbove({ height, hash }: BlockPlace): void {
    this.#transact(() => {
      this.#statements.forget.run(height);
      this.#statements.setReadTo.run(hashToBytes(hash));
    }, 'soon');
  }

  /** Returns the fingerprints of keys that have statements, in sorted order, starting at `first`. */
  authorsFrom(first: string, limit: number): string[] {
    const authors: string[] = [];
    let author = this.#statements.authorFrom.get(first);
    for (; author !== undefined && authors.length < limit; author = this.#statements.authorAfter.get(author)) {
      authors.push(author);
    }
    return authors;
  }

  /**
   * Returns the highest blocks that a key has signed. `isOnChain` selects blocks on the active chain or blocks off it.
   */
  highestOf(author: string, isOnChain: boolean, limit: number): SignedBlock[] {
    return this.#statements.highest.all(author, Number(isOnChain), limit).map(signedBlock);
  }

  /** Returns a different block of the same height that the key has also signed. */
  otherOf(author: string, { height, hash }: BlockPlace): SignedBlock | undefined {
    const row = this.#statements.other.get(author, height, hashToBytes(hash));
    return row && signedBlock(row);
  }

  /** Returns the lowest block of the active chain at or above this height that the key has signed. */
  firstOf(author: string, height: number): SignedBlock | undefined {
    const row = this.#statements.first.get(author, height);
    return row && signedBlock(row);
  }

  /** Returns the signed blocks of the active chain at or above this height, in ascending order. */
  signedFrom(height: number, limit: number): (SignedBlock & Pick<Row, 'author'>)[] {
    return this.#statements.signedFrom.all(height, limit).map((row) => ({ ...signedBlock(row), author: row.author }));
  }
}

function signedBlock({ height, hash, entry }: Row): SignedBlock {
  return { height, hash: hashFromBytes(hash), entry: hashFromBytes(entry) };
}

function prepareStatements(database: Database) {
  return {
    readTo: database.prepare<[], Buffer>(`SELECT value FROM meta WHERE key = '${READ_TO}'`).pluck(),
    setReadTo: database.prepare<[Buffer]>(`
      INSERT INTO meta (key, value) VALUES ('${READ_TO}', ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value
    `),
    // One key can produce many valid Ed25519 signatures of the same text. Only the first in the chain is stored.
    add: database.prepare<[string, number, number, Buffer, Buffer, number]>(
      'INSERT OR IGNORE INTO statements (author, fits, height, hash, entry, stands_at) VALUES (?, ?, ?, ?, ?, ?)',
    ),
    forget: database.prepare<[number]>('DELETE FROM statements WHERE stands_at > ?'),
    authorFrom: database
      .prepare<[string], string>('SELECT author FROM statements WHERE author >= ? ORDER BY author LIMIT 1')
      .pluck(),
    authorAfter: database
      .prepare<[string], string>('SELECT author FROM statements WHERE author > ? ORDER BY author LIMIT 1')
      .pluck(),
    highest: database.prepare<[string, number, number], Row>(
      `SELECT ${COLUMNS} FROM statements WHERE author = ? AND fits = ? ORDER BY height DESC LIMIT ?`,
    ),
    other: database.prepare<[string, number, Buffer], Row>(
      `SELECT ${COLUMNS} FROM statements WHERE author = ? AND fits IN (0, 1) AND height = ? AND hash <> ? LIMIT 1`,
    ),
    first: database.prepare<[string, number], Row>(
      `SELECT ${COLUMNS} FROM statements WHERE author = ? AND fits = 1 AND height >= ? ORDER BY height LIMIT 1`,
    ),
    signedFrom: database.prepare<[number, number], Row>(
      `SELECT ${COLUMNS} FROM statements WHERE fits = 1 AND height >= ? ORDER BY height LIMIT ?`,
    ),
  };
}
