import type { JSX } from 'preact';
import { loadTexts } from '../../../page/language/language.jsx';
import { useAnswer } from '../../../page/ui/use-answer.js';

/** Renders links to the timelines of an entry's keys. The component's code is loaded when an entry is first opened. */
export function LazyKeyLinks({ data }: { readonly data: string }): JSX.Element | null {
  const { value: KeyLinks } = useAnswer('', loadKeyLinks);
  return KeyLinks === undefined ? null : <KeyLinks data={data} />;
}

async function loadKeyLinks(): Promise<typeof import('./key-links.jsx').KeyLinks> {
  await loadTexts('later');
  const { KeyLinks } = await import('./key-links.jsx');
  return KeyLinks;
}
