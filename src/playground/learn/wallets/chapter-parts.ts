// What the chapters of "Wallets" have in common.
import { t } from '../../../page/model/format.js';
import type { Chapter, Guess, Play } from '../chapter.js';
import { liveNodes, type LiveNode } from '../world.js';

type ChapterName = 'keys' | 'bytes' | 'cut' | 'forge' | 'hide';
type GuessName = 'keys.steal' | 'keys.lose' | 'bytes.check' | 'cut.ask' | 'forge.mine' | 'forge.send' | 'hide.spend';

/** @param source the address of the true story's source. */
export function chapterOf(name: ChapterName, source: string, play: () => Play): Chapter {
  return {
    intro: () => t(`light.${name}.intro`),
    mining: 'off',
    story: { text: () => t(`light.${name}.story`), source },
    play,
  };
}

export function guessOf(name: GuessName): Guess {
  return { question: t(`light.${name}.ask`), answers: [t(`light.${name}.right`), t(`light.${name}.wrong`)], right: 0 };
}

/** @throws Error if the network has only one node. */
export function twoNodes(): readonly [LiveNode, LiveNode] {
  const [first, second] = liveNodes();
  if (first === undefined || second === undefined) throw new Error(t('light.needsNodes'));
  return [first, second];
}
