import { clockTime, duration, t } from '../../../page/model/format.js';
import type { KnownBlock } from '../../../page/model/block-store.js';
import { blocks } from '../../../page/model/network.js';
import type { Chapter, Play } from '../chapter.js';
import { rivals, tied } from '../facts.js';
import { mineLike } from '../set-up.js';
import { slowDown } from '../slow-down.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import { heightOf, liveNode, liveNodes } from '../world.js';

/** The block interval is about as long as the links' delay, so two competing blocks soon appear. */
const SECONDS = 2;

export const fork: Chapter = {
  mining: 'off',
  storySource: 'https://en.bitcoin.it/wiki/July_2015_Forks',
  play,
};

function play(): Play {
  const far = liveNodes().at(-1)?.nodeId ?? '';
  let from = 0;
  let pair: readonly [KnownBlock, KnownBlock] | undefined;
  let isUndecided = false;
  return {
    steps: [
      {
        text: () => t('learn.fork.watch', { node: far }),
        guess: {
          question: t('learn.fork.question'),
          answers: [t('learn.fork.answer1'), t('learn.fork.answer2'), t('learn.fork.answer3')],
          right: 1,
        },
        button: t('learn.fork.mine'),
        async act() {
          from = Math.max(...liveNodes().map(heightOf));
          await slowDown(liveNode(far).nodeId, 'fork');
          await mineLike({ mode: 'always', seconds: SECONDS });
        },
        hasHappened: () => true,
      },
      watchedStep(
        { text: () => t('learn.fork.watch', { node: far }), waiting: () => t('learn.fork.waiting') },
        async (ended) => {
          await waitUntil(() => twins(from) !== undefined, ended);
          pair = twins(from);
          await mineLike('off');
          isUndecided = await tied(pair![0].hash, pair![1].hash)();
        },
      ),
    ],
    facts: () => [rivals(pair![0].hash, pair![1].hash)],
    explain: () => {
      const [one, other] = pair!;
      const [oneMs, otherMs] = [one, other].map(firstMs) as [number, number];
      return [
        t('learn.fork.twins', {
          miner: one.miner,
          height: one.height,
          clock: clockTime(oneMs),
          rival: other.miner,
          time: duration(otherMs - oneMs),
        }),
        ...(isUndecided ? [t('learn.fork.bothValid'), t('learn.fork.which')] : [t('learn.fork.decided')]),
      ];
    },
  };
}

function firstMs({ receivedMs }: KnownBlock): number {
  return Math.min(...receivedMs.values());
}

/**
 * Finds two competing blocks at the same height, which must be greater than `above`. The block that was received first
 * is returned first.
 */
function twins(above: number): readonly [KnownBlock, KnownBlock] | undefined {
  const byHeight = Map.groupBy(
    blocks.all().filter(({ height, run }) => height > above && run === undefined),
    ({ height }) => height,
  );
  const pair = [...byHeight.values()].find((same) => same.length > 1);
  const [one, other] = pair?.toSorted((a, b) => firstMs(a) - firstMs(b)) ?? [];
  return one === undefined || other === undefined ? undefined : [one, other];
}
