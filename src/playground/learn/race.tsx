import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { nodeTips } from '../../page/model/network.js';

/** Maximum number of boxes drawn for a branch. Further blocks appear only in the count. */
const MAX_BOXES = 14;

interface RaceProps {
  readonly forkHeight: number;
  readonly honest: string;
  readonly cheat: string;
}

/** Returns the length of both branches since the fork. */
export function lengthsOf({ forkHeight, honest, cheat }: RaceProps): { honest: number; cheat: number } {
  const lengthOf = (nodeId: string): number =>
    Math.max(0, (nodeTips.value.find((node) => node.nodeId === nodeId)?.tip?.height ?? forkHeight) - forkHeight);
  return { honest: lengthOf(honest), cheat: lengthOf(cheat) };
}

export function Race(props: RaceProps): JSX.Element {
  const lengths = lengthsOf(props);
  return (
    <div class="race" role="status">
      <Bar blocks={lengths.honest} kind="honest" />
      <Bar blocks={lengths.cheat} kind="cheat" />
    </div>
  );
}

function Bar({ blocks, kind }: { blocks: number; kind: 'honest' | 'cheat' }): JSX.Element {
  return (
    <p>
      <span>{t(`learn.cheating.${kind}Bar`, { blocks })}</span>
      <span class={`boxes ${kind}`} aria-hidden="true">
        {Array.from({ length: Math.min(blocks, MAX_BOXES) }, (_, i) => (
          <i key={i} />
        ))}
      </span>
    </p>
  );
}
