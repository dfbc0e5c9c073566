import { signal } from '@preact/signals';
import { duration, t } from '../../../page/model/format.js';
import { blocks } from '../../../page/model/network.js';
import { knownStations, NetworkPicture } from '../../../page/panels/network-picture.jsx';
import { linkStateOf } from '../../lab/page/link-controls.jsx';
import { MessagesPanel } from '../../messages/page/messages-panel.jsx';
import type { Chapter, Play } from '../chapter.js';
import { followed } from '../facts.js';
import { slowDown } from '../slow-down.js';
import { agree, liveNode, liveNodes, mineAt } from '../world.js';

export const news: Chapter = {
  mining: 'off',
  storySource: 'http://bitcoinstats.com/network/propagation/2014/03/24',
  play,
};

function play(): Play {
  const [first, ...others] = liveNodes();
  const last = others.at(-1);
  const from = first?.nodeId ?? '';
  const far = last?.nodeId ?? '';
  const found = signal('');
  let height = 0;
  return {
    steps: [
      {
        text: () => t('learn.news.makeSlow', { node: far }),
        button: t('learn.news.slowDown', { node: far }),
        act: () => slowDown(liveNode(far).nodeId, 'news'),
        hasHappened: () => true,
      },
      {
        text: () => t('learn.news.finds', { node: from }),
        guess: {
          question: t('learn.news.question'),
          answers: [...others.map(({ nodeId }) => nodeId), t('learn.news.answer')],
          right: others.length - 1,
        },
        button: t('learn.news.find', { node: from }),
        async act() {
          ({ hash: found.value, height } = await mineAt(liveNode(from)));
        },
        hasHappened: () => agree() && blocks.delays(found.value).size === liveNodes().length,
        waiting: () => t('learn.news.waiting'),
      },
    ],
    facts() {
      const delays = blocks.delays(found.value);
      return [followed(found.value), () => delays.get(far) === Math.max(...delays.values())];
    },
    explain: () => {
      const later = [...blocks.delays(found.value)].filter(([nodeId]) => nodeId !== from);
      return [
        t('learn.news.found', {
          miner: from,
          height,
          arrivals: later.map(([nodeId, ms]) => t('learn.news.arrival', { node: nodeId, time: duration(ms) })),
        }),
        t('learn.news.wasted', { node: far }),
        t('learn.news.moreTime'),
        t('learn.news.arrows', { node: far }),
      ];
    },
    subject: () =>
      found.value === '' ? (
        <div class="panel">
          <NetworkPicture stations={knownStations()} stateOf={linkStateOf} />
        </div>
      ) : (
        <MessagesPanel about={found.value} />
      ),
  };
}
