// How a command changes the lab: one request to the first node that responds, which passes the change on.
import type { LabView } from '../../client/answers.js';
import { print, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import type { Answer, NodeClient } from '../../cli/kit/ask/node-client.js';
import { printable } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import type { Nodes } from '../lab/state/lab-change.js';
import { faultsOf, type Fault } from './lab-faults.js';
import {
  errorOf,
  isPresent,
  MAX_REASON_CHARS,
  nodeNamed,
  reread,
  survey,
  warn,
  warnOfUnread,
  type LabNode,
  type PresentNode,
} from './lab-network.js';
import { warnOfOutsiders } from './lab-outsiders.js';

/** Request timeout, which allows for the minute that a cluster waits for a node to start. */
export const TIMEOUT = { timeoutMs: 75_000 };

export type Send = (client: NodeClient) => Promise<Answer<LabView>>;

/** The network before and after a change. */
export interface Outcome {
  readonly before: readonly Fault[];
  readonly after: readonly Fault[];
  /** The nodes before the change. The first one got the request. */
  readonly found: readonly [PresentNode, ...LabNode[]];
  readonly nodes: readonly LabNode[];
  /** The response to the change. */
  readonly lab: LabView;
}

export interface Change {
  readonly send: Send;
  readonly report: (outcome: Outcome, width: number) => string;
  /** Returns what --json prints. The default is the state of the addressed node. */
  readonly json?: (shown: PresentNode, nodes: readonly LabNode[]) => string;
  /** The nodes to change. The command fails if a node that is named here misses the change. */
  readonly chosen?: Nodes;
}

/** Returns the request's field `nodes`: those that --node and an argument name, or else all. */
export function chosenNodes(nodeIds: readonly string[], { node }: ClientOptions): string[] | 'all' {
  const named = [...new Set(node === undefined ? nodeIds : [node, ...nodeIds])];
  return named.length === 0 ? 'all' : named;
}

/**
 * Makes a change, and reports its outcome. The addressed node may be absent, because any node can pass a change on.
 * @throws CliError
 */
export async function changeLab(change: Change, options: ClientOptions, terminal: Terminal): Promise<void> {
  const { send, report, json, chosen = 'all' } = change;
  const found = await survey(options, terminal);
  const [first, ...others] = found;
  if (options.node !== undefined) nodeNamed(found, options.node);
  await warnOfOutsiders(found, terminal);
  const before = await faultsOf(found);
  const answer = await send(first.client);
  const lab = answer.body;
  const nodes = await Promise.all(found.map(reread));
  const outcome = { before, after: await faultsOf(nodes), found, nodes, lab };
  const addressed = nodes.filter(isPresent).find(({ name }) => name === options.node && name !== first.name);
  const own = addressed === undefined ? answer.text : JSON.stringify({ ...addressed.answer.body, missed: lab.missed });
  const text = json?.(addressed ?? { ...first, answer }, nodes) ?? own;
  print(terminal, options, { ...answer, text }, () => report(outcome, widthOf(terminal.stdout)));

  // A cluster keeps a change for its absent nodes.
  const unread = others.filter(({ name }) => lab.cluster !== null && !hasStarted(name, first.answer.body, lab));
  warnOfUnread(unread, terminal);
  const missed = (lab.missed ?? []).map(({ nodeId, url, reason }) => ({
    name: nodeId ?? url,
    reason: printable(reason, MAX_REASON_CHARS),
  }));
  const fatal = missed.find(({ name }) => chosen !== 'all' && chosen.includes(name));
  for (const one of missed)
    if (one !== fatal) warn(terminal, `${printable(one.name)} has missed this change: ${one.reason}`);
  if (fatal === undefined) return;
  const isSilent = nodeNamed(found, fatal.name).absence?.isSilent === true;
  throw errorOf(fatal.name, { isSilent, reason: fatal.reason });
}

/** Reports whether a change has started or resumed a node of the cluster. */
function hasStarted(name: string, before: LabView, after: LabView): boolean {
  const isRunning = ({ cluster }: LabView): boolean =>
    cluster?.nodes.some(({ nodeId, state }) => nodeId === name && state === 'running') === true;
  return isRunning(after) && !isRunning(before);
}
