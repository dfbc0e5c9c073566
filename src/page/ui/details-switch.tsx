import type { JSX } from 'preact';
import { showsDetails, switchDetails } from '../model/details.js';
import { t } from '../model/format.js';

/** Toggles the advanced details in all panels. */
export function DetailsSwitch(): JSX.Element {
  return (
    <button
      type="button"
      class="details"
      aria-pressed={showsDetails.value}
      title={t('top.detailsHint')}
      onClick={switchDetails}
    >
      {t('top.details')}
    </button>
  );
}
