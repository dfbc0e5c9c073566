import type { MinichainClient } from '../../../client/minichain-client.js';
import { noMembers } from '../../../client/minichain-error.js';
import { FORMAT_ADVICE, splitLines, type Line } from '../../../common/files/line-splitter.js';
import type { NodeClient } from '../../../cli/kit/ask/node-client.js';
import { warnIfAlone } from '../../../cli/kit/ask/warn-if-alone.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { untilStopped } from '../../../cli/kit/until-stopped.js';
import { count } from '../../../cli/kit/output/format.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { openStreamSigner, type StreamSigner } from '../../../cli/kit/sign/stream-signer.js';
import { BatchPoster, MAX_BATCH_CHARS, MAX_BATCH_ENTRIES } from './batch-poster.js';
import { Confirmations } from './confirmations.js';
import { keepTrying } from './keep-trying.js';
import { LineEntries, MAX_WRAPPED_BYTES, type Filing, type LineEntry } from './line-entries.js';
import { LineReport } from './line-report.js';
import { PrivateLines, privatePathOf } from './private-lines.js';
import { PublicLog, type Goal } from './public-log.js';
import { readLines } from './read-lines.js';

/**
 * Time allowed for posting the remaining lines after SIGINT or SIGTERM. It is shorter than the 10 s that Docker waits
 * before it kills the process.
 */
const GRACE_MS = 8_000;

interface LineSender {
  post(lines: Iterable<Line>): Promise<void>;
}

export interface LinesOptions extends Filing {
  /** Path of the SSH key that signs the entries. */
  readonly signingKey: string | undefined;
  readonly isPrivate: boolean;
  readonly goal: Goal;
  readonly json: boolean;
  /** Path of the file for the unconfirmed line. If set, stdout carries replies instead of the summary. */
  readonly confirm: string | undefined;
}

/** @throws CliError if any line was not posted. */
export async function submitLines(client: NodeClient, options: LinesOptions, terminal: Terminal): Promise<void> {
  const { signingKey, isPrivate, goal, json, confirm } = options;
  const privatePath = isPrivate ? privatePathOf(options) : undefined;
  const signer = signingKey === undefined ? undefined : await openStreamSigner(signingKey, terminal.env);
  const report = new LineReport(terminal.stderr);
  const prepare = async (api: MinichainClient, giveUp: AbortSignal): Promise<LineSender> => {
    if (privatePath !== undefined) return new PrivateLines(client, privatePath, report, giveUp);
    if (goal === 'final') {
      const { final } = await keepTrying(() => api.status({ signal: giveUp }), report, giveUp);
      if (!final) throw noMembers();
    }
    const entries = new LineEntries(options, signer && (await forNetwork(signer, api, report, giveUp)), report);
    const poster = new BatchPoster(new PublicLog(api, goal, report, giveUp), report, giveUp);
    return { post: (lines) => postLines(lines, entries, poster) };
  };
  const run = async (api: MinichainClient, stop: AbortSignal, giveUp: AbortSignal): Promise<void> => {
    if (confirm !== undefined) return postConfirming(confirm, isPrivate, () => prepare(api, giveUp), terminal, giveUp);
    const sender = await prepare(api, giveUp);
    for await (const lines of readLines(terminal.stdin, MAX_WRAPPED_BYTES, stop)) await sender.post(checkFormat(lines));
  };
  try {
    await withGracePeriod((stop, giveUp) => client.call((api) => run(api, stop, giveUp)));
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    throw new CliError(`${error.message}. ${report.describeRemainder()}`, error.exitCode, { cause: error.cause });
  } finally {
    if (json) terminal.stdout.write(`${JSON.stringify({ posted: report.posted, skipped: report.skipped })}\n`);
  }
  if (!json && confirm === undefined)
    terminal.stdout.write(
      `${linesOf(report.posted)} ${goal === 'stored' ? 'posted' : goal}${isPrivate ? ' privately' : ''}\n`,
    );
  if (goal === 'confirmed' && report.posted > 0) await warnIfAlone(client, terminal, 'blocks');
  if (report.skipped > 0) throw new CliError(`${linesOf(report.skipped)} skipped`, EXIT.skipped);
}

/** Reads on after a signal until `giveUp`, because systemd signals this process while rsyslog is still writing. */
async function postConfirming(
  path: string,
  isPrivate: boolean,
  prepare: () => Promise<LineSender>,
  { stdin, stdout }: Terminal,
  giveUp: AbortSignal,
): Promise<void> {
  const confirmations = new Confirmations(path, stdout, isPrivate);
  try {
    const unsent = confirmations.readUnsent();
    const sender = await confirmations.confirmAfter(async () => {
      const prepared = await prepare();
      // Number 0 keeps the saved line apart from this run's input in reports.
      const lines = Array.from(splitLines(unsent, MAX_WRAPPED_BYTES), (line) => ({
        ...asMessage(line),
        number: 0,
      }));
      await prepared.post(lines);
      return prepared;
    });
    for await (const lines of readLines(stdin, MAX_WRAPPED_BYTES, giveUp)) {
      for (const line of Array.from(lines, asMessage)) {
        confirmations.save(line);
        await confirmations.confirmAfter(() => sender.post([line]));
      }
    }
  } finally {
    confirmations.close();
  }
}

/** A confirmed message cannot be converted and sent again, so one that looks like another format is stored encoded. */
function asMessage(line: Line): Line {
  return 'bytes' in line ? { kind: 'invalid-utf8', number: line.number, bytes: line.bytes } : line;
}

/** Refuses the whole input if its first line shows another format. One odd line later must not end a running pipe. */
function* checkFormat(lines: Iterable<Line>): Generator<Line> {
  for (const line of lines) {
    if (line.number === 1 && (line.kind === 'utf16' || line.kind === 'cr-endings')) {
      throw new CliError(`the input ${FORMAT_ADVICE[line.kind]}`, EXIT.failed);
    }
    yield line;
  }
}

async function postLines(lines: Iterable<Line>, entries: LineEntries, poster: BatchPoster<LineEntry>): Promise<void> {
  let batch: LineEntry[] = [];
  let chars = 0;
  for (const line of lines) {
    for await (const entry of entries.prepare(line)) {
      batch.push(entry);
      chars += entry.body.data.length;
      if (batch.length < MAX_BATCH_ENTRIES && chars < MAX_BATCH_CHARS) continue;
      await poster.post(batch);
      batch = [];
      chars = 0;
    }
  }
  entries.warnOfSubjects();
  await poster.post(batch);
}

async function forNetwork(
  signer: StreamSigner,
  api: MinichainClient,
  report: LineReport,
  signal: AbortSignal,
): Promise<(data: string) => Promise<string>> {
  const { genesis } = await keepTrying(() => api.network({ signal }), report, signal);
  return (data) => signer(data, genesis, signal);
}

/** Aborts `stop` on SIGINT or SIGTERM, and `giveUp` after the grace period. */
async function withGracePeriod(run: (stop: AbortSignal, giveUp: AbortSignal) => Promise<void>): Promise<void> {
  const giveUp = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  try {
    await untilStopped((stop) => {
      stop.addEventListener('abort', () => {
        const reason = new CliError(`stopped, and could not finish within ${GRACE_MS / 1_000} s`, EXIT.failed);
        timer = setTimeout(() => giveUp.abort(reason), GRACE_MS);
      });
      return run(stop, giveUp.signal);
    });
  } finally {
    clearTimeout(timer);
  }
}

function linesOf(lines: number): string {
  return lines === 1 ? '1 line' : `${count(lines)} lines`;
}
