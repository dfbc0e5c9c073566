import { basename } from 'node:path';
import type { Command } from 'commander';
import type { NetworkView } from '../../../client/answers.js';
import { prepareEntry, type PreparedEntry } from '../../../client/prepare-entry.js';
import { shellWord } from '../../../common/shell-quote.js';
import { MAX_TIMESTAMP_MS } from '../../../consensus/data-transaction.js';
import type { BitcoinTime } from '../../../consensus/proofs/bitcoin/ots-proof.js';
import { TLOG_SUFFIX } from '../../../consensus/proofs/log/tlog-proof.js';
import { bitcoinInWords } from '../../../consensus/proofs/work/words.js';
import { checkCalendars } from '../../ask/anchored-proof.js';
import { clientCommand, clientOf, wholeNumberArgument, type ClientOptions } from '../../ask/client-command.js';
import { submitEntry } from '../../ask/submit-entry.js';
import { tlogPathBeside } from '../../ask/tlog-proof.js';
import { CliError, EXIT } from '../../exit.js';
import { isFolder, readDataFile, type DataFile } from '../../files/files.js';
import { checkOut } from '../../files/out-file.js';
import { count, plural, printable } from '../../output/format.js';
import type { Terminal } from '../../output/terminal.js';
import { stampEach } from './each.js';
import { entryOfOts, entryOfTlog, readOlderOts } from './older-proofs.js';
import { ensureOtsProof, type OtsJob, type OtsOptions, type Stamped } from './ots-proof.js';
import { TlogProofs } from './tlog-proof.js';

const DEFAULT_TIMEOUT_SECONDS = 600;
const MAX_CONFIRMATIONS = 1_000_000;

interface StampOptions extends ClientOptions, OtsOptions {
  readonly force?: boolean;
  readonly out?: string;
}

interface Job extends OtsJob {
  readonly path: string;
  readonly network: string;
  readonly genesis: string;
  /** The entry of the .tlog-proof that is already there. */
  readonly signedEntry: PreparedEntry | undefined;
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
        '\nIn a network with members, keep <file>.tlog-proof: checking it needs only the member list.' +
        '\n\nExamples:\n  minichain stamp contract.pdf --wait 6\n  minichain verify contract.pdf --members members.txt\n  minichain verify contract.pdf.minichain.ots --headers http://localhost:8091',
    )
    .action(async (paths: string[], options: StampOptions) => {
      if (paths.length > 1 && options.out !== undefined)
        throw new CliError('--out takes the proof of one file only', EXIT.usage);
      const tlogProofs = new TlogProofs(terminal);
      await stampEach(paths, terminal, async (path) => {
        const job = await post(path, options, terminal);
        return () => finish(job, options, tlogProofs, terminal);
      });
    });
}

async function post(path: string, options: StampOptions, terminal: Terminal): Promise<Job> {
  if (path === '-') {
    throw new CliError('a proof needs the name of the file: save what comes from the pipe first', EXIT.usage);
  }
  if (isFolder(path)) throw new CliError(`${printable(path)} is not a file: name the files in it`, EXIT.usage);
  const { anchor, out, force = false } = options;
  const file = await readDataFile(path, terminal.stdin);
  const client = clientOf(options, terminal);
  const view = (await client.ask('GET /network', {})).body;
  const [network, genesis] = [nameOf(view), view.genesis];
  if (anchor) await checkCalendars(client);
  const ots = out ?? (anchor ? `${path}.ots` : `${path}.${network}.ots`);
  const older = await readOlderOts(ots, file, force);
  // With --out, the proof beside the file is not written, so it is never in the way.
  const signedEntry = await entryOfTlog(`${path}${TLOG_SUFFIX}`, file, genesis, force || out !== undefined);
  const entry = entryOfOts(older) ?? signedEntry ?? entryOf(path, file);
  // Nobody can take back the name and the hash, once they are posted.
  checkOut(ots);
  await submitEntry(client, entry, terminal);
  return { client, path, network, genesis, file, entry, signedEntry, ots, older };
}

async function finish(job: Job, options: StampOptions, tlogProofs: TlogProofs, terminal: Terminal): Promise<void> {
  const { client, path, genesis, file, entry, signedEntry, ots } = job;
  const stamped = await ensureOtsProof(job, options, terminal);
  const tlog = options.out === undefined ? `${path}${TLOG_SUFFIX}` : tlogPathBeside(ots);
  const ids = [signedEntry?.id ?? [], entry.id].flat();
  let isSigned = false;
  try {
    if (tlog) isSigned = await client.call((api) => tlogProofs.ensure(api, { path: tlog, file, genesis, ids }));
  } finally {
    // The .ots file is there even if the members have not signed.
    const isToStdout = ots === '-' || ots === '/dev/stdout';
    terminal[isToStdout ? 'stderr' : 'stdout'].write(show(job, stamped, isSigned ? tlog : undefined, options));
  }
}

function show(job: Job, { proven, bitcoin }: Stamped, tlog: string | undefined, options: StampOptions): string {
  const { path, network, ots, file } = job;
  const { id, block, confirmations } = proven;
  if (options.json) {
    const sha256 = file.sha256.toString('hex');
    return `${JSON.stringify({ file: path, ots, tlog, id, sha256, network, block, confirmations, bitcoin })}\n`;
  }
  const inBlock =
    `${printable(ots)}: entry ${id} is in block ${count(block.height)} (${block.hash}) of network ${network}, ` +
    `with ${plural(confirmations, 'confirmation')}\n${bitcoin === undefined ? '' : nextStep(ots, bitcoin)}`;
  if (tlog === undefined) return inBlock;
  const what = options.out === undefined ? shellWord(path) : `${shellWord(tlog)} --data ${shellWord(path)}`;
  return (
    `${inBlock}${printable(tlog)}: final, and signed by the members. Keep it with the file\n` +
    `Check it: minichain verify ${printable(what)} --members members.txt\n`
  );
}

/** The same for a file that is unchanged: the time is that of its last change. Never of 64 bytes, which no entry may have. */
function entryOf(path: string, { sha256, modifiedMs }: DataFile): PreparedEntry {
  const timestampMs = Math.min(Math.max(modifiedMs, 0), MAX_TIMESTAMP_MS);
  return prepareEntry(`The salt is the SHA-256 of ${basename(path)}`, { timestampMs, salt: sha256 });
}

function nextStep(ots: string, bitcoin: BitcoinTime): string {
  const command = (verb: string): string => `\`ots ${verb} ${printable(shellWord(ots))}\``;
  const words = printable(bitcoinInWords(bitcoin));
  return bitcoin.blocks.length === 0
    ? `It ${words}: in some hours ${command('upgrade')} completes it\n`
    : `It is ${words}: check it with ${command('verify')}\n`;
}

/** It becomes part of the name of a file. */
function nameOf({ network }: NetworkView): string {
  if (/^[\w.-]{1,64}$/.test(network)) return network;
  throw new CliError(`the network has the name "${printable(network, 64)}", which no file can bear`, EXIT.failed);
}
