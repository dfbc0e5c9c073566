import { computed, effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { TransactionStatus } from '../../client/answers.js';
import { announce } from '../model/announce.js';
import { rich, t } from '../model/format.js';
import { hrefOf } from '../model/route.js';
import { drops, type Drop } from './drops.js';
import { latestFirst } from './drops-order.js';
import { lineOf } from './payment-line.js';
import './drops-news.css';

const MAX_LINES = 3;
/** As long as a reorganisation is shown. */
const NEWS_MS = 300_000;

/**
 * The payments that have been announced, the latest news first. One that is no longer dropped is forgotten, so that its
 * next drop is news.
 */
const announced = signal<readonly Drop[]>([]);
const closedIds = signal<readonly string[]>([]);
let end: ReturnType<typeof setTimeout> | undefined;

const open = computed(() => announced.value.filter(({ payment }) => !closedIds.value.includes(payment.id)));

function close(closed: readonly Drop[]): void {
  closedIds.value = [...closedIds.peek(), ...closed.map(({ payment }) => payment.id)];
}

effect(() => {
  const before = announced.peek();
  announced.value = latestFirst(drops.value, before);
  closedIds.value = closedIds.peek().filter((id) => drops.value.some(({ payment }) => payment.id === id));
  const fresh = announced.peek().find(({ payment }) => !before.some((old) => old.payment.id === payment.id));
  if (fresh === undefined) return;
  announce(t('money.pay.dropped', { node: fresh.nodeIds[0] ?? '', payment: lineOf(fresh.payment) }));
  clearTimeout(end);
  end = setTimeout(() => close(open.peek()), NEWS_MS);
});

export function DropsNews(): JSX.Element | null {
  const shown = open.value.slice(0, MAX_LINES);
  const more = open.value.length - shown.length;
  if (shown.length === 0) return null;
  return (
    <div class="drops-news">
      <div>
        {shown.map((drop) => (
          <p key={drop.payment.id} class="told">
            <b>{t('money.drop.title', { who: drop.nodeIds })}</b> <Reason {...drop} />
          </p>
        ))}
        {more > 0 && <p>{t('money.drop.more', { n: more })}</p>}
      </div>
      <button type="button" onClick={() => close(shown)}>
        {t('money.drop.close')}
      </button>
    </div>
  );
}

function Reason({ payment, rival }: Drop): JSX.Element {
  const link = (id: string, known: TransactionStatus | undefined): JSX.Element => (
    <a href={hrefOf({ name: 'entry', id })}>{known === undefined ? `${id.slice(0, 12)}…` : lineOf(known)}</a>
  );
  const own = { payment: link(payment.id, payment) };
  if (payment.conflictsWith)
    return <>{rich('money.drop.rival', { ...own, rival: link(payment.conflictsWith, rival) })}</>;
  return <>{rich(payment.reason === null ? 'money.drop.valid' : 'money.drop.alone', own)}</>;
}
