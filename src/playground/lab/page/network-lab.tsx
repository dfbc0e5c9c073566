import { signal, type ReadonlySignal } from '@preact/signals';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ComponentChildren, FunctionComponent, JSX } from 'preact';
import { clockTime, t } from '../../../page/model/format.js';
import { homeUrl, isCut } from '../../../page/model/network.js';
import { chapterAddress } from '../../../page/model/route.js';
import {
  knownStations,
  MAX_ROOMY_NODES,
  NetworkPicture,
  type Control,
  type Selection,
  type Station,
} from '../../../page/panels/network-picture.jsx';
import { lazy } from '../../../page/ui/lazy.jsx';
import { Menu } from '../../../page/ui/menu.jsx';
import { Panel } from '../../../page/ui/panel.jsx';
import { Action } from './action.jsx';
import { cutOff, endRace, heal, process, reset, steady } from './calls.js';
import { ChainMenu } from './chain-menu.jsx';
import { cutOffPeers } from './cut-off-peers.js';
import { addressProblem, hasBans, isRacing, lab, labNodes, labs, labUrl } from './lab.js';
import { selection, setSelection } from './selection.js';
import { clearOutcome, commandInstead, labError } from './send-calls.js';
import { Instead } from './instead.jsx';
import { LinkControls, linkStateOf } from './link-controls.jsx';
import { RaceScore, RaceSwitch } from './mining-race.jsx';
import { NodeControls } from './node-controls.jsx';

const ShapeControl = lazy('later', async () => (await import('./shape-control.jsx')).ShapeControl);
const ShapeNote = lazy('later', async () => (await import('./shape-control.jsx')).ShapeNote);

const ownShowsCheats = signal(false);
export const showsCheats: ReadonlySignal<boolean> = ownShowsCheats;

export function closeCheats(): void {
  ownShowsCheats.value = false;
}

/**
 * Block interval while the network is partitioned. It is short because each side has only part of the hash rate and
 * should still find a block soon.
 */
const CUT_SECONDS = 3;

const wantsMap = signal(false);

export interface MapProps {
  readonly stations: readonly Station[];
  readonly control: Control;
  readonly children?: ComponentChildren;
}

/** The picture or the map of the network, the actions for its selected node or link, and the actions for the whole network. */
export function NetworkLab({ NetworkMap }: { readonly NetworkMap: FunctionComponent<MapProps> }): JSX.Element {
  const body = useRef<HTMLDivElement>(null);
  const [keyboardChoices, setKeyboardChoices] = useState(0);
  useLayoutEffect(() => {
    if (keyboardChoices > 0) body.current?.querySelector<HTMLElement>('.selection')?.focus();
  }, [keyboardChoices]);
  useLayoutEffect(() => () => setSelection(undefined), []);
  const select = (selected: Selection | undefined, by: 'pointer' | 'keyboard'): void => {
    setSelection(selected);
    if (by === 'keyboard') setKeyboardChoices(keyboardChoices + 1);
    clearOutcome();
  };
  const leaveOnEscape = ({ key }: KeyboardEvent): void => {
    if (key !== 'Escape') return;
    body.current?.querySelector<SVGElement>('svg [aria-pressed=true]')?.focus();
    setSelection(undefined);
  };
  const error = labError.value;
  // In a low window, the reason for a button's failure would appear below the edge.
  useLayoutEffect(() => {
    if (error !== '') body.current?.querySelector('.error')?.scrollIntoView({ block: 'nearest' });
  }, [error]);
  const selected = selection.value;
  const nodeIds = labNodes.value.map(({ nodeId }) => nodeId);
  const stations = labStations();
  const control = { nodeIds, selected, select };
  const isCrowded = stations.length > MAX_ROOMY_NODES;
  // The chapters leave no room for a map that the network does not need.
  const isMapOptional = !isCrowded && chapterAddress.value === undefined;
  const showsMap = isCrowded || (isMapOptional && wantsMap.value);
  const instead = commandInstead.value;
  const notes = (
    <div class="lab-notes">
      {selected === undefined && <Hint />}
      {selected !== undefined && <Selected key={`${selected.nodeId} ${selected.other}`} {...selected} />}
      <Alert text={addressProblem.value} />
      <Alert text={error} />
      {instead !== undefined && <Instead command={instead.command} />}
      {!showsMap && lab.value?.shape !== undefined && <ShapeNote />}
      <Faults />
    </div>
  );
  const switches = (
    <>
      {lab.value?.grafanaUrl !== undefined && (
        <a href={lab.value.grafanaUrl} target="_blank" rel="noreferrer">
          Grafana
        </a>
      )}
      {isMapOptional && (
        <button type="button" class="map-switch" aria-pressed={showsMap} onClick={() => (wantsMap.value = !showsMap)}>
          {t('lab.map')}
        </button>
      )}
      <RaceSwitch />
    </>
  );
  return (
    <Panel
      title={t('lab.title')}
      url={`${homeUrl()}/lab`}
      class={`lab stage-network ${showsMap ? 'with-map' : ''}`}
      aside={switches}
    >
      {/* The buttons come first, because a low window shows only the top of this panel. */}
      <div class="lab-bar">
        <NetworkButtons />
        {showsMap && <ShapeControl />}
      </div>
      <div class="lab-body" ref={body} onKeyDown={leaveOnEscape}>
        {showsMap ? (
          <NetworkMap stations={stations} control={control}>
            {notes}
            {isRacing.value && selected === undefined && <RaceScore />}
          </NetworkMap>
        ) : (
          <>
            <div class="lab-picture">
              <NetworkPicture stations={stations} stateOf={linkStateOf} control={control} />
              {isRacing.value && <RaceScore />}
            </div>
            {notes}
          </>
        )}
      </div>
    </Panel>
  );
}

function Hint(): JSX.Element {
  const stopped = lab.value?.cluster?.stopped;
  return (
    <p class="hint">
      {t('lab.hint')}
      {stopped && <span>{t('lab.add.stopped', { nodes: stopped })}</span>}
    </p>
  );
}

/** Returns the lab's nodes, including those that have never responded, and then the peers outside the lab. */
function labStations(): Station[] {
  const known = knownStations();
  const own = labNodes.value.map(({ nodeId, state }): Station => {
    const { height, absence } = known.find((station) => station.nodeId === nodeId) ?? {};
    return { nodeId, height, absence: state === 'running' ? absence : t(`lab.state.${state}`) };
  });
  const cutOffs = cutOffPeers.value.map((nodeId): Station => ({
    nodeId,
    height: undefined,
    absence: t('network.cutOff'),
  }));
  return [...own, ...known.filter(({ nodeId }) => !own.some((station) => station.nodeId === nodeId)), ...cutOffs];
}

function Selected({ nodeId, other }: Selection): JSX.Element | null {
  const all = labNodes.value;
  const node = all.find((one) => one.nodeId === nodeId);
  if (node === undefined) return null;
  const name = other === undefined ? t('lab.actions', { name: nodeId }) : t('network.link', { nodeId, other });
  return (
    <div class="selection" role="group" aria-label={name} tabIndex={-1}>
      {other === undefined ? (
        <NodeControls node={node} isAlone={all.length === 1} />
      ) : (
        <LinkControls nodeId={nodeId} other={other} />
      )}
    </div>
  );
}

/** These buttons have the same labels in every state, so that none of them moves. */
function NetworkButtons(): JSX.Element {
  const resetText = lab.value?.cluster === null ? 'resetLinks' : 'reset';
  const hasChains = (lab.value?.chains ?? lab.value?.startedBy) != null;
  // Healing a fork also stops continuous mining, so that new blocks do not push the reorganisation out of view.
  const stopsMining = isCut.value && isRacing.value;
  return (
    <div class="lab-buttons">
      <Fork />
      <Action
        name={t(stopsMining ? 'lab.stop' : 'lab.heal')}
        calls={() => [...(stopsMining ? endRace() : []), ...heal()]}
        done={t(stopsMining ? 'lab.stop.done' : 'lab.heal.done')}
        isMain={isCut.value || hasBans.value}
      >
        {t('lab.heal')}
      </Action>
      <button
        type="button"
        aria-pressed={showsCheats.value}
        onClick={() => (ownShowsCheats.value = !showsCheats.value)}
      >
        {t('lab.cheat')}
      </button>
      <Action name={t(`lab.${resetText}.name`)} calls={() => reset()} done={t(`lab.${resetText}.done`)}>
        {t('lab.reset.label')}
      </Action>
      <Action
        name={t('lab.add.name')}
        calls={() => [{ node: labUrl(), route: 'POST /lab/add' }]}
        done={t('lab.add.done')}
      >
        {t('lab.add')}
      </Action>
      {(stopsMining || hasChains) && (
        <Menu name={t('lab.more')} label="⋯">
          {stopsMining && (
            <Action calls={() => heal()} done={t('lab.heal.done')}>
              {t('lab.healOnly')}
            </Action>
          )}
          {lab.value?.cluster?.stopped?.map((nodeId) => (
            <Action key={nodeId} calls={() => process(nodeId, 'start')} done={t('lab.start.done', { nodeId })}>
              {t('lab.start.name', { nodeId })}
            </Action>
          ))}
          {hasChains && <ChainMenu />}
        </Menu>
      )}
    </div>
  );
}

function Alert({ text }: { readonly text: string }): JSX.Element | null {
  return text === '' ? null : (
    <p class="error" role="alert">
      {text}
    </p>
  );
}

/** Cuts the first running node off, and mines on both sides. */
function Fork(): JSX.Element {
  const running = labNodes.value.filter(({ state }) => state === 'running');
  const nodeId = running[0]?.nodeId ?? '';
  return (
    <Action
      name={t('lab.fork.name', { nodeId })}
      calls={() => [...cutOff(nodeId), ...steady(CUT_SECONDS)]}
      done={t('lab.fork.done', { nodeId })}
      isDisabled={isCut.value || running.length < 2}
    >
      {t('lab.fork.label')}
    </Action>
  );
}

/** Lists the active link faults and their end times, regardless of which client caused them. */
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
  const links = [...labs.value].flatMap(([nodeId, { links: nodeLinks, readAtMs: then }]) =>
    nodeLinks.map((link) => {
      const values = {
        nodeId,
        other: link.nodeId,
        ms: String(link.delayMs),
        time: timeAfter(then, link.endsInSeconds),
      };
      return t(link.cut ? 'lab.fault.cut' : 'lab.fault.slow', values);
    }),
  );
  const bans = [...labs.value].flatMap(([nodeId, { banned = [] }]) =>
    banned.map((other) => t('lab.fault.ban', { nodeId, other })),
  );
  const all = [...cut, ...links, ...bans];
  return all.length === 0 ? null : (
    <p class="faults" tabIndex={0}>
      {all.join(' ')}
    </p>
  );
}

/** Formats the time `seconds` after `fromMs`, such as "12:04". */
function timeAfter(fromMs: number, seconds: number): string {
  return clockTime(fromMs + seconds * 1_000).slice(0, 5);
}
