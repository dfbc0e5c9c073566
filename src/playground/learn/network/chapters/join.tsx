import { signal } from '@preact/signals';
import { t } from '../../../../page/model/format.js';
import { nodes, type NodeState } from '../../../../page/model/network.js';
import { send } from '../../../../page/model/rest.js';
import { labUrl, readLab } from '../../../lab/page/lab.js';
import { setSelection } from '../../../lab/page/selection.js';
import { sourcesOf } from '../../../map/page/address-sources.js';
import { hideReplay } from '../../../map/page/use-replay.js';
import { expectDown } from '../../arrange.js';
import type { Chapter, Fact, Play } from '../../chapter.js';
import { followed } from '../../facts.js';
import { agree, heightOf, liveNode, liveNodes, mineAt, type Place } from '../../world.js';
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
  let newest: Place = { hash: '', height: 0 };
  let minedMs = 0;
  const hasSpread = (): boolean => agree() && liveNodes().every((node) => heightOf(node) >= newest.height);
  const reached = (nodeId: string): Fact => followed(newest.hash, [liveNode(nodeId)]);
  setSelection(undefined);
  return {
    steps: [
      {
        text: () => t('net.join.past'),
        button: t('net.join.mine', { n: BLOCKS }),
        async act() {
          newest = await mineAt(liveNode(), BLOCKS);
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
          newcomer.value = await addThrough(via);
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
          newest = await mineAt(liveNode());
          minedMs = performance.now();
        },
        hasHappened: () =>
          stateOf(newcomer.value) !== undefined && hasSpread() && performance.now() - minedMs > REPLAY_MS,
        waiting: () => t('net.join.spreading'),
      },
      {
        text: () => t('net.join.reached', { ...names(), height: newest.height }),
        facts: () => [() => !isRunning(via), reached(newcomer.value)],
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
    facts: () => [reached(newcomer.value), reached(second)],
    explain: () => [t('net.join.both', { ...names(), second }), t('net.join.rule'), t('net.join.bitcoin')],
  };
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
