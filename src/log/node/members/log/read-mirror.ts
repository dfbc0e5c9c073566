import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeBlock, type Block } from '../../../../consensus/block.js';
import { ByteReader, encodeVarint } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { TILE_WIDTH } from '../../../consensus/proofs/log/log-tree.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { plainError } from '../../../../node/base/storage/backup/backup-file.js';
import { formatTilePath } from './tile-path.js';

/**
 * Yields the blocks in a mirror, which is a folder with a copy of a node's /log/ files. Reads one entry bundle at a
 * time.
 * @param size the number of leaves to read.
 * @throws BackupError, RuleError
 */
export async function* readMirror(folder: string, size: number, maxBlockBytes: number): AsyncGenerator<Block[]> {
  const entries: Buffer[] = [];
  let entryBytes = 0;
  for (let first = 0; first < size; first += TILE_WIDTH) {
    const width = Math.min(TILE_WIDTH, size - first);
    const path = bundlePath(folder, first / TILE_WIDTH, width);
    const tile = await readFile(path).catch((error: unknown) => Promise.reject(plainError(error, path)));
    const reader = new ByteReader(tile, 'bad-blk-encoding');
    yield Array.from({ length: width }, () => reader.bytes(reader.bytes(2).readUInt16BE())).flatMap((leaf) => {
      // Only a coinbase starts with a zero byte. The coinbase leaf is the last of its block and also contains the
      // header.
      if (leaf[0] === 0) {
        const head = [leaf.subarray(-HEADER_BYTES), encodeVarint(entries.length + 1), leaf.subarray(0, -HEADER_BYTES)];
        entryBytes = 0;
        return decodeBlock(Buffer.concat([...head, ...entries.splice(0)]));
      }
      // A mirror is not trusted, and one without coinbases would otherwise be collected in memory as a single block.
      entryBytes += leaf.length;
      if (leaf.length === 0 || entryBytes > maxBlockBytes) {
        throw new RuleError('bad-blk-encoding', `the entries in ${path} do not form a block`);
      }
      entries.push(leaf);
      return [];
    });
  }
}

/** Prefers the full bundle, because a mirror may drop a partial bundle once it has the full one. */
function bundlePath(folder: string, index: number, width: number): string {
  const pathFor = (leaves: number): string =>
    join(folder, 'tile', formatTilePath({ level: 'entries', index, width: leaves }));
  const full = pathFor(TILE_WIDTH);
  return existsSync(full) ? full : pathFor(width);
}
