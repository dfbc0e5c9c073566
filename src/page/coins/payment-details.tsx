import type { JSX } from 'preact';
import type { EntrySafety, TransactionStatus } from '../../client/answers.js';
import { describeState } from '../../common/chain-words/payment-state.js';
import { t } from '../model/format.js';
import { hrefOf } from '../model/route.js';
import { findTransaction } from '../model/transaction-lookup.js';
import { useAnswer } from '../ui/use-answer.js';
import { PaymentLabel } from './payment-label.jsx';
import { lineOf } from './payment-line.js';
import { PaymentPicture } from './payment-picture.jsx';
import { paymentSafetyText } from './payment-safety.js';

interface PaymentDetailsProps {
  readonly payment: TransactionStatus;
  readonly safety: EntrySafety | undefined;
}

/** The top of a payment's page: what it moves, and whether the receiver can rely on it. */
export function PaymentDetails({ payment, safety }: PaymentDetailsProps): JSX.Element {
  const isDropped = payment.status === 'dropped';
  return (
    <div class={`payment-details ${isDropped ? 'is-dropped' : ''}`}>
      <div>
        <div class="entry-text">
          <PaymentLabel payment={payment} />
        </div>
        {payment.ahead !== undefined && <p>{describeState(payment).sentence}</p>}
        {payment.isForbidden && <p>{t('money.pay.forbidden')}</p>}
        {isDropped && (
          <div class="drop-reason">
            <p>
              {describeState(payment).sentence} {payment.conflictsWith && t('money.payment.dropped.once')}{' '}
              {t('money.payment.dropped.effect')}
            </p>
            {payment.conflictsWith && <RivalLink key={payment.conflictsWith} id={payment.conflictsWith} />}
          </div>
        )}
        <PaymentPicture payment={payment} caption={t('money.payment.about')} />
      </div>
      {!isDropped && (
        <div class="payment-safety">
          <h3>{t('money.payment.safety')}</h3>
          <p>{safety?.id === payment.id ? paymentSafetyText(safety) : '…'}</p>
        </div>
      )}
    </div>
  );
}

function RivalLink({ id }: { readonly id: string }): JSX.Element {
  const { value: rival } = useAnswer(id, async () => (await findTransaction(id))?.status);
  const payment = rival === undefined ? `${id.slice(0, 12)}…` : lineOf(rival);
  return <a href={hrefOf({ name: 'entry', id })}>{t('money.payment.rival', { payment })}</a>;
}
