import type { JSX } from 'preact';
import { loadTexts } from '../../../page/language/language.jsx';
import { useAnswer } from '../../../page/ui/use-answer.js';

export function LazyLog(): JSX.Element | null {
  const { value: LogView, error } = useAnswer('', load);
  if (error !== undefined) return <p class="notice">{error}</p>;
  return LogView === undefined ? null : <LogView />;
}

async function load(): Promise<typeof import('./log-view.jsx').LogView> {
  await loadTexts('later');
  const { LogView } = await import('./log-view.jsx');
  return LogView;
}
