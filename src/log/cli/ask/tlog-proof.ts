import { MinichainError } from '../../../client/minichain-error.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { readTlogProof } from '../../consensus/proofs/log/tlog-proof.js';
import { isNamedFile } from '../../../cli/kit/files/files.js';
import { replaceProof } from '../../../cli/kit/files/replace-proof.js';
import { printable } from '../../../cli/kit/output/format.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import type { NodeClient } from '../../../cli/kit/ask/node-client.js';

/**
 * Returns the path of the member-signed .tlog-proof file that belongs next to the proof file `out`. Returns undefined
 * if `out` is a pipe or a device.
 */
export function tlogPathBeside(out: string): string | undefined {
  if (!isNamedFile(out)) return undefined;
  return `${out.replace(/(\.proof)?\.(json|ots)$/, '')}.tlog-proof`;
}

/**
 * Writes the member-signed proof if the network has members. The command's main work is already done, so a failure is
 * only reported on standard error.
 * @returns whether the proof was written.
 */
export function saveTlogProof(client: NodeClient, id: string, path: string, terminal: Terminal): Promise<boolean> {
  return client.call(async (api) => {
    try {
      if (!(await api.status()).final) return false;
      const proof = await api.tlogProof(id);
      if (readTlogProof(proof).entry.id !== id) throw new ProofError('transaction', 'the node proved another entry');
      // The user did not choose this path, so an existing file must not be lost. replaceProof() keeps a copy of it.
      replaceProof(path, Buffer.from(proof), undefined, terminal);
      return true;
    } catch (error) {
      if (!(error instanceof MinichainError || error instanceof ProofError)) throw error;
      terminal.stderr.write(
        `minichain: no ${printable(path)} yet: ${printable(error.message)}. Run this again later\n`,
      );
      return false;
    }
  });
}
