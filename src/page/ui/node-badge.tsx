import type { JSX } from 'preact';
import { minerName } from '../model/classroom.js';
import { t } from '../model/format.js';
import { badgeOf } from '../model/letters.js';
import { excerpt } from '../model/printable.js';

const MAX_NAME_CHARS = 24;

/** Returns the CSS class for a node's colour. */
export function nodeColour(nodeId: string): string {
  const { colour } = badgeOf(nodeId);
  return colour === undefined ? 'node-stranger' : `node-${colour}`;
}

/** A node's letter on a background of the node's colour. */
export function NodeBadge({ id }: { readonly id: string }): JSX.Element {
  return (
    <span class={`badge ${nodeColour(id)}`} aria-hidden="true">
      {badgeOf(id).letter}
    </span>
  );
}

/** The badge and name of a node or of a guest miner. */
export function NodeName({ id }: { readonly id: string }): JSX.Element {
  return (
    <span class="node-name">
      <NodeBadge id={id} />
      <bdi>{id === '' ? t('ui.unknown') : excerpt(minerName(id), MAX_NAME_CHARS)}</bdi>
    </span>
  );
}
