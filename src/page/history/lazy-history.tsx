import type { JSX } from 'preact';
import { loadTexts } from '../language/language.jsx';
import { useAnswer } from '../ui/use-answer.js';
import type { TimelineProps } from './timeline.jsx';

/** The timeline of a key, fetched with the first search. */
export function LazyTimeline(props: TimelineProps): JSX.Element | null {
  const { value: part, error } = useAnswer('', () => withTexts(import('./timeline.jsx')));
  if (error !== undefined) return <p class="notice">{error}</p>;
  return part === undefined ? null : <part.Timeline key={props.entryKey} {...props} />;
}

/** Links to the timelines of an entry's keys, fetched with the first entry. */
export function LazyKeyLinks({ data }: { readonly data: string }): JSX.Element | null {
  const { value: part } = useAnswer('', () => withTexts(import('./key-links.jsx')));
  return part === undefined ? null : <part.KeyLinks data={data} />;
}

async function withTexts<Part>(part: Promise<Part>): Promise<Part> {
  return (await Promise.all([part, loadTexts('later')]))[0];
}
