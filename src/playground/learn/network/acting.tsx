import type { JSX } from 'preact';
import { chapterState } from '../chapter-runner.js';
import { WithBadges } from '../with-badges.jsx';

/** Says what a step's action is waiting for. */
export function Acting({ text }: { readonly text: string }): JSX.Element | null {
  if (chapterState.value?.phase !== 'acting') return null;
  return (
    <p class="waiting" role="status">
      <WithBadges text={text} />
    </p>
  );
}
