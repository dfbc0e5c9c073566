import type { ComponentChildren, JSX } from 'preact';
import { t } from '../model/format.js';
import { goTo } from '../model/route.js';

interface SearchFormProps {
  readonly hint: string;
  readonly query?: string;
  readonly children?: ComponentChildren;
}

export function SearchForm({ hint, query = '', children }: SearchFormProps): JSX.Element {
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const id = (event.currentTarget as HTMLFormElement).querySelector('input')!.value.trim();
    if (id !== '') goTo({ name: 'search', id });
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
