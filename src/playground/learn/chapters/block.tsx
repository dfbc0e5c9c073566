import { signal } from '@preact/signals';
import { followEntry, journeyOf } from '../../../page/model/follow.js';
import { duration, t } from '../../../page/model/format.js';
import { blocks } from '../../../page/model/network.js';
import type { Chapter, Play } from '../chapter.js';
import { EntryField } from '../entry-field.jsx';
import { mined } from '../facts.js';
import { blockOf, isMinedEverywhere, liveNode, liveNodes, postTo, type Place } from '../world.js';

export const block: Chapter = {
  mining: { mode: 'entries', seconds: 6 },
  storySource: 'https://en.bitcoin.it/wiki/Genesis_block',
  play,
};

/**
 * The step waits for at most this many polls for every node to report the entry. A report may never come, because the
 * page can miss the events of a node that was briefly disconnected.
 */
const MAX_POLLS = 20;

function play(): Play {
  const text = signal(t('learn.block.example'));
  const id = signal('');
  const [first] = liveNodes();
  const name = first?.nodeId ?? t('learn.block.thisNode');
  let polls = 0;
  let place: Place | undefined;
  return {
    steps: [
      {
        text: () => t('learn.block.write'),
        guess: {
          question: t('learn.block.question', { name }),
          answers: [t('learn.block.answer1', { name }), t('learn.block.answer2'), t('learn.block.answer3')],
          right: 1,
        },
        view: () => <EntryField label={t('learn.block.field')} text={text} />,
        button: t('learn.block.post', { name }),
        async act() {
          id.value = await postTo(liveNode(first?.nodeId), text.value);
          followEntry(id.value, text.value);
        },
        async hasHappened() {
          if (!(await isMinedEverywhere(id.value))) return false;
          place = await blockOf(liveNode(), id.value);
          polls += 1;
          return isFullyReported(id.value) || polls > MAX_POLLS;
        },
        waiting: () => {
          const had = [...(journeyOf(id.value)?.byNode.keys() ?? [])];
          return had.length === 0 ? t('learn.block.onItsWay') : t('learn.block.waiting', { nodes: had });
        },
      },
    ],
    facts: () => [mined(id.value, place)],
    explain: () => explain(id.value, place),
  };
}

/**
 * Reports whether the page knows, for every node, when that node received the entry and which block contains the entry.
 */
function isFullyReported(id: string): boolean {
  const { byNode } = journeyOf(id)!;
  return byNode.size >= liveNodes().length && [...byNode.values()].every(({ block: of }) => of !== undefined);
}

function explain(id: string, place: Place | undefined): string[] {
  const { byNode } = journeyOf(id)!;
  const arrivals = [...byNode].flatMap(([nodeId, { pendingMs }]) =>
    pendingMs === undefined ? [] : [{ nodeId, ms: pendingMs }],
  );
  arrivals.sort((a, b) => a.ms - b.ms);
  const [first, ...others] = arrivals;
  const found = place === undefined ? undefined : blocks.get(place.hash);
  if (first === undefined || found === undefined) return [t('learn.block.everywhere')];
  const foundMs = Math.min(...found.receivedMs.values());
  const later = [...blocks.delays(found.hash)].filter(([nodeId]) => nodeId !== found.miner);
  const delays = others.map(({ nodeId, ms }) =>
    t('learn.block.after', { node: nodeId, time: duration(ms - first.ms) }),
  );
  return [
    t(delays.length > 0 ? 'learn.block.first' : 'learn.block.firstAlone', { node: first.nodeId, others: delays }),
    t('learn.block.found', { time: duration(foundMs - first.ms), miner: found.miner, height: found.height }),
    ...(later.length > 0
      ? [
          t('learn.block.checked', {
            arrivals: later.map(([nodeId, ms]) => t('learn.block.arrival', { node: nodeId, time: duration(ms) })),
          }),
        ]
      : []),
  ];
}
