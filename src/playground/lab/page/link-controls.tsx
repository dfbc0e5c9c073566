import type { JSX } from 'preact';
import type { LinkInput } from '../../../client/answers.js';
import { t } from '../../../page/model/format.js';
import { connectionOf, type LinkState } from '../../../page/panels/network-picture.jsx';
import { NodeBadge } from '../../../page/ui/node-badge.jsx';
import { Action } from './action.jsx';
import { disturbAt, type LabCall } from './calls.js';
import { lab, labNodes, labs } from './lab.js';

const SLOW_MS = 800;

/** Returns the running ends of a link that have a lab. Either end may hold a fault, which affects both directions. */
function endsOf(nodeId: string, other: string) {
  return labNodes.value.flatMap((node) => {
    const view = labs.value.get(node.nodeId);
    if ((node.nodeId !== nodeId && node.nodeId !== other) || node.state !== 'running' || view === undefined) return [];
    const peer = node.nodeId === nodeId ? other : nodeId;
    const fault = view.links.find((link) => link.nodeId === peer);
    return [{ node, peer, fault, hasBanned: view.banned?.includes(peer) === true }];
  });
}

function isPartitioned(nodeId: string, other: string): boolean {
  return lab.value?.groups?.some((group) => group.includes(nodeId) !== group.includes(other)) === true;
}

export function linkStateOf(nodeId: string, other: string): LinkState {
  const ends = endsOf(nodeId, other);
  if (isPartitioned(nodeId, other) || ends.some(({ fault }) => fault?.cut)) return 'cut';
  if (ends.some(({ hasBanned }) => hasBanned)) return 'banned';
  const connection = connectionOf(nodeId, other);
  return connection === 'connected' && ends.some(({ fault }) => fault !== undefined) ? 'slow' : connection;
}

export function LinkControls({ nodeId, other }: { readonly nodeId: string; readonly other: string }): JSX.Element {
  const ends = endsOf(nodeId, other);
  const faulty = ends.filter(({ fault }) => fault !== undefined);
  // A new fault replaces the existing one, so that the two ends do not disagree.
  const targets = faulty.length > 0 ? faulty : ends.slice(0, 1);
  const button = (verb: 'cut' | 'slow' | 'restore', fault: LinkInput, isUseless: boolean): JSX.Element => {
    const values = { nodeId, other, ms: SLOW_MS };
    const calls = (): LabCall[] => targets.flatMap(({ node, peer }) => disturbAt(node, peer, fault));
    return (
      <Action
        name={t(`lab.link.${verb}.name`, values)}
        done={t(`lab.link.${verb}.done`, values)}
        calls={calls}
        isDisabled={isUseless || targets.length === 0}
      >
        {t(`lab.${verb}`)}
      </Action>
    );
  };
  return (
    <>
      <span class="node-name">
        <NodeBadge id={nodeId} />–<NodeBadge id={other} />
      </span>
      <span class="settings">
        {button('cut', { cut: true }, linkStateOf(nodeId, other) === 'cut')}
        {button(
          'slow',
          { delayMs: SLOW_MS },
          faulty.some(({ fault }) => fault?.delayMs === SLOW_MS),
        )}
        {button('restore', {}, faulty.length === 0)}
      </span>
    </>
  );
}
