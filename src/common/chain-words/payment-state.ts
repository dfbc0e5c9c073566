// Words a payment's state, for the commands and the page. Outside the page, import english.js too.
import { t } from '../text/texts.js';

/** See TransactionStatus for the fields. An event or a search hit has only `status`. */
export interface PaymentState {
  readonly status: 'pending' | 'confirmed' | 'dropped';
  readonly reason?: string | null | undefined;
  readonly conflictsWith?: string | null | undefined;
  readonly ahead?: number | undefined;
  readonly waitsFor?: string | undefined;
}

/** In the page, only `label` works before the texts `money` are loaded. */
export interface PaymentWords {
  /** One word, such as "dropped". */
  readonly label: string;
  /** The label with its reason, for a line or a table. */
  readonly brief: string;
  readonly sentence: string;
}

/** @param id if given, the sentence names the payment and its rival, for a reader who sees neither. */
export function describeState(state: PaymentState, id?: string): PaymentWords {
  const { status, reason } = state;
  const label = t(`payment.${status}`);
  const payment = id === undefined ? t('money.state.this') : t('money.state.named', { id });
  if (status === 'pending' && state.ahead !== undefined) {
    const why = whyWaiting(state.ahead, state.waitsFor);
    return {
      label,
      brief: t('money.state.waiting.brief', { why }),
      sentence: t('money.state.waiting', { payment, why }),
    };
  }
  if (status !== 'dropped') return { label, brief: label, sentence: t(`money.state.${status}`, { payment }) };
  if (reason === null) {
    return { label, brief: t('money.state.valid.brief'), sentence: t('money.state.valid', { payment }) };
  }
  const why = whyDropped(state, id !== undefined);
  return {
    label,
    brief: t('money.state.dropped.brief', { why }),
    sentence: t('money.state.dropped', { payment, why }),
  };
}

export function whyWaiting(paymentsAhead: number, parent: string | undefined): string {
  const ahead = t('money.why.ahead', { n: paymentsAhead });
  return parent === undefined ? ahead : t('money.why.parent', { ahead });
}

function whyDropped({ reason, conflictsWith }: PaymentState, namesRival: boolean): string {
  if (conflictsWith) return namesRival ? t('money.why.namedRival', { id: conflictsWith }) : t('money.why.rival');
  if (!reason) return t('money.why.tip');
  if (reason === 'bad-txns-inputs-missingorspent') return t('money.why.missing');
  if (reason === 'bad-txns-premature-spend-of-coinbase') return t('money.why.immature');
  return t('money.why.rule', { code: reason });
}
