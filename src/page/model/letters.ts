import { computed } from '@preact/signals';
import { guestColour, guestNumber } from '../../common/chain-words/guest-label.js';
import { NodeLetters } from '../../common/text/words.js';
import { nodes, nodeTips } from './network.js';

/**
 * The letter and colour of a node, which stay the same while the page is open. A class guest has a number instead of a
 * letter.
 */
interface Badge {
  readonly letter: string;
  /** Index of a colour in the style sheet. Undefined if the miner is not a known node. */
  readonly colour: number | undefined;
}

/** With more nodes than colours.css has colours, only the letters tell the nodes apart. */
const NODE_COLOURS = 12;

const UNKNOWN_MINER: Badge = { letter: '·', colour: undefined };

const letters = new NodeLetters();

const badges = computed(() => {
  const ids = nodeTips.value.map(({ nodeId }) => nodeId);
  for (const { peers } of nodes.value) for (const { id } of peers) if (id !== null) ids.push(id);
  return new Map(
    [...letters.name(ids)].map(([id, { letter, index: place }]): [string, Badge] => [
      id,
      { letter, colour: place % NODE_COLOURS },
    ]),
  );
});

export function badgeOf(miner: string): Badge {
  const guest = guestNumber(miner);
  if (guest !== undefined) return { letter: String(guest), colour: guestColour(guest) };
  return badges.value.get(miner) ?? UNKNOWN_MINER;
}
