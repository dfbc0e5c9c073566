import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { ClusterProcess } from './cluster-process.js';
import { MINICHAIN } from './launcher.js';
import { temporaryDirectory } from './temp-dir.js';

export interface Handover {
  readonly folder: string;
  readonly members: string;
  readonly output: string;
}

/**
 * Runs examples/shipments against three members.
 * @param out the output folder, which must not exist yet.
 */
export async function runShipments(cluster: ClusterProcess, out: string): Promise<Handover> {
  const env = {
    PATH: process.env['PATH'],
    MINICHAIN,
    SHIPPER_URL: cluster.url(1),
    CARRIER_URL: cluster.url(2),
    RECEIVER_URL: cluster.url(3),
  };
  const { stdout } = await promisify(execFile)(resolve('examples/shipments/run.sh'), [out], { env });
  return { folder: join(out, 'shipment-4711'), members: join(out, 'members.txt'), output: stdout };
}

/** @returns a copy of the folder in which one file is changed. */
export function tamperedCopy(folder: string, name: string, tamper: (text: string) => string): string {
  const copy = join(temporaryDirectory(), 'copy');
  cpSync(folder, copy, { recursive: true });
  writeFileSync(join(copy, name), tamper(readFileSync(join(copy, name), 'utf8')));
  return copy;
}
