// Draws the reader's branch above the nodes' chain, as cards. Blocks of the same height share a column.
import { useEffect, useRef } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import type { Block } from '../../consensus/block.js';
import { contentsText } from '../../common/chain-words/contents-text.js';
import { count, t } from '../model/format.js';
import { blocks as knownBlocks } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { PaymentLabel } from '../coins/payment-label.jsx';
import { hasCoins, listedText } from '../tree/card-texts.js';
import { HashChip } from '../ui/hash-chip.jsx';
import { NodeBadge } from '../ui/node-badge.jsx';
import type { Branch } from './branch.js';
import type { NodesChain } from './nodes-chain.js';

const TEXT_CHARS = 60;

interface LanesProps {
  readonly branch: Branch;
  readonly chain: NodesChain;
  /** The nodes that are on `chain`. */
  readonly followers: readonly string[];
  readonly isAdopted: boolean;
}

export function Lanes({ branch, chain, followers, isAdopted }: LanesProps): JSX.Element {
  const [work, nodesWork] = [branch.work.value, branch.nodesWork.value];
  const most = work > nodesWork ? work : nodesWork;
  const isRace = branch.isChanged.value && !isAdopted && work !== nodesWork;
  const blocks = branch.blocks.value;
  const hidden = branch.nodesCount.value - chain.blocks.length;

  const view = useRef<HTMLDivElement>(null);
  const searched = branch.search.value?.index ?? 0;
  useEffect(() => {
    const card = view.current?.querySelector('.judged')?.children[Math.min(searched, blocks.length - 1)];
    if (!(card instanceof HTMLElement) || view.current === null) return;
    view.current.scrollTo({ left: card.offsetLeft + card.offsetWidth / 2 - view.current.clientWidth / 2 });
  }, [searched]);

  return (
    <div class="lanes" ref={view}>
      <div>
        <LaneHead blocks={branch.validCount.value} work={work} most={most} isRace={isRace}>
          {t('past.yours')}
        </LaneHead>
        <ol class="judged" aria-label={t('past.judged')}>
          {blocks.map((block, index) => (
            <OwnCard key={index} branch={branch} block={block} index={index} />
          ))}
        </ol>
        <LaneHead blocks={branch.nodesCount.value} work={nodesWork} most={most} isRace={isRace}>
          {t('past.theirs')}
          {followers.map((nodeId) => (
            <NodeBadge key={nodeId} id={nodeId} />
          ))}
        </LaneHead>
        <ol class="real" aria-label={t('past.theirs')}>
          {chain.blocks.map(({ hash, header }, index) => (
            <li key={hash} class={isAdopted && hash === blocks[index]?.hash ? 'past-card adopted' : 'past-card'}>
              <p class="top">
                <b>{count(branch.past.firstHeight + index)}</b>
              </p>
              <p class="entries">
                <bdi>{realTextOf(branch, chain, hash, index)}</bdi>
              </p>
              <Fields previousHash={header.previousHash} hash={hash} />
            </li>
          ))}
          {hidden > 0 && <li class="later">{t('past.more', { n: hidden })}</li>}
        </ol>
      </div>
    </div>
  );
}

interface LaneHeadProps {
  readonly blocks: number;
  readonly work: bigint;
  /** The work of the better lane. */
  readonly most: bigint;
  readonly isRace: boolean;
  readonly children: ComponentChildren;
}

function LaneHead({ blocks, work, most, isRace, children }: LaneHeadProps): JSX.Element {
  return (
    <p class="lane-head">
      <b>{children}</b>
      <span class="work-bar" aria-hidden="true">
        <span style={{ width: `${most === 0n ? 0 : Number((100n * work) / most)}%` }} />
      </span>
      <span class="faint">
        {blocks === 0 ? t('past.noValid') : t('past.validWork', { n: blocks, hashes: Number(work) })}
      </span>
      {isRace && work === most && <span class="tag leads">{t('past.leads')}</span>}
    </p>
  );
}

interface OwnCardProps {
  readonly branch: Branch;
  readonly block: Block;
  readonly index: number;
}

function OwnCard({ branch, block, index }: OwnCardProps): JSX.Element {
  const { firstHeight, blocks: originals } = branch.past;
  const code = branch.codes.value[index];
  const search = branch.search.value;
  const isSearched = search?.index === index;
  return (
    <li class={`past-card ${code === undefined ? 'valid' : 'invalid'}`}>
      <p class="top">
        <b>{count(firstHeight + index)}</b>
        {index === 0 && branch.isChanged.value && <span class="tag">{t('past.edited')}</span>}
        {index >= originals.length && <span class="tag">{t('past.added')}</span>}
      </p>
      {index === 0 ? (
        <textarea
          id="past-text"
          rows={2}
          dir="auto"
          aria-label={t('past.change', { height: firstHeight })}
          value={branch.text.value}
          readOnly={branch.isBusy.value}
          onInput={(event) => branch.edit(event.currentTarget.value)}
        />
      ) : (
        <p class="entries">
          <bdi>{textOf(block)}</bdi>
        </p>
      )}
      <div class="validity">
        <p class="verdict">
          {code === undefined ? t('past.valid') : t(`past.rule.${code}`)}
          {code !== undefined && <span class="unseen"> ({code})</span>}
        </p>
        {code === 'high-hash' && <p>{t(index === 0 ? 'past.newRoot' : 'past.newPrevious')}</p>}
      </div>
      <Fields previousHash={block.header.previousHash} hash={block.hash}>
        <dt>{t('header.root')}</dt>
        <dd data-field="root">
          <HashChip hash={block.header.merkleRoot} />
        </dd>
        <dt>{t('header.nonce')}</dt>
        <dd data-field="nonce">{isSearched ? `${count(search.tried)}…` : count(block.header.nonce)}</dd>
      </Fields>
    </li>
  );
}

interface FieldsProps {
  readonly previousHash: string;
  readonly hash: string;
  readonly children?: ComponentChildren;
}

/** The arrow leads from the previous hash to the equal hash on the card to the left. */
function Fields({ previousHash, hash, children }: FieldsProps): JSX.Element {
  return (
    <>
      <dl>
        {children}
        <dt>{t('past.prev')}</dt>
        <dd data-field="previous">
          <HashChip hash={previousHash} />
        </dd>
        <dt>{t('header.hash')}</dt>
        <dd data-field="hash">
          <HashChip hash={hash} />
        </dd>
      </dl>
      <svg viewBox="0 0 24 44" aria-hidden="true">
        <path d="M24 11C12 11 19 33 7 33" />
        <polygon points="0,33 8,29 8,37" />
      </svg>
    </>
  );
}

function textOf({ transactions }: Block): ComponentChildren {
  const [first, ...others] = transactions.filter((transaction) => transaction.kind !== 'coinbase');
  if (first === undefined) return t(hasCoins.value ? 'search.coinbase' : 'tree.noEntry');
  const text = first.kind === 'payment' ? <PaymentLabel payment={first} /> : excerpt(listedText(first), TEXT_CHARS);
  return [text, others.length > 0 && ` +${count(others.length)}`];
}

/** The page has loaded only the headers of the blocks that the nodes have mined since it opened. */
function realTextOf({ past, blocks, text }: Branch, chain: NodesChain, hash: string, index: number): ComponentChildren {
  const hasOriginal = chain.entryHeight === past.firstHeight + index || hash === past.blocks[0]?.hash;
  if (hasOriginal) return excerpt(past.text, TEXT_CHARS);
  const loaded = [past.blocks[index], blocks.value[index]].find((block) => block?.hash === hash);
  if (loaded !== undefined) return index === 0 ? excerpt(text.value, TEXT_CHARS) : textOf(loaded);
  const known = knownBlocks.get(hash);
  if (known === undefined) return '…';
  return contentsText(known, hasCoins.value ? 'search.coinbase' : 'tree.noEntry');
}
