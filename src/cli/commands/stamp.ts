import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { NetworkView } from '../../client/answers.js';
import { prepareEntry, type PreparedEntry } from '../../client/prepare-entry.js';
import { shellWord } from '../../common/shell-quote.js';
import { MAX_TIMESTAMP_MS } from '../../consensus/data-transaction.js';
import { stampedDigest } from '../../consensus/proofs/proof-data.js';
import { parseJsonProof } from '../../consensus/proofs/work/json-proof.js';
import { decodeOts, MAX_OTS_BYTES } from '../../consensus/proofs/bitcoin/ots-file.js';
import { parseHeaderFile } from '../../consensus/proofs/work/header-file.js';
import { decodeTransaction } from '../../consensus/transaction.js';
import {
  otsOfWay,
  readOtsProof,
  wayOfStampedFile,
  type BitcoinTime,
} from '../../consensus/proofs/bitcoin/ots-proof.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { trustHeaders } from '../../consensus/proofs/work/trusted-headers.js';
import { verifyJsonProof, verifyOtsProof, type Proven } from '../../consensus/proofs/work/verify-proof.js';
import { bitcoinInWords } from '../../consensus/proofs/work/words.js';
import { anchoredProof, bitcoinTimeIn, checkCalendars } from '../ask/anchored-proof.js';
import { clientCommand, clientOf, wholeNumberArgument, type ClientOptions } from '../ask/client-command.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, readDataFile, readInput, type DataFile } from '../files/files.js';
import { count, plural, printable } from '../output/format.js';
import type { NodeClient } from '../ask/node-client.js';
import { checkOut } from '../files/out-file.js';
import { ProgressLine } from '../output/progress-line.js';
import { submitEntry } from '../ask/submit-entry.js';
import type { Terminal } from '../output/terminal.js';
import { waitForEntry } from '../ask/wait-for-entry.js';
import { ensureTlogProof } from '../ask/ensure-tlog-proof.js';
import { stampEach } from './stamp-each.js';
import { replaceProof } from '../files/replace-proof.js';
import { tlogPathBeside } from '../ask/tlog-proof.js';
import { readTlogProof } from '../../consensus/proofs/log/tlog-proof.js';

const DEFAULT_TIMEOUT_SECONDS = 600;
const MAX_CONFIRMATIONS = 1_000_000;
/** How often a proof is asked for that reorganisations undo. */
const MAX_ATTEMPTS = 20;
const RETRY_MS = 250;

interface StampOptions extends ClientOptions {
  readonly wait: number;
  readonly timeout: number;
  readonly mine?: boolean;
  readonly anchor?: boolean;
  readonly force?: boolean;
  readonly out?: string;
}

interface Job {
  readonly client: NodeClient;
  readonly path: string;
  readonly network: string;
  readonly file: DataFile;
  readonly entry: PreparedEntry;
  readonly ots: string;
  /** What stood there before, of the same file. */
  readonly older: Buffer | undefined;
}

/** What was written. */
interface Stamped {
  readonly proven: Proven;
  /** undefined without --anchor. */
  readonly bitcoin: BitcoinTime | undefined;
}

export function stampCommand(terminal: Terminal): Command {
  return clientCommand('stamp', 'put the SHA-256 of a file into the chain, and write a proof beside the file')
    .argument('<file...>', 'any files; their content stays here, their names and SHA-256 become public')
    .option('--wait <n>', 'confirmations to wait for', wholeNumberArgument(1, MAX_CONFIRMATIONS), 1)
    .option('--mine', 'let the node mine the missing blocks now')
    .option('--anchor', 'let the proof lead on to Bitcoin, to convince strangers; it is complete some hours later')
    .option('--timeout <seconds>', 'how long to wait', wholeNumberArgument(1, 31_536_000), DEFAULT_TIMEOUT_SECONDS)
    .option(
      '--out <file>',
      'where the proof goes (default: beside the file, as <file>.<network>.ots, with --anchor <file>.ots)',
    )
    .option('--force', 'replace the proof of another version of the file, and keep it as <proof>.old1')
    .addHelpText(
      'after',
      '\nYou can interrupt it and run it again: an unchanged file is the same entry, and is not posted twice.' +
        '\nIn a network with members it also writes <file>.tlog-proof, which needs only members.txt to be checked.' +
        '\n\nExamples:\n  minichain stamp contract.pdf --wait 6\n  minichain verify contract.pdf --members members.txt\n  minichain verify contract.pdf.minichain.ots --headers http://localhost:8091',
    )
    .action(async (paths: string[], options: StampOptions) => {
      if (paths.length > 1 && options.out !== undefined)
        throw new CliError('--out takes the proof of one file only', EXIT.usage);
      await stampEach(paths, terminal, async (path) => {
        const job = await post(path, options, terminal);
        return () => finish(job, options, terminal);
      });
    });
}

async function post(path: string, options: StampOptions, terminal: Terminal): Promise<Job> {
  if (path === '-') {
    throw new CliError('a proof needs the name of the file: save what comes from the pipe first', EXIT.usage);
  }
  const file = await readDataFile(path, terminal.stdin);
  const client = clientOf(options, terminal);
  const network = nameOf((await client.ask('GET /network', {})).body);
  if (options.anchor) await checkCalendars(client);
  const ots = options.out ?? (options.anchor ? `${path}.ots` : `${path}.${network}.ots`);
  const older = await readOlder(ots, file, terminal).catch((error: unknown) => {
    if (options.force && error instanceof CliError) return undefined;
    throw error;
  });
  if (!options.force && options.out === undefined) await checkOlderTlog(path, file, network);
  const job: Job = { client, path, network, file, entry: entryIn(older) ?? entryOf(path, file), ots, older };
  // Nobody can take back the name and the hash, once they are posted.
  checkOut(ots);
  await submitEntry(client, job.entry, terminal);
  return job;
}

async function finish(job: Job, options: StampOptions, terminal: Terminal): Promise<void> {
  const { client, path, network, file, ots } = job;
  const { id } = job.entry;
  const { proven, bitcoin } = await confirm(job, options, terminal);
  const beside = options.out === undefined ? `${path}.tlog-proof` : tlogPathBeside(ots);
  const tlog = beside && (await ensureTlogProof(client, id, file, beside, terminal)) ? beside : undefined;
  const { block, confirmations } = proven;
  const text =
    (tlog === undefined
      ? ''
      : `${printable(tlog)}: final, and signed by the members. Keep it with the file\nCheck it: minichain verify ${printable(shellWord(options.out === undefined ? path : tlog))} --members members.txt\n`) +
    `${printable(ots)}: entry ${id} is in block ${count(block.height)} (${block.hash}) of network ${network}, ` +
    `with ${plural(confirmations, 'confirmation')}\n${bitcoin === undefined ? '' : nextStep(ots, bitcoin)}`;
  const isToStdout = ots === '-' || ots === '/dev/stdout';
  terminal[isToStdout ? 'stderr' : 'stdout'].write(
    options.json
      ? `${JSON.stringify({ file: path, ots, tlog, id, sha256: file.sha256.toString('hex'), network, block, confirmations, bitcoin })}\n`
      : text,
  );
}

/** The entry of an older proof. Reusing it keeps the earlier time when only the file's mtime has changed. */
function entryIn(ots: Buffer | undefined): PreparedEntry | undefined {
  try {
    const bytes = ots && readOtsProof(ots).entry;
    const entry = bytes && decodeTransaction(bytes);
    return entry?.kind === 'data'
      ? prepareEntry(entry.data, { timestampMs: entry.timestampMs, salt: entry.salt })
      : undefined;
  } catch (error) {
    if (error instanceof ProofError) return undefined;
    throw error;
  }
}

/** The same for a file that is unchanged: the time is that of its last change. Never of 64 bytes, which no entry may have. */
function entryOf(path: string, { sha256, modifiedMs }: DataFile): PreparedEntry {
  const timestampMs = Math.min(Math.max(modifiedMs, 0), MAX_TIMESTAMP_MS);
  return prepareEntry(`The salt is the SHA-256 of ${basename(path)}`, { timestampMs, salt: sha256 });
}

/** Waits, and writes the proof. A block that a reorganisation undoes between the last two questions is waited for again. */
async function confirm(job: Job, { wait, timeout, mine, anchor }: StampOptions, terminal: Terminal): Promise<Stamped> {
  const { client, file, entry, ots, older } = job;
  const line = new ProgressLine(terminal);
  const endMs = performance.now() + timeout * 1_000;
  try {
    for (let attempt = 1; ; attempt++) {
      await waitForEntry(client, entry.id, {
        timeoutMs: Math.max(0, endMs - performance.now()),
        line,
        confirmations: wait,
        mine,
        onProgress: ({ block, confirmations }) => {
          const where = block === null ? 'waiting for a block' : `in block ${count(block.index)}`;
          line.show(`${where}: ${count(confirmations)} of ${plural(wait, 'confirmation')}`);
        },
      });
      const answer = await client
        .ask('GET /transactions/:id/proof', { params: { id: entry.id }, query: { headers: 'block' } })
        .catch((error: unknown) => {
          if (attempt === MAX_ATTEMPTS) throw error;
        });
      if (answer === undefined) {
        await sleep(RETRY_MS);
        continue;
      }
      const { text } = answer;
      const proven = checked(() => verifyJsonProof(text, { data: file }));
      if (proven.confirmations < wait) continue;
      if (anchor) {
        const content = await anchoredProof(client, entry.id);
        const headers = trustHeaders([parseHeaderFile(Buffer.from(text))]);
        const { bitcoin } = checked(() => verifyOtsProof(content, headers, { data: file }));
        const before = older && bitcoinTimeIn(older);
        // `ots upgrade` may have completed the file before the node has heard of it.
        if (bitcoin?.blocks.length === 0 && before !== undefined && before.blocks.length > 0) {
          return { proven, bitcoin: before };
        }
        replaceProof(ots, content, terminal);
        return { proven, bitcoin };
      }
      const { merkle, pos, block_height } = parseJsonProof(text);
      replaceProof(ots, otsOfWay(wayOfStampedFile(entry.bytes, file.sha256, { merkle, pos }), block_height), terminal);
      return { proven, bitcoin: undefined };
    }
  } finally {
    await line.clear();
  }
}

/** The node's word is not enough: what it answers has to hold. */
function checked(verify: () => Proven): Proven {
  try {
    return verify();
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(
      `the proof of the node does not hold; check "${error.check}" failed: ${printable(error.message)}`,
      EXIT.failed,
    );
  }
}

function nextStep(ots: string, bitcoin: BitcoinTime): string {
  const command = (verb: string): string => `\`ots ${verb} ${printable(shellWord(ots))}\``;
  const words = printable(bitcoinInWords(bitcoin));
  return bitcoin.blocks.length === 0
    ? `It ${words}: in some hours ${command('upgrade')} completes it\n`
    : `It is ${words}: check it with ${command('verify')}\n`;
}

/** An older proof of what the file was then is worth keeping. @returns one of the file as it is. @throws CliError */
async function readOlder(ots: string, file: DataFile, { stdin }: Terminal): Promise<Buffer | undefined> {
  if (!isFile(ots)) return undefined;
  try {
    const bytes = await readInput({ path: ots, stdin, what: 'the older proof', most: MAX_OTS_BYTES });
    if (decodeOts(bytes).digest.equals(file.sha256)) return bytes;
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
  }
  throw inTheWay(ots);
}

/** @throws CliError if the members' proof beside the file is of another file or network. */
async function checkOlderTlog(stamped: string, { sha256 }: DataFile, network: string): Promise<void> {
  const path = `${stamped}.tlog-proof`;
  if (!isFile(path)) return;
  try {
    const { entry, checkpoint } = readTlogProof(
      await readInput({ path, what: 'the older proof', most: MAX_OTS_BYTES }),
    );
    const { name } = checkpoint.network;
    if (name !== network) throw inTheWay(path, `a proof of network ${name}`);
    if (stampedDigest(entry)?.equals(sha256)) return;
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
  }
  throw inTheWay(path);
}

function inTheWay(path: string, what = 'no proof of this file as it is now'): CliError {
  return new CliError(`${printable(path)} is ${what}: move it away, or give --force`, EXIT.failed);
}

/** It becomes part of the name of a file. */
function nameOf({ network }: NetworkView): string {
  if (/^[\w.-]{1,64}$/.test(network)) return network;
  throw new CliError(`the network has the name "${printable(network, 64)}", which no file can bear`, EXIT.failed);
}
