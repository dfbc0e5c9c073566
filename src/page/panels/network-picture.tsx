import type { JSX, SVGAttributes } from 'preact';
import { possibleLinks, type Link } from '../../client/lab/links.js';
import { count, t } from '../model/format.js';
import { badgeOf } from '../model/letters.js';
import { nodes, nodeTips } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { nodeColour } from '../ui/node-badge.jsx';
import { curveOf, evenSeats, onEllipse, pathAlong, pointOn, type Place, type Point } from './network-layout.js';

export interface Station {
  readonly nodeId: string;
  readonly height: number | undefined;
  /** The word for a node that is not running, such as "down". */
  readonly absence: string | undefined;
}

export type LinkState = 'connected' | 'apart' | 'slow' | 'cut' | 'banned';

/** A node, or its link to `other`. */
export interface Selection {
  readonly nodeId: string;
  readonly other?: string;
}

export interface Control {
  /** The nodes that have actions. A link has actions if both of its ends do. */
  readonly nodeIds: readonly string[];
  readonly selected: Selection | undefined;
  readonly select: (selection: Selection | undefined, by: 'pointer' | 'keyboard') => void;
}

interface PictureProps {
  readonly stations: readonly Station[];
  readonly stateOf: (nodeId: string, other: string) => LinkState;
  /** Without it, the picture is only an illustration. */
  readonly control?: Control;
}

const WIDTH = 380;
const HEIGHT = 190;
const CENTRE: Point = { x: WIDTH / 2, y: HEIGHT / 2 };
/** With more nodes than this, the picture is crowded and omits the names. The lab then shows its map instead. */
export const MAX_ROOMY_NODES = 5;
const MAX_NAME_CHARS = 11;

/** The nodes whose tips the page knows. */
export function knownStations(): Station[] {
  return nodeTips.value.map(({ nodeId, tip, isDown }) => ({
    nodeId,
    height: tip?.height,
    absence: isDown ? t('ui.down') : undefined,
  }));
}

/** Returns the state of a link according to the peer lists of the nodes that the page follows. */
export function connectionOf(nodeId: string, other: string): LinkState {
  const ends = nodes.value.filter((node) => node.nodeId === nodeId || node.nodeId === other);
  // Both ends must agree, because a node that has just returned still has its old peer list on the page.
  const isConnected = ends.every(
    ({ link, peers }) =>
      link !== 'down' && peers.some(({ id, connected }) => connected && (id === nodeId || id === other)),
  );
  return ends.length > 0 && isConnected ? 'connected' : 'apart';
}

/** The nodes on a ring, with a line for each link. */
export function NetworkPicture({ stations, stateOf, control }: PictureProps): JSX.Element {
  const isCrowded = stations.length > MAX_ROOMY_NODES;
  const radius = isCrowded ? Math.min(18, 220 / stations.length) : 21;
  const stationIds = stations.map(({ nodeId }) => nodeId);
  const places = placesOf(stationIds, isCrowded ? 160 : 92, HEIGHT / 2 - radius - 6);
  const { nodeIds = [] } = control ?? {};

  const drawLink = ([nodeId, other]: Link): JSX.Element | null => {
    const state = stateOf(nodeId, other);
    const ends = { nodeId, other };
    const isOffered = control !== undefined && nodeIds.includes(nodeId) && nodeIds.includes(other);
    if (state === 'apart' && !isOffered) return null;
    const key = `${nodeId}\n${other}`;
    const curve = curveOf({ places, middle: CENTRE, radius }, places.get(nodeId)!, places.get(other)!);
    // The diagonals of a square cross in the middle, where their handles would cover each other.
    const middle = pointOn(curve, stations.length === 4 ? 0.36 : 0.5);
    const path = pathAlong(curve);
    if (!isOffered) return <path key={key} class={`wire ${state}`} d={path} />;
    const word = t(`network.link.${state}`);
    return (
      <g key={key} class={`wire ${state}`} {...buttonFor(control, ends, `${t('network.link', ends)}: ${word}`)}>
        <path class="reach" d={path} />
        <path d={path} />
        <circle cx={middle.x} cy={middle.y} r="6" />
        {state !== 'connected' && state !== 'apart' && (
          <text x={middle.x} y={middle.y - 11}>
            {word}
          </text>
        )}
      </g>
    );
  };

  return (
    <svg
      class={`network-picture ${isCrowded ? 'crowded' : ''}`}
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      {...(control ? { role: 'group', 'aria-label': t('lab.hint') } : { 'aria-hidden': true })}
    >
      <g>{possibleLinks(stationIds).map(drawLink)}</g>
      {stations.map((station) => {
        const { nodeId, absence } = station;
        const { x, y } = places.get(nodeId)!;
        const isLeft = x < CENTRE.x - 1;
        return (
          <g
            key={nodeId}
            class={`network-node ${nodeColour(nodeId)} ${absence === undefined ? '' : 'down'}`}
            transform={`translate(${x} ${y})`}
          >
            <g
              class="station"
              {...(control?.nodeIds.includes(nodeId) === true &&
                buttonFor(control, { nodeId }, `${nodeId}: ${statusOf(station)}`))}
            >
              <title>{nodeId}</title>
              {!isCrowded && <rect class="behind-caption" x={isLeft ? -80 : 0} y="-18" width="80" height="36" />}
              <circle class="halo" r={radius + 4} />
              <circle class="disc" r={radius} />
            </g>
            <g class="labels" aria-hidden="true">
              {isCrowded ? <InnerLabel station={station} radius={radius} /> : <OuterLabel {...{ station, isLeft }} />}
            </g>
          </g>
        );
      })}
    </svg>
  );
}

/** Returns the attributes that make a shape the button of a node or a link. */
export function buttonFor({ selected, select }: Control, target: Selection, name: string): SVGAttributes<SVGGElement> {
  const isSelected = target.nodeId === selected?.nodeId && target.other === selected.other;
  return {
    role: 'button',
    tabindex: 0,
    'aria-label': name,
    'aria-pressed': isSelected,
    onClick: () => select(isSelected ? undefined : target, 'pointer'),
    onKeyDown: (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      select(target, 'keyboard');
    },
  };
}

export function statusOf({ absence, height }: Station): string {
  return absence ?? (height === undefined ? '?' : t('ui.block', { height: count(height) }));
}

function InnerLabel({ station, radius }: { readonly station: Station; readonly radius: number }): JSX.Element {
  const { nodeId, absence, height } = station;
  return (
    <g transform={`scale(${radius / 18})`}>
      <text class="letter">{badgeOf(nodeId).letter}</text>
      <text class="height" y="12">
        {absence === undefined ? (height ?? '?') : '×'}
      </text>
    </g>
  );
}

function OuterLabel({ station, isLeft }: { readonly station: Station; readonly isLeft: boolean }): JSX.Element {
  return (
    <>
      <text class="letter" y="6">
        {badgeOf(station.nodeId).letter}
      </text>
      <g class="caption" transform={`translate(${isLeft ? -29 : 29} 0)`} text-anchor={isLeft ? 'end' : 'start'}>
        <text y="-3">{excerpt(station.nodeId, MAX_NAME_CHARS)}</text>
        <text y="12">{statusOf(station)}</text>
      </g>
    </>
  );
}

/** Spreads the nodes over an ellipse with these half axes. Two nodes are side by side. */
function placesOf(nodeIds: readonly string[], halfWidth: number, halfHeight: number): ReadonlyMap<string, Place> {
  const seats =
    nodeIds.length === 2
      ? new Map(nodeIds.map((id, i) => [id, 0.75 - i / 2]))
      : evenSeats(nodeIds, nodeIds.length === 1 ? nodeIds[0] : undefined);
  const { places } = onEllipse(seats, CENTRE, halfWidth, halfHeight);
  if (places.size <= 2) return places;
  // An odd ring has no node at the bottom, so it is stretched to use the whole height.
  const top = CENTRE.y - halfHeight;
  const stretch = (2 * halfHeight) / Math.max(...Array.from(places.values(), ({ y }) => y - top));
  return new Map([...places].map(([id, place]) => [id, { ...place, y: top + (place.y - top) * stretch }]));
}
