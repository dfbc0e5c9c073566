// Finds a node although others of its lab, including the first, are dead, paused or without the lab.
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabView } from '../../../client/answers.js';
import type { RequestOptions } from '../../../client/http/http.js';
import { isLabOff, RELAYED_ABSENT_MS } from '../../../client/lab/lab-absence.js';
import { isTokenRefusal, MinichainError } from '../../../client/minichain-error.js';
import { CliError, EXIT } from '../exit.js';
import { NodeBusyError, type NodeClient } from './node-client.js';

/** How long a node may be silent before the next one is asked too. */
const HEAD_START_MS = 1_000;
const TIMEOUT_MS = 4_000;

export type Read<T> = (client: NodeClient, options: RequestOptions) => Promise<T>;

/** Returns the failure of the request that has caused a command's error. */
export function causeOf(error: unknown): MinichainError | undefined {
  return error instanceof CliError && error.cause instanceof MinichainError ? error.cause : undefined;
}

/**
 * Returns the result of the first candidate that responds and, if `read` needs one, has a lab.
 * @param read must change nothing, because several nodes may get it.
 * @throws the first candidate's CliError if that is a refusal, or if no other candidate responds.
 */
export async function firstResponding<T>(candidates: readonly NodeClient[], read: Read<T>): Promise<T> {
  const ended = new AbortController();
  const { signal } = ended;
  const from = async (index: number): Promise<T> => {
    const client = candidates[index];
    if (client === undefined) throw new CliError('no node responds', EXIT.unreachable);
    const own = read(client, { signal, timeoutMs: TIMEOUT_MS });
    const isDecided = own.then(
      () => true,
      (error: unknown) => index === 0 && !isAbsence(error),
    );
    if (await Promise.race([isDecided, sleep(HEAD_START_MS, false, { signal })])) return own;
    return Promise.any([own, from(index + 1)]).catch(() => own);
  };
  try {
    return await from(0);
  } finally {
    ended.abort();
  }
}

/**
 * Returns a client for the node with this id, reached through the first candidate that has a lab.
 * @throws CliError
 */
export async function findNode(nodeId: string, candidates: readonly NodeClient[]): Promise<NodeClient> {
  const { client, lab } = await firstResponding(candidates, async (candidate, options) => {
    const answer = await candidate.ask('GET /lab', {}, options).catch((error: unknown) => {
      // A token that may only write still passes the relay.
      if (!isTokenRefusal(causeOf(error))) throw error;
    });
    return { client: candidate, lab: answer?.body };
  });
  return lab?.nodeId === nodeId ? client : findThrough(client, lab, nodeId);
}

/**
 * Returns a client for another node of the lab of `client`, unless that node is paused.
 * @throws CliError
 */
export async function findThrough(client: NodeClient, lab: LabView | undefined, nodeId: string): Promise<NodeClient> {
  const state = lab?.cluster?.nodes.find((node) => node.nodeId === nodeId)?.state;
  if (state === 'paused') {
    throw new NodeBusyError(`${nodeId} is paused`, `: run \`minichain lab resume ${nodeId}\``, EXIT.unreachable);
  }
  const relayed = client.via(nodeId);
  try {
    await relayed.ask('GET /health/live', {}, { timeoutMs: RELAYED_ABSENT_MS });
  } catch (error) {
    const code = causeOf(error)?.code;
    if (code === 'timeout') throw new NodeBusyError(`${nodeId} does not respond`, ': is it paused?', EXIT.unreachable);
    if (code === 'unknown-node') {
      // The relay knows only the ids of nodes that have responded to it, but their cluster knows all.
      throw state === undefined ? error : new NodeBusyError(`${nodeId} is down`, ': start that node', EXIT.unreachable);
    }
  }
  return relayed;
}

function isAbsence(error: unknown): boolean {
  const cause = causeOf(error);
  return (error instanceof CliError && error.exitCode === EXIT.unreachable) || (cause !== undefined && isLabOff(cause));
}
