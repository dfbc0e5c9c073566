import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeBusyError } from '../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { makeTemporaryDirectory } from '../../cli/kit/files/out-file.js';
import { untilStopped } from '../../cli/kit/until-stopped.js';
import { duration } from '../../cli/kit/output/format.js';
import { ProgressLine, QUIET_MS } from '../../cli/kit/output/progress-line.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { MessageReader } from '../commands/message-reader.js';
import { CONDITIONS } from './conditions.js';
import { NodeLogs } from './node-logs.js';
import type { Scenario, Step } from './read-scenario.js';
import { Stage } from './stage.js';
import type { Story } from './story.js';
import { waitFor } from './verbs.js';

const CONNECT_SECONDS = 60;
const PROGRESS_EVERY_MS = 1_000;
/** If the output is not a terminal, progress is reported only for waits longer than this. */
const QUIET_LOG_MS = 15_000;
/**
 * After a failed request, how long to wait to see whether the node's process has exited. A request to a dying node
 * fails before the exit is noticed.
 */
const EXIT_NOTICE_MS = 1_000;
/** The most that a node returns for one request. */
const MAX_MESSAGES = 1_000;

interface PlayOptions {
  readonly terminal: Terminal;
  readonly story: Story;
  readonly hasLogs: boolean;
  readonly hasMessages: boolean;
  /** Whether to wait for Enter after each narration. */
  readonly isStepwise: boolean;
}

/**
 * Plays the scenario on temporary nodes. The nodes and their data are always removed afterwards.
 * @throws CliError if an expectation fails, a node exits by itself, or the user interrupts.
 */
export async function playScenario(scenario: Scenario, options: PlayOptions): Promise<void> {
  const { terminal, hasLogs } = options;
  await untilStopped((signal) =>
    onStage(scenario, { terminal, hasLogs, signal }, (stage) => perform(scenario, stage, options)),
  );
}

/** Plans temporary nodes and passes them to `use`. The nodes and their data are always removed afterwards. */
export async function onStage<T>(
  { nodeIds, settings }: Pick<Scenario, 'nodeIds' | 'settings'>,
  { terminal, signal, hasLogs = false }: { terminal: Terminal; signal: AbortSignal; hasLogs?: boolean },
  use: (stage: Stage) => Promise<T>,
): Promise<T> {
  const directory = makeTemporaryDirectory();
  let stage: Stage | undefined;
  const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  // Also clean up if this process exits early, for example because its output pipe was closed.
  const onExit = (): void => {
    stage?.killAll();
    remove();
  };
  process.once('exit', onExit);
  try {
    const logs = new NodeLogs(terminal.stderr, hasLogs);
    stage = await Stage.plan({ directory, nodeIds, settings, env: terminal.env, logs, signal });
    return await use(stage);
  } finally {
    await stage?.close();
    remove();
    process.off('exit', onExit);
  }
}

async function perform(scenario: Scenario, stage: Stage, options: PlayOptions): Promise<void> {
  const { terminal, story, isStepwise } = options;
  const startedMs = performance.now();
  const now = (): number => performance.now() - startedMs;
  let held = 0;
  let current: Step | undefined;
  const showMessages = options.hasMessages ? messagePrinter(scenario, stage, options) : undefined;
  story.begin(scenario);
  try {
    if (scenario.first.length > 0) {
      const text = await withProgress('starting the nodes', begin(scenario, stage), terminal);
      await showMessages?.();
      story.step(now(), text);
    }
    for (const step of scenario.steps) {
      if (isStepwise && current?.verb === 'say' && step.verb !== 'say') await enter(terminal, stage.signal);
      current = step;
      await stage.recordTips();
      const text = await withProgress(step.doing, step.play(stage), terminal);
      if (step.isExpectation) held += 1;
      // Messages are the cause of what an expectation finds, and the effect of other steps.
      if (step.isExpectation || step.verb === 'say') await showMessages?.();
      story.step(now(), text, step);
      if (!step.isExpectation && step.verb !== 'say') await showMessages?.();
    }
    story.end(now(), held);
  } catch (error) {
    const reason = await reasonOf(stage, error);
    // The last messages may explain the failure, but an error in reading them must not hide it.
    if (!stage.signal.aborted) await showMessages?.().catch(() => undefined);
    story.failed(now(), held, reason.message, current);
    const place = current === undefined ? scenario.source : `${scenario.source}:${current.line}`;
    throw new CliError(`${place}: ${reason.message}`, EXIT.failed);
  }
}

/** Returns a function that adds the messages since its previous call to the story. */
function messagePrinter({ nodeIds }: Scenario, stage: Stage, { story, terminal }: PlayOptions): () => Promise<void> {
  const all = nodeIds.map((name) => ({ name, client: stage.client(name) }));
  const reader = new MessageReader(all, { limit: MAX_MESSAGES });
  return async () => {
    const { arrows, notes } = await reader.next(stage.up);
    for (const note of notes) terminal.stderr.write(`minichain: warning: ${note}\n`);
    for (const arrow of arrows) story.message(arrow);
  };
}

/** Starts the nodes that run from the beginning, and waits until they are connected. */
export async function begin({ nodeIds, first }: Pick<Scenario, 'nodeIds' | 'first'>, stage: Stage): Promise<string> {
  await stage.start(first);
  const read = CONDITIONS['connected']!({}, { all: nodeIds, up: first });
  if ('problems' in read) throw new Error('the connections of the nodes cannot be checked');
  const text = await waitFor(read.condition, CONNECT_SECONDS, stage);
  return first.length === 1 ? `${first[0]} runs` : text;
}

/**
 * Returns the reason why the scenario failed.
 * @throws the original error if it is a bug in this program.
 */
async function reasonOf({ signal }: Stage, error: unknown): Promise<CliError> {
  if (error instanceof NodeBusyError) await sleep(EXIT_NOTICE_MS, undefined, { signal }).catch(() => undefined);
  const cause: unknown = signal.aborted ? signal.reason : error;
  // Report only the reason. The error's full message adds advice about unresponsive nodes, which does not apply in a
  // scenario.
  if (cause instanceof NodeBusyError) return new CliError(cause.reason, EXIT.failed);
  if (cause instanceof CliError) return cause;
  if (signal.aborted) return new CliError('stopped before the end', EXIT.failed);
  throw cause;
}

/** Resolves when the user presses Enter, or immediately if standard input has ended. */
async function enter({ stdin, stderr }: Terminal, signal: AbortSignal): Promise<void> {
  if (stdin.readableEnded) return;
  if (stderr.isTTY) stderr.write('[Enter] ');
  const done = new AbortController();
  const either = { signal: AbortSignal.any([signal, done.signal]) };
  try {
    await Promise.race([once(stdin, 'data', either), once(stdin, 'end', either)]);
  } finally {
    done.abort();
    // An active stdin would keep this process running.
    stdin.pause();
  }
}

async function withProgress(doing: string, work: Promise<string>, terminal: Terminal): Promise<string> {
  const line = new ProgressLine(terminal, terminal.stderr.isTTY === true ? QUIET_MS : QUIET_LOG_MS);
  const startedMs = performance.now();
  const timer = setInterval(
    () => line.show(`${doing} (${duration(performance.now() - startedMs)})`),
    PROGRESS_EVERY_MS,
  );
  try {
    return await line.during(work);
  } finally {
    clearInterval(timer);
  }
}
