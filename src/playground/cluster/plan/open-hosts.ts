import { peerListenerOf } from '../../../cli/kit/open/invitation.js';
import {
  moveBySetting,
  showWarning,
  watchReachability,
  type Listener,
  type Machine,
} from '../../../cli/kit/open/reachability.js';
import { widthOf, type Output } from '../../../cli/kit/output/terminal.js';
import { isLoopback } from '../../../node/base/config/address.js';
import type { PlannedNode } from './plan-cluster.js';

/** Returns one listener for each host on which the cluster awaits other machines. By default there is none. */
export function openListeners(nodes: readonly PlannedNode[], machine: Machine, room?: Listener): Listener[] {
  // A class's nodes listen only on loopback. So does its room, if the user asks for that.
  if (room !== undefined) return isLoopback(room.host) ? [] : [room];
  const listeners = nodes.flatMap(({ config }): Listener[] => {
    const rest = {
      host: config.node.httpHost,
      moveTo: moveBySetting('node.http_host'),
      forwarding: `Or forward TCP port ${config.node.httpPort} from an address that they reach.`,
    };
    const peers = peerListenerOf(config, machine);
    return peers === undefined ? [rest] : [peers, rest];
  });
  return listeners.filter(
    ({ host }, i) => !isLoopback(host) && listeners.findIndex((each) => each.host === host) === i,
  );
}

/** Prints a warning whenever other machines cannot reach a listener, until `signal` is aborted. */
export function warnWhileUnreachable(
  listeners: readonly Listener[],
  readMachine: () => Machine,
  output: Output,
  signal: AbortSignal,
): void {
  for (const listener of listeners) {
    const stop = watchReachability(listener, readMachine, ({ host, warning }, before) => {
      if (warning !== undefined) output.write(`${showWarning(warning, widthOf(output))}\n`);
      else if (before !== undefined) output.write(`Other machines now reach this one at ${host}.\n\n`);
    });
    signal.addEventListener('abort', stop);
  }
}
