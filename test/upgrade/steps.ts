import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeEach, expect } from 'vitest';
import { verifyTlogProof } from '../../src/client/proofs/verify.js';
import type { MixedNetwork } from './mixed-network.js';
import type { Proof, SteadyWriter } from './steady-writer.js';

/** For a suite whose tests build on each other. After one failure, the rest would only wait for their timeouts. */
export function skipAfterFailure(): void {
  let hasFailed = false;
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, 'an earlier step failed');
    onTestFailed(() => void (hasFailed = true));
  });
}

/**
 * Restarts a node with this program. While the node is down, the quorum needs every other member, so a new proof shows
 * that each of them votes and signs.
 */
export async function restartUnderLoad(
  network: MixedNetwork,
  writer: SteadyWriter,
  name: string,
  launcher: string,
): Promise<void> {
  await network.stop(name);
  await writer.proveNewEntry();
  await network.start(launcher, name);
  await writer.proveNewEntry();
}

/** @returns the command's standard output. */
export async function runCommand(launcher: string, ...args: readonly string[]): Promise<string> {
  const env = { PATH: process.env['PATH'] };
  return (await promisify(execFile)(process.execPath, [launcher, ...args], { env })).stdout;
}

export function expectProofsToVerify(proofs: readonly Proof[], exported: string): void {
  expect(proofs.length).toBeGreaterThan(20);
  for (const { node, id, text } of proofs) {
    const verify = (): void => expect(verifyTlogProof(text, exported).id).toBe(id);
    expect(verify, `a proof from ${node}:\n${text}`).not.toThrow();
  }
}
