import type { JSX } from 'preact';
import { useSides } from '../../../page/coins/wallet-sides.js';
import { amountText } from '../../../page/model/amount.js';
import type { KnownBlock } from '../../../page/model/block-store.js';
import { t } from '../../../page/model/format.js';
import { blocks, nodeTips } from '../../../page/model/network.js';
import { hrefOf } from '../../../page/model/route.js';
import { NodeName, nodeColour } from '../../../page/ui/node-badge.jsx';
import { keyOf } from '../money/purse.js';
import type { LiveNode } from '../world.js';
import { MAX, type Contest } from './contest.js';
import type { Side } from './turns.js';
import './lanes.css';

const COLUMNS = 10;

interface LanesProps {
  readonly contest: Contest;
  /** Each side's rule, in words. */
  readonly rules: Readonly<Record<Side, string>>;
  readonly showsPower: boolean;
  /** The wallets whose balances each side reports. */
  readonly wallets?: readonly string[] | undefined;
}

/** Draws the chain that each side follows. A block that both follow spans both lanes, unless a lost block lies below it. */
export function Lanes(props: LanesProps): JSX.Element {
  const { contest } = props;
  const [small, large] = [chainOf(contest.minerOf('small')), chainOf(contest.minerOf('large'))];
  const top = Math.max(small[0]?.height ?? 0, large[0]?.height ?? 0);
  const first = Math.max(contest.startHeight.value, top - COLUMNS + 1);
  const lost = contest.largeBlocks
    .flatMap((hash) => blocks.get(hash) ?? [])
    .filter((block) => !large.includes(block) && block.height <= (large[0]?.height ?? 0));
  const spans = (block: KnownBlock): boolean =>
    large.includes(block) && !lost.some(({ height }) => height === block.height);
  const rowOf = (block: KnownBlock): string => (small.includes(block) ? (spans(block) ? '1 / 3' : '1') : '2');
  const isRefused = (block: KnownBlock): boolean =>
    (block.height > contest.startHeight.value && entriesOf(block) > MAX) ||
    (!large.includes(block) && block.height >= (contest.refusedFrom.value.large ?? Infinity));
  const shown = [...new Set([...small, ...large, ...lost])].filter(({ height }) => height >= first);
  return (
    <section class="panel rule-lanes" aria-label={t('rules.lanes')}>
      <Heading {...props} side="small" />
      <ol style={{ '--columns': COLUMNS }}>
        {shown
          .toSorted((a, b) => a.height - b.height)
          .map((block) => (
            <li key={block.hash} style={{ gridRow: rowOf(block), gridColumn: String(block.height - first + 1) }}>
              <Block block={block} fate={lost.includes(block) ? 'lost' : isRefused(block) ? 'refused' : 'kept'} />
            </li>
          ))}
      </ol>
      <Heading {...props} side="large" />
    </section>
  );
}

/** Returns the newest blocks of the node's chain, starting with its tip. */
function chainOf({ nodeId }: LiveNode): KnownBlock[] {
  const tip = nodeTips.value.find((node) => node.nodeId === nodeId)?.tip;
  return [...blocks.chainFrom(tip?.hash ?? '')].slice(0, COLUMNS);
}

const entriesOf = ({ entries, payments = 0 }: KnownBlock): number => entries + payments;

function Block({
  block,
  fate,
}: {
  readonly block: KnownBlock;
  readonly fate: 'kept' | 'refused' | 'lost';
}): JSX.Element {
  const { hash, height, miner } = block;
  const entries = entriesOf(block);
  const label = t('rules.block', { height, miner, n: entries });
  return (
    <a
      class={`${nodeColour(miner)} is-${fate}`}
      href={hrefOf({ name: 'block', id: hash })}
      title={label}
      aria-label={fate === 'lost' ? `${label}, ${t('rules.lost')}` : label}
    >
      <b>{height}</b>
      {fate === 'lost' && <span>{t('rules.lost')}</span>}
      <span>{entries > 2 * MAX ? `${entries} ●` : '●'.repeat(entries)}</span>
    </a>
  );
}

function Heading({ contest, rules, showsPower, wallets, side }: LanesProps & { readonly side: Side }): JSX.Element {
  const height = contest.refusedFrom.value[side];
  const percent = side === 'small' ? contest.share.value : 100 - contest.share.value;
  return (
    <div class={`lane-heading is-${side}`}>
      <p>
        {contest.nodes[side].map(({ nodeId }) => (
          <NodeName key={nodeId} id={nodeId} />
        ))}
        <span>{rules[side]}</span>
      </p>
      {showsPower && <b class="lane-figure">{t('lab.race.percent', { n: percent })}</b>}
      {wallets !== undefined && <Balances node={contest.minerOf(side)} names={wallets} />}
      <p class="refusal">{height !== undefined && t('rules.refuses', { height })}</p>
    </div>
  );
}

function Balances({ node, names }: { readonly node: LiveNode; readonly names: readonly string[] }): JSX.Element {
  const views = useSides(names.map(keyOf), [node.nodeId])?.sides?.[0]?.wallets;
  return (
    <p class="balances">
      {names.map((name) => {
        const view = views?.get(keyOf(name));
        return (
          <span key={name}>
            {name} <b class="lane-figure">{view === undefined ? '…' : amountText(view.totalCents)}</b>
          </span>
        );
      })}
    </p>
  );
}
