// Gives a lesson a chain with coins. A cluster starts one for it. Other networks are used as they are, or the reader is
// told how to start a suitable one.
import type { JSX } from 'preact';
import { supplyAt, type CoinRules } from '../../../consensus/coins/money.js';
import { t } from '../../../page/model/format.js';
import { loadNetwork } from '../../../page/model/network-params.js';
import { homeUrl } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { Instead } from '../../lab/page/instead.jsx';
import { newChain } from '../../lab/page/calls.js';
import { lab } from '../../lab/page/lab.js';
import type { LessonChain } from '../chapter.js';
import { canMineFor, purposeOf } from '../own-chains.js';
import { oneAtATime, startedChain, switchChain } from '../switch-chain.js';

const START_WITH_COINS = 'npm start -- --coins';
const RULES: Omit<CoinRules, 'halvingInterval'> = { rewardCents: 5_000, maturity: 3 };
/** The rewards that must be left for a chapter to mine its funds. */
const NEEDED_CENTS = 10_000;

type Obstacle = 'noCoins' | 'noRewards' | 'noLab';

type CoinChain = Pick<LessonChain, 'isInUse' | 'enter'>;

/** The halving interval is short enough for the reader to mine through it. */
export const MONEY_CHAIN: CoinChain = coinChain('money', 10);

export function coinChain(lessonName: string, halvingInterval: number): CoinChain {
  async function isInUse(): Promise<boolean> {
    return canMineFor(lessonName) && (await obstacleOfCoins()) === undefined;
  }

  async function enterInCluster(say: (text: string) => void): Promise<void> {
    const isOwn = purposeOf(await startedChain()) === lessonName;
    if (await isInUse()) return;
    say(t(isOwn ? 'money.lesson.replacing' : 'money.lesson.starting'));
    // The chapters mine many blocks at once, which would raise an adjusting difficulty.
    await switchChain(newChain({ ...RULES, halvingInterval, retargetInterval: 0, forLesson: true, lessonName }));
  }

  return {
    isInUse,
    async enter(labState, say) {
      if (labState === 'on' && lab.peek()?.cluster != null) {
        await oneAtATime(() => enterInCluster(say));
        return undefined;
      }
      const obstacle = (await obstacleOfCoins()) ?? (labState === 'missing' ? 'noLab' : undefined);
      return obstacle === undefined ? undefined : adviceFor(t(`money.lesson.${obstacle}`));
    },
  };
}

/** Says why no funds can be mined on the present chain, or returns undefined. */
export async function obstacleOfCoins(): Promise<Exclude<Obstacle, 'noLab'> | undefined> {
  const [{ coins }, { height }] = await Promise.all([loadNetwork(), request(homeUrl(), 'GET /status', {})]);
  if (coins === undefined) return 'noCoins';
  const leftCents = supplyAt(Infinity, coins) - supplyAt(height, coins);
  return leftCents < NEEDED_CENTS ? 'noRewards' : undefined;
}

export function adviceFor(sentence: string): JSX.Element {
  return (
    <>
      <p>
        {sentence} {t('money.lesson.stopFirst')}
      </p>
      <Instead command={START_WITH_COINS} />
    </>
  );
}
