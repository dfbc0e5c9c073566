import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { expect } from 'vitest';
import { Connection } from '../../src/node/base/storage/database-file.js';

const PAGE_BYTES = 4_096;

/** Corrupts a database file, as a failing disk might. */
export type Damage = (file: string) => void;

/** Flips one bit in every occurrence of this text. */
export function flippedBit(text: string): Damage {
  return (file) => {
    const bytes = readFileSync(file);
    let found = 0;
    // Change every occurrence, because SQLite may have left stale copies in unused parts of its pages.
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1), found++) bytes[at]! ^= 1;
    expect(found).toBeGreaterThan(0);
    writeFileSync(file, bytes);
  };
}

/** Replaces bytes in a block's body with others of the same length, and updates the CRC-32 to match. */
export function forgedBody(from: string | Buffer, to: string | Buffer): Damage {
  return (file) => {
    const database = new Connection(file);
    const rows = database.prepare<[], { id: number; body: Buffer }>('SELECT id, body FROM blocks').all();
    const { id, body } = rows.find((row) => row.body.includes(from))!;
    body.set(Buffer.from(to), body.indexOf(from));
    database.prepare('UPDATE blocks SET body = ?, body_crc = ? WHERE id = ?').run(body, crc32(body), id);
    database.close();
  };
}

/** Makes the page that contains this text unreadable to SQLite. */
export function overwrittenPage(text: string): Damage {
  return (file) => {
    const bytes = readFileSync(file);
    const page = Math.floor(bytes.indexOf(text) / PAGE_BYTES) * PAGE_BYTES;
    expect(page).toBeGreaterThan(0);
    bytes.fill(0xff, page, page + 8);
    writeFileSync(file, bytes);
  };
}

/** Overwrites the middle one of the pages that hold the rows of this table. */
export function overwrittenLeaf(table: string): Damage {
  return (file) => {
    const database = new Connection(file);
    const sql = "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path";
    const pages = database.prepare<[string], number>(sql).pluck().all(table);
    database.close();
    const end = pages[pages.length >> 1]! * PAGE_BYTES;
    writeFileSync(file, readFileSync(file).fill(0xab, end - PAGE_BYTES, end));
  };
}

/** Breaks the overflow chain of the long row that contains this text, by pointing it at a page that does not exist. */
export function brokenRow(text: string): Damage {
  return (file) => {
    const bytes = readFileSync(file);
    const page = Math.floor((bytes.indexOf(text) + text.length) / PAGE_BYTES + 1) * PAGE_BYTES;
    expect(bytes.readUInt32BE(page)).toBeGreaterThan(0);
    bytes.fill(0xab, page, page + 4);
    writeFileSync(file, bytes);
  };
}

/** Truncates the file by this many bytes. */
export function cutBy(bytes: number): Damage {
  return (file) => truncateSync(file, statSync(file).size - bytes);
}

/** Returns SQL that changes the last byte of each header that matches the condition. */
export function changedHeader(condition: string): string {
  return `UPDATE blocks SET header = CAST(substr(header, 1, 79) || x'ff' AS BLOB) WHERE ${condition}`;
}
