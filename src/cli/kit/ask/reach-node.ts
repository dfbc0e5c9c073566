import { candidatesOf, clientOf, type ClientOptions } from './client-command.js';
import { firstResponding, type Read } from './find-node.js';
import type { Terminal } from '../output/terminal.js';

/**
 * Reads from the node that the user chose, or else from the first node that responds on ports 8091 to 8093.
 * @throws the first node's CliError if no node responds.
 */
export function reachNode<T>(options: ClientOptions, terminal: Terminal, read: Read<T>): Promise<T> {
  const candidates = options.node === undefined ? candidatesOf(options, terminal) : [clientOf(options, terminal)];
  return firstResponding(candidates, read);
}
