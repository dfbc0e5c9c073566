import { t } from '../../../page/model/format.js';
import { blocks } from '../../../page/model/network.js';
import { cutOff, heal } from '../../lab/page/calls.js';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { mineLike } from '../set-up.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import { isMinedEverywhere, liveNode, liveNodes, mineAt, minedBlockOf, postTo, type LiveNode } from '../world.js';

export const winner: Chapter = {
  mining: 'off',
  storySource: 'https://en.bitcoin.it/wiki/Value_overflow_incident',
  play,
};

interface Rival {
  readonly nodeId: string;
  readonly text: string;
  readonly id: string;
  readonly hash: string;
}

function play(): Play {
  const [first, ...others] = liveNodes();
  const last = others.at(-1);
  const [one, other] = [first?.nodeId ?? '', last?.nodeId ?? ''];
  let rivals: readonly Rival[] = [];
  let now: readonly { readonly rival: Rival; readonly height: number; readonly hash: string }[] = [];
  const rivalAt = async (node: LiveNode): Promise<Rival> => {
    const { nodeId } = node;
    const text = t('learn.winner.example', { node: nodeId });
    const id = await postTo(node, text);
    await mineAt(node);
    return { nodeId, text, id, ...(await minedBlockOf(node, id)) };
  };
  return {
    steps: [
      {
        text: () => t('learn.winner.first', { node: one, rival: other }),
        button: t('learn.winner.twoBlocks'),
        async act() {
          const [near, far] = [liveNode(one), liveNode(other)];
          await arrange(cutOff(other));
          rivals = [await rivalAt(near), await rivalAt(far)];
          await arrange(heal());
        },
        hasHappened: () => rivals.every(({ hash }) => (blocks.get(hash)?.receivedMs.size ?? 0) > 0),
      },
      {
        text: () => t('learn.winner.stays'),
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
        await waitUntil(() => isMinedEverywhere(...rivals.map(({ id }) => id)), ended);
        now = await Promise.all(
          rivals.map(async (rival) => ({ rival, ...(await minedBlockOf(liveNode(), rival.id)) })),
        );
        await mineLike('off');
      }),
    ],
    explain: () => {
      const stayed = now.find(({ rival, hash }) => rival.hash === hash);
      const lost = now.find(({ rival, hash }) => rival.hash !== hash);
      if (stayed === undefined || lost === undefined) {
        return [t('learn.winner.replaced'), t('learn.exception')];
      }
      const { rival } = stayed;
      const next = blocks.all().filter(({ parent }) => parent === rival.hash);
      return [
        t('learn.winner.won', { miners: next.map(({ miner }) => miner), node: rival.nodeId }),
        t('learn.winner.lost', { node: lost.rival.nodeId, text: lost.rival.text, height: lost.height }),
        t('learn.exception'),
        t('learn.winner.rule'),
      ];
    },
  };
}
