import type { JSX } from 'preact';
import type { ActivityItem, TransactionView } from '../../../client/answers.js';
import { hexOf } from '../../../client/bytes.js';
import { shortKey } from '../../../client/payments/wallets.js';
import { sumOf } from '../../../consensus/coins/money.js';
import type { Payment } from '../../../consensus/coins/payment.js';
import { nameOf } from '../../../page/coins/names.js';
import { PaymentPicture } from '../../../page/coins/payment-picture.jsx';
import { amountText } from '../../../page/model/amount.js';
import { t } from '../../../page/model/format.js';
import { Slider } from '../slider.jsx';
import type { Draft, Limits } from './draft.js';
import type { Edit } from './edit-payment.js';
import { keyOf } from './purse.js';
import './payment-pictures.css';

const RECIPIENTS = ['shop', 'bob', 'eve'];

interface CentsProps {
  readonly label: string;
  readonly cents: number;
  readonly step: number;
  readonly max: number;
  readonly onInput: (cents: number) => void;
}

function CentsSlider({ cents, ...slider }: CentsProps): JSX.Element {
  return <Slider {...slider} min={slider.step} value={cents} valueText={amountText(cents)} />;
}

interface DraftProps {
  readonly draft: Draft;
  readonly limits: Limits;
  readonly onChoose: (amountCents: number, feeCents: number) => void;
}

export function DraftPicture({ draft, limits, onChoose }: DraftProps): JSX.Element {
  const { amountCents, feeCents, changeCents, inputs } = draft;
  const payer = keyOf('alice');
  const outputs = [{ amountCents, owner: keyOf('shop') }];
  if (changeCents > 0) outputs.push({ amountCents: changeCents, owner: payer });
  const payment: TransactionView = {
    id: '',
    kind: 'payment',
    data: null,
    timestamp: null,
    salt: null,
    payer,
    inputs: [...inputs],
    outputs,
    feeCents,
  };
  return (
    <section class="panel payment-draft" aria-label={t('money.paying.yours')}>
      <h2>{t('money.paying.yours')}</h2>
      <div class="choices">
        <CentsSlider
          label={t('money.paying.amount')}
          cents={amountCents}
          step={limits.stepCents}
          max={limits.maxAmountCents}
          onInput={(cents) => onChoose(cents, feeCents)}
        />
        <CentsSlider
          label={t('money.paying.fee')}
          cents={feeCents}
          step={1}
          max={limits.maxFeeCents}
          onInput={(cents) => onChoose(amountCents, cents)}
        />
      </div>
      <PaymentPicture payment={payment} />
    </section>
  );
}

interface SignedProps {
  readonly payment: Payment;
  readonly isValid: boolean;
  readonly edit: Edit;
  readonly stepCents: number;
  readonly isLocked: boolean;
  readonly onEdit: (edit: Edit) => void;
}

export function SignedPicture({ payment, isValid, edit, stepCents, isLocked, onEdit }: SignedProps): JSX.Element {
  const payer = hexOf(payment.payer);
  return (
    <section class="panel signed-payment" aria-label={t('money.paying.signed')}>
      <h2>{t('money.paying.signed')}</h2>
      <fieldset disabled={isLocked}>
        <CentsSlider
          label={t('money.paying.amount')}
          cents={edit.amountCents}
          step={stepCents}
          max={sumOf(payment.outputs)}
          onInput={(amountCents) => onEdit({ ...edit, amountCents })}
        />
        <div class="recipients" role="radiogroup" aria-label={t('money.paying.recipient')}>
          <span>{t('money.paying.recipient')}</span>
          {RECIPIENTS.map((to) => (
            <label key={to}>
              <input type="radio" name="recipient" checked={to === edit.to} onChange={() => onEdit({ ...edit, to })} />
              {to}
            </label>
          ))}
        </div>
      </fieldset>
      <dl>
        <dt>
          {t('money.paying.key')} ({nameOf(payer)})
        </dt>
        <dd>{payer}</dd>
        <dt>{t('money.paying.signature')}</dt>
        <dd>{hexOf(payment.signature)}</dd>
      </dl>
      <p class={isValid ? 'signature-check passes' : 'signature-check fails'} role="status">
        <span aria-hidden="true">{isValid ? '✓' : '✗'}</span>{' '}
        {t(isValid ? 'money.paying.passes' : 'money.paying.fails')}
      </p>
    </section>
  );
}

/** What a node tells anybody about a key. */
export interface Lookup {
  readonly title: string;
  readonly key: string;
  /** Newest first. */
  readonly items: readonly ActivityItem[];
}

export function Lookups({ lookups }: { readonly lookups: readonly Lookup[] }): JSX.Element {
  return (
    <div class="lookups">
      {lookups.map(({ title, key, items }) => (
        <section key={key} class="panel" aria-label={title}>
          <h2>{title}</h2>
          <p class="faint">
            {t('money.paying.key')} <code>{shortKey(key)}</code>
          </p>
          <p class="owns">
            {t('money.paying.owns')} <b>{amountText(items[0]?.balanceCents ?? 0)}</b>
          </p>
          <ol>
            {items.map((item) => (
              <li key={item.id}>
                <span class="faint">
                  {t('money.source.bars.block')} {item.block?.index}
                </span>
                <span>{partiesOf(item)}</span>
                <b>
                  {item.netCents < 0 ? '−' : '+'}
                  {amountText(Math.abs(item.netCents))}
                </b>
              </li>
            ))}
            {items.length === 0 && <li class="faint">{t('money.paying.noPast')}</li>}
          </ol>
        </section>
      ))}
    </div>
  );
}

function partiesOf({ payer, recipients }: ActivityItem): string {
  if (payer === null) return t('money.payment.reward');
  return `${nameOf(payer)} → ${[...new Set(recipients.map(({ owner }) => nameOf(owner)))].join(', ')}`;
}
