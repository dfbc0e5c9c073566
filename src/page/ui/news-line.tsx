import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { FunctionComponent, JSX } from 'preact';
import { contentsText } from '../../common/chain-words/contents-text.js';
import { duration, rich, t } from '../model/format.js';
import { fullSummary, summary } from '../model/headline.js';
import { blocks, home, isCut, nodeTips, nodes } from '../model/network.js';
import { news } from '../model/news.js';
import { describeRejection, featuredRejection } from '../model/rejections.js';
import { describeReorg, featuredReorg, type ReorgRecord } from '../model/reorgs.js';
import { closeReplay, openReplay, replay, stepTo } from '../model/replay.js';
import { followed, type Stage } from '../model/follow.js';
import { excerpt } from '../model/printable.js';
import { chapterAddress, hrefOf } from '../model/route.js';
import { spreadOf } from '../model/spread.js';
import { NodeBadge, NodeName } from './node-badge.jsx';

const MAX_ARRIVALS = 4;

/** With more nodes than this, an entry's progress has one item for each stage instead of one for each node. */
const MAX_STOPS = 5;

const MAX_TEXT_CHARS = 60;

const lead = signal<FunctionComponent | undefined>(undefined);

/** Adds news that comes before the latest event. The code for coins loads later, and only on a network that has them. */
export function leadNewsWith(News: FunctionComponent): void {
  lead.value = News;
}

/** The line between the headline and the tree, which describes the latest event. */
export function NewsLine(): JSX.Element {
  // A chapter and a replay tell their own story.
  const Lead = chapterAddress.value === undefined && replay.value?.isPlaying !== false ? lead.value : undefined;
  return (
    <div class="news">
      {Lead && <Lead />}
      <Newest />
    </div>
  );
}

function Newest(): JSX.Element | null {
  if (replay.value?.isPlaying === false) return <Replay {...replay.value} />;
  // The mood alone can miss a partition: if one side has mined no block, the summary describes it as behind rather than
  // split. `isCut` covers that case.
  const isSplit = summary.value.mood === 'split' || isCut.value;
  const [record, rejection] = [featuredReorg.value, featuredRejection.value];
  if (news.value === 'reorg' && record !== undefined && !isSplit) return <Reorganisation record={record} />;
  if (news.value === 'rejection' && rejection !== undefined) return <p class="told">{describeRejection(rejection)}</p>;
  if (news.value === 'entry') return <Journey />;
  return isSplit ? <Split /> : <NewestBlock />;
}

function Reorganisation({ record }: { readonly record: ReorgRecord }): JSX.Element {
  return (
    <>
      <p class="told">
        <b>{t('news.reorg')}</b> {describeReorg(record)}
      </p>
      <button type="button" onClick={() => openReplay(record)}>
        {t('reorg.replay')}
      </button>
    </>
  );
}

function Replay({ steps, at }: NonNullable<typeof replay.value>): JSX.Element {
  const next = useRef<HTMLButtonElement>(null);
  // Move the focus here, because the button that opened the replay may be far down the page or no longer exist.
  useEffect(() => next.current!.focus(), []);
  return (
    <section class="replay" aria-label={t('reorg.replayTitle')}>
      <p class="told">
        <span class="step">{t('reorg.step', { at: at + 1, all: steps.length })}</span> {steps[at]!.text}
      </p>
      <div class="row">
        <button type="button" disabled={at === 0} onClick={() => stepTo(at - 1)}>
          {t('reorg.back')}
        </button>
        <button
          type="button"
          class="primary"
          ref={next}
          disabled={at === steps.length - 1}
          onClick={() => stepTo(at + 1)}
        >
          {t('reorg.next')}
        </button>
        <button type="button" onClick={closeReplay}>
          {t('reorg.close')}
        </button>
      </div>
    </section>
  );
}

/** Tells a screen reader what the branches of the tree show. */
function Split(): JSX.Element | null {
  const { text, brief } = fullSummary.value;
  return brief === undefined ? null : <p class="unseen">{text}</p>;
}

/** Shows who mined the home node's tip, and how long after the first node each other node received it. */
function NewestBlock(): JSX.Element | null {
  void blocks.version.value;
  const { tip } = home.value ?? {};
  const block = tip === undefined ? undefined : blocks.get(tip.hash);
  if (block === undefined) return null;
  if (block.height === 0) return <p>{t(nodeTips.value.length > 1 ? 'news.genesisOfAll' : 'news.genesis')}</p>;
  const spread = spreadOf(block.receivedMs);
  const latecomers = block.receivedMs.size - spread.size;
  // The page does not follow a miner outside the lab, so the first node need not be the miner.
  const later = block.receivedMs.size > 1 ? [...spread].filter(([nodeId]) => nodeId !== block.miner) : [];
  const rest = later.splice(MAX_ARRIVALS);
  return (
    <p class="newest">
      {rich('news.newest', {
        height: String(block.height),
        contents: contentsText(block),
        miner: <NodeName id={block.miner} />,
      })}
      {later.map(([nodeId, ms]) => (
        <span key={nodeId} class="arrival">
          {rich(spread.keys().next().value === nodeId ? 'news.first' : 'news.after', {
            where: <NodeName id={nodeId} />,
            time: duration(ms),
          })}
        </span>
      ))}
      {rest.length > 0 && (
        <span class="arrival">{t('news.more', { n: rest.length, time: duration(rest.at(-1)![1]) })}</span>
      )}
      {latecomers > 0 && <span class="arrival">{t('news.later', { n: latecomers })}</span>}
    </p>
  );
}

/** Shows the progress of the last posted entry at each node that the page follows. */
function Journey(): JSX.Element | null {
  const entry = followed.value;
  if (entry === undefined) return null;
  void blocks.version.value;
  const firstMs = Math.min(...[...entry.byNode.values()].map(({ pendingMs }) => pendingMs ?? Infinity));
  const where = nodes.value.filter(({ nodeId }) => nodeId !== '');
  return (
    <section class="journey" aria-label={t('news.journey')}>
      <a class="what" href={hrefOf({ name: 'entry', id: entry.id })}>
        <bdi>{t('news.quoted', { text: excerpt(entry.data, MAX_TEXT_CHARS) })}</bdi>
      </a>
      <ol>
        {where.length > MAX_STOPS ? (
          <Stages nodeIds={where.map(({ nodeId }) => nodeId)} byNode={entry.byNode} />
        ) : (
          where.map(({ nodeId }) => (
            <li key={nodeId}>
              <NodeName id={nodeId} />
              <Stop nodeId={nodeId} stage={entry.byNode.get(nodeId)} firstMs={firstMs} />
            </li>
          ))
        )}
      </ol>
      <Waited stages={[...entry.byNode]} />
    </section>
  );
}

interface StagesProps {
  readonly nodeIds: readonly string[];
  readonly byNode: ReadonlyMap<string, Stage>;
}

function Stages({ nodeIds, byNode }: StagesProps): JSX.Element {
  const groups = Map.groupBy(nodeIds, (nodeId) => stageName(byNode.get(nodeId)));
  return (
    <>
      {[...groups].map(([name, ids]) => (
        <li key={name}>
          <span class="badges" role="img" aria-label={ids.join(', ')}>
            {ids.map((id) => (
              <NodeBadge key={id} id={id} />
            ))}
          </span>
          <span class={stageClass(byNode.get(ids[0]!))}>{name}</span>
        </li>
      ))}
    </>
  );
}

function stageName(stage: Stage | undefined): string {
  if (stage === undefined) return t('news.notYet');
  return stage.block === undefined ? t('news.mempool') : t('ui.block', { height: stage.block.height });
}

function stageClass(stage: Stage | undefined): string {
  if (stage === undefined) return 'stage waiting';
  return stage.block === undefined ? 'stage' : 'stage confirmed';
}

/**
 * Shows how long the entry really waited in the mempool. The user cannot tell by watching, because the page slows down
 * each step to make it visible.
 */
function Waited({ stages }: { readonly stages: readonly (readonly [string, Stage])[] }): JSX.Element | null {
  const waits = stages.flatMap(([nodeId, { pendingMs, block }]) => {
    const receivedMs = blocks.get(block?.hash ?? '')?.receivedMs.get(nodeId);
    return pendingMs === undefined || receivedMs === undefined ? [] : [receivedMs - pendingMs];
  });
  if (waits.length === 0) return null;
  return <span class="faint">{t('news.waited', { time: duration(Math.max(...waits)) })}</span>;
}

interface StopProps {
  readonly nodeId: string;
  readonly stage: Stage | undefined;
  /** When the first node had the entry in its mempool. */
  readonly firstMs: number;
}

function Stop({ nodeId, stage, firstMs }: StopProps): JSX.Element {
  const { pendingMs = firstMs, block } = stage ?? {};
  // Once the entry is in a block, show how much later than the first node this node received the block, as the rest of
  // the page does.
  const delayMs = block === undefined ? pendingMs - firstMs : (spreadOf(blocks.delays(block.hash)).get(nodeId) ?? 0);
  const where = stageName(stage);
  return (
    <span key={block?.hash} class={stageClass(stage)}>
      {delayMs > 0 ? t('news.after', { where, time: duration(delayMs) }) : where}
    </span>
  );
}
