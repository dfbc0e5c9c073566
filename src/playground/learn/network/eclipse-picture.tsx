import type { JSX } from 'preact';
import type { Link } from '../../../client/lab/links.js';
import { count, t } from '../../../page/model/format.js';
import { badgeOf } from '../../../page/model/letters.js';
import { curveOf, evenSeats, layoutOf, pathAlong, type Point } from '../../../page/panels/network-layout.js';
import { nodeColour } from '../../../page/ui/node-badge.jsx';
import './eclipse-picture.css';

export interface Scene {
  readonly victim: string;
  readonly attackers: readonly string[];
  readonly rest: readonly string[];
  readonly links: readonly Link[];
  /** The former links between the attackers and the rest. */
  readonly cuts: readonly Link[];
  /** The height of the victim's chain. */
  readonly own: number;
  /** The height of the block that only the rest has. */
  readonly height: number;
}

const REST = { width: 240, height: 290 };
/** The circle that the new block cannot enter. The victim is in its middle. */
const SHADOW = { x: 425, y: 145, radius: 130 };
const ATTACKERS_RADIUS = 72;
const NODE_RADIUS = 15;

/** Returns the rows of an attacker's role and name, on the side that faces away from its link to the victim. */
function labelRows(belowVictim: number): [number, number] {
  if (Math.abs(belowVictim) < 1) return [-31, 31];
  return belowVictim < 0 ? [-46, -30] : [31, 47];
}

/** Draws the rest of the network on the left, and on the right the victim amid its attackers. */
export function EclipsePicture({ scene }: { readonly scene: Scene }): JSX.Element {
  const { victim, attackers, rest, links, cuts, own, height } = scene;
  const layout = layoutOf(evenSeats(rest, undefined), REST);
  const places = new Map<string, Point>([...layout.places, [victim, SHADOW]]);
  for (const [i, nodeId] of attackers.entries()) {
    // The half step leaves a gap on the right, for the victim's labels.
    const angle = (2 * Math.PI * (i + 0.5)) / attackers.length;
    const [x, y] = [SHADOW.x + ATTACKERS_RADIUS * Math.cos(angle), SHADOW.y - ATTACKERS_RADIUS * Math.sin(angle)];
    places.set(nodeId, { x, y });
  }
  const isOutside = (ends: Link): boolean => ends.every((nodeId) => rest.includes(nodeId));
  const drawLink = (ends: Link, state: string): JSX.Element | undefined => {
    const [from, to] = ends.map((nodeId) => places.get(nodeId));
    if (from === undefined || to === undefined) return undefined;
    const bend = isOutside(ends) ? curveOf(layout, from, to).bend : from;
    return <path key={ends.join()} class={`wire ${state}`} d={pathAlong({ from, bend, to })} />;
  };
  const drawNode = (nodeId: string, role: 'victim' | 'attacker' | 'other'): JSX.Element => {
    const { x, y } = places.get(nodeId)!;
    const [roleY, nameY] = role === 'victim' ? [-8, 9] : labelRows(y - SHADOW.y);
    const labelX = role === 'victim' ? NODE_RADIUS + 12 : 0;
    return (
      <g key={nodeId} class={`network-node ${nodeColour(nodeId)} is-${role}`} transform={`translate(${x} ${y})`}>
        <title>{nodeId}</title>
        {role !== 'other' && <circle class="ring" r={NODE_RADIUS + 5} />}
        <circle class="disc" r={NODE_RADIUS} />
        <text class="letter">{badgeOf(nodeId).letter}</text>
        {role === 'other' ? (
          <rect class="block" x="7" y="-20" width="12" height="12" />
        ) : (
          <text x={labelX} y={nameY}>
            {nodeId}
          </text>
        )}
        {role !== 'other' && (
          <text class="role" x={labelX} y={roleY}>
            {t(`net.stop.${role}`)}
          </text>
        )}
      </g>
    );
  };
  const edge = SHADOW.x - SHADOW.radius;
  return (
    // The chapter's explanation says the same in words.
    <div class="panel eclipse-picture" aria-hidden="true">
      <svg viewBox="0 0 560 310">
        {cuts.map((ends) => drawLink(ends, 'cut'))}
        {links.filter(isOutside).map((ends) => drawLink(ends, 'carries'))}
        <circle class="shadow" cx={SHADOW.x} cy={SHADOW.y} r={SHADOW.radius} />
        {links.filter((ends) => ends.includes(victim)).map((ends) => drawLink(ends, 'connected'))}
        <g class="stopped" transform={`translate(${edge} ${SHADOW.y})`}>
          <rect class="block" x="-62" y="-15" width="34" height="30" rx="4" />
          <text x="-45">{count(height)}</text>
          <path class="arrow" d="M-28 0h20m-8-7 8 7-8 7" />
          <path class="wall" d="M0-24v48" />
        </g>
        {rest.map((nodeId) => drawNode(nodeId, 'other'))}
        {attackers.map((nodeId) => drawNode(nodeId, 'attacker'))}
        {drawNode(victim, 'victim')}
        <text class="verdict has" x={REST.width / 2} y="296">
          {t('net.stop.has', { height })}
        </text>
        <text class="verdict lacks" x={SHADOW.x} y="296">
          {t('net.stop.lacks', { own })}
        </text>
      </svg>
    </div>
  );
}
