import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { TransactionStatus } from '../../../client/answers.js';
import { lineOf } from '../../../page/coins/payment-line.js';
import { keep, recall } from '../../../page/language/kept.js';
import { amountText } from '../../../page/model/amount.js';
import { list, rich, t } from '../../../page/model/format.js';
import { nodes } from '../../../page/model/network.js';
import { hrefOf } from '../../../page/model/route.js';
import { useAnswer } from '../../../page/ui/use-answer.js';
import { liveNodes, namesOf } from '../world.js';
import { readShopPayments, readShopStory, type ShopStory } from './shop-story.js';

const PAUSE_MS = 700;
/** A payment can arrive or leave without a new block. */
const POLL_MS = 3_000;

const STORAGE_KEY = 'earlier shop payments';
const MAX_EARLIER = 100;

/** The shop's payments from before the reader started again, newest first. */
const earlierIds = signal(recall(STORAGE_KEY)?.split(' ') ?? []);

/** @throws MinichainError */
export async function restartChallenge(): Promise<void> {
  const ids = await readShopPayments(liveNodes());
  earlierIds.value = [...new Set([...ids, ...earlierIds.peek()])].slice(0, MAX_EARLIER);
  keep(STORAGE_KEY, earlierIds.peek().join(' '));
}

export function Challenge({ onRestart }: { readonly onRestart: () => void }): JSX.Element {
  const [showsHint, setShowsHint] = useState(false);
  const tips = nodes.value.map(({ link, tip }) => `${link} ${tip?.hash}`).join();
  const read = (): Promise<ShopStory | undefined> => readShopStory(liveNodes(), earlierIds.peek());
  const { value: story } = useAnswer(tips, read, { pauseMs: PAUSE_MS, againMs: () => POLL_MS });
  const isWon = story?.kind === 'cheated';
  const [first, ...others] = namesOf(liveNodes());
  const last = others.at(-1);
  const hint = first && last ? t('money.play.hint', { first, last }) : t('money.play.needsNodes');
  return (
    <>
      {isWon ? (
        <button type="button" onClick={onRestart}>
          {t('money.play.again')}
        </button>
      ) : (
        <button type="button" aria-pressed={showsHint} onClick={() => setShowsHint(!showsHint)}>
          {t('money.play.showHint')}
        </button>
      )}
      <h2 class={isWon ? 'won' : ''}>
        {isWon ? t('money.play.won', { amount: amountText(story.lossCents) }) : t('money.play.challenge')}
      </h2>
      <p>{showsHint && !isWon ? hint : <Story story={story} />}</p>
    </>
  );
}

function Story({ story }: { readonly story: ShopStory | undefined }): JSX.Element {
  if (story === undefined) return <>{t('money.play.task')}</>;
  const values = {
    payment: linkTo(story.payment),
    ...('rival' in story && { rival: linkTo(story.rival) }),
    ...(story.kind === 'split' && { nodes: list(story.nodeIds) }),
    ...(story.kind === 'cheated' && { height: String(story.height) }),
  };
  return <>{rich(`money.play.story.${story.kind}`, values)}</>;
}

function linkTo(payment: TransactionStatus): JSX.Element {
  return <a href={hrefOf({ name: 'entry', id: payment.id })}>{lineOf(payment)}</a>;
}
