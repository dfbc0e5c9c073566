import { useEffect, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { badgeOf } from '../../page/model/letters.js';
import { blocks, home, nodeTips } from '../../page/model/network.js';
import { nodeColour } from '../../page/ui/node-badge.jsx';

const SIZE = { width: 300, height: 156 };
const RADIUS = { x: 110, y: 60 };
/** Minimum duration of a dot's animation, so that it is visible. */
const SHORTEST_MS = 350;

interface LinksProps {
  /** The node whose links are slow, and their delay. */
  readonly slow: { readonly nodeId: string; readonly ms: number } | undefined;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Draws the nodes and their links. When a node finds a block, a dot travels from it to every other node. */
export function LinksPicture({ slow }: LinksProps): JSX.Element {
  const tips = nodeTips.value.filter(({ isDown }) => !isDown);
  const names = tips.map(({ nodeId }) => nodeId);
  const place = (nodeId: string): Point => pointOf(names.indexOf(nodeId), names.length);
  const tip = home.value?.tip?.hash ?? '';
  const miner = blocks.get(tip)?.miner ?? '';
  const [travelling, setTravelling] = useState<string | undefined>();
  const [seen] = useState(tip);
  useEffect(() => {
    if (tip !== seen) setTravelling(tip);
  }, [tip]);
  const links = names.flatMap((one, i) => names.slice(i + 1).map((other) => [one, other] as const));
  const isSlow = (one: string, other: string): boolean => slow?.nodeId === one || slow?.nodeId === other;
  const label =
    slow === undefined
      ? t('learn.news.picture', { n: names.length })
      : t('learn.news.pictureSlow', { n: names.length, node: slow.nodeId });
  return (
    <svg class="links" viewBox={`0 0 ${SIZE.width} ${SIZE.height}`} role="img" aria-label={label}>
      {links.map(([one, other]) => {
        const [a, b] = [place(one), place(other)];
        return (
          <line key={`${one} ${other}`} x1={a.x} y1={a.y} x2={b.x} y2={b.y} class={isSlow(one, other) ? 'slow' : ''} />
        );
      })}
      {travelling !== undefined &&
        names
          .filter((nodeId) => nodeId !== miner)
          .map((nodeId) => {
            const [a, b] = [place(miner), place(nodeId)];
            const ms = Math.max(SHORTEST_MS, isSlow(miner, nodeId) ? slow!.ms : 0);
            const style = { '--x': `${b.x - a.x}px`, '--y': `${b.y - a.y}px`, animationDuration: `${ms}ms` };
            return <circle key={`${travelling} ${nodeId}`} class="dot" cx={a.x} cy={a.y} r={6} style={style} />;
          })}
      {names.map((nodeId) => {
        const at = place(nodeId);
        return (
          <g key={nodeId} class={nodeColour(nodeId)}>
            <circle class="node" cx={at.x} cy={at.y} r={17} />
            <text class="letter" x={at.x} y={at.y + 5}>
              {badgeOf(nodeId).letter}
            </text>
            <text class="name" x={at.x} y={at.y + 33}>
              {nodeId.slice(0, 14)}
            </text>
          </g>
        );
      })}
    </svg>
  );
}

/** Places the nodes around an ellipse, with the first node at the top. */
function pointOf(index: number, of: number): Point {
  const angle = (2 * Math.PI * index) / Math.max(1, of) - Math.PI / 2;
  return { x: SIZE.width / 2 + RADIUS.x * Math.cos(angle), y: 80 + RADIUS.y * Math.sin(angle) };
}
