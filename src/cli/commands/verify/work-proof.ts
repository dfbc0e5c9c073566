// Checks a proof that is based on proof of work: JSON, OpenTimestamps or a merkleblock.
import { join, parse } from 'node:path';
import type { Readable } from 'node:stream';
import { PROOF_FORMATS, type ProofFile, type ProofForm } from '../../../consensus/proofs/formats.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { parseHeaderFile } from '../../../consensus/proofs/work/header-file.js';
import {
  trustHeaders,
  type HeaderSource,
  type TrustedHeaders,
} from '../../../consensus/proofs/work/trusted-headers.js';
import { verifyJsonProof, verifyMerkleBlock, verifyOtsProof } from '../../../consensus/proofs/work/verify-proof.js';
import type { Proven, VerifyOptions as Checks } from '../../../consensus/proofs/work/verify-proof.js';
import { describeProof } from '../../../consensus/proofs/work/words.js';
import { textOf } from '../../../consensus/proofs/log/sentence.js';
import { bitcoinTimeIn } from '../../ask/anchored-proof.js';
import { NodeClient } from '../../ask/node-client.js';
import { CliError, EXIT } from '../../exit.js';
import { isFile, pathExists, readDataFile, readInput } from '../../files/files.js';
import { printable } from '../../output/format.js';
import type { Terminal } from '../../output/terminal.js';
import { MAX_PROOF_BYTES, type VerifyOptions } from './options.js';

/** @throws ProofError, CliError (usage) */
export async function verifyWorkProof(
  proof: ProofFile,
  path: string,
  options: VerifyOptions,
  { stdin, stdout }: Terminal,
): Promise<void> {
  const { form } = proof;
  const { list, need, tip } = options;
  for (const name of ['network', 'fingerprint', 'strict'] as const) {
    if (options[name] !== undefined) throw new CliError(`--${name} works only with a .tlog-proof`, EXIT.usage);
  }
  const { name, needs } = PROOF_FORMATS[form];
  if (needs === 'headers' && options.headers === undefined) {
    throw new CliError(
      `${name} contains no headers: use --headers to name a node or file that has them${withoutNode(proof)}`,
      EXIT.usage,
    );
  }
  const dataPath = options.data ?? (form === 'ots' ? stampedFileOf(path) : undefined);
  const data = dataPath === undefined ? undefined : await readDataFile(dataPath, stdin);
  const headers = options.headers && (await readHeaders(options.headers, stdin));
  const proven = verify(proof, { data, tip, headers, signers: list && { lines: list.lines, need } });
  stdout.write(options.json ? `${JSON.stringify(viewOf(proven, form))}\n` : show(proven, form, dataPath));
}

/** Returns advice for a user who has no access to a node of the network. */
function withoutNode({ form, bytes }: ProofFile): string {
  const leadsToBitcoin = form === 'ots' && bitcoinTimeIn(bytes) !== undefined;
  return leadsToBitcoin ? '; `ots verify` checks it against Bitcoin alone' : '';
}

function verify({ form, bytes }: ProofFile, options: Checks): Proven {
  if (form === 'json') return verifyJsonProof(bytes.toString('latin1'), options);
  if (form === 'ots') return verifyOtsProof(bytes, options.headers!, options);
  return verifyMerkleBlock(bytes, options.headers!, options);
}

/** Returns the file that the proof is named after, if it exists: contract.pdf for contract.pdf.minichain.ots. */
function stampedFileOf(path: string): string | undefined {
  const { dir, name, ext } = parse(path);
  return ext === '' ? undefined : [name, parse(name).name].map((candidate) => join(dir, candidate)).find(isFile);
}

function show(proven: Proven, form: ProofForm, dataPath: string | undefined): string {
  const { proven: holds, notProven } = describeProof(proven);
  const about = dataPath === undefined ? '' : ` of ${textOf([{ name: dataPath }])}`;
  return [
    `The proof is valid: ${PROOF_FORMATS[form].name}${about}.`,
    '',
    ...holds.map((line) => printable(line)),
    '',
    'It does not prove:',
    ...notProven.map((line) => `- ${printable(line)}`),
    '',
  ].join('\n');
}

function viewOf({ entry, work, ...proven }: Proven, form: ProofForm): object {
  const { kind, data } = entry ?? { kind: null, data: null };
  return {
    holds: true,
    form,
    ...proven,
    entry: { kind, data },
    work: String(work),
    ...describeProof({ entry, work, ...proven }),
  };
}

/**
 * Reads headers from nodes and from files. See `parseHeaderFile` for the file formats.
 * @throws CliError (usage) if a source is neither a node nor a file; ProofError as `trustHeaders` does.
 */
async function readHeaders(locations: readonly string[], stdin: Readable): Promise<TrustedHeaders> {
  const sources: HeaderSource[] = [];
  for (const location of locations) {
    const isUrl = /^https?:\/\//.test(location) || !pathExists(location);
    sources.push(isUrl ? await fromNode(location) : await fromFile(location, stdin));
  }
  return trustHeaders(sources);
}

async function fromNode(url: string): Promise<HeaderSource> {
  if (!/^https?:\/\//.test(url) && !/^([\w.-]+|\[[\da-f:]+\]):\d+\/*$/i.test(url)) {
    throw new CliError(`${printable(url)} is neither a file nor the address of a node`, EXIT.usage);
  }
  return new NodeClient(url, undefined).call((api) => api.allHeaders());
}

async function fromFile(path: string, stdin: Readable): Promise<HeaderSource> {
  const bytes = await readInput({ path, stdin, what: 'the headers', maxBytes: MAX_PROOF_BYTES });
  try {
    return parseHeaderFile(bytes);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new ProofError(error.check, `${printable(path)}: ${error.message}`);
  }
}
