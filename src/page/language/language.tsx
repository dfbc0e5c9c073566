import type { JSX } from 'preact';
import languages from 'virtual:languages';
import { IS_CHAIN_KEPT_ON_RELOAD } from '../model/capabilities.js';
import { addTexts, t } from '../../common/text/texts.js';
import { bestLanguage } from './best-language.js';
import { keep, recall } from './kept.js';

let chosen: (typeof languages)[number] | undefined;

function language(): (typeof languages)[number] {
  const asked = new URLSearchParams(location.search).get('lang');
  return (chosen ??= bestLanguage(languages, [asked, recall('language'), ...navigator.languages, 'en'])!);
}

export function languageCode(): string {
  return language().code;
}

/**
 * Fetches the texts that the initial view needs (`first`), those for the lazily loaded parts of the page (`later`), or
 * those for coins and their lesson (`money`).
 */
export async function loadTexts(part: 'first' | 'later' | 'money'): Promise<void> {
  addTexts((await language()[part]()).default);
  document.documentElement.lang = language().code;
}

function choose(code: string): void {
  keep('language', code);
  const url = new URL(location.href);
  url.searchParams.set('lang', code);
  if (!IS_CHAIN_KEPT_ON_RELOAD) {
    // A reload would forget the chain. In this build, the first part has all texts, and the page redraws when they change.
    history.replaceState(null, '', url);
    chosen = bestLanguage(languages, [code]) ?? chosen;
    void loadTexts('first');
  } else location.replace(url);
}

/** @param isDisabled for the time in which the page cannot be reloaded. */
export function LanguageSwitch({ isDisabled = false }: { readonly isDisabled?: boolean }): JSX.Element {
  return (
    <select
      class="language"
      aria-label={t('language.choose')}
      disabled={isDisabled}
      value={language().code}
      onChange={(event) => choose(event.currentTarget.value)}
    >
      {languages.map(({ code, name }) => (
        <option key={code} value={code} lang={code}>
          {name}
        </option>
      ))}
    </select>
  );
}
