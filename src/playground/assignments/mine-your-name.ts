import { NodeBusyError } from '../../cli/kit/ask/node-client.js';
import { CliError } from '../../cli/kit/exit.js';
import { guestLabel } from '../../common/chain-words/guest-label.js';
import { plural } from '../../common/text/words.js';
import type { ClassView } from '../class/in-node/class-schemas.js';
import { begin, onStage } from '../play/play-scenario.js';
import type { Stage } from '../play/stage.js';
import { withLog } from './run-log.js';
import { NotMarkedError, withSolution, type Attempt, type Mark, type RunRecord } from './solution.js';

const BLOCKS = 3;
const nodeIds = ['node-1', 'node-2', 'node-3'];
const settings = {
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '3',
  MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
  MINICHAIN_LAB_ENABLED: 'true',
  MINICHAIN_CLASS_PORT: '0',
  MINICHAIN_CLASS_SPACING_SECONDS: '1',
};
/** Timeout for the nodes to respond or to relay a block. It is generous because the machine may be busy. */
const NODE_WAIT_MS = 120_000;
/**
 * If the node takes longer than this to answer the marking code's requests, it is probably keeping the student's
 * program waiting too.
 */
const SLOW_ANSWER_MS = 1_000;
/**
 * Maximum attempts to start the nodes. An attempt can fail if another program takes a port after it was found to be
 * free.
 */
const NODE_STARTS = 3;

type LiveAttempt = Attempt & { readonly live?: boolean };

/**
 * Runs the program as a miner for three nodes until it has found enough blocks. With `live`, the nodes then keep
 * running so that the user can inspect them.
 */
export function mineYourName(attempt: LiveAttempt): Promise<Mark[]> {
  return withLog(attempt, async (record) => {
    for (let starts = 1; ; starts++) {
      try {
        return await onStage({ nodeIds, settings }, attempt, (stage) => markOn(stage, attempt, record));
      } catch (error) {
        if (attempt.signal.aborted || error instanceof NotMarkedError || !(error instanceof CliError)) throw error;
        const hasRun = record.wallSeconds !== undefined;
        if (hasRun || starts === NODE_STARTS) throw nodesFailed(error.message);
      }
    }
  });
}

function nodesFailed(why: string): NotMarkedError {
  return new NotMarkedError(`the marker's nodes failed (${why}); mark it again on a less busy machine`);
}

async function retryWhileBusy<T>(stage: Stage, ask: () => Promise<T>): Promise<T> {
  let answer: T | undefined;
  await stage.until(NODE_WAIT_MS, async () => {
    answer = await ask();
    return true;
  });
  return answer!;
}

async function markOn(stage: Stage, attempt: LiveAttempt, record: RunRecord): Promise<Mark[]> {
  await begin({ nodeIds, first: nodeIds }, stage);
  const { url } = await retryWhileBusy(stage, () =>
    stage.ask('node-1', 'POST /class/settings', { body: { mode: 'fastest' } }),
  );
  if (attempt.live) attempt.terminal.stdout.write(`Watch it at ${stage.client('node-1').url} (Ctrl-C ends it)\n`);
  const best = async () => (await stage.ask('node-1', 'GET /class', {})).guests.sort((a, b) => b.blocks - a.blocks)[0];
  const room = { variables: { ROOM: url }, port: Number(new URL(url).port) };
  const fault = await withSolution(attempt, record, room, async (solution) => {
    solution.idleAdvice =
      'if it waits for the response of GET /work to end, read it line by line, because it never ends';
    let answeredMs = performance.now();
    solution.isHeldUp = (): boolean => performance.now() - answeredMs > SLOW_ANSWER_MS;
    await stage.until(Infinity, async () => {
      // Check whether the program has ended before querying the node. If it has, the node's response is sure to reflect
      // everything that the program did.
      const hasEnded = solution.fault !== undefined;
      const guest = await retryWhileBusy(stage, best).catch((error: unknown): never => {
        // Replace NodeBusyError with a fatal error, or the enclosing `stage.until` would retry the request forever.
        throw error instanceof NodeBusyError ? nodesFailed(error.reason) : error;
      });
      answeredMs = performance.now();
      record.hasValidAnswer = guest !== undefined;
      return hasEnded || (guest?.blocks ?? 0) >= BLOCKS;
    });
    return solution.fault;
  });
  const { name, number = 0, shares = 0, blocks = 0 } = (await retryWhileBusy(stage, best)) ?? {};
  let taken = 0;
  const haveAll = await stage.until(NODE_WAIT_MS, async () => {
    const chains = await Promise.all(nodeIds.map((id) => stage.ask(id, 'GET /chain', { query: { limit: 1_000 } })));
    taken = Math.min(...chains.map((chain) => chain.blocks.filter(({ miner }) => miner === guestLabel(number)).length));
    return taken >= Math.min(blocks, BLOCKS);
  });
  if (!haveAll) throw nodesFailed('they did not relay its blocks');
  if (attempt.live && taken > 0) await stage.until(attempt.seconds * 1000, async () => false);
  const why = taken < BLOCKS ? `, and ${BLOCKS} are needed; ${fault}` : '';
  const { lastRefusal } = await retryWhileBusy(stage, () => stage.ask('node-1', 'GET /class', {}));
  const none = name && shares === 0 && lastRefusal === undefined ? ', because it submitted none' : '';
  const marks = [
    { points: 2, isEarned: name !== undefined, reason: name ? `It joined as "${name}"` : 'It did not join' },
    {
      points: 3,
      isEarned: shares > 0,
      reason: `${plural(shares, 'nonce')} ${shares === 0 && lastRefusal ? 'were accepted' : 'met the target'}${none}`,
    },
    { points: 5, isEarned: taken >= BLOCKS, reason: `All nodes accepted ${plural(taken, 'block')} from it${why}` },
  ];
  const firstMissed = marks.find(({ isEarned }) => !isEarned);
  if (firstMissed && lastRefusal) firstMissed.reason += describeRefusal(lastRefusal);
  return marks;
}

function describeRefusal({ code, detail }: NonNullable<ClassView['lastRefusal']>): string {
  const advice = code === 'too-weak' ? ' Check that it hashes twice, and check the byte order.' : '';
  return `. The node's last refusal was: ${detail}${advice}`;
}
