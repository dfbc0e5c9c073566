import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER, FIRST_WALLETS_CHAPTER } from '../../../page/model/route.js';
import type { Course } from '../chapter.js';
import { coinChain } from '../money/lesson-chain.jsx';
import { WALLETS_HALVING_INTERVAL } from '../own-chains.js';
import { endInSandbox, leaveOrEnterSandbox } from '../money/sandbox-ending.js';
import { CHAPTERS } from './chapters.js';

export const WALLETS_COURSE: Course = {
  title: () => t('top.wallets'),
  firstNumber: FIRST_WALLETS_CHAPTER,
  chapters: CHAPTERS,
  others: [{ label: () => t('top.money'), number: FIRST_MONEY_CHAPTER }],
  chain: { ...coinChain('wallets', WALLETS_HALVING_INTERVAL), leave: leaveOrEnterSandbox },
  further: () => <li>{rich('light.end.code', { path: <code>src/client/light/light-wallet.ts</code> })}</li>,
  ending: { label: () => t('top.play'), act: endInSandbox },
};
