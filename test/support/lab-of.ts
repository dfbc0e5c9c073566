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
  for (const [name, { hasLab = true, launcher }] of Object.entries<LabMember>(members)) {
    nodes.push(await processes.create(name, { LAB_ENABLED: String(hasLab) }, [], launcher));
  }
  for (const node of nodes) node.settings = { ...node.settings, LAB_NODES: nodes.map(({ url }) => url).join() };
  await processes.start(nodes, (node) => nodes.slice(0, nodes.indexOf(node)));
  return Object.fromEntries(nodes.map((node) => [node.nodeId, node])) as Record<Name, NodeProcess>;
}

/** Runs `minichain lab` with these words, in this process. */
export function runLab(node: NodeProcess, words: string): ReturnType<typeof run> {
  return run(['lab', ...words.split(' '), '--url', node.url]);
}
