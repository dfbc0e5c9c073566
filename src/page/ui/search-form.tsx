import { signal, type ReadonlySignal } from '@preact/signals';
import type { ComponentChildren, JSX } from 'preact';
import { t } from '../model/format.js';
import { goTo, hrefOf, route } from '../model/route.js';

const ownRepeats = signal(0);
/** Incremented when the reader repeats the open search, which does not change the page's address. */
export const searchRepeats: ReadonlySignal<number> = ownRepeats;

interface SearchFormProps {
  readonly hint: string;
  readonly query?: string;
  readonly children?: ComponentChildren;
}

export function SearchForm({ hint, query = '', children }: SearchFormProps): JSX.Element {
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const id = (event.currentTarget as HTMLFormElement).querySelector('input')!.value.trim();
    if (id === '') return;
    if (hrefOf(route.peek()) === hrefOf({ name: 'search', id })) ownRepeats.value += 1;
    goTo({ name: 'search', id });
  };
  return (
    <form class="search" role="search" onSubmit={onSubmit}>
      <input
        type="search"
        name="query"
        placeholder={hint}
        defaultValue={query}
        aria-label={t('top.search')}
        autoComplete="off"
        spellcheck={false}
      />
      {children}
    </form>
  );
}
