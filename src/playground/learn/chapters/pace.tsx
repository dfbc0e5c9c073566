import { signal } from '@preact/signals';
import { t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { newChain, setMining, steady } from '../../lab/page/calls.js';
import { miningSettings } from '../../lab/page/lab.js';
import { PacePanel, type PaceMark } from '../../../page/panels/pace-panel.jsx';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { fastPeriod, type Period } from '../fast-period.js';
import { stopMining } from '../set-up.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import { agree, branchOf, heightOf, liveNode, liveNodes } from '../world.js';

/** Retarget interval in blocks. It is small enough for a class to see two adjustments in a minute. */
const INTERVAL = 8;
const SPACING = 2;
/** Far more than a run needs, so that the blocks from the doubling are among them. */
const MAX_BLOCKS = 500;

export const pace: Chapter = {
  mining: 'off',
  needsNewChain: true,
  storySource:
    'https://www.coindesk.com/markets/2021/07/03/bitcoin-mining-difficulty-records-largest-drop-in-history-price-jumps',
  play,
};

function play(): Play {
  const nodeCount = liveNodes().length;
  const oldNetwork = home.peek()?.status?.network;
  let period: Period | undefined;
  const doubled = signal<PaceMark | undefined>(undefined);
  const readPeriod = async (): Promise<Period | undefined> =>
    fastPeriod(
      await request(homeUrl(), 'GET /chain/pace', { query: { blocks: MAX_BLOCKS } }),
      doubled.peek()!.afterHeight,
    );
  const height = (): number => Math.max(0, ...liveNodes().map(heightOf));
  return {
    steps: [
      {
        text: () => t('learn.pace.rule', { seconds: SPACING, blocks: INTERVAL }),
        button: t('learn.pace.newChain'),
        act: () =>
          arrange(
            newChain({
              retargetInterval: INTERVAL,
              targetSpacingSeconds: SPACING,
              coins: false,
              forLesson: true,
              lessonName: 'blocks',
            }),
          ),
        waiting: () => t('learn.pace.starting'),
        hasHappened: () =>
          home.peek()?.status?.network !== oldNetwork && liveNodes().length === nodeCount && agree() && height() === 0,
      },
      {
        text: () => t('learn.pace.dots'),
        button: t('learn.pace.mine'),
        act: () => arrange(steady(SPACING)),
        hasHappened: () => height() >= INTERVAL,
        waiting: () => t('learn.pace.progress', { n: height(), blocks: INTERVAL }),
      },
      {
        text: () => t('learn.pace.join'),
        guess: {
          question: t('learn.pace.question'),
          answers: [t('learn.pace.answer1'), t('learn.pace.answer2'), t('learn.pace.answer3')],
          right: 1,
        },
        button: t('learn.pace.double'),
        hasHappened: () => true,
      },
      watchedStep({ text: () => t('learn.pace.join'), waiting: () => t('learn.pace.joining') }, async (ended) => {
        // An adjustment measures from a period's first block on, so that block may be there already.
        await waitUntil(async () => ((await readHeight()) + 1) % INTERVAL <= 1, ended);
        // The nodes have equal shares.
        const [mining] = miningSettings.peek().values();
        await arrange(setMining({ hashRate: 2 * (mining?.hashRate ?? 1), nodes: 'all' }));
        doubled.value = { afterHeight: await readHeight(), label: t('learn.pace.doubled') };
      }),
      watchedStep({ text: () => t('learn.pace.join'), waiting: () => t('learn.pace.waiting') }, async (ended) => {
        await waitUntil(async () => (period = await readPeriod()) !== undefined, ended);
        // Further blocks would push the mark out of the chart while the reader studies it.
        await stopMining(ended);
      }),
    ],
    facts: () => [async () => (await readPeriod())?.after === period?.after],
    explain: () => [
      t('learn.pace.faster', { seconds: SPACING }),
      t('learn.pace.harder', { blocks: INTERVAL, ...period }),
      t('learn.pace.nobody'),
    ],
    subject: () => <PacePanel mark={doubled.value} />,
  };
}

async function readHeight(): Promise<number> {
  return (await branchOf(liveNode())).height;
}
