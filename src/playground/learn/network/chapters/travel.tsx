import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { duration, t } from '../../../../page/model/format.js';
import { nodes } from '../../../../page/model/network.js';
import { request } from '../../../../page/model/rest.js';
import { spreadOf } from '../../../../page/model/spread.js';
import { labNodes } from '../../../lab/page/lab.js';
import { hideReplay } from '../../../map/page/use-replay.js';
import { pathOf } from '../../../messages/block-path.js';
import type { Chapter, Guess, Play, Step } from '../../chapter.js';
import { followed } from '../../facts.js';
import { liveNodes, mineAt, namesOf, type Place } from '../../world.js';
import { Acting } from '../acting.jsx';
import { answerOf } from '../answer-of.js';
import { Choice } from '../choice.jsx';
import { journeyOf, type Journey } from '../journey.js';
import { readTally } from '../read-tally.js';
import { giveShape, hasShape } from '../shapes.js';
import { isLinked, nextView } from '../view.js';

const SHAPES = ['line', 'ring', 'free'] as const;
type Shape = (typeof SHAPES)[number];

/** Long enough that the hops decide the time, and not the speed of the reader's computer. */
const DELAY_MS = 200;

interface Trial extends Journey {
  readonly shape: Shape;
  readonly hash: string;
  /** Until the last node had the block. */
  readonly ms: number;
}

export const travel: Chapter = {
  introValues: () => ({ n: labNodes.value.length, lesson: t('top.blocks') }),
  mining: 'off',
  storySource: 'https://github.com/bitcoin/bips/blob/master/bip-0152.mediawiki',
  play,
};

function play(): Play {
  // The lab's order is that of the line, so the miner is at one end.
  const nodeIds = namesOf(labNodes.peek());
  const names = { miner: nodeIds[0]!, far: nodeIds.at(-1)! };
  /** The shapes in the order in which the reader tries them. */
  const order = signal<readonly Shape[]>(SHAPES);
  const trials = signal<readonly Trial[]>([]);
  const table = (): JSX.Element | false => trials.value.length > 0 && <Trials trials={trials.value} />;
  const lastResult = (): string => {
    const { shape, hops, ms, needless } = trials.value.at(-1)!;
    return t(`net.travel.${shape}.result`, { hops, needless, time: duration(ms) });
  };

  const build = (round: number): Step => {
    const untried = (): Shape[] => SHAPES.filter((shape) => order.value.indexOf(shape) >= round);
    const choose = (shape: Shape): void => {
      order.value = [...order.value.slice(0, round), shape, ...untried().filter((other) => other !== shape)];
    };
    return {
      text: () => (round === 0 ? t('net.travel.choose', { time: duration(DELAY_MS) }) : lastResult()),
      view: () => (
        <>
          {table()}
          <Choice
            legend={t(round === 0 ? 'map.shape.choose' : 'net.travel.next')}
            options={untried()}
            chosen={order.value[round]!}
            labelOf={(shape) => t(`net.travel.${shape}.option`)}
            onChoose={choose}
          />
        </>
      ),
      button: t('net.travel.build'),
      act(ended) {
        hideReplay();
        return giveShape(order.value[round]!, DELAY_MS, ended);
      },
      hasHappened: () => order.value[round] !== 'free' || haveChosenPeers(),
      waiting: () => t('learn.settingUp'),
    };
  };

  const send = (round: number): Step => ({
    text: () => t(`net.travel.${order.value[round]!}.task`, names),
    get guess() {
      return guessFor(order.value[round]!, nodeIds);
    },
    view: () => <Acting text={t('net.travel.waiting')} />,
    button: t('learn.news.find', { node: names.miner }),
    async act(ended) {
      const view = await nextView(ended);
      const miner = liveNodes().find(({ nodeId }) => nodeId === names.miner);
      // The map lets the reader kill nodes and cut links, and the block would then not reach everybody.
      const isIntact = view.running.length === nodeIds.length && hasShape(view);
      if (miner === undefined || !isIntact) throw new Error(t('net.travel.changed'));
      const mined = await mineAt(miner);
      const journey = await wholeJourney(mined, names.miner, ended);
      const { heights } = await readTally(labNodes.peek(), mined.height, mined.height);
      const ms = Math.max(...spreadOf(heights[0]![0]!.receivedMs).values());
      trials.value = [...trials.value, { ...journey, ms, hash: mined.hash, shape: order.value[round]! }];
    },
    hasHappened: () => true,
  });

  return {
    steps: [
      ...SHAPES.flatMap((_, round) => [build(round), send(round)]),
      { text: lastResult, view: table, button: t('net.travel.compare'), hasHappened: () => true },
    ],
    facts: () => trials.value.map(({ hash }) => followed(hash)),
    explain: () => [t('net.travel.noList'), t('net.travel.price'), t('net.travel.bitcoin')],
    more: table,
  };
}

/** A line or a ring that has just been set free is still connected, but its nodes have yet to look for peers. */
function haveChosenPeers(): boolean {
  return nodes
    .peek()
    .every(
      ({ peers }) => peers.filter(({ connected, direction }) => connected && direction === 'outbound').length >= 2,
    );
}

function guessFor(shape: Shape, nodeIds: readonly string[]): Guess {
  const question = t(`net.travel.${shape}.question`, { miner: nodeIds[0]!, far: nodeIds.at(-1)! });
  const answers =
    shape === 'ring'
      ? [2, Math.floor(nodeIds.length / 2), nodeIds.length - 1].map((n) => t('net.travel.ring.answer', { n }))
      : ([1, 2, 3] as const).map((n) => t(`net.travel.${shape}.answer${n}`));
  return { question, answers, right: 1 };
}

function wholeJourney(mined: Place, miner: string, ended: AbortSignal): Promise<Journey> {
  let before: Journey | undefined;
  return answerOf(async () => {
    const journey = await readJourney(mined, miner);
    // The nodes are not read at the same instant, so one reading may miss a copy that was just sent.
    const isFinal = journey?.copies === before?.copies;
    before = journey;
    return isFinal ? journey : undefined;
  }, ended);
}

async function readJourney({ hash, height }: Place, miner: string): Promise<Journey | undefined> {
  const live = liveNodes();
  const logs = labNodes.peek().map(async ({ nodeId }) => {
    const url = live.find((node) => node.nodeId === nodeId)?.url;
    const query = { about: hash, routine: false };
    const log = url === undefined ? url : await request(url, 'GET /lab/messages', { query }).catch(() => undefined);
    return { nodeId, messages: log?.messages };
  });
  const path = pathOf({ height, miner }, await Promise.all(logs));
  return path.nodes.some(({ record }) => record === 'missing') ? undefined : journeyOf(path, isLinked);
}

function Trials({ trials }: { readonly trials: readonly Trial[] }): JSX.Element {
  return (
    <table class="trials">
      <thead>
        <tr>
          {(['shape', 'hops', 'time', 'copies', 'needless'] as const).map((column) => (
            <th key={column} scope="col">
              {t(`net.travel.column.${column}`)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {trials.map(({ shape, hops, ms, copies, needless }) => (
          <tr key={shape}>
            <th scope="row">{t(`map.shape.${shape}`)}</th>
            <td>{hops}</td>
            <td>{duration(ms)}</td>
            <td>{copies}</td>
            <td>{needless}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
