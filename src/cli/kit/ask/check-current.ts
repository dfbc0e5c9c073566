// Keeps a command from presenting the data of a node that is behind as current.
import { setTimeout as sleep } from 'node:timers/promises';
import { Option } from 'commander';
import type { Status } from '../../../client/answers.js';
import { MAX_LAG_WAIT_MS } from '../../../client/payments/payments.js';
import { CliError, EXIT } from '../exit.js';
import { describeLag } from '../output/describe-sync.js';
import { wrapped } from '../output/format.js';
import { ProgressLine, QUIET_MS } from '../output/progress-line.js';
import { widthOf, type Terminal } from '../output/terminal.js';
import { causeOf } from './find-node.js';
import { NodeBusyError, type NodeClient } from './node-client.js';

const POLL_MS = 100;

export interface StaleOptions {
  readonly stale?: boolean;
}

export function staleOption(): Option {
  return new Option('--stale', 'accept old data from a node that is behind');
}

/**
 * Call this before reading an answer that old data would make false. It waits briefly for a node that is behind.
 * @param hasAnswer reports whether the node already has what was asked for, in which case a warning is enough.
 * @throws NodeBusyError if the node stays behind.
 */
export async function checkCurrent(
  client: NodeClient,
  { stale }: StaleOptions,
  terminal: Terminal,
  hasAnswer: () => Promise<boolean> = () => Promise.resolve(false),
): Promise<void> {
  let sync = await syncOf(client).catch((error: unknown) => {
    // A proxy may publish only some routes.
    if (causeOf(error)?.status === 404) return undefined;
    throw error;
  });
  if (sync === undefined || !sync.mayBeBehind) return;
  if (stale || (await hasAnswer().catch(falseIfMissing))) return warn(sync, terminal);
  const progress = new ProgressLine(terminal, QUIET_MS);
  const deadlineMs = performance.now() + MAX_LAG_WAIT_MS;
  try {
    while (performance.now() < deadlineMs) {
      if (terminal.stderr.isTTY) progress.show(`waiting, because the node ${describeLag(sync)}`);
      await sleep(POLL_MS);
      sync = await syncOf(client);
      if (!sync.mayBeBehind) return;
    }
  } finally {
    await progress.clear();
  }
  if (await hasAnswer().catch(falseIfMissing)) return warn(sync, terminal);
  const hint = '; wait with `minichain status --wait`, ask another node, or accept old data with --stale';
  // Exit code 1 would tell a script that nothing was found.
  throw new NodeBusyError(`the node ${describeLag(sync)}`, hint, EXIT.unreachable);
}

/** For commands that show what this node has, whatever the others have. */
export async function warnIfBehind(client: NodeClient, terminal: Terminal): Promise<void> {
  const sync = await syncOf(client).catch(() => undefined);
  if (sync?.isBehind) warn(sync, terminal);
}

function warn(sync: Status['sync'], { stderr }: Terminal): void {
  stderr.write(wrapped(`minichain: warning: the node ${describeLag(sync)}`, widthOf(stderr)));
}

async function syncOf(client: NodeClient): Promise<Status['sync']> {
  return (await client.ask('GET /status', {})).body.sync;
}

function falseIfMissing(error: unknown): false {
  if (error instanceof CliError && error.exitCode === EXIT.failed) return false;
  throw error;
}
