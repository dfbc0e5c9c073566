import { signal, type Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { neighboursOf } from '../../../../client/lab/links.js';
import { t } from '../../../../page/model/format.js';
import { heal, process, shape } from '../../../lab/page/calls.js';
import { labNodes } from '../../../lab/page/lab.js';
import { selection, setSelection } from '../../../lab/page/selection.js';
import { clearOutcome, showFailure } from '../../../lab/page/send-calls.js';
import { hideReplay } from '../../../map/page/use-replay.js';
import { arrange, expectDown } from '../../arrange.js';
import type { Chapter, Play } from '../../chapter.js';
import { WithBadges } from '../../with-badges.jsx';
import { Acting } from '../acting.jsx';
import { EclipsePicture } from '../eclipse-picture.jsx';
import { Eclipse } from '../eclipse.jsx';
import { canKill, isUpToDate, kill } from '../kill.js';
import { afterKills, byLinks, countParts, firstScore, nextScore, outcomeOf, type Score, type View } from '../score.js';
import { Scoreboard } from '../scoreboard.jsx';
import { giveShape } from '../shapes.js';
import { drawnView, nextView, readView, viewWhen } from '../view.js';

/** How long the parts get to find each other after the reader's last kill. */
const HEALING_MS = 15_000;

export const stop: Chapter = {
  mining: 'off',
  storySource: 'https://github.com/bitcoin/bitcoin/blob/master/doc/release-notes/release-notes-0.10.1.md',
  play,
};

const partsIn = ({ running, links }: View): number => countParts(running, links);
const isWhole = (view: View): boolean => partsIn(view) === 1;
const finding = (): string => t('net.stop.finding', { n: partsIn(drawnView()) });

function hasEnoughPeers(view: View): boolean {
  const { running, links } = view;
  return (
    isWhole(view) && running.every((nodeId) => neighboursOf(links, nodeId).length >= Math.min(2, running.length - 1))
  );
}

/** Reports whether the nodes pass the test, and the map has caught up with the latest kill. */
async function isNow(isWanted: (view: View) => boolean): Promise<boolean> {
  const view = await readView();
  return view !== undefined && isWanted(view) && isUpToDate();
}

function play(): Play {
  const nodeIds = labNodes.peek().map(({ nodeId }) => nodeId);
  const [centre = ''] = nodeIds;
  const score = signal(firstScore(drawnView()));
  const isKilling = signal(false);
  const eclipse = new Eclipse();
  let starParts = 0;
  let doneMs = 0;
  expectDown([centre]);
  hideReplay();
  setSelection(undefined);
  return {
    steps: [
      {
        text: () => t('net.stop.star', { centre }),
        button: t('net.stop.star.build'),
        act: (ended) => giveShape('star', 0, ended),
        hasHappened: () => true,
      },
      {
        text: () => t('net.stop.centre', { centre }),
        guess: {
          question: t('net.stop.question'),
          answers: [1, 2, nodeIds.length - 1].map((n) => t('net.stop.answer', { n })),
          right: 2,
        },
        button: t('lab.kill.name', { nodeId: centre }),
        async act(ended) {
          await kill([centre]);
          starParts = partsIn(await viewWhen(({ running }) => !running.includes(centre), ended));
        },
        hasHappened: isUpToDate,
      },
      {
        text: () => t('net.stop.broken', { centre, parts: starParts }),
        button: t('net.stop.free'),
        // The centre stays dead, so none of the star's links is left to make it a hub.
        act: () => arrange(shape('free')),
        hasHappened: () => isNow(hasEnoughPeers),
        waiting: finding,
      },
      {
        text: () => t('net.stop.whole'),
        guess: {
          question: t('net.stop.question.later'),
          answers: [1, 2, nodeIds.length - 2].map((n) => t('net.stop.answer', { n })),
          right: 0,
        },
        button: t('net.stop.busiest'),
        async act(ended) {
          const view = await nextView(ended);
          score.value = firstScore(view, nodeIds.length - view.running.length);
          const victims = busiestIn(view);
          expectDown([centre, ...victims]);
          return kill(victims);
        },
        // The reader's first kill must be judged by the links that the nodes have made since this one.
        hasHappened: () =>
          isNow((view) => {
            score.value = nextScore(score.peek(), view);
            return isWhole(view);
          }),
        waiting: finding,
      },
      {
        text: () => t('net.stop.try'),
        view: () => (
          <>
            <Scoreboard score={score} isKilling={isKilling} />
            <KillButtons score={score} isKilling={isKilling} />
          </>
        ),
        button: t('net.stop.done'),
        async act(ended) {
          expectDown(nodeIds);
          const view = await nextView(ended);
          score.value = nextScore(score.peek(), view);
          doneMs = performance.now();
        },
        hasHappened() {
          const mayHeal = outcomeOf(score.peek()) === 'apart' && performance.now() - doneMs < HEALING_MS;
          return isUpToDate() && !mayHeal;
        },
        waiting: () => t('net.stop.finding', { n: score.value.parts }),
      },
      {
        text: () => `${resultOf(score.peek())} ${t('net.stop.why')}`,
        view: () => <Acting text={t('net.stop.restarting')} />,
        button: t('net.stop.restart'),
        async act(ended) {
          const dead = labNodes.peek().filter(({ state }) => state === 'ended');
          setSelection(undefined);
          await arrange([...heal(), ...shape('free'), ...dead.flatMap(({ nodeId }) => process(nodeId, 'start'))]);
          expectDown([]);
          eclipse.chooseVictim(await viewWhen(hasEnoughPeers, ended));
        },
        hasHappened: isUpToDate,
        waiting: () => t('net.stop.restarting'),
      },
      eclipse.step,
    ],
    facts: () => eclipse.facts,
    explain: () => [eclipse.explain(), t('net.stop.rule', { parts: starParts }), t('net.stop.bitcoin')],
    subject: () => eclipse.scene.value && <EclipsePicture scene={eclipse.scene.value} />,
  };
}

/** Returns the node with the most links that can be killed, or no node. */
function busiestIn(view: View): string[] {
  return byLinks(view)
    .filter((nodeId) => canKill([nodeId]))
    .slice(-1);
}

function resultOf(score: Score): string {
  const { kills, parts: partsNow, newLinks, nodeIds, split } = score;
  return t(`net.stop.outcome.${outcomeOf(score)}`, {
    kills,
    newLinks,
    parts: partsNow,
    needed: split?.kills ?? 0,
    last: nodeIds[0] ?? '',
  });
}

interface KillProps {
  readonly score: Signal<Score>;
  readonly isKilling: Signal<boolean>;
}

/** The victims come from the score, because the map's links lag behind the nodes. */
function KillButtons({ score, isKilling }: KillProps): JSX.Element {
  const { nodeId = '', other } = selection.value ?? {};
  const { nodeIds: running, links } = score.value;
  const isChosen = other === undefined && running.includes(nodeId);
  const button = (label: string, victims: readonly string[]): JSX.Element => {
    const isDisabled = isKilling.value || !canKill(victims);
    const act = async (): Promise<void> => {
      if (isDisabled) return;
      isKilling.value = true;
      clearOutcome();
      await kill(victims).then(() => (score.value = afterKills(score.peek(), victims)), showFailure);
      isKilling.value = false;
    };
    return (
      // The attribute `disabled` would take the keyboard focus away.
      <button type="button" aria-disabled={isDisabled} onClick={() => void act()}>
        <WithBadges text={label} />
      </button>
    );
  };
  return (
    <div class="kill-buttons">
      {button(t('net.stop.busiest'), busiestIn({ running, links }))}
      {isChosen
        ? button(t('net.stop.peersOf', { nodeId }), neighboursOf(links, nodeId))
        : button(t('net.stop.peers'), [])}
    </div>
  );
}
