// Replaces src/common/text/texts.ts. The ordinary page changes its language with a reload, which would forget the chain
// here. So each of these functions reads a signal, and every component or computed value that has used a text is
// updated.
import { signal } from '@preact/signals';
import * as original from '../../../common/text/texts.js';

/** The texts that would point to a terminal, curl or a server, or not mention the loss of the chain, and their substitutes. */
const SUBSTITUTES: Partial<Record<original.TextName, original.TextName>> = {
  'learn.further.assignment': 'tab.further.assignment',
  'learn.further.ownNode': 'tab.further.ownNode',
  'learn.chainFailed': 'tab.chainFailed',
  'search.older': 'tab.searchOlder',
  'top.detailsHint': 'tab.detailsHint',
  'ui.reload': 'tab.reload',
  'ui.trouble.emptyChain': 'tab.emptyChain',
  'ui.trouble.otherNode': 'tab.otherNode',
};

const shownLocale = signal('');

export const addTexts: typeof original.addTexts = (more) => {
  original.addTexts(more);
  shownLocale.value = original.locale();
};

/** Returns the original functions, and subscribes the caller to changes of the language. */
function tracked(): typeof original {
  void shownLocale.value;
  return original;
}

export const locale: typeof original.locale = () => tracked().locale();
export const count: typeof original.count = (value) => tracked().count(value);
export const list: typeof original.list = (words) => tracked().list(words);
export const t: typeof original.t = (name, values) => tracked().t(SUBSTITUTES[name] ?? name, values);
export const rich: typeof original.rich = (name, values) => tracked().rich(SUBSTITUTES[name] ?? name, values);
