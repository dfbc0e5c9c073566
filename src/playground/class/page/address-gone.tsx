import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';

export function AddressGone(): JSX.Element {
  return (
    <p class="error" role="alert">
      {t('class.addressGone')}
    </p>
  );
}
