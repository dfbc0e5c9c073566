import { readFileSync } from 'node:fs';
import { MinichainError } from '../../client/minichain-error.js';
import { checkTlogProof, readTlogProof } from '../../consensus/proofs/log/tlog-proof.js';
import { checkData, type ProofData } from '../../consensus/proofs/proof-data.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../exit.js';
import { isFile } from '../files/files.js';
import { replaceProof } from '../files/replace-proof.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import type { NodeClient } from './node-client.js';

/**
 * Keeps the valid members' proof at `path`, or writes a new one.
 * @returns false in a network without members. @throws CliError if no valid proof exists afterwards.
 */
export function ensureTlogProof(
  client: NodeClient,
  id: string,
  data: ProofData,
  path: string,
  terminal: Terminal,
): Promise<boolean> {
  return client.call(async (api) => {
    if (!(await api.status()).final) return false;
    const { genesis } = await api.network();
    const members = await api.memberExport().catch((error: unknown) => {
      // The list is not in the log yet, or the node is an older release. Signatures cannot be checked then.
      if (error instanceof MinichainError && (error.status === 404 || error.status === 409)) return undefined;
      throw error;
    });
    const faultOf = (proof: Buffer): string | undefined => {
      try {
        const { entry, checkpoint } = readTlogProof(proof);
        if (checkpoint.network.genesis !== genesis) return 'it is a proof of another network';
        checkData(data, entry.bytes, entry);
        if (members !== undefined) checkTlogProof(proof, { members });
        return undefined;
      } catch (error) {
        if (error instanceof ProofError) return printable(error.message);
        throw error;
      }
    };
    if (isFile(path)) {
      const fault = faultOf(readFileSync(path));
      if (fault === undefined) return true;
      terminal.stderr.write(`minichain: ${printable(path)} no longer verifies: ${fault}\n`);
    }
    const missing = (reason: string): CliError =>
      new CliError(`no valid ${printable(path)} yet: ${reason}. Run this again later`, EXIT.failed);
    const text = await api.tlogProof(id).catch((error: unknown) => {
      throw error instanceof MinichainError ? missing(printable(error.message)) : error;
    });
    const fault = faultOf(Buffer.from(text));
    if (fault !== undefined) throw missing(fault);
    replaceProof(path, Buffer.from(text), terminal);
    return true;
  });
}
