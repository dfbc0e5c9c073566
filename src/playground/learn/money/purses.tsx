import type { JSX } from 'preact';
import type { WalletOutput } from '../../../client/answers.js';
import { shortKey } from '../../../client/payments/wallets.js';
import { useSides } from '../../../page/coins/wallet-sides.js';
import { amountText } from '../../../page/model/amount.js';
import { t } from '../../../page/model/format.js';
import { keyOf } from './purse.js';
import './payment-pictures.css';

const MAX_NOTES = 6;

interface PursesProps {
  readonly names: readonly string[];
  /** Set while the reader has yet to find out that rewards must mature. */
  readonly hidesMaturity?: boolean;
}

/** Draws the newest outputs of practice wallets as large banknotes. */
export function Purses({ names, hidesMaturity = false }: PursesProps): JSX.Element {
  const wallets = useSides(names.map(keyOf), undefined)?.sides?.[0]?.wallets;
  return (
    <div class="purses">
      {names.map((name) => {
        const outputs = wallets?.get(keyOf(name))?.outputs;
        return (
          <section key={name} class="panel" aria-label={name}>
            <h2>{name}</h2>
            <p class="faint">
              {t('money.paying.key')} <code>{shortKey(keyOf(name))}</code>
            </p>
            <ul>
              {outputs?.slice(0, MAX_NOTES).map((output) => (
                <Note key={`${output.id}:${output.index}`} output={output} hidesMaturity={hidesMaturity} />
              ))}
              {outputs?.length === 0 && <li class="none">{t('money.source.noOutput')}</li>}
            </ul>
            {outputs !== undefined && outputs.length > MAX_NOTES && (
              <p class="faint">{t('money.wallet.atLeast', { n: outputs.length - MAX_NOTES })}</p>
            )}
          </section>
        );
      })}
    </div>
  );
}

function Note({
  output,
  hidesMaturity,
}: {
  readonly output: WalletOutput;
  readonly hidesMaturity: boolean;
}): JSX.Element {
  const { amountCents, height, status } = output;
  const isLocked = status === 'immature' && !hidesMaturity;
  return (
    <li class={isLocked ? 'locked' : height === null ? 'unconfirmed' : undefined}>
      <b>{amountText(amountCents)}</b>
      <small>{height === null ? t('money.wallet.pending') : `${t('money.source.bars.block')} ${height}`}</small>
      {isLocked && <small>{t('money.wallet.immature')}</small>}
    </li>
  );
}
