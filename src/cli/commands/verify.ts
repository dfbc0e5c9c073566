import { readdirSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import type { Readable } from 'node:stream';
import { Command } from 'commander';
import {
  FORM_NAMES,
  isTlogProof,
  readProofFile,
  type ProofFile,
  type ProofForm,
} from '../../consensus/proofs/proof-form.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import {
  verifyJsonProof,
  verifyMerkleBlock,
  verifyOtsProof,
  type Proven,
  type VerifyOptions,
} from '../../consensus/proofs/verify-proof.js';
import {
  ASK_FINGERPRINT,
  ASK_MEMBERS,
  describeProof,
  describeTlogProof,
  WEAKNESSES,
} from '../../consensus/proofs/words.js';
import { bitcoinTimeIn } from '../ask/anchored-proof.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readDataFile, readInput, isThere } from '../files/files.js';
import { readListFile } from '../files/signers-file.js';
import { printable, wrapped } from '../output/format.js';
import { wholeHashOf } from '../ask/resolve-hash.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import { parseHeaderFile } from '../../consensus/proofs/header-file.js';
import { trustHeaders, type HeaderSource, type TrustedHeaders } from '../../consensus/proofs/trusted-headers.js';
import { wholeNumberArgument } from '../ask/client-command.js';
import { NodeClient } from '../ask/node-client.js';
import { stampedDigest } from '../../consensus/proofs/ots-proof.js';
import { checkTlogProof } from '../../consensus/proofs/tlog-proof.js';

/** Of a file with headers: three million of them as hex digits in JSON. */
const MAX_PROOF_BYTES = 500 * 1024 * 1024;

interface VerifyCommandOptions {
  readonly data?: string;
  readonly tip?: string;
  readonly headers?: readonly string[];
  readonly members?: string;
  readonly signers?: string;
  readonly network?: string;
  readonly need?: number;
  readonly strict?: boolean;
  readonly json?: boolean;
}

export function verifyCommand(terminal: Terminal): Command {
  return new Command('verify')
    .summary('check a proof, without a node')
    .description(
      'Checks a proof of an entry: a .tlog-proof, JSON, an OpenTimestamps file (.ots) or a merkleblock. It asks no node,\n' +
        'unless you name one with --headers.\n\n' +
        'Exit codes: 0 the proof holds; 1 it does not hold, and the message names the check that failed; 2 an option is\n' +
        'missing or wrong; 3 a node that you named with --headers cannot be reached.',
    )
    .argument('<file>', 'a file with its .tlog-proof beside it, or a proof; - reads that from standard input')
    .option(
      '--members <file>',
      'the list of members, from `member export` or members.txt: enough of them must have signed',
    )
    .option('--network <name>', 'with a .tlog-proof: name or genesis of the network that it has to be of')
    .option(
      '--data <file>',
      'the stamped file, or a file with the entry: its text or its bytes (default for x.ots and x.<network>.ots: x)',
    )
    .option('--tip <hash>', 'hash of a block that you trust: the chain in the proof must contain it')
    .option(
      '--headers <place...>',
      'where to get headers that you trust: nodes (http://host:port), or files with pages of GET /headers; .ots and merkleblock need them',
    )
    .option('--signers <file>', 'the same as --members')
    .option(
      '--need <n>',
      'so many members (default: a quorum; for JSON more than half of the list)',
      wholeNumberArgument(1, 100_000),
    )
    .option('--strict', 'with a .tlog-proof: reject a weak proof, such as one that only former members signed')
    .option('--json', 'print the outcome as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain verify contract.pdf --members members.txt\n  minichain verify entry.proof.json\n  minichain verify contract.pdf.minichain.ots --headers http://localhost:8091\n  curl -s localhost:8091/headers?from=0 >headers.json && minichain verify entry.merkleblock --headers headers.json\n' +
        '\nA page of GET /headers has at most 2,000 headers: save the following ones too (?from=2000), and name all files.',
    )
    .action(async (path: string, options: VerifyCommandOptions) => {
      const { stdin } = terminal;
      const tip = options.tip === undefined ? undefined : wholeHashOf(options.tip, '--tip');
      const { members: list = options.signers, need } = options;
      if (need !== undefined && list === undefined) {
        throw new CliError('--need goes with --members, the list of members', EXIT.usage);
      }
      const members = list === undefined ? undefined : await readListFile(list, stdin);
      const signers = members && { lines: members.lines, need };
      const isDocument = options.members !== undefined && isFile(`${path}.tlog-proof`);
      const proofPath = isDocument ? `${path}.tlog-proof` : path;
      const file = await readInput({ path: proofPath, stdin, what: 'the proof', most: MAX_PROOF_BYTES });
      let proven: Proven;
      let form: ProofForm | undefined;
      let dataPath = options.data;
      try {
        if (isDocument || isTlogProof(file)) {
          dataPath ??= isDocument ? path : [/^(.+)\.tlog-proof$/.exec(path)?.[1] ?? ''].find(isFile);
          return await verifyTlog(file, dataPath, members?.bytes, options, terminal);
        }
        if (options.network !== undefined) throw new CliError('--network goes with a .tlog-proof', EXIT.usage);
        if (options.strict) throw new CliError('--strict goes with a .tlog-proof', EXIT.usage);
        const proof = readProofFile(file);
        ({ form } = proof);
        if (form !== 'json' && options.headers === undefined) {
          throw new CliError(
            `${FORM_NAMES[form]} holds no headers: say with --headers which node or file has them${withoutNode(proof)}`,
            EXIT.usage,
          );
        }
        if (form === 'ots') dataPath ??= besides(path);
        const data = dataPath === undefined ? undefined : await readDataFile(dataPath, stdin);
        const headers = options.headers && (await readHeaders(options.headers, stdin));
        proven = verify(proof, { data, tip, headers, signers });
      } catch (error) {
        if (!(error instanceof ProofError)) throw error;
        if (options.json)
          terminal.stdout.write(`${JSON.stringify({ holds: false, check: error.check, reason: error.message })}\n`);
        const hint = form === undefined && !isDocument ? proofHint(path) : '';
        throw new CliError(
          `not proven; check "${error.check}" failed: ${printable(error.message)}${hint}`,
          EXIT.failed,
        );
      }
      terminal.stdout.write(options.json ? `${JSON.stringify(viewOf(proven, form))}\n` : show(proven, form, dataPath));
    });
}

/** Checks a proof that members have signed, and says what it shows. @throws ProofError, CliError (usage) */
async function verifyTlog(
  file: Buffer,
  dataPath: string | undefined,
  members: Buffer | undefined,
  { network, need, strict, json, tip, headers }: VerifyCommandOptions,
  { stdin, stdout }: Terminal,
): Promise<void> {
  if (members === undefined || (tip ?? headers) !== undefined) {
    throw new CliError('a .tlog-proof needs --members members.txt, and neither --tip nor --headers', EXIT.usage);
  }
  const data = dataPath === undefined ? undefined : await readDataFile(dataPath, stdin);
  const proof = checkTlogProof(file, { members, need, data, network });
  if (strict && proof.weakness !== undefined) {
    throw new ProofError('signers', `the proof is weak, which --strict rejects: ${WEAKNESSES[proof.weakness]}`);
  }
  const proven = describeTlogProof(proof, dataPath);
  if (data === undefined && stampedDigest(proof.entry)) proven.push('No file was compared with it: give --data.');
  const entry = { kind: proof.entry.kind, data: proof.entry.data };
  if (json) return void stdout.write(`${JSON.stringify({ holds: true, form: 'tlog', ...proof, entry, proven })}\n`);
  const keys = proof.signed.map(({ name, key }) => `  ${key}  ${printable(name)}\n`).join('');
  const say = (text: string): string => wrapped(printable(text), widthOf(stdout));
  stdout.write(
    `${say(proven.join(' '))}\nKeys that signed for network ${proof.network.name}:\n${keys}${say(`${ASK_MEMBERS} ${ASK_FINGERPRINT}`)}  ${proof.fingerprint}\n`,
  );
}

/** What somebody can do who has no node of the network. */
function withoutNode({ form, bytes }: ProofFile): string {
  const leadsToBitcoin = form === 'ots' && bitcoinTimeIn(bytes) !== undefined;
  return leadsToBitcoin ? '; `ots verify` checks it against Bitcoin alone' : '';
}

function verify({ form, bytes }: ProofFile, options: VerifyOptions): Proven {
  if (form === 'json') return verifyJsonProof(bytes.toString('latin1'), options);
  if (form === 'ots') return verifyOtsProof(bytes, options.headers!, options);
  return verifyMerkleBlock(bytes, options.headers!, options);
}

/** Somebody may have named the stamped file, and its proof stands beside it. */
function proofHint(path: string): string {
  if (isFile(`${path}.tlog-proof`)) return '; its .tlog-proof is beside it: give --members members.txt';
  const start = `${basename(path)}.`;
  try {
    const found = readdirSync(dirname(path)).find((name) => name.startsWith(start) && name.endsWith('.ots'));
    return found === undefined ? '' : `; its proof is ${printable(join(dirname(path), found))}`;
  } catch {
    return '';
  }
}

/** The file that the name of the proof speaks of, if it is there: contract.pdf of contract.pdf.minichain.ots. */
function besides(path: string): string | undefined {
  const { dir, name, ext } = parse(path);
  return ext === '' ? undefined : [name, parse(name).name].map((candidate) => join(dir, candidate)).find(isFile);
}

function show(proven: Proven, form: ProofForm, dataPath: string | undefined): string {
  const { proven: holds, notProven } = describeProof(proven);
  const about = dataPath === undefined ? '' : ` of ${printable(dataPath)}`;
  return [
    `The proof holds: ${FORM_NAMES[form]}${about}.`,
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
 * Reads headers from nodes and from files, as parseHeaderFile.
 * @throws CliError (usage) for what is neither; ProofError as trustHeaders.
 */
async function readHeaders(places: readonly string[], stdin: Readable): Promise<TrustedHeaders> {
  const sources: HeaderSource[] = [];
  for (const place of places) {
    const isUrl = /^https?:\/\//.test(place) || !isThere(place);
    sources.push(isUrl ? await fromNode(place) : await fromFile(place, stdin));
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
  const bytes = await readInput({ path, stdin, what: 'the headers', most: MAX_PROOF_BYTES });
  try {
    return parseHeaderFile(bytes);
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new ProofError(error.check, `${printable(path)}: ${error.message}`);
  }
}
