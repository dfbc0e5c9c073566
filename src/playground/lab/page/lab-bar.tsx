import type { JSX } from 'preact';
import { showsDetails } from '../../../page/model/details.js';
import { clockTime, t } from '../../../page/model/format.js';
import { home, isCut } from '../../../page/model/network.js';
import { CurlLine } from '../../../page/ui/panel.jsx';
import { Action } from './action.jsx';
import {
  chainBefore,
  curlOf,
  cutOff,
  heal,
  isSteady,
  lab,
  labError,
  labNodes,
  labs,
  leased,
  mineEntries,
  newChain,
  reset,
  shownCalls,
  steady,
  toChain,
} from './lab.js';
import { NodeControls } from './node-controls.jsx';

const STEADY_SECONDS = 5;
/** Both sides of a cut should have a block soon, and each has only a part of the hash rate. */
const CUT_SECONDS = 3;

/** Causes faults in the running network. Stands only where the node has its lab on. */
export function LabBar(): JSX.Element | null {
  if (lab.value === undefined) return null;
  const all = labNodes.value;
  return (
    <section class="lab" aria-label={t('lab.title')}>
      <div class="lab-top">
        <h2>{t('lab.title')}</h2>
        {isCut.value ? <HealAndStop /> : <CutAndMine />}
        <Action calls={() => heal()} done={t('lab.heal.done')} isMain={isCut.value && !isSteady.value}>
          {t('lab.heal')}
        </Action>
        <SteadySwitch />
        <Action name={t('lab.reset.name')} calls={() => reset()} done={t('lab.reset.done')}>
          {t('lab.reset')}
        </Action>
        <ChainSwitch />
      </div>
      <div class="lab-body">
        <div>
          <ul class="lab-nodes">
            {all.map((node) => (
              <NodeControls key={node.nodeId} node={node} isAlone={all.length === 1} />
            ))}
          </ul>
          <Faults />
        </div>
        {showsDetails.value && <CallLines />}
      </div>
      {labError.value !== '' && (
        <p class="error" role="alert">
          {labError.value}
        </p>
      )}
    </section>
  );
}

/** Nothing is lost: the old chain is kept, and comes back. */
function ChainSwitch(): JSX.Element | null {
  if (lab.value?.chains == null) return null;
  const before = chainBefore.value;
  return before === undefined ? (
    <Action name={t('lab.new.name')} calls={() => newChain()} done={t('lab.new.done')}>
      {t('lab.new')}
    </Action>
  ) : (
    <Action calls={() => toChain(before.name)} done={t('lab.back.done', { name: before.name })}>
      {t('lab.back')}
    </Action>
  );
}

/** The first click of two: a fork. */
function CutAndMine(): JSX.Element | null {
  const running = labNodes.value.filter(({ state }) => state === 'running');
  const [first, second] = running;
  if (first === undefined || second === undefined) return null;
  return (
    <Action
      calls={() => leased([...cutOff(first.nodeId), ...steady(CUT_SECONDS)])}
      done={t('lab.fork.done', { nodeId: first.nodeId })}
      // With an empty chain, an entry is what to try first; with a dead node, to start it.
      isMain={(home.value?.tip?.height ?? 0) > 0 && running.length === labNodes.value.length}
    >
      {t('lab.fork', { nodeId: first.nodeId })}
    </Action>
  );
}

/** The second click: a reorganisation, which stays in view since no more blocks push it away. */
function HealAndStop(): JSX.Element | null {
  if (!isSteady.value) return null;
  return (
    <Action calls={() => [...mineEntries(), ...heal()]} done={t('lab.stop.done')} isMain>
      {t('lab.stop')}
    </Action>
  );
}

function SteadySwitch(): JSX.Element {
  const isOn = isSteady.value;
  return (
    <Action
      calls={() => (isOn ? mineEntries() : steady(STEADY_SECONDS))}
      done={isOn ? t('lab.steady.off') : t('lab.steady.on', { seconds: STEADY_SECONDS })}
      isPressed={isOn}
    >
      {t('lab.steady')}
    </Action>
  );
}

/** What the button that the reader is at stands for. It has its own room, so that nothing moves under the pointer. */
function CallLines(): JSX.Element {
  const lines = shownCalls.value.map(curlOf);
  return (
    <div class="calls">
      {lines.length === 0 ? <p class="faint">{t('lab.curl')}</p> : <CurlLine line={lines.join('\n')} />}
    </div>
  );
}

/** What is cut or slow on purpose, whoever did it, and until when. */
function Faults(): JSX.Element | null {
  const { groups, groupsEndInSeconds, readAtMs = 0 } = lab.value ?? {};
  const cut =
    groups && isCut.value
      ? [
          t('lab.fault.groups', {
            groups: groups.map((group) => group.join(', ')).join(' / '),
            time: timeAfter(readAtMs, groupsEndInSeconds ?? 0),
          }),
        ]
      : [];
  const links = [...labs.value].flatMap(([nodeId, { links: those, readAtMs: then }]) =>
    those.map((link) => {
      const values = {
        nodeId,
        other: link.nodeId,
        ms: String(link.delayMs),
        time: timeAfter(then, link.endsInSeconds),
      };
      return t(link.cut ? 'lab.fault.cut' : 'lab.fault.slow', values);
    }),
  );
  const all = [...cut, ...links];
  return all.length === 0 ? null : <p class="faults">{all.join(' ')}</p>;
}

/** "12:04" */
function timeAfter(fromMs: number, seconds: number): string {
  return clockTime(fromMs + seconds * 1_000).slice(0, 5);
}
