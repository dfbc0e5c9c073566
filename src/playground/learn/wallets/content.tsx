import { rich, t } from '../../../page/model/format.js';
import { Instead } from '../../lab/page/instead.jsx';
import { lab } from '../../lab/page/lab.js';
import type { LessonContent, LessonChain } from '../chapter.js';
import { coinChain } from '../money/lesson-chain.jsx';
import { endInSandbox, leaveOrEnterSandbox } from '../money/sandbox-ending.js';
import { bytes } from './chapters/bytes.jsx';
import { cut } from './chapters/cut.jsx';
import { forge } from './chapters/forge.jsx';
import { hide } from './chapters/hide.jsx';
import { keys } from './chapters/keys.jsx';

/** On the chain of "Money", the rewards would end within the lesson. */
const OWN_CHAIN = coinChain('wallets', 1_000);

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

export const CONTENT: LessonContent = {
  title: () => t('top.wallets'),
  chapters: { keys, bytes, cut, forge, hide },
  chain: { ...OWN_CHAIN, enter, leave: leaveOrEnterSandbox },
  further: () => <li>{rich('light.end.code', { path: <code>src/client/light/light-wallet.ts</code> })}</li>,
  ending: { label: () => t('top.play'), act: endInSandbox },
};
