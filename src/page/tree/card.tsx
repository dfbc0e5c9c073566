import { computed } from '@preact/signals';
import type { JSX } from 'preact';
import { minerName } from '../model/miner-name.js';
import { t } from '../model/format.js';
import { excerpt } from '../model/printable.js';
import { lookOf } from '../ui/hash-chip.jsx';
import { grid, isNarrow } from './camera.js';
import { cardText, hasCoins, rewardOfBlock } from './card-texts.js';
import { fit, fitPayment, type Fits } from './fit-text.js';
import type { TreeBlock } from '../model/tree-block.js';

/** The middle of each row, in pixels from the centre of the card. With coins, the rows make room for the reward. */
export const rows = computed(() =>
  hasCoins.value
    ? { title: -33, text: 0, previous: 17.5, hash: 33.5, chipHeight: 14.5 }
    : { title: -29, text: -10, previous: 10, hash: 30, chipHeight: 17 },
);
const REWARD_ROW = { aboveText: -17, alone: -9 } as const;
/** Font sizes in pixels. */
const [HEIGHT_PX, MINER_PX, TEXT_PX, NARROW_MONEY_PX] = [16, 11.5, 13, 11];
const MAX_NAME_CHARS = 24;

/** Draws what is written on a block's card. */
export function CardFace({ block }: { readonly block: TreeBlock }): JSX.Element {
  const half = grid.value.box / 2 - (isNarrow.value ? 8 : 11);
  const { text, kind, more = 0 } = cardText(block);
  const reward = rewardOfBlock(block);
  // Names and amounts lose their meaning when they are cut, so narrow cards use smaller type for them.
  const textPx = isNarrow.value && hasCoins.value ? NARROW_MONEY_PX : TEXT_PX;
  const rest = more > 0 ? `+${more}` : '';
  const miner = block.miner === '' ? '' : t('tree.by', { miner: excerpt(minerName(block.miner), MAX_NAME_CHARS) });
  const textWidth = 2 * half - widthOf(rest && `  ${rest}`, textPx);
  const line = (kind === 'payment' ? fitPayment : fit)(text, fitsIn(textWidth, textPx));
  return (
    <g class="face" aria-hidden="true">
      <text class="height" x={-half} y={rows.value.title} style={{ fontSize: HEIGHT_PX }}>
        {block.height}
      </text>
      {block.height > 0 && (
        <text class="about" x={half} y={rows.value.title} text-anchor="end" style={{ fontSize: MINER_PX }}>
          {fit(miner, fitsIn(2 * half - widthOf(`${block.height}00`, HEIGHT_PX), MINER_PX))}
        </text>
      )}
      {reward !== undefined && (
        <text class="reward" x={-half} y={REWARD_ROW[text === '' ? 'alone' : 'aboveText']} style={{ fontSize: textPx }}>
          {fit(reward.line, fitsIn(2 * half, textPx))}
        </text>
      )}
      {kind === 'payment' && (
        <rect
          class="payment-frame"
          x={-half - 4}
          y={rows.value.text - 8}
          width={widthOf(line, textPx) + 8}
          height="16"
          rx="3"
        />
      )}
      {/* A nested svg clips its content, which a stack of combining marks would otherwise overflow. */}
      <svg x={-half} y={rows.value.text - 10} width={textWidth + 3} height="20">
        <text class={kind === 'label' ? 'line label' : 'line'} y="10" style={{ fontSize: textPx }}>
          {line}
        </text>
      </svg>
      {rest !== '' && (
        <text class="about" x={half} y={rows.value.text} text-anchor="end">
          {rest}
        </text>
      )}
      {block.height > 0 && <HashRow row="previous" hash={block.parent} half={half} />}
      <HashRow row="hash" hash={block.rejection?.hash ?? block.hash} half={half} />
    </g>
  );
}

interface HashRowProps {
  readonly row: 'previous' | 'hash';
  readonly hash: string;
  /** Half the width of the row. */
  readonly half: number;
}

function HashRow({ row, hash, half }: HashRowProps): JSX.Element {
  const { zeros, rest, style } = lookOf(hash);
  const [width, fontSize] = isNarrow.value ? [76, 10.5] : [98, 12.5];
  return (
    <>
      <text class="about" x={-half} y={rows.value[row]}>
        {t(`tree.${row}`)}
      </text>
      <rect
        class="tint"
        x={half - width}
        y={rows.value[row] - rows.value.chipHeight / 2}
        width={width}
        height={rows.value.chipHeight}
        rx="4"
        style={style}
      />
      <text
        class="digits"
        data-row={row}
        x={half - width / 2}
        y={rows.value[row]}
        text-anchor="middle"
        style={{ fontSize }}
      >
        <tspan class="zeros">{zeros}</tspan>
        {rest}
      </text>
    </>
  );
}

/** Returns for screen readers what a card shows beyond the block's name. */
export function describeCard(block: TreeBlock): string {
  const short = (hash: string): string => `${lookOf(hash).zeros}${lookOf(hash).rest}`;
  const facts = [cardText(block).text, `${t('header.hash')} ${short(block.rejection?.hash ?? block.hash)}`];
  if (block.height > 0) facts.push(`${t('header.previous')} ${short(block.parent)}`);
  return facts.filter((fact) => fact !== '').join('; ');
}

const ruler = document.createElement('canvas').getContext('2d');
let fontFamily: string | undefined;

function widthOf(text: string, sizePx: number): number {
  if (ruler === null) return text.length * sizePx * 0.6;
  fontFamily ??= getComputedStyle(document.body).fontFamily;
  ruler.font = `${sizePx}px ${fontFamily}`;
  return ruler.measureText(text).width;
}

function fitsIn(width: number, sizePx: number): Fits {
  return (text) => widthOf(text, sizePx) <= width;
}
