import type { JSX } from 'preact';
import { count, duration, t } from '../model/format.js';
import { blocks, home, HOME_URL, nodes, nodeTips } from '../model/network.js';
import { nodeColour, NodeName } from '../ui/node-badge.jsx';
import { badgeOf } from '../model/letters.js';
import { Panel } from '../ui/panel.jsx';

const RADIUS = 62;
const SIZE = { width: 220, height: 190 } as const;

export function NetworkPanel(): JSX.Element {
  void blocks.version.value;
  const { peers = [], nodeId = '', link } = home.value ?? {};
  // Latencies are stale while the home node is down.
  const latencies = new Map(link === 'down' ? [] : peers.map(({ id, latencyMs }) => [id, latencyMs]));
  const connected = peers.filter((peer) => peer.connected).length;
  return (
    <Panel title={t('network.title')} url={`${HOME_URL}/peers`}>
      <div class="network">
        <Links />
        <table>
          <thead>
            <tr>
              <th scope="col">{t('ui.node')}</th>
              <th scope="col">{t('network.tip')}</th>
              <th scope="col">{t('network.latency')}</th>
            </tr>
          </thead>
          <tbody>
            {nodeTips.value.map(({ nodeId: id, tip, isDown }) => {
              const ms = isDown ? undefined : latencies.get(id);
              return (
                <tr key={id} class={isDown ? 'down' : ''}>
                  <th scope="row">
                    <NodeName id={id} />
                  </th>
                  <td>{isDown ? t('ui.down') : tip === undefined ? '?' : count(tip.height)}</td>
                  <td>{id === nodeId ? t('network.self') : ms === null || ms === undefined ? '–' : duration(ms)}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      <p class="faint">{t('network.figures', { connected, known: peers.length, n: blocks.size })}</p>
    </Panel>
  );
}

/** The nodes in a circle, with a line for each peer connection reported by the nodes that the page follows. */
function Links(): JSX.Element {
  const all = nodeTips.value;
  const positionOf = (i: number): { x: number; y: number } => {
    const angle = (2 * Math.PI * i) / Math.max(1, all.length) - Math.PI / 2;
    const far = all.length === 1 ? 0 : RADIUS;
    return { x: SIZE.width / 2 + far * Math.cos(angle), y: SIZE.height / 2 + 6 + far * Math.sin(angle) };
  };
  const where = new Map(all.map(({ nodeId }, i) => [nodeId, positionOf(i)]));
  const links = new Map<string, { from: string; to: string }>();
  for (const { nodeId: from, peers, link } of nodes.value) {
    for (const { id: to, connected } of peers) {
      if (!connected || to === null || link === 'down' || !where.has(to) || !where.has(from)) continue;
      links.set([from, to].sort().join('\n'), { from, to });
    }
  }
  return (
    <svg class="links" viewBox={`0 0 ${SIZE.width} ${SIZE.height}`} aria-hidden="true">
      {[...links].map(([key, { from, to }]) => {
        const [a, b] = [where.get(from)!, where.get(to)!];
        return <line key={key} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />;
      })}
      {all.map(({ nodeId, isDown, tip }) => {
        const { x, y } = where.get(nodeId)!;
        return (
          <g key={nodeId} class={`station ${nodeColour(nodeId)} ${isDown ? 'down' : ''}`}>
            <circle cx={x} cy={y} r="21" />
            <text x={x} y={y - 1} text-anchor="middle">
              {badgeOf(nodeId).letter}
            </text>
            <text class="height" x={x} y={y + 12} text-anchor="middle">
              {isDown ? t('ui.down') : (tip?.height ?? '?')}
            </text>
          </g>
        );
      })}
    </svg>
  );
}
