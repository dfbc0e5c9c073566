import { render, type JSX } from 'preact';
import { loadTexts } from '../../page/language/language.jsx';
import { t } from '../../page/model/format.js';
import { chapterAddress } from '../../page/model/route.js';
import { Action } from '../lab/page/action.jsx';
import { toChain } from '../lab/page/calls.js';
import { currentChain, lab } from '../lab/page/lab.js';
import { ChapterLink } from './chapter-link.jsx';
import { isPreparingCoins } from './lazy-sandbox.jsx';
import { chapterAt } from './lessons.js';
import { purposeOf } from './own-chains.js';
import { resumeAddress } from './progress.js';
import { leaveChain, returnError, returningTo } from './switch-chain.js';
import './chain-notice.css';

const place = document.createElement('div');

/** Adds the notice above the page, unless it is there already. */
export async function mount(): Promise<void> {
  await Promise.all([loadTexts('later'), loadTexts('money')]);
  if (place.isConnected) return;
  document.getElementById('page')?.before(place);
  render(<ChainNotice />, place);
}

/** Offers the way back while the nodes are on the lesson's chain and the lesson is not open, as after a closed tab. */
function ChainNotice(): JSX.Element | null {
  if (returningTo.value !== undefined) {
    return (
      <div class="chain-notice" role="status">
        <p>{t('money.lesson.goingBack', { chain: returningTo.value })}</p>
      </div>
    );
  }
  const lesson = currentChain.value?.lesson;
  if (chapterAddress.value !== undefined) return null;
  if (lesson === undefined) return <LastChain />;
  const purpose = purposeOf(currentChain.value);
  // The sandbox has its way back in the top bar.
  if (purpose === undefined || purpose === 'sandbox' || isPreparingCoins.value) return null;
  return (
    <div class="chain-notice" role="status">
      <p>{t('money.lesson.onChain', { chain: lesson.returnsTo })}</p>
      <button type="button" class="primary" onClick={() => void leaveChain()}>
        {t('money.lesson.back')}
      </button>
      <ChapterLink to={resumeAddress(chapterAt(purpose).lesson)}>{t('money.lesson.open')}</ChapterLink>
      {purpose === 'network' && <p class="map-ideas">{t('net.freePlay.ideas')}</p>}
      {returnError.value !== '' && <p class="error">{returnError.value}</p>}
    </div>
  );
}

/** A cluster starts on its first chain, where the reader would miss their entries and coins. */
function LastChain(): JSX.Element | null {
  const [current, last] = [currentChain.value, lab.value?.chains?.find(({ wasLast }) => wasLast)];
  if (current === undefined || last === undefined || current.isStarting) return null;
  return (
    <div class="chain-notice" role="status">
      <p>{t('money.lesson.lastChain', { current: current.name, last: last.name })}</p>
      <Action calls={() => toChain(last.name)} done={t('lab.back.done', { name: last.name })} isMain>
        {t('money.lesson.back')}
      </Action>
      <Action calls={() => toChain(current.name)} done={t('lab.chain', { name: current.name })}>
        {t('money.lesson.stay')}
      </Action>
    </div>
  );
}
