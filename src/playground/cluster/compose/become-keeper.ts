import { join } from 'node:path';
import { VERSION } from '../../../common/version.js';
import { isDeployment } from '../../../node/base/config/lab-safety.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { ruleVariables } from '../plan/differing-rules.js';
import type { KeeperTask } from './keeper.js';

const KEEPER = join(import.meta.dirname, 'keeper.js');
const LESS_MEMORY = ['--max-semi-space-size=1', '--v8-pool-size=1'];

/**
 * Under Compose's lab, replaces this process with a keeper, which runs the same command as its child. Otherwise does
 * nothing. The lab's socket asks for no token, so a node with tokens, TLS or members never gets a keeper.
 */
export function becomeKeeper(config: NodeConfig): void {
  const { lab, http, network, members, node } = config;
  const isProtected = isDeployment(http, http.tls, network.tls, members.list);
  // A node with an IPC channel already has a keeper or a cluster.
  if (!lab.enabled || lab.socket === undefined || isProtected || process.connected !== undefined) return;
  const task: KeeperTask = {
    socket: lab.socket,
    version: VERSION,
    node: { nodeId: node.nodeId, dataDir: node.dataDir, rules: ruleVariables(config) },
    args: [...process.execArgv, ...process.argv.slice(1)],
  };
  process.execve?.(process.execPath, [process.execPath, ...LESS_MEMORY, KEEPER, JSON.stringify(task)], process.env);
}
