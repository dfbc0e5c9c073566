import {
  MAX_SIGNERS_BYTES,
  readSignerFile,
  type SignerFile,
  type SignerLine,
} from '../../../consensus/proofs/allowed-signers.js';
import { ProofError, unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';
import type { Output, Terminal } from '../output/terminal.js';
import { readInput } from './files.js';

export const NAMES_HELP = 'show authors by their names in this allowed_signers file';

export interface ListFile extends SignerFile {
  readonly bytes: Buffer;
}

/** @throws CliError (usage) if the file is not a list of signers. */
export async function readSignersFile(path: string, terminal: Terminal): Promise<SignerLine[]> {
  return [...(await readListFile(path, terminal)).lines];
}

/**
 * Like `readSignersFile`, but also returns the stolen keys and the file's bytes. An exported member list is verified
 * from its full text, not from the parsed lines.
 * @throws CliError (usage)
 */
export async function readListFile(path: string, { stdin, stderr }: Terminal): Promise<ListFile> {
  const bytes = await readInput({ path, stdin, what: 'the list of signers', maxBytes: MAX_SIGNERS_BYTES });
  await warnAboutList(path, bytes, stderr);
  try {
    return { bytes, ...readSignerFile(bytes) };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(`${printable(path)}: ${printable(error.message)}`, EXIT.usage);
  }
}

/** Says nothing about an invalid list, which its reader reports. */
export async function warnAboutList(path: string, bytes: Uint8Array, stderr: Output): Promise<void> {
  for (const warning of unlessInvalid(() => readSignerFile(bytes))?.warnings ?? []) {
    await stderr.write(`minichain: warning: ${printable(path)}: ${warning}\n`);
  }
}
