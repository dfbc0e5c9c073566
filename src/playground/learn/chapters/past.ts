import { signal } from '@preact/signals';
import type { Cheat } from '../../../client/answers.js';
import { t } from '../../../page/model/format.js';
import { excerpt } from '../../../page/model/printable.js';
import { branchAt, type Branch } from '../../../page/past/branch.js';
import { publish, sendBlock } from '../../cheats/page/send-block.jsx';
import { outcomeText } from '../../cheats/rules.js';
import type { Chapter, Play } from '../chapter.js';
import { showPicture } from '../chapter-runner.js';
import { followed, mined } from '../facts.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import { agree, blockOf, heightOf, liveNode, mineAt, postTo } from '../world.js';

/** Number of blocks to mine, including the block that contains the text. */
const BLOCKS = 3;
/** The nodes mine only this many blocks while the reader edits, so that a slow reader can still overtake them. */
const MAX_LEAD = 3;
const BLOCK_MS = 3_000;

export const past: Chapter = {
  mining: 'off',
  storySource:
    'https://www.cryptoglobe.com/latest/2019/05/cz-binance-has-decided-not-to-pursue-the-re-org-approach-to-recovering-stolen-btc/',
  play,
};

function play(): Play {
  const example = t('learn.past.example');
  const first = liveNode();
  let id = '';
  /** The height of the original entry's block, before and after the reader's branch wins. */
  let height = 0;
  let laterHeight = 0;
  let lead = 0;
  let lastBlockMs = 0;
  let sent: Cheat | undefined;
  const isEditing = signal(false);
  const place = (): string => `${height}/${id}`;

  /** Returns the reader's branch, which they may have edited again, after making it valid. */
  const validBranch = async (ended: AbortSignal): Promise<Branch> => {
    const branch = branchAt(place());
    ended.addEventListener('abort', () => branch?.stop());
    await branch?.repair();
    if (branch === undefined || !isRewritten(branch)) throw new Error(t('learn.past.waiting'));
    return branch;
  };
  const mineUntil = async (goal: (branch: Branch) => boolean, ended: AbortSignal): Promise<void> => {
    const isBlockDue = (): boolean => lead < MAX_LEAD && Date.now() - lastBlockMs >= BLOCK_MS;
    for (;;) {
      await waitUntil(() => {
        const branch = branchAt(place());
        return branch !== undefined && (isBlockDue() || goal(branch));
      }, ended);
      if (!isBlockDue()) return;
      await mineAt(first);
      lead += 1;
      lastBlockMs = Date.now();
    }
  };
  /** The hash of the block with the reader's text, once it is published. */
  let rewritten = '';
  let summary: readonly string[] = [];

  return {
    steps: [
      {
        text: () => t('learn.past.first', { text: example }),
        button: t('learn.past.write'),
        async act() {
          id = await postTo(first, example);
          await mineAt(first, BLOCKS);
        },
        async hasHappened() {
          height = (await blockOf(first, id))?.height ?? 0;
          return height > 0 && heightOf(first) >= height + BLOCKS - 1 && agree();
        },
        waiting: () => t('learn.past.onTheirWay'),
      },
      {
        text: () => t('learn.past.change'),
        guess: {
          question: t('learn.past.question'),
          answers: [t('learn.past.answer1'), t('learn.past.answer2'), t('learn.past.answer3')],
          right: 2,
        },
        button: t('learn.past.open'),
        act() {
          lastBlockMs = Date.now();
          isEditing.value = true;
          showPicture();
          return Promise.resolve();
        },
        hasHappened: () => true,
      },
      watchedStep({ text: () => t('learn.past.change'), waiting: () => t('learn.past.waiting') }, (ended) =>
        mineUntil((branch) => branch.isChanged.value, ended),
      ),
      watchedStep(
        {
          text: () => t(branchAt(place())?.isChanged.value === true ? 'learn.past.mineAgain' : 'learn.past.waiting'),
          answersGuess: false,
        },
        (ended) => mineUntil((branch) => lead > 0 && isRewritten(branch), ended),
      ),
      {
        text: () => t('learn.past.tell'),
        guess: {
          question: t('learn.past.switch'),
          answers: [t('learn.past.switchYes'), t('learn.past.switchNo')],
          right: 1,
        },
        button: t('learn.past.send'),
        // Sending also lifts any ban that the reader has earned by sending the block before it was mined.
        async act(ended) {
          sent = await sendBlock(await validBranch(ended));
        },
        hasHappened: () => true,
      },
      {
        text: () => `${outcomesOf(sent)} ${t('learn.past.stayed')}`,
        facts: () => [mined(id, { height })],
        guess: {
          question: t('learn.past.overtake'),
          answers: [t('learn.past.overtakeYes'), t('learn.past.overtakeNo')],
          right: 0,
        },
        button: t('learn.past.publish'),
        async act(ended) {
          const branch = await validBranch(ended);
          if (!(await publish(branch))) throw new Error(branch.obstacle.value ?? t('past.notAdopted'));
          rewritten = branch.edited.hash;
          summary = [
            t('learn.past.broken', { text: excerpt(branch.text.value, 60), height, broken: branch.past.blocks.length }),
            outcomesOf(sent),
            t('learn.past.overtook', { n: branch.blocks.value.length, tries: branch.hashes.value }),
          ];
        },
        hasHappened: async () => (await blockOf(first, id))?.height !== height && agree(),
        waiting: () => t('learn.past.onTheirWay'),
      },
      {
        // This also empties the mempool for the next chapter.
        text: () => t('learn.past.won'),
        facts: () => [followed(rewritten)],
        button: t('learn.past.next'),
        act: () => mineAt(first),
        async hasHappened() {
          laterHeight = (await blockOf(first, id))?.height ?? 0;
          return laterHeight > 0 && heightOf(first) >= laterHeight && agree();
        },
        waiting: () => t('learn.past.onTheirWay'),
      },
    ],
    facts: () => [followed(rewritten), mined(id, { height: laterHeight })],
    explain: () => [...summary, t('past.minedAgain', { text: example, height: laterHeight })],
    place: () => (isEditing.value ? { name: 'past', id: place() } : undefined),
  };
}

function isRewritten({ isChanged, isValid, isBusy }: Branch): boolean {
  return isChanged.value && isValid.value && !isBusy.value;
}

function outcomesOf(cheat: Cheat | undefined): string {
  if (cheat === undefined) return '';
  const outcomes = cheat.verdicts.map((verdict) => `${verdict.nodeId} ${outcomeText(verdict)}.`);
  return [t('learn.past.sent', { node: cheat.nodeId }), ...outcomes].join(' ');
}
