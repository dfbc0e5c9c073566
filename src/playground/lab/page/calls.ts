// Builds the lab's requests without sending them, so that a button can also show them as curl commands.
import type { LinkInput, MiningRequest } from '../../../client/answers.js';
import { labCalls, type LabRoute } from '../../../client/lab/lab-calls.js';
import { requestOf, type InputOf } from '../../../client/routes.js';
import { curlLine } from '../../../page/model/rest.js';
import { labNodes, labs, labUrl, runningNodes, type LabNode } from './lab.js';

export interface LabCall {
  /** The URL of the node. */
  readonly node: string;
  readonly route: LabRoute | 'POST /mine';
  readonly params?: Readonly<Record<string, string | number>>;
  readonly body?: object | undefined;
  readonly lease?: string;
}

/** Returns the call's input for `send`. Its type was checked against the route when the call was built. */
export function inputOf({ params, body, lease }: LabCall): InputOf<LabCall['route']> {
  return { params, body: lease === undefined ? body : { ...body, lease } } as InputOf<LabCall['route']>;
}

export function curlOf(call: LabCall): string {
  const { method, path } = requestOf(call.route, inputOf(call));
  return curlLine(method, call.node + path, call.body);
}

/** Returns functions that build lab requests for `node`, or else for the first node that can respond. */
const callsOf = (node?: LabNode) =>
  labCalls((route, input): LabCall[] => [{ node: node?.url ?? labUrl(), route, ...(input as object) }]);

export const { heal, newChain, process, reset, setLimit, setMining, shape, steady, toChain } = callsOf();

const othersOf = (nodeId: string): string[] =>
  labNodes.peek().flatMap((node) => (node.nodeId === nodeId ? [] : [node.nodeId]));

export const cutOff = (nodeId: string): LabCall[] => callsOf().partition([[nodeId], othersOf(nodeId)]);

export const disturbAt = (node: LabNode, other: string, fault: LinkInput): LabCall[] =>
  callsOf(node).disturb(other, fault);

/** Delays all messages between this node and the other nodes. */
export function slowAll(node: LabNode, delayMs: number): LabCall[] {
  return othersOf(node.nodeId).flatMap((other) => disturbAt(node, other, { delayMs }));
}

export const mineOne = ({ url }: LabNode): LabCall[] => [{ node: url, route: 'POST /mine' }];

/** Undoes `steady`. A node that knows no earlier settings then mines only posted entries, at full speed. */
export function endRace(): LabCall[] {
  const settingsOf = (nodeId: string): MiningRequest => {
    const { mode = 'entries', hashRate = 0 } = labs.peek().get(nodeId)?.beforeShares ?? {};
    return { mode, hashRate };
  };
  const nodeIds = runningNodes().map(({ nodeId }) => nodeId);
  const alike = Map.groupBy(nodeIds, (nodeId) => JSON.stringify(settingsOf(nodeId)));
  return [...alike.values()].flatMap((nodes) => setMining({ ...settingsOf(nodes[0]!), nodes }));
}
