import { signal } from '@preact/signals';
import { t } from '../../../../page/model/format.js';
import { nodes, type NodeState } from '../../../../page/model/network.js';
import { send } from '../../../../page/model/rest.js';
import { labUrl, readLab } from '../../../lab/page/lab.js';
import { setSelection } from '../../../lab/page/selection.js';
import { sourcesOf } from '../../../map/page/address-sources.js';
import { hideReplay } from '../../../map/page/use-replay.js';
import { expectDown } from '../../arrange.js';
import type { Chapter, Play } from '../../chapter.js';
import { agree, branchOf, heightOf, liveNodes, mineAt } from '../../world.js';
import { Acting } from '../acting.jsx';
import { answerOf } from '../answer-of.js';
import { isRunning, isUpToDate, kill } from '../kill.js';

/** The blocks that are mined before the newcomer arrives. */
const BLOCKS = 3;
/** How long the map gets to replay a block's path before the text says where the block went. */
const REPLAY_MS = 4_000;

export const join: Chapter = {
  mining: 'off',
  storySource: 'https://bitcoin.stackexchange.com/questions/119507/how-did-peer-discovery-work-in-bitcoin-v0-1',
  play,
};

/** What a newcomer reports once it has joined. */
interface Arrival {
  /** How many addresses its bootstrap node has given it. */
  readonly addresses: number;
  /** The peers that it has found at those addresses. */
  readonly peers: readonly string[];
  readonly height: number;
}

const NOT_YET: Arrival = { addresses: 0, peers: [], height: 0 };

function play(): Play {
  const via = liveNodes().at(-1)?.nodeId ?? '';
  const newcomer = signal('');
  const names = (): Record<string, string> => ({ newcomer: newcomer.value, via });
  let second = '';
  let arrival = NOT_YET;
  let height = 0;
  let minedMs = 0;
  const hasSpread = (): boolean => agree() && liveNodes().every((node) => heightOf(node) >= height);
  setSelection(undefined);
  return {
    steps: [
      {
        text: () => t('net.join.past'),
        button: t('net.join.mine', { n: BLOCKS }),
        async act() {
          height = await mine(BLOCKS);
        },
        hasHappened: hasSpread,
        waiting: () => t('net.join.spreading'),
      },
      {
        text: () => t('net.join.arrive', { via }),
        guess: {
          question: t('net.join.find'),
          answers: [t('net.join.find.ask'), t('net.join.find.server'), t('net.join.find.never')],
          right: 0,
        },
        button: t('net.join.add'),
        view: () => newcomer.value !== '' && <Acting text={t('net.join.joining', names())} />,
        async act(ended) {
          // After an error, the button waits for the same newcomer again.
          newcomer.value ||= await addThrough(via);
          arrival = await answerOf(async () => arrivalOf(newcomer.value, via), ended);
        },
        hasHappened: () => true,
      },
      {
        text: () => t('net.join.arrived', { ...arrival, ...names() }),
        button: t('net.join.goOn'),
        hasHappened: () => true,
      },
      {
        text: () => t('net.join.depends', names()),
        guess: {
          question: t('net.join.next'),
          answers: [t('net.join.next.yes'), t('net.join.next.later', { via }), t('net.join.next.no')],
          right: 0,
        },
        button: t('lab.kill.name', { nodeId: via }),
        async act() {
          expectDown([via]);
          // The marks of who gave each address would look as if the dead node carried the block.
          setSelection(undefined);
          await kill([via]);
        },
        hasHappened: () => !isRunning(via) && isUpToDate(),
      },
      {
        text: () => t('net.join.dead', names()),
        answersGuess: true,
        button: t('net.join.mine', { n: 1 }),
        async act() {
          height = await mine(1);
          minedMs = performance.now();
        },
        hasHappened: () =>
          stateOf(newcomer.value) !== undefined && hasSpread() && performance.now() - minedMs > REPLAY_MS,
        waiting: () => t('net.join.spreading'),
      },
      {
        text: () => t('net.join.reached', { ...names(), height }),
        guess: {
          question: t('net.join.needs'),
          answers: [t('net.join.needs.any'), t('net.join.needs.first'), t('net.join.needs.all')],
          right: 0,
        },
        button: t('net.join.addSecond'),
        async act() {
          second = await addThrough(newcomer.value);
        },
        hasHappened: () => arrivalOf(second, newcomer.value) !== undefined,
        waiting: () => t('net.join.joining', { newcomer: second, via: newcomer.value }),
      },
    ],
    explain: () => [t('net.join.both', { ...names(), second }), t('net.join.rule'), t('net.join.bitcoin')],
  };
}

/**
 * Mines at the page's current node.
 * @returns the height of its chain.
 * @throws MinichainError, or an Error if no node responds.
 */
async function mine(blocks: number): Promise<number> {
  const [miner] = liveNodes();
  if (miner === undefined) throw new Error(t('learn.disagree'));
  const { height } = await branchOf(miner);
  await mineAt(miner, blocks);
  return height + blocks;
}

/**
 * Starts a node that knows only the address of `via`, and makes its links the subject of the map.
 * @returns its id.
 * @throws MinichainError
 */
async function addThrough(via: string): Promise<string> {
  hideReplay();
  const { added = [] } = await send(labUrl(), 'POST /lab/add', { body: { via } });
  const nodeId = added[0]?.nodeId ?? '';
  await readLab();
  setSelection({ nodeId });
  return nodeId;
}

function stateOf(nodeId: string): NodeState | undefined {
  return nodes.peek().find((node) => node.nodeId === nodeId && node.link === 'live');
}

/** Returns undefined until the newcomer has caught up, and has a peer whose address came from `via`. */
function arrivalOf(newcomer: string, via: string): Arrival | undefined {
  const { peers: rows = [], tip } = stateOf(newcomer) ?? {};
  const peers = [...sourcesOf(rows)].flatMap(([id, source]) => (source.kind === 'told' && source.by === via ? id : []));
  if (tip === undefined || peers.length === 0 || !agree()) return undefined;
  return { addresses: rows.filter(({ learntFrom }) => learntFrom === via).length, peers, height: tip.height };
}
