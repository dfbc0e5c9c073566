import { duration, t } from '../../../page/model/format.js';
import { cutOff, heal, steady } from '../../lab/page/calls.js';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { mineLike } from '../set-up.js';
import {
  blockOf,
  branchOf,
  heightOf,
  isMinedEverywhere,
  isTie,
  type LiveNode,
  liveNodes,
  namesOf,
  postTo,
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
  /** Number of blocks that this side mined during the cut. */
  length: number;
  /** Height of the entry's block during the cut. */
  before: number;
  /** Height of the entry's block after the repair. */
  after: number;
}

function sideOf(node: LiveNode, text: string): Side {
  return { node, text, entryId: '', length: 0, before: 0, after: 0 };
}

function play(): Play {
  const nodes = liveNodes();
  const [near, far] = [nodes.at(0), nodes.at(-1)];
  if (near === undefined || far === undefined) throw new Error(t('learn.disagree'));
  const ours = sideOf(near, t('learn.cut.example1'));
  const theirs = sideOf(far, t('learn.cut.example2'));
  const sides = [ours, theirs];
  let forkHeight = 0;
  let cutMs = 0;
  let healedMs = 0;
  let wasTie = false;
  return {
    steps: [
      {
        text: () => t('learn.cut.first', { node: far.nodeId }),
        button: t('learn.cut.cut'),
        async act() {
          forkHeight = heightOf(near);
          await arrange(cutOff(far.nodeId));
          cutMs = performance.now();
          for (const side of sides) side.entryId = await postTo(side.node, side.text);
          // Split the hash rate almost evenly, so that both sides find blocks soon.
          await arrange(steady(2, { [far.nodeId]: 45 }));
        },
        async hasHappened() {
          for (const side of sides) {
            const block = await blockOf(side.node, side.entryId);
            if (block === undefined || heightOf(side.node) < forkHeight + BLOCKS) return false;
            side.before = block.height;
          }
          return true;
        },
        waiting: () => t('learn.cut.apart'),
      },
      {
        text: () => t('learn.cut.second'),
        guess: {
          question: t('learn.cut.question'),
          answers: [t('learn.cut.answer1'), t('learn.cut.answer2'), t('learn.cut.answer3')],
          right: 1,
        },
        button: t('learn.cut.repair'),
        async act() {
          // A block found between counting and healing would be missing from the explanation.
          await mineLike('off');
          const branches = await Promise.all([branchOf(near), branchOf(far)]);
          ours.length = branches[0].height - forkHeight;
          theirs.length = branches[1].height - forkHeight;
          wasTie = isTie(branches);
          await arrange(heal());
          healedMs = performance.now();
          await mineLike({ mode: 'entries', seconds: 3 });
        },
        async hasHappened() {
          if (!(await isMinedEverywhere(ours.entryId, theirs.entryId))) return false;
          const [node] = liveNodes();
          for (const side of sides) {
            const block = node && (await blockOf(node, side.entryId));
            if (block === undefined) return false;
            side.after = block.height;
          }
          return true;
        },
        waiting: () => t('learn.cut.comparing'),
      },
    ],
    explain: () => {
      const moved = sides.find(({ before, after }) => after !== before);
      const [first, second] = theirs.after < ours.after ? [theirs, ours] : [ours, theirs];
      return [
        t('learn.cut.found', {
          time: duration(healedMs - cutMs),
          rest: namesOf(nodes.slice(0, -1)),
          ours: ours.length,
          alone: far.nodeId,
          theirs: theirs.length,
        }),
        t(wasTie ? 'learn.cut.tie' : 'learn.cut.together'),
        moved === undefined
          ? t('learn.cut.bothIn')
          : t('learn.cut.moved', { text: moved.text, before: moved.before, after: moved.after }),
        t('learn.exception'),
        t('learn.cut.order', { first: first.text, second: second.text }),
      ];
    },
  };
}
