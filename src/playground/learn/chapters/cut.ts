import { signal } from '@preact/signals';
import { duration, t } from '../../../page/model/format.js';
import { cutOff, heal, steady } from '../../lab/page/lab.js';
import { arrange } from '../arrange.js';
import type { Chapter, Play } from '../chapter.js';
import { mineLike } from '../set-up.js';
import { blockOf, heightOf, isMinedEverywhere, liveNodes, namesOf, postTo } from '../world.js';

/** Number of blocks that each side mines before the link is repaired. */
const BLOCKS = 2;

export const cut: Chapter = {
  title: t('learn.cut.title'),
  intro: t('learn.cut.intro'),
  mining: 'off',
  story: {
    text: t('learn.cut.story'),
    source: 'https://github.com/bitcoin/bips/blob/master/bip-0050.mediawiki',
  },
  play,
};

interface Side {
  readonly nodeId: string;
  readonly text: string;
  readonly id: string;
  readonly before: number;
  readonly after: number;
}

function play(): Play {
  const everybody = liveNodes();
  const alone = everybody.at(-1)?.nodeId ?? '';
  const rest = everybody.filter(({ nodeId }) => nodeId !== alone);
  const sides = signal<readonly Omit<Side, 'after' | 'before'>[]>([]);
  const lengths = new Map<string, number>();
  let told: readonly Side[] = [];
  let forkHeight = 0;
  let cutMs = 0;
  let healedMs = 0;
  const nodeOf = (nodeId: string): (typeof everybody)[number] => liveNodes().find((node) => node.nodeId === nodeId)!;
  const post = async (nodeId: string, text: string): Promise<{ nodeId: string; text: string; id: string }> => {
    return { nodeId, text, id: await postTo(nodeOf(nodeId), text) };
  };
  const before = new Map<string, number>();
  return {
    steps: [
      {
        text: () => t('learn.cut.first', { node: alone }),
        button: t('learn.cut.cut'),
        async act() {
          forkHeight = heightOf(liveNodes()[0]!);
          await arrange(cutOff(alone));
          cutMs = performance.now();
          sides.value = [
            await post(rest[0]!.nodeId, t('learn.cut.example1')),
            await post(alone, t('learn.cut.example2')),
          ];
          // Split the hash rate almost evenly, so that both sides find blocks soon.
          await arrange(steady(2, { [alone]: 45 }));
        },
        async hasHappened() {
          const found = await Promise.all(sides.peek().map(({ nodeId, id }) => blockOf(nodeOf(nodeId), id)));
          const isLong = sides.peek().every(({ nodeId }) => heightOf(nodeOf(nodeId)) >= forkHeight + BLOCKS);
          for (const [i, { id }] of sides.peek().entries()) before.set(id, found[i]?.height ?? 0);
          return isLong && found.every((block) => block !== undefined);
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
          for (const { nodeId } of sides.peek()) lengths.set(nodeId, heightOf(nodeOf(nodeId)) - forkHeight);
          await arrange(heal());
          healedMs = performance.now();
          await mineLike({ mode: 'entries', seconds: 3 });
        },
        async hasHappened() {
          const ids = sides.peek().map(({ id }) => id);
          if (!(await isMinedEverywhere(...ids))) return false;
          const node = liveNodes()[0]!;
          told = await Promise.all(
            sides.peek().map(async (side) => {
              const after = (await blockOf(node, side.id))!.height;
              return { ...side, before: before.get(side.id)!, after };
            }),
          );
          return true;
        },
        waiting: () => t('learn.cut.comparing'),
      },
    ],
    explain: () => {
      const moved = told.filter((side) => side.after !== side.before);
      const [first, second] = told.toSorted((a, b) => a.after - b.after);
      const [ours, theirs] = [rest[0]!.nodeId, alone].map((nodeId) => lengths.get(nodeId)!);
      return [
        t('learn.cut.found', {
          time: duration(healedMs - cutMs),
          rest: namesOf(rest),
          ours: ours!,
          alone,
          theirs: theirs!,
        }),
        t('learn.cut.together'),
        moved.length === 0
          ? t('learn.cut.bothIn')
          : t('learn.cut.moved', { text: moved[0]!.text, before: moved[0]!.before, after: moved[0]!.after }),
        t('learn.cut.order', { first: first!.text, second: second!.text }),
      ];
    },
  };
}
