import { duration, t } from '../../../page/model/format.js';
import { steady } from '../../lab/page/calls.js';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { mined, notMined } from '../facts.js';
import { stopMining } from '../set-up.js';
import { Split } from '../split.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import {
  blockOf,
  heightOf,
  isMinedEverywhere,
  liveNodes,
  minedBlockOf,
  namesOf,
  postTo,
  type LiveNode,
} from '../world.js';

/** Number of blocks that each side mines before the link is repaired. */
const BLOCKS = 2;

export const cut: Chapter = {
  mining: 'off',
  storySource: 'https://github.com/bitcoin/bips/blob/master/bip-0050.mediawiki',
  play,
};

/**
 * One side of the network partition, and the entry that is posted on that side. The chapter's steps fill in the fields
 * after `text` as they run.
 */
interface Side {
  readonly node: LiveNode;
  readonly text: string;
  entryId: string;
  /** Height of the entry's block during the cut. */
  before: number;
  /** Height of the entry's block after the repair. */
  after: number;
}

function sideOf(node: LiveNode, text: string): Side {
  return { node, text, entryId: '', before: 0, after: 0 };
}

function play(): Play {
  const nodes = liveNodes();
  const [near, far] = [nodes.at(0), nodes.at(-1)];
  if (near === undefined || far === undefined) throw new Error(t('learn.disagree'));
  const ours = sideOf(near, t('learn.cut.example1'));
  const theirs = sideOf(far, t('learn.cut.example2'));
  const sides = [ours, theirs];
  const split = new Split(far);
  let cutMs = 0;
  let healedMs = 0;
  return {
    steps: [
      {
        text: () => t('learn.cut.first', { node: far.nodeId }),
        button: t('learn.cut.cut'),
        async act() {
          await split.cut();
          cutMs = performance.now();
          for (const side of sides) side.entryId = await postTo(side.node, side.text);
          // Split the hash rate almost evenly, so that both sides find blocks soon.
          await arrange(steady(2, { [far.nodeId]: 45 }));
        },
        async hasHappened() {
          for (const side of sides) {
            const block = await blockOf(side.node, side.entryId);
            if (block === undefined || heightOf(side.node) < split.forkHeight.peek() + BLOCKS) return false;
            side.before = block.height;
          }
          return true;
        },
        waiting: () => t('learn.cut.apart'),
      },
      {
        text: () => t('learn.cut.second'),
        facts: () => [notMined(ours.entryId, [far]), notMined(theirs.entryId, [near])],
        guess: {
          question: t('learn.cut.question'),
          answers: [t('learn.cut.answer1'), t('learn.cut.answer2'), t('learn.cut.answer3')],
          right: 1,
        },
        button: t('learn.cut.repair'),
        async act() {
          await split.repair(3);
          healedMs = performance.now();
        },
        hasHappened: () => true,
      },
      watchedStep({ text: () => t('learn.cut.second'), waiting: () => t('learn.cut.comparing') }, async (ended) => {
        await waitUntil(() => isMinedEverywhere(ours.entryId, theirs.entryId), ended);
        await stopMining(ended);
        for (const side of sides) side.after = (await minedBlockOf(near, side.entryId)).height;
      }),
    ],
    facts: () => [
      ...split.facts(theirs.after === theirs.before ? 'alone' : 'rest'),
      ...sides.map(({ entryId, after }) => mined(entryId, { height: after })),
    ],
    explain: () => {
      const moved = sides.find(({ before, after }) => after !== before);
      const [first, second] = theirs.after < ours.after ? [theirs, ours] : [ours, theirs];
      return [
        t('learn.cut.found', {
          time: duration(healedMs - cutMs),
          rest: namesOf(nodes.slice(0, -1)),
          ours: split.lengths.rest,
          alone: far.nodeId,
          theirs: split.lengths.alone,
        }),
        t(split.wasTie ? 'learn.cut.tie' : 'learn.cut.together'),
        moved === undefined
          ? t('learn.cut.bothIn')
          : t('learn.cut.moved', { text: moved.text, before: moved.before, after: moved.after }),
        t('learn.exception'),
        t('learn.cut.order', { first: first.text, second: second.text }),
      ];
    },
  };
}
