import type { MinichainClient } from '../../client/minichain-client.js';
import { noMembers } from '../../client/minichain-error.js';
import type { Line } from '../../common/line-splitter.js';
import type { NodeClient } from '../ask/node-client.js';
import { CliError, EXIT } from '../exit.js';
import { untilStopped } from '../live/until-stopped.js';
import { count } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import { openStreamSigner, type StreamSigner } from '../sign/stream-signer.js';
import { BatchPoster, MAX_BATCH_ENTRIES, type Goal } from './batch-poster.js';
import { keepTrying } from './keep-trying.js';
import { LineEntries, type LineEntry } from './line-entries.js';
import { LineReport } from './line-report.js';
import { readLines } from './read-lines.js';

/**
 * Time allowed for posting the remaining lines after SIGINT or SIGTERM. It is shorter than the 10 s that Docker waits
 * before it kills the process.
 */
const GRACE_MS = 8_000;
/** Limits the size of a batch of long lines. If a node or proxy has a lower limit, the poster splits the batch. */
const MAX_BATCH_CHARS = 250_000;

export interface LinesOptions {
  readonly keys: readonly string[];
  /** Path of the SSH key that signs the entries. */
  readonly signingKey: string | undefined;
  readonly goal: Goal;
  readonly json: boolean;
}

/** @throws CliError if any line was not posted. */
export async function submitLines(client: NodeClient, options: LinesOptions, terminal: Terminal): Promise<void> {
  const { keys, signingKey, goal, json } = options;
  const signer = signingKey === undefined ? undefined : await openStreamSigner(signingKey, terminal.env);
  const report = new LineReport(terminal.stderr);
  const run = async (api: MinichainClient, stop: AbortSignal, giveUp: AbortSignal): Promise<void> => {
    if (goal === 'final') {
      const { final } = await keepTrying(() => api.status({ signal: giveUp }), report, giveUp);
      if (!final) throw noMembers();
    }
    const entries = new LineEntries(keys, signer && (await forNetwork(signer, api, report, giveUp)), report);
    const poster = new BatchPoster(api, goal, report, giveUp);
    for await (const lines of readLines(terminal.stdin, stop)) await postLines(lines, entries, poster);
  };
  try {
    await withGracePeriod((stop, giveUp) => client.call((api) => run(api, stop, giveUp)));
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    throw new CliError(`${error.message}. ${report.describeRemainder()}`, error.exitCode);
  } finally {
    if (json) terminal.stdout.write(`${JSON.stringify({ posted: report.posted, skipped: report.skipped })}\n`);
  }
  if (!json) terminal.stdout.write(`${linesOf(report.posted)} ${goal === 'stored' ? 'posted' : goal}\n`);
  if (report.skipped > 0) throw new CliError(`${linesOf(report.skipped)} skipped`, EXIT.skipped);
}

async function postLines(lines: Iterable<Line>, entries: LineEntries, poster: BatchPoster): Promise<void> {
  let batch: LineEntry[] = [];
  let chars = 0;
  for (const line of lines) {
    const entry = await entries.prepare(line);
    if (entry === undefined) continue;
    batch.push(entry);
    chars += entry.body.data.length;
    if (batch.length < MAX_BATCH_ENTRIES && chars < MAX_BATCH_CHARS) continue;
    await poster.post(batch);
    batch = [];
    chars = 0;
  }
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
