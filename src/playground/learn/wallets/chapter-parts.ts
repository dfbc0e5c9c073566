// What the chapters of "Wallets" have in common.
import { t } from '../../../page/model/format.js';
import type { Guess } from '../chapter.js';
import { liveNodes, type LiveNode } from '../world.js';

type GuessName = 'keys.steal' | 'keys.lose' | 'bytes.check' | 'cut.ask' | 'forge.mine' | 'forge.send' | 'hide.spend';

export function guessOf(name: GuessName): Guess {
  return { question: t(`light.${name}.ask`), answers: [t(`light.${name}.right`), t(`light.${name}.wrong`)], right: 0 };
}

/** @throws Error if the network has only one node. */
export function twoNodes(): readonly [LiveNode, LiveNode] {
  const [first, second] = liveNodes();
  if (first === undefined || second === undefined) throw new Error(t('light.needsNodes'));
  return [first, second];
}
