// What the overview gains on a network with coins.
import type { JSX } from 'preact';
import { t } from '../model/format.js';
import { KeyButtons, KeysDialog } from './keys-dialog.jsx';
import { Wallets } from './wallets-panel.jsx';
import './wallets-stage.css';

export { PayForm } from './pay-form.jsx';

export function StageWallets(): JSX.Element {
  // Every output is a link, so there may be a hundred tab stops before the form.
  const skip = (): void => document.querySelector<HTMLElement>('.form-switch [aria-pressed=true]')?.focus();
  return (
    <div class="stage-wallets">
      <button type="button" class="skip" onClick={skip}>
        {t('money.wallet.skip')}
      </button>
      <Wallets buttons={<KeyButtons />} />
      <KeysDialog hasCoins />
    </div>
  );
}
