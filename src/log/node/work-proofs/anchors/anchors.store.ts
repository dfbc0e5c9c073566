import { Inject, Injectable } from '@nestjs/common';
import { hashFromBytes, hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { DATABASE } from '../../../../node/base/common/injection-keys.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { createTransact, type Transact } from '../../../../node/base/storage/transact.js';
import type { BlockPlace } from '../../../../consensus/proofs/work/header-tree.js';
import { decodeOts, encodeOtsPaths, type KnownPath } from '../../../../consensus/proofs/bitcoin/ots-file.js';
import { bitcoinTimeOf } from '../../../../consensus/proofs/bitcoin/ots-proof.js';

/** A hash that was submitted to calendars. It covers all blocks up to the one identified by `height` and `hash`. */
export interface Anchor extends BlockPlace {
  /** Submission time, in milliseconds since the epoch. */
  readonly submittedMs: number;
  /** The submitted hash: the Merkle root over the block hashes. */
  readonly root: Buffer;
  readonly paths: readonly KnownPath[];
}

interface Row {
  readonly hash: Buffer;
  readonly height: number;
  readonly submitted_ms: number;
  readonly proof: Buffer;
}

const COLUMNS = 'hash, height, submitted_ms, proof';

@Injectable()
export class AnchorStore {
  readonly #transact: Transact;
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(@Inject(DATABASE) database: Database) {
    this.#transact = createTransact(database);
    this.#statements = prepareStatements(database);
  }

  /** Adds an anchor, or updates the existing anchor of the same block. */
  save({ hash, height, submittedMs, root, paths }: Anchor): void {
    const { blocks, calendars } = bitcoinTimeOf(paths);
    const proof = encodeOtsPaths(root, paths);
    const isOpen = Number(calendars.length > 0);
    this.#transact(() => {
      this.#statements.save.run(hashToBytes(hash), height, submittedMs, blocks[0] ?? null, isOpen, proof);
    });
  }

  get(hash: Hash): Anchor | undefined {
    const row = this.#statements.get.get(hashToBytes(hash));
    return row && anchorOf(row);
  }

  newest(limit: number): Anchor[] {
    return this.#statements.newest.all(limit).map(anchorOf);
  }

  /**
   * Returns the anchors that still have a pending attestation, newest first.
   * @param sinceMs anchors older than this are returned only if no calendar has completed them.
   * @param beforeMs only anchors older than this are returned.
   */
  open(sinceMs: number, beforeMs: number, limit: number): Anchor[] {
    return this.#statements.open.all(sinceMs, beforeMs, limit).map(anchorOf);
  }

  /**
   * Returns the hash of the last block of each anchor whose height is at least `height`. Anchors that have reached
   * Bitcoin come before pending ones. Both groups are sorted by ascending height.
   */
  from(height: number, limit: number): Hash[] {
    return this.#statements.from.all(height, limit).map((hash) => hashFromBytes(hash));
  }
}

function anchorOf({ hash, height, submitted_ms: submittedMs, proof }: Row): Anchor {
  const { digest: root, paths } = decodeOts(proof);
  const known = paths.flatMap(({ steps, attestation }) =>
    attestation.kind === 'other' ? [] : [{ steps, attestation }],
  );
  return { hash: hashFromBytes(hash), height, submittedMs, root, paths: known };
}

function prepareStatements(database: Database) {
  return {
    save: database.prepare<[Buffer, number, number, number | null, number, Buffer]>(`
      INSERT INTO anchors (hash, height, submitted_ms, bitcoin_height, is_open, proof) VALUES (?, ?, ?, ?, ?, ?)
      ON CONFLICT (hash) DO UPDATE
      SET bitcoin_height = excluded.bitcoin_height, is_open = excluded.is_open, proof = excluded.proof
    `),
    get: database.prepare<[Buffer], Row>(`SELECT ${COLUMNS} FROM anchors WHERE hash = ?`),
    newest: database.prepare<[number], Row>(`SELECT ${COLUMNS} FROM anchors ORDER BY submitted_ms DESC LIMIT ?`),
    open: database.prepare<[number, number, number], Row>(`
      SELECT ${COLUMNS} FROM anchors WHERE is_open = 1 AND (bitcoin_height IS NULL OR submitted_ms >= ?) AND submitted_ms < ?
      ORDER BY submitted_ms DESC LIMIT ?
    `),
    from: database
      .prepare<[number, number], Buffer>(
        'SELECT hash FROM anchors WHERE height >= ? ORDER BY bitcoin_height IS NULL, height LIMIT ?',
      )
      .pluck(),
  };
}
