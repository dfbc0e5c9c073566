import type { JSX } from 'preact';
import { badgeOf } from '../../page/model/letters.js';
import { nodeTips } from '../../page/model/network.js';
import { nodeColour } from '../../page/ui/node-badge.jsx';

/** Renders text in which each node id has the same letter and colour as in the block tree. */
export function WithBadges({ text }: { readonly text: string }): JSX.Element {
  const ids = nodeTips.value.map(({ nodeId }) => nodeId).filter((id) => id !== '');
  if (ids.length === 0) return <>{text}</>;
  const names = ids.toSorted((a, b) => b.length - a.length).map((id) => id.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  // Splitting on a capture group puts the names at the odd indices.
  const parts = text.split(new RegExp(`\\b(${names.join('|')})\\b`));
  return <>{parts.map((part, i) => (i % 2 === 0 ? part : <Named key={i} id={part} />))}</>;
}

/**
 * Shows a node id after a badge with the node's letter. The letter is drawn by CSS, so that it is left out when the
 * reader copies the sentence.
 */
function Named({ id }: { readonly id: string }): JSX.Element {
  return (
    <span class="whole">
      <span class={`badge ${nodeColour(id)}`} data-letter={badgeOf(id).letter} aria-hidden="true" />
      {id}
    </span>
  );
}
