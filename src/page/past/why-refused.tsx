import type { JSX } from 'preact';
import type { Block } from '../../consensus/block.js';
import { t } from '../model/format.js';
import { finalBlock, home, nodeTips } from '../model/network.js';
import type { Past } from './load-past.js';
import { workBehind } from './rewrite.js';

/**
 * Explains why no node would switch to the rewritten branch although it is valid: the nodes' chain has at least as much
 * work.
 */
export function WhyRefused({ past, blocks }: { readonly past: Past; readonly blocks: readonly Block[] }): JSX.Element {
  const { rules, firstHeight } = past;
  const mine = workBehind(rules, blocks);
  const tip = home.value?.tip?.height ?? firstHeight;
  const theirBlocks = tip - firstHeight + 1;
  // Assume that each block after the last loaded block has the same work as that block.
  const each = rules.workOf(blocks.at(-1)!.header.bits);
  const theirs = mine + BigInt(Math.max(0, theirBlocks - blocks.length)) * each;
  const who = nodeTips.value.map(({ nodeId }) => nodeId);
  const maxWork = Number(theirs > mine ? theirs : mine);
  const isFinal = firstHeight <= (finalBlock.value?.height ?? -1);
  return (
    <div class="why">
      <p>
        <b>{t('past.refused', { who })}</b>
      </p>
      <WorkBar name={t('past.yours')} work={mine} maxWork={maxWork} blocks={blocks.length} />
      <WorkBar name={t('past.theirs')} work={theirs} maxWork={maxWork} blocks={theirBlocks} />
      <p>{t(isFinal ? 'past.final' : theirs > mine ? 'past.behind' : 'past.tie', { height: firstHeight })}</p>
    </div>
  );
}

function WorkBar({
  name,
  work,
  maxWork,
  blocks,
}: {
  name: string;
  work: bigint;
  maxWork: number;
  blocks: number;
}): JSX.Element {
  return (
    <p class="work">
      <span>{name}</span>
      <span class="track" aria-hidden="true">
        <span class="bar" style={{ display: 'block', width: `${(100 * Number(work)) / maxWork}%` }} />
      </span>
      <span>{t('past.work', { n: blocks, hashes: Number(work) })}</span>
    </p>
  );
}
