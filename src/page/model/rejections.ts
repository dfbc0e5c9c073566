import { computed, signal } from '@preact/signals';
import type { TextName } from '../../common/text/texts.js';
import type { Rejection } from './tree-block.js';
import { announce } from './announce.js';
import { t } from './format.js';
import { showNews } from './news.js';
import { nodes } from './node-states.js';
import { plug } from './plug.js';
import { excerpt } from './printable.js';

const NEWS_MS = 30_000;
const MAX_NAME_CHARS = 24;

/** The newest rejected block on each parent. Repeated cheats would otherwise fill the tree with rows. */
export const rejections = computed((): Rejection[] => {
  const byParent = new Map<string, Rejection>();
  for (const [url, nodeId] of JSON.parse(liveNodes.value) as [string, string][]) {
    const newest = new Map(plug.value.verdicts?.value.get(url)?.map((verdict) => [verdict.previousHash, verdict]));
    for (const { hash, previousHash: parent, height, sender, code } of newest.values()) {
      const known = byParent.get(parent);
      if (known?.hash === hash) byParent.set(parent, { ...known, nodeIds: [...known.nodeIds, nodeId] });
      else if (known === undefined || hash === featuredHash.value) {
        byParent.set(parent, { hash, parent, height, sender, code, rule: ruleOf(code), nodeIds: [nodeId] });
      }
    }
  }
  return [...byParent.values()];
});

/** Serialised, so that other changes of a node's state do not cause a new layout of the tree. */
const liveNodes = computed(() =>
  JSON.stringify(nodes.value.filter(({ link }) => link === 'live').map(({ url, nodeId }) => [url, nodeId])),
);

const featuredHash = signal('');
/** The rejected block that the news line describes. */
export const featuredRejection = computed(() => rejections.value.find(({ hash }) => hash === featuredHash.value));

export function showRejection(hash: string): void {
  featuredHash.value = hash;
  showNews('rejection', NEWS_MS);
  if (featuredRejection.value !== undefined) announce(describeRejection(featuredRejection.value));
}

export function describeRejection({ nodeIds, height, sender, rule }: Rejection): string {
  return t('tree.refusal', { who: nodeIds.toSorted(), height, sender: excerpt(sender, MAX_NAME_CHARS), rule });
}

/** A newer node may send a code that this version has no text for. */
function ruleOf(code: string): string {
  const name = code === 'too-little-chainwork' ? 'cheat.farBehind' : `past.rule.${code}`;
  const text = t(name as TextName);
  return text === name ? excerpt(code, MAX_NAME_CHARS) : text;
}
