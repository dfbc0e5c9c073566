import type { JSX } from 'preact';
import { loadTexts } from '../language/language.jsx';
import { useAnswer } from '../ui/use-answer.js';
import type { TimelineProps } from './timeline.jsx';

/** The timeline of a key. Its code is loaded on the first search. */
export function LazyTimeline(props: TimelineProps): JSX.Element | null {
  const { value: Timeline, error } = useAnswer('', loadTimeline);
  if (error !== undefined) return <p class="notice">{error}</p>;
  return Timeline === undefined ? null : <Timeline key={props.entryKey} {...props} />;
}

/** Renders links to the timelines of an entry's keys. The component's code is loaded when an entry is first opened. */
export function LazyKeyLinks({ data }: { readonly data: string }): JSX.Element | null {
  const { value: KeyLinks } = useAnswer('', loadKeyLinks);
  return KeyLinks === undefined ? null : <KeyLinks data={data} />;
}

async function loadTimeline(): Promise<typeof import('./timeline.jsx').Timeline> {
  await loadTexts('later');
  const { Timeline } = await import('./timeline.jsx');
  return Timeline;
}

async function loadKeyLinks(): Promise<typeof import('./key-links.jsx').KeyLinks> {
  await loadTexts('later');
  const { KeyLinks } = await import('./key-links.jsx');
  return KeyLinks;
}
