import { CliError, EXIT } from '../../cli/kit/exit.js';
import { pause } from '../../client/http/retry.js';
import { count } from '../../common/text/words.js';
import { selfishShare } from '../measure/formulas.js';
import { begin, onStage } from '../play/play-scenario.js';
import { ACTIONS, RACE_BLOCKS, Race, marginOf, type Action, type Odds, type RaceEvent } from './race.js';
import { withLog } from './run-log.js';
import { withSolution, type Attempt, type Mark, type RunRecord, type Solution } from './solution.js';

const nodeIds = ['selfish', 'honest-1', 'honest-2'];
const settings = { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '3', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' };
/** Pause between blocks on real nodes, so that viewers can follow the race. */
const PAUSE_MS = 700;
/** Timeout for the nodes to converge. It is generous because the machine may be busy. */
const AGREE_MS = 120_000;
const NOTES_ADVICE = 'answer on one line, and print your own notes to standard error';
const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

export function selfishMiner(attempt: Attempt & Odds & { readonly live?: boolean }): Promise<Mark[]> {
  return withLog(attempt, (record) => (attempt.live ? playLive : markRace)(attempt, record));
}

function markRace(attempt: Attempt & Odds, record: RunRecord): Promise<Mark[]> {
  const { alpha, gamma, seed } = attempt;
  return withSolution(attempt, record, { variables: { ALPHA: `${alpha}`, GAMMA: `${gamma}` } }, async (solution) => {
    const race = new Race(attempt);
    while (race.found < RACE_BLOCKS) {
      const action = await actionOf(solution, record, race.next());
      if (!action)
        return [{ points: 10, isEarned: false, reason: `At block ${count(race.found)} ${faultOf(solution)}` }];
      race.decide(action);
    }
    const formulaShare = selfishShare(attempt);
    const minShare = formulaShare - marginOf(alpha);
    // The share that is needed to count as beating honest mining. It is capped at `minShare`, because a miner with
    // little hash power gains nothing from selfish mining.
    const ahead = Math.min(minShare, alpha + marginOf(alpha));
    const against = (points: number, who: string, share: number, needed: number): Mark => {
      const reason = `It got ${percent(race.share)} of the chain; ${who} ${percent(share)} (needed: ${percent(needed)})`;
      return { points, isEarned: race.share >= needed, reason };
    };
    return [
      { points: 2, isEarned: true, reason: `It answered all ${count(RACE_BLOCKS)} blocks (--seed ${seed})` },
      against(
        3,
        ahead < alpha ? 'selfish mining need not pay off at this size: honest mining gets' : 'honest mining gets',
        alpha,
        ahead,
      ),
      {
        ...against(5, 'the formula gives', formulaShare, minShare),
        figures: { alpha, gamma, share: race.share, formulaShare },
      },
    ];
  });
}

/**
 * Runs the program for a race that `use` plays.
 * @throws CliError if the program fails.
 */
export function withMiner<T>(
  attempt: Attempt & Omit<Odds, 'seed'>,
  use: (ask: (event: RaceEvent) => Promise<Action>) => Promise<T>,
): Promise<T> {
  const record: RunRecord = { hasValidAnswer: false, errorLines: [] };
  const variables = { ALPHA: `${attempt.alpha}`, GAMMA: `${attempt.gamma}` };
  return withSolution(attempt, record, { variables }, (solution) =>
    use(async (event) => {
      const action = await actionOf(solution, record, event);
      if (action !== undefined) return action;
      solution.checkMarkable();
      throw new CliError(faultOf(solution), EXIT.failed);
    }),
  );
}

function faultOf({ fault, failure }: Solution): string {
  return failure?.cause === 'talkative' ? `${fault}; ${NOTES_ADVICE}` : `${fault}`;
}

/** Sends an event to the program and returns its action, or undefined after a fault. */
async function actionOf(solution: Solution, record: RunRecord, event: RaceEvent): Promise<Action | undefined> {
  const line = await solution.ask(JSON.stringify(event));
  try {
    const { action } = JSON.parse(line ?? '') as { action: Action };
    if (ACTIONS.includes(action)) {
      record.hasValidAnswer = true;
      return action;
    }
  } catch {
    // The fault is reported below.
  }
  const expected = '{"action": "keep"}, "publish" or "give-up"';
  solution.reject(`it printed \`${line?.slice(0, 60)}\`, not ${expected}; ${NOTES_ADVICE}`);
  return undefined;
}

/**
 * Plays the race on real nodes. A random draw decides which node mines. The selfish node is disconnected while it has
 * unpublished blocks, and the nodes choose their active chain themselves.
 */
function playLive(attempt: Attempt & Odds, record: RunRecord): Promise<Mark[]> {
  const { stdout } = attempt.terminal;
  return onStage({ nodeIds, settings }, attempt, async (stage) => {
    await begin({ nodeIds, first: nodeIds }, stage);
    stdout.write(`Watch it at ${stage.client('honest-1').url} (Ctrl-C ends it)\n`);
    stdout.write('No points are given. 2:1 means two blocks in your branch, one in theirs.\n');
    const agree = async (ids: readonly string[]): Promise<void> => {
      if (
        await stage.until(
          AGREE_MS,
          async () => new Set((await stage.fetchTips(ids)).map(({ hash }) => hash)).size === 1,
        )
      )
        return;
      throw new CliError(`${ids.join(', ')} did not converge on one chain`, EXIT.failed);
    };
    const variables = { ALPHA: `${attempt.alpha}`, GAMMA: '0' };
    return withSolution(attempt, record, { variables }, async (solution) => {
      const race = new Race({ ...attempt, gamma: 0 });
      const endMs = performance.now() + attempt.seconds * 1000 - PAUSE_MS;
      while (performance.now() < endMs) {
        const event = race.next();
        const action = await actionOf(solution, record, event);
        if (action === 'give-up' && race.own >= race.others)
          solution.reject('it gave up a branch that is not shorter, which no real node does');
        if (solution.fault !== undefined) return [{ points: 0, isEarned: false, reason: solution.fault }];
        const [miner, score] = [
          nodeIds[event.found === 'you' ? 0 : 1 + (race.found % 2)]!,
          `${race.own}:${race.others}`,
        ];
        const [isFirst, isOver] = [race.own + race.others === 1, race.decide(action!)];
        if (isFirst && !isOver) await stage.cut(['selfish']);
        await stage.ask(miner, 'POST /mine', { body: { blocks: 1 } });
        stdout.write(`${miner.padEnd(8)} found a block, ${score}  ${action}\n`);
        await pause(PAUSE_MS, stage.signal);
        if (isOver && !isFirst) await stage.heal();
        await agree(nodeIds.slice(isOver ? 0 : 1));
      }
      const { blocks } = await stage.ask('honest-1', 'GET /chain', { query: { from: 1, limit: 1_000 } });
      const own = blocks.filter(({ miner }) => miner === 'selfish').length;
      return [{ points: 0, isEarned: true, reason: `It mined ${own} of the ${blocks.length} blocks in the chain` }];
    });
  });
}
