import { useMemo, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { joins } from '../../../client/lab/links.js';
import { t } from '../../../page/model/format.js';
import { badgeOf } from '../../../page/model/letters.js';
import { excerpt } from '../../../page/model/printable.js';
import { rotation } from '../../../page/model/rotations.js';
import {
  curveOf,
  evenSeats,
  keptSeats,
  layoutOf,
  pathAlong,
  pointOn,
  shareBeforeEnd,
} from '../../../page/panels/network-layout.js';
import type { Curve, Layout, Place, Point, Seats, Size } from '../../../page/panels/network-layout.js';
import { buttonFor, statusOf, type Control, type Station } from '../../../page/panels/network-picture.jsx';
import { nodeColour } from '../../../page/ui/node-badge.jsx';
import type { Source } from './address-sources.js';
import { centre, type Wire } from './links.js';
import type { Moment } from './moment.js';

interface PictureProps {
  readonly size: Size;
  readonly stations: readonly Station[];
  readonly wires: readonly Wire[];
  readonly control: Control;
  /** How the selected node has found its peers. */
  readonly sources: ReadonlyMap<string, Source>;
  readonly moment: Moment | undefined;
}

const MAX_NAME_CHARS = 9;
const LINE_HEIGHT = 13;

/** Returns undefined if one of the nodes is not on the map. */
type Curves = (from: string, to: string) => Curve | undefined;

const moveTo = ({ x, y }: Point): string => `translate(${x} ${y})`;

export function MapPicture({ size, stations, wires, control, sources, moment }: PictureProps): JSX.Element {
  const nodeIds = stations.map(({ nodeId }) => nodeId);
  const [seatsUnderPointer, setSeatsUnderPointer] = useState<Seats>();
  const seats = seatsUnderPointer ? keptSeats(seatsUnderPointer, nodeIds) : evenSeats(nodeIds, centre.value);
  const layout = useMemo(() => layoutOf(seats, size), [JSON.stringify([...seats]), size]);
  const curves = useMemo(() => curvesOf(layout), [layout]);
  const { selected } = control;
  const focused = selected?.other === undefined ? selected?.nodeId : undefined;
  const isAside = (a: string, b: string): boolean => focused !== undefined && a !== focused && b !== focused;
  const moved = rotation.value && curves(rotation.value.nodeId, rotation.value.other);

  const drawWire = ({ link, state }: Wire): JSX.Element | undefined => {
    const [nodeId, other] = link;
    const curve = curves(nodeId, other);
    if (curve === undefined) return undefined;
    const isOffered = control.nodeIds.includes(nodeId) && control.nodeIds.includes(other);
    const name = `${t('network.link', { nodeId, other })}: ${t(`network.link.${state}`)}`;
    const isSelected = joins(link, selected?.nodeId ?? '', selected?.other);
    // There are too many links to tab through. The keyboard reaches them in the list of the selected node.
    const button = { ...buttonFor(control, isSelected ? selected! : { nodeId, other }, name), tabindex: -1 };
    return (
      <g
        key={`${nodeId}\n${other}`}
        class={`wire ${state} ${isAside(nodeId, other) ? 'aside' : ''}`}
        {...(isOffered && button)}
      >
        <title>{name}</title>
        <path class="reach" d={pathAlong(curve)} />
        <path d={pathAlong(curve)} />
      </g>
    );
  };

  return (
    <svg
      class={wires.length > 3 * stations.length ? 'dense' : ''}
      width={size.width}
      height={size.height}
      role="group"
      aria-label={t('lab.hint')}
      onPointerEnter={() => setSeatsUnderPointer(seats)}
      onPointerLeave={() => setSeatsUnderPointer(undefined)}
    >
      <g>{wires.map(drawWire)}</g>
      <g class="marks" aria-hidden="true">
        {moment && <Copies moment={moment} curves={curves} radius={layout.radius} wires={wires} isAside={isAside} />}
        {moved && <Moved curve={moved} />}
        {[...sources].map(([peer, source]) => {
          const curve = curves(focused ?? '', peer);
          return source.kind === 'told' && curve && <Giver key={peer} nodeId={source.by} curve={curve} />;
        })}
      </g>
      {stations.map((station) => (
        <MapNode key={station.nodeId} station={station} layout={layout} control={control} moment={moment} />
      ))}
    </svg>
  );
}

/** Finding a curve is too slow to repeat for each frame of a replay. */
function curvesOf(layout: Layout): Curves {
  const known = new Map<string, Curve>();
  return (fromId, toId) => {
    const [from, to] = [layout.places.get(fromId), layout.places.get(toId)];
    if (from === undefined || to === undefined) return undefined;
    const key = `${fromId}\n${toId}`;
    if (!known.has(key)) known.set(key, curveOf(layout, from, to));
    return known.get(key);
  };
}

interface CopiesProps {
  readonly moment: Moment;
  readonly curves: Curves;
  readonly radius: number;
  readonly wires: readonly Wire[];
  readonly isAside: (from: string, to: string) => boolean;
}

function Copies({ moment: { arrived, travelling }, curves, radius, wires, isAside }: CopiesProps): JSX.Element {
  const firstsLast = arrived.toSorted((a, b) => Number(a.outcome === 'first') - Number(b.outcome === 'first'));
  return (
    <>
      {firstsLast.map(({ id, from, to, outcome }) => {
        const curve = curves(from, to);
        if (curve === undefined) return undefined;
        const share = shareBeforeEnd(curve, radius + (outcome === 'first' ? 8 : 14));
        const state = wires.find(({ link }) => joins(link, from, to))?.state ?? 'apart';
        return (
          <g key={id} class={outcome !== 'first' && isAside(from, to) ? 'aside' : ''}>
            {outcome === 'first' && <path class={`route route-${state}`} d={pathAlong(curve)} />}
            <g transform={along(curve, share)}>
              <CopyMark kind={outcome === 'first' || outcome === 'needless' ? outcome : 'unused'} />
            </g>
          </g>
        );
      })}
      {travelling.map(({ copy: { id, from, to }, share }) => {
        const curve = curves(from, to);
        return (
          curve && (
            <g key={id} transform={moveTo(pointOn(curve, share))}>
              <CopyMark kind="travelling" />
            </g>
          )
        );
      })}
    </>
  );
}

function along(curve: Curve, share: number): string {
  const [here, ahead] = [pointOn(curve, share), pointOn(curve, share + 0.01)];
  return `${moveTo(here)} rotate(${(Math.atan2(ahead.y - here.y, ahead.x - here.x) * 180) / Math.PI})`;
}

const MARKS = {
  travelling: 'M-4.5-4.5h9v9h-9z',
  first: 'M-6-6.5 7 0-6 6.5z',
  needless: 'M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0',
  unused: 'M-4-4 4 4M-4 4 4-4',
};

export type MarkKind = keyof typeof MARKS;

export function CopyMark({ kind }: { readonly kind: MarkKind }): JSX.Element {
  return <path class={`copy copy-${kind}`} d={MARKS[kind]} />;
}

function Moved({ curve }: { readonly curve: Curve }): JSX.Element {
  return (
    <>
      <path class="moved" d={pathAlong(curve)} />
      <text transform={moveTo(pointOn(curve, 0.5))}>{t('map.moved')}</text>
    </>
  );
}

/** The node that has named the address at the far end of a link. */
function Giver({ nodeId, curve }: { readonly nodeId: string; readonly curve: Curve }): JSX.Element {
  return (
    <g class={`giver ${nodeColour(nodeId)}`} transform={moveTo(pointOn(curve, shareBeforeEnd(curve, 48)))}>
      <rect x="-8" y="-8" width="16" height="16" rx="3" />
      <text>{badgeOf(nodeId).letter}</text>
    </g>
  );
}

interface NodeProps {
  readonly station: Station;
  readonly layout: Layout;
  readonly control: Control;
  readonly moment: Moment | undefined;
}

function MapNode({ station, layout: { places, radius, isWide }, control, moment }: NodeProps): JSX.Element {
  const { nodeId, absence } = station;
  const place = places.get(nodeId)!;
  const hops = moment?.holders.get(nodeId);
  const hopText = hops === undefined ? undefined : t('map.hop', { n: hops });
  const name = `${nodeId}: ${[statusOf(station), ...(hopText === undefined ? [] : [hopText])].join(', ')}`;
  const shortCaption = absence === undefined ? hops : '×';
  const look = absence === undefined ? (moment?.holders.has(nodeId) === false ? 'lacking' : '') : 'down';
  const at = captionAt(place, radius);
  return (
    <g class={`network-node ${nodeColour(nodeId)} ${look}`} transform={moveTo(place)}>
      <g class="station" {...(control.nodeIds.includes(nodeId) && buttonFor(control, { nodeId }, name))}>
        <title>{name}</title>
        <circle class="halo" r={radius + 3} />
        <circle class="disc" r={radius} />
      </g>
      <g class="labels" aria-hidden="true">
        <text class="letter" style={{ fontSize: radius }}>
          {badgeOf(nodeId).letter}
        </text>
        {isWide && (
          <text class="name" {...at}>
            {excerpt(nodeId, MAX_NAME_CHARS)}
          </text>
        )}
        <text class="caption" {...at} dy={isWide ? (at.y < 0 ? -LINE_HEIGHT : LINE_HEIGHT) : 0}>
          {isWide ? (absence ?? hopText) : shortCaption}
        </text>
      </g>
    </g>
  );
}

function captionAt(
  { outwards }: Place,
  radius: number,
): Point & { readonly 'text-anchor': 'start' | 'middle' | 'end' } {
  if (Math.abs(outwards.x) < 0.6) return { x: 0, y: Math.sign(outwards.y) * (radius + 11), 'text-anchor': 'middle' };
  const [x, y] = [outwards.x * (radius + 6), outwards.y * (radius + 10)];
  return { x, y, 'text-anchor': outwards.x > 0 ? 'start' : 'end' };
}
