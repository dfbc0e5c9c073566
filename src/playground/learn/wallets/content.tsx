import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER, FIRST_WALLETS_CHAPTER } from '../../../page/model/route.js';
import { Instead } from '../../lab/page/instead.jsx';
import { lab } from '../../lab/page/lab.js';
import type { Course, LessonChain } from '../chapter.js';
import { coinChain } from '../money/lesson-chain.jsx';
import { WALLETS_HALVING_INTERVAL } from '../own-chains.js';
import { endInSandbox, leaveOrEnterSandbox } from '../money/sandbox-ending.js';
import { CHAPTERS } from './chapters.js';

const OWN_CHAIN = coinChain('wallets', WALLETS_HALVING_INTERVAL);

/** The chapters fill blocks and cause a fork, so they never use the reader's chain, as "Money" may. */
const enter: LessonChain['enter'] = (labState, say) => {
  if (labState === 'on' && lab.peek()?.cluster != null) return OWN_CHAIN.enter(labState, say);
  return Promise.resolve(
    <>
      <p>{t('learn.needsChain')}</p>
      <Instead command={undefined} />
    </>,
  );
};

export const WALLETS_COURSE: Course = {
  title: () => t('top.wallets'),
  firstNumber: FIRST_WALLETS_CHAPTER,
  chapters: CHAPTERS,
  others: [{ label: () => t('top.money'), number: FIRST_MONEY_CHAPTER }],
  chain: { ...OWN_CHAIN, enter, leave: leaveOrEnterSandbox },
  further: () => <li>{rich('light.end.code', { path: <code>src/client/light/light-wallet.ts</code> })}</li>,
  ending: { label: () => t('top.play'), act: endInSandbox },
};
