// The map of a network: its nodes and links, and how the newest block has spread over them.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { JSX, RefObject } from 'preact';
import { joins, neighboursOf, type Link } from '../../../client/lab/links.js';
import { duration, t } from '../../../page/model/format.js';
import { minerName } from '../../../page/model/miner-name.js';
import { nodes } from '../../../page/model/network.js';
import { excerpt } from '../../../page/model/printable.js';
import { rotation } from '../../../page/model/rotations.js';
import type { Size } from '../../../page/panels/network-layout.js';
import type { Control, Station } from '../../../page/panels/network-picture.jsx';
import { NodeBadge } from '../../../page/ui/node-badge.jsx';
import type { MapProps } from '../../lab/page/network-lab.jsx';
import { sourcesOf, type Source } from './address-sources.js';
import { pairs } from './links.js';
import { CopyMark, MapPicture, type MarkKind } from './map-picture.jsx';
import { useReplay, type Replay } from './use-replay.js';
import './map.css';

const SLIDER_STEPS = 100;
const MAX_NAME_CHARS = 24;

/** Fills the space that its parent gives it. `children` appear beside the picture, below the replay. */
export function NetworkMap({ stations, control, children }: MapProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const replay = useReplay(size.width > 0);
  const { nodeId = '', other } = control.selected ?? {};
  // A selected link stays while it is restored, when it is neither cut nor connected.
  const wires = pairs.value.filter(({ link, isDrawn }) => isDrawn || joins(link, nodeId, other));
  const links = wires.map(({ link }) => link);
  const node = nodes.value.find((one) => other === undefined && one.nodeId === nodeId && one.link === 'live');
  const sources = sourcesOf(node?.peers ?? []);
  return (
    <div class="network-map">
      <div class="map-picture" ref={frame}>
        {size.width > 0 && <MapPicture {...{ size, stations, wires, control, sources }} moment={replay?.moment} />}
      </div>
      <div class="map-side" role="group" aria-label={t('lab.map')} tabIndex={0}>
        <div class="map-replay">
          {replay === undefined ? (
            <p class="map-no-block">{t('map.noBlock')}</p>
          ) : (
            <Player replay={replay} stations={stations} />
          )}
        </div>
        {children}
        {other === undefined && <LinkList {...{ nodeId, links, sources, control }} />}
        {rotation.value && <p class="map-rotation">{t('map.rotation', { ...rotation.value })}</p>}
        {control.selected === undefined && replay !== undefined && <Legend replay={replay} />}
      </div>
    </div>
  );
}

function useSize(element: RefObject<HTMLElement | null>): Size {
  const [size, setSize] = useState<Size>({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const { current } = element;
    if (current === null) return undefined;
    const observer = new ResizeObserver(() => setSize({ width: current.clientWidth, height: current.clientHeight }));
    observer.observe(current);
    return () => observer.disconnect();
  }, []);
  return size;
}

function Player({ replay, stations }: { readonly replay: Replay; readonly stations: readonly Station[] }): JSX.Element {
  const { block, moment, position, isUnrecorded } = replay;
  const miner = excerpt(minerName(block.miner), MAX_NAME_CHARS) || t('ui.unknown');
  const reached = stations.filter(({ nodeId }) => moment.holders.has(nodeId) && !moment.latecomers.includes(nodeId));
  const holders = { n: reached.length, all: stations.length };
  const reach = t('map.reach', { ...holders, time: duration(moment.reachedMs) });
  const needless = moment.arrived.filter(({ outcome }) => outcome === 'needless').length;
  return (
    <>
      <p class="map-block">{t('map.block', { height: block.height, miner })}</p>
      <div class="map-slider">
        <input
          type="range"
          aria-label={t('map.slider')}
          aria-valuetext={reach}
          max={SLIDER_STEPS}
          value={Math.round(position * SLIDER_STEPS)}
          disabled={isUnrecorded}
          onInput={({ currentTarget }) => replay.seek(currentTarget.valueAsNumber / SLIDER_STEPS)}
          onBlur={replay.release}
        />
        <button type="button" disabled={isUnrecorded} onClick={replay.play}>
          {t(replay.isOutdated ? 'messages.newest' : 'reorg.replay')}
        </button>
      </div>
      <p>{isUnrecorded ? t('map.unrecorded') : reach}</p>
      {moment.latecomers.length > 0 && <p>{t('map.later', { n: moment.latecomers.length })}</p>}
      {!isUnrecorded && <p>{t('map.copies', { n: moment.arrived.length, needless })}</p>}
    </>
  );
}

function Legend({ replay }: { readonly replay: Replay }): JSX.Element {
  const hasUnused = replay.moment.arrived.some(({ outcome }) => outcome === 'orphan' || outcome === 'rejected');
  const kinds: MarkKind[] = ['travelling', 'first', 'needless', ...(hasUnused ? (['unused'] as const) : [])];
  return (
    <ul class="map-legend">
      {kinds.map((kind) => (
        <li key={kind}>
          <svg viewBox="-8 -8 16 16" aria-hidden="true">
            <CopyMark kind={kind} />
          </svg>
          {t(`map.legend.${kind}`)}
        </li>
      ))}
      <li>{t('map.legend.hops')}</li>
    </ul>
  );
}

interface LinkListProps {
  readonly nodeId: string;
  readonly links: readonly Link[];
  readonly sources: ReadonlyMap<string, Source>;
  readonly control: Control;
}

/** A button for each link of the selected node, grouped by how the node has found that peer. */
function LinkList({ nodeId, links, sources, control }: LinkListProps): JSX.Element | null {
  const peers = neighboursOf(links, nodeId);
  const headingOf = (peer: string): string => {
    const source = sources.get(peer);
    if (source?.kind === 'told') return t('map.source.told', { by: excerpt(source.by, MAX_NAME_CHARS) });
    return t(`map.source.${source?.kind ?? 'none'}`, { nodeId });
  };
  if (peers.length === 0) return null;
  return (
    <dl class="map-links">
      {[...new Set(peers.map(headingOf))].map((heading) => (
        <div key={heading}>
          <dt>{heading}</dt>
          {peers
            .filter((peer) => headingOf(peer) === heading)
            .map((other) => (
              <dd key={other}>
                <button
                  type="button"
                  aria-label={t('map.select', { other })}
                  title={t('map.select', { other })}
                  disabled={!control.nodeIds.includes(other)}
                  // The button is about to vanish, so the focus must move on as it does for the keyboard.
                  onClick={() => control.select({ nodeId, other }, 'keyboard')}
                >
                  <NodeBadge id={other} />
                </button>
              </dd>
            ))}
        </div>
      ))}
    </dl>
  );
}
