import { run } from './cli-rig.js';
import type { NodeProcess } from './node-process.js';
import type { NodeProcesses } from './node-processes.js';

interface LabMember {
  readonly hasLab?: boolean;
  /** scripts/minichain.mjs of another built version. */
  readonly launcher?: string;
}

/** Starts connected nodes that list each other in `lab.nodes`, as the start scripts do. */
export async function startLab<Name extends string>(
  processes: NodeProcesses,
  members: Readonly<Record<Name, LabMember>>,
): Promise<Record<Name, NodeProcess>> {
  const nodes: NodeProcess[] = [];
  const urls: string[] = [];
  for (const [name, { launcher }] of Object.entries<LabMember>(members)) {
    const node = await processes.create(name, {}, [], launcher);
    nodes.push(node);
    urls.push(node.url);
  }
  for (const [i, node] of nodes.entries()) {
    const { hasLab = true } = members[node.nodeId as Name];
    node.spawn(nodes.slice(0, i), { LAB_ENABLED: String(hasLab), LAB_NODES: urls.join() });
  }
  await Promise.all(nodes.map((node) => node.ready()));
  for (const [i, node] of nodes.entries()) await node.connectedTo(...nodes.slice(0, i));
  return Object.fromEntries(nodes.map((node) => [node.nodeId, node])) as Record<Name, NodeProcess>;
}

/** Runs `minichain lab` with these words, in this process. */
export function runLab(node: NodeProcess, words: string): ReturnType<typeof run> {
  return run(['lab', ...words.split(' '), '--url', node.url]);
}
