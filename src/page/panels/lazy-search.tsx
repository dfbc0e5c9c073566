import type { JSX } from 'preact';
import { loadTexts } from '../language/language.jsx';
import { searchRepeats } from '../ui/search-form.jsx';
import { useAnswer } from '../ui/use-answer.js';
import type { SearchProps } from './search-page.jsx';

/** Search results and the timeline of a key. Their code is loaded on the first search. */
export function LazySearch({ query, period }: SearchProps): JSX.Element | null {
  const { value: SearchPage, error } = useAnswer('', loadSearch);
  if (error !== undefined) return <p class="notice">{error}</p>;
  return SearchPage === undefined ? null : (
    <SearchPage key={`${searchRepeats.value} ${query}`} query={query} period={period} />
  );
}

async function loadSearch(): Promise<typeof import('./search-page.jsx').SearchPage> {
  await loadTexts('later');
  const { SearchPage } = await import('./search-page.jsx');
  return SearchPage;
}
