import type { TextName } from '../../common/text/texts.js';
import { t } from '../model/format.js';

/** Returns a text about a proof, in the words for what it proves. For an entry, this is `t`. */
export type Wording = typeof t;

/** Prefers the variant of a text under `money.proof`. The caller loads the texts for money. */
export const aboutPayment: Wording = (name, values) => {
  const variant = `money.proof.${name.replace(/^proof\./, '')}` as TextName;
  const text = t(variant, values);
  return text === variant ? t(name, values) : text;
};
