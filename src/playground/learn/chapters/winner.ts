import { t } from '../../../page/model/format.js';
import { request } from '../../../page/model/rest.js';
import { cutOff, heal } from '../../lab/page/calls.js';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { mined, rivals, tied } from '../facts.js';
import { mineLike, stopMining } from '../set-up.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import {
  isMinedEverywhere,
  liveNode,
  liveNodes,
  mineAt,
  minedBlockOf,
  postTo,
  type LiveNode,
  type Place,
} from '../world.js';

export const winner: Chapter = {
  mining: 'off',
  storySource: 'https://en.bitcoin.it/wiki/Value_overflow_incident',
  play,
};

/** One of the two blocks, and its entry. */
interface Rival extends Place {
  readonly nodeId: string;
  readonly text: string;
  readonly id: string;
}

async function rivalAt(node: LiveNode): Promise<Rival> {
  const { nodeId } = node;
  const text = t('learn.winner.example', { node: nodeId });
  const id = await postTo(node, text);
  return { nodeId, text, id, ...(await mineAt(node)) };
}

function play(): Play {
  const [first, ...others] = liveNodes();
  const last = others.at(-1);
  const [one, other] = [first?.nodeId ?? '', last?.nodeId ?? ''];
  let pair: readonly [Rival, Rival];
  /** Where each entry is in the end. */
  let now: readonly (Place & { readonly rival: Rival })[] = [];
  let nextMiner = '';
  return {
    steps: [
      {
        text: () => t('learn.winner.first', { node: one, rival: other }),
        button: t('learn.winner.twoBlocks'),
        async act() {
          const [near, far] = [liveNode(one), liveNode(other)];
          await arrange(cutOff(other));
          pair = [await rivalAt(near), await rivalAt(far)];
          await arrange(heal());
        },
        hasHappened: () => true,
      },
      {
        text: () => t('learn.winner.stays'),
        facts: () => [rivals(pair[0].hash, pair[1].hash), tied(pair[0].hash, pair[1].hash)],
        guess: {
          question: t('learn.winner.question'),
          answers: [
            t('learn.winner.answer1', { node: one }),
            t('learn.winner.answer1', { node: other }),
            t('learn.winner.answer2'),
          ],
          right: 2,
        },
        button: t('learn.winner.look'),
        act: () => mineLike({ mode: 'always', seconds: 3 }),
        hasHappened: () => true,
      },
      watchedStep({ text: () => t('learn.winner.stays'), waiting: () => t('learn.winner.waiting') }, async (ended) => {
        await waitUntil(() => isMinedEverywhere(...pair.map(({ id }) => id)), ended);
        await stopMining(ended);
        const node = liveNode();
        now = await Promise.all(pair.map(async (rival) => ({ rival, ...(await minedBlockOf(node, rival.id)) })));
        nextMiner = (await request(node.url, 'GET /blocks/:id', { params: { id: String(pair[0].height + 1) } })).miner;
      }),
    ],
    facts: () => now.map(({ rival, hash }) => mined(rival.id, { hash })),
    explain: () => {
      const stayed = now.find(({ rival, hash }) => rival.hash === hash);
      const lost = now.find(({ rival, hash }) => rival.hash !== hash);
      if (stayed === undefined || lost === undefined) {
        return [t('learn.winner.replaced'), t('learn.exception')];
      }
      return [
        t('learn.winner.won', { miner: nextMiner, node: stayed.rival.nodeId }),
        t('learn.winner.lost', { node: lost.rival.nodeId, text: lost.rival.text, height: lost.height }),
        t('learn.exception'),
        t('learn.winner.rule'),
      ];
    },
  };
}
