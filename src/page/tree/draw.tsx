import type { JSX } from 'preact';
import { guestNumber } from '../../common/chain-words/guest-label.js';
import { minerName } from '../model/miner-name.js';
import { contentsText } from '../../common/chain-words/contents-text.js';
import { totalOf } from '../../common/chain-words/contents.js';
import { t } from '../model/format.js';
import { badgeOf } from '../model/letters.js';
import { finalBlock } from '../model/network.js';
import { breachText } from '../model/own-rules.js';
import { excerpt } from '../model/printable.js';
import { describeRejection } from '../model/rejections.js';
import { nodeColour } from '../ui/node-badge.jsx';
import { form, grid, isNarrow } from './camera.js';
import { CardFace, describeCard, rows } from './card.jsx';
import { rewardOfBlock } from './card-texts.js';
import { centre, halfWidth, translate } from './places.js';
import type { BlockBox, Box, Edge, GhostBox, TreeBlock } from '../model/tree-block.js';

/** The level of detail of a block, which decreases as more blocks are visible. */
export type Detail = 'full' | 'some' | 'bare';

const CAPSULE_HEIGHT = 34;
/** Number of node letters that fit in a block. */
const MAX_LETTERS = 4;
/** Number of characters of a name that fit in a block. */
const MAX_NAME_CHARS = 7;

/** Draws an arrow from a child to its parent. Between cards, it joins the previous hash to the hash that it repeats. */
export function EdgeLine({ edge: { child, parent } }: { readonly edge: Edge }): JSX.Element {
  const [start, end] = [centre(child).x - halfWidth(child), centre(parent).x + halfWidth(parent) + 2];
  const from = centre(child).y + (isCard(child) ? rows.value.previous : 0);
  const to = centre(parent).y + (isCard(parent) ? rows.value.hash : 0);
  // The line ends straight, so that the arrowhead points at the row.
  const [turn, bend] = [end + 7, Math.max(7, (start - end - 7) * 0.6)];
  const path = `M${start} ${from}C${start - bend} ${from} ${turn + bend} ${to} ${turn} ${to}L${end} ${to}`;
  const state = child.kind === 'ghost' ? 'ghost' : child.state;
  return <path class={`edge ${state}`} d={path} marker-end="url(#to-parent)" />;
}

const isCard = (box: Box): boolean => box.kind === 'block' && form.value === 'cards';

function describe(box: Box): string {
  if (box.kind === 'capsule') return t('tree.folded', { n: box.count, from: box.from, to: box.to });
  if (box.kind === 'ghost') return t('tree.searchingFor', { who: box.nodeIds, height: box.height });
  const { block, state, chips } = box;
  if (block.rejection !== undefined) return describeRejection(block.rejection);
  const miner = excerpt(minerName(block.miner), 24);
  const name = block.height === 0 ? 'tree.first' : miner === '' ? 'tree.unknownMiner' : 'tree.minedBy';
  const facts = [t(name, { height: block.height, miner, contents: spokenContents(block) })];
  if (state !== 'active') facts.push(t(`tree.${state}`));
  else if (finalBlock.value && block.height <= finalBlock.value.height) facts.push(t('tree.final'));
  const breach = breachText(block.hash);
  if (breach !== undefined) facts.push(breach);
  return chips.length === 0 ? facts.join(', ') : t('tree.here', { block: facts.join(', '), who: chips });
}

function spokenContents(block: TreeBlock): string {
  const reward = rewardOfBlock(block)?.spoken;
  if (reward === undefined) return contentsText(block);
  return totalOf(block) === 0 ? reward : `${contentsText(block)}, ${reward}`;
}

/** @param end the right edge, in columns. */
export function FinalGround({ end }: { readonly end: number }): JSX.Element {
  const right = end * grid.value.column;
  return (
    <g class="final">
      <rect x="2" y="-10" width={right - 4} height={grid.value.height + 20} rx="14" />
      <text style={translate(right - 14, grid.value.height + 24)} text-anchor="end">
        {t('tree.final')}
      </text>
    </g>
  );
}

interface ItemProps {
  readonly box: Box;
  readonly detail: Detail;
  readonly isSelected: boolean;
  readonly isFocusable: boolean;
  readonly isTip: boolean;
}

/**
 * Draws one box of the tree. Only the box's rectangle is exposed to screen readers and keyboard focus, so its label
 * contains all of the box's text.
 */
export function TreeItem({ box, detail, isSelected, isFocusable, isTip }: ItemProps): JSX.Element {
  const { x, y } = centre(box);
  const colour = box.kind === 'block' && box.block.height > 0 ? nodeColour(box.block.miner) : '';
  const state = box.kind === 'ghost' ? '' : box.state;
  const half = halfWidth(box);
  const height = box.kind === 'capsule' ? CAPSULE_HEIGHT : grid.value.height;
  const card = box.kind === 'block' && isCard(box) ? box.block : undefined;
  const breach = breachText(box.key) === undefined ? '' : 'breach';
  return (
    <g class={`box ${box.kind} ${state} ${colour} ${breach} ${isTip ? 'tip' : ''}`} style={translate(x, y)}>
      <rect
        x={-half}
        y={-height / 2}
        width={2 * half}
        height={height}
        rx={box.kind === 'capsule' ? height / 2 : 10}
        role="treeitem"
        aria-label={describe(box)}
        aria-description={card && describeCard(card)}
        aria-level={box.lane + 1}
        aria-selected={isSelected}
        tabindex={isFocusable ? 0 : -1}
        data-key={box.key}
      />
      {card !== undefined && <CardFace block={card} />}
      {box.kind === 'block' && card === undefined && detail !== 'bare' && (
        <BlockText box={box} isFull={detail === 'full'} />
      )}
      {box.kind === 'capsule' && (
        <text aria-hidden="true" class="about" y="4" text-anchor="middle">
          {t('tree.blocks', { n: box.count })}
        </text>
      )}
      {box.kind === 'ghost' && <GhostText box={box} />}
    </g>
  );
}

function BlockText({ box: { block }, isFull }: { readonly box: BlockBox; readonly isFull: boolean }): JSX.Element {
  const { letter } = badgeOf(block.miner);
  if (block.height === 0) return <Lines height="0" about={isNarrow.value ? '' : t('tree.genesis')} isFull={isFull} />;
  if (block.rejection !== undefined) {
    return <Lines height={block.height} about={isNarrow.value ? '✕' : t('tree.refused')} isFull={isFull} />;
  }
  if (isNarrow.value) return <Lines height={block.height} about={letter} isFull={isFull} />;
  const left = -grid.value.box / 2 + 11;
  // A block mined by a class guest shows the guest's name, because pupils look for their own names.
  const isGuest = guestNumber(block.miner) !== undefined;
  const entries = shortContents(block);
  // Squeeze longer labels to fit the box.
  const textLength = !isGuest && entries.length > 8 ? grid.value.box - 20 : undefined;
  return (
    <>
      <text aria-hidden="true" class="height" x={left} y={isFull ? -2 : 5}>
        {block.height}
      </text>
      {isFull && (
        <>
          <text
            aria-hidden="true"
            class="about"
            x={left}
            y="15"
            textLength={textLength}
            lengthAdjust="spacingAndGlyphs"
          >
            {isGuest ? excerpt(minerName(block.miner), MAX_NAME_CHARS) : entries}
          </text>
          <text aria-hidden="true" class="letter" x={grid.value.box / 2 - 10} y="-4" text-anchor="end">
            {letter}
          </text>
        </>
      )}
    </>
  );
}

/** A box has room for only one count. */
function shortContents(block: TreeBlock): string {
  if (totalOf(block) === 0) return rewardOfBlock(block)?.amount ?? t('tree.empty');
  const { entries, payments = 0 } = block;
  return entries > 0 && payments > 0 ? `${contentsText({ entries: 0, payments })}…` : contentsText(block);
}

function GhostText({ box }: { readonly box: GhostBox }): JSX.Element {
  const { length } = box.nodeIds;
  const letters = box.nodeIds.map((id) => badgeOf(id).letter).join(isNarrow.value ? '' : ' ');
  const who = length <= MAX_LETTERS ? letters : isNarrow.value ? length : t('tree.nodes', { n: length });
  return <Lines height={who} about={isNarrow.value ? '…' : t('tree.searching')} isFull />;
}

interface LinesProps {
  readonly height: string | number;
  readonly about: string;
  readonly isFull: boolean;
}

function Lines({ height, about, isFull }: LinesProps): JSX.Element {
  const isTwo = isFull && about !== '';
  return (
    <>
      <text aria-hidden="true" class="height" y={isTwo ? -2 : 5} text-anchor="middle">
        {height}
      </text>
      {isTwo && (
        <text aria-hidden="true" class="about" y="15" text-anchor="middle">
          {about}
        </text>
      )}
    </>
  );
}
