import type { JSX } from 'preact';
import { loadTexts } from '../language/language.jsx';
import type { SearchProps } from '../panels/search-page.jsx';
import { useAnswer } from '../ui/use-answer.js';

/** Search results and the timeline of a key. Their code is loaded on the first search. */
export function LazySearch({ query, period }: SearchProps): JSX.Element | null {
  const { value: SearchPage, error } = useAnswer('', loadSearch);
  if (error !== undefined) return <p class="notice">{error}</p>;
  return SearchPage === undefined ? null : <SearchPage key={query} query={query} period={period} />;
}

/** Renders links to the timelines of an entry's keys. The component's code is loaded when an entry is first opened. */
export function LazyKeyLinks({ data }: { readonly data: string }): JSX.Element | null {
  const { value: KeyLinks } = useAnswer('', loadKeyLinks);
  return KeyLinks === undefined ? null : <KeyLinks data={data} />;
}

async function loadSearch(): Promise<typeof import('../panels/search-page.jsx').SearchPage> {
  await loadTexts('later');
  const { SearchPage } = await import('../panels/search-page.jsx');
  return SearchPage;
}

async function loadKeyLinks(): Promise<typeof import('./key-links.jsx').KeyLinks> {
  await loadTexts('later');
  const { KeyLinks } = await import('./key-links.jsx');
  return KeyLinks;
}
