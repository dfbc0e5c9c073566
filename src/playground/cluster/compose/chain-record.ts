// Records the chain that Compose's nodes are on, in the volume `lab`. The lab writes the record, and the keepers follow
// it while the lab is down. Without a record, the nodes are on the first chain.
// The keeper imports this file, so it may import only types from the rest of the program.
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CurrentChain } from '../cluster.js';
import type { KeptNode, Overrides } from './keeper-channel.js';

export interface ChainRecord extends CurrentChain {
  /** The rules of the first chain. Nodes with other rules belong to another cluster. */
  readonly rules: KeptNode['rules'];
  /** The chain's file, which is gone once the chain has been deleted. */
  readonly chainFile: string;
  /** By node id. */
  readonly overrides: Readonly<Record<string, Overrides>>;
}

/** @param socket the path of the lab's socket. */
export function readRecord(socket: string, { rules }: KeptNode): ChainRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(pathOf(socket), 'utf8')) as ChainRecord;
    return isDeepStrictEqual(record.rules, rules) && existsSync(record.chainFile) ? record : undefined;
  } catch {
    return undefined;
  }
}

export function writeRecord(socket: string, record: ChainRecord): void {
  const path = pathOf(socket);
  writeFileSync(`${path}.new`, JSON.stringify(record), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

export function deleteRecord(socket: string): void {
  try {
    rmSync(pathOf(socket));
  } catch {
    // There is no record, or the volume is read-only. Either way, all keepers read the same.
  }
}

function pathOf(socket: string): string {
  return join(dirname(socket), 'current-chain.json');
}
