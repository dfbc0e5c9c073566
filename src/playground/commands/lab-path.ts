// `lab messages --tree`: finds a block, reads each node's messages about it, and prints its path.
import { ABSENT_MS } from '../../client/lab/lab-absence.js';
import type { ClientOptions } from '../../cli/kit/ask/client-command.js';
import type { NodeClient } from '../../cli/kit/ask/node-client.js';
import { resolveHash } from '../../cli/kit/ask/resolve-hash.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { pathOf, type PathLog } from '../messages/block-path.js';
import { absenceOf, errorOf, isPresent, nodeNamed, survey, warn, type LabNode } from './lab-network.js';
import { MAX_LIMIT, noteOf } from './message-reader.js';
import { pathJsonOf, pathTextOf, type NamedBlock } from './path-texts.js';

/** @param id a height, or a hash or its start. */
export async function printPath(id: number | string, options: ClientOptions, terminal: Terminal): Promise<void> {
  if (id === 0) throw genesisError();
  const nodes = await survey(options, terminal);
  const block = await findBlock(id, clientsToAsk(nodes, options.node));
  if (block.height === 0) throw genesisError();
  const logs = await Promise.all(nodes.map((node) => readLog(node, block.hash, terminal)));
  const path = pathOf(block, logs);
  terminal.stdout.write(options.json ? pathJsonOf(block, path) : pathTextOf(block, path, widthOf(terminal.stdout)));
}

function genesisError(): CliError {
  return new CliError(
    'block 0 has no path: every node builds the genesis block itself. Choose a later block',
    EXIT.failed,
  );
}

function clientsToAsk(nodes: readonly LabNode[], name: string | undefined): NodeClient[] {
  if (name === undefined) return nodes.filter(isPresent).map(({ client }) => client);
  const node = nodeNamed(nodes, name);
  if (!isPresent(node)) throw errorOf(node.name, node.absence);
  return [node.client];
}

/**
 * Asks one node after another, because the block may not have reached the first.
 * @throws the first node's CliError if none has the block.
 */
async function findBlock(given: number | string, clients: readonly NodeClient[]): Promise<NamedBlock> {
  let failure: CliError | undefined;
  for (const client of clients) {
    try {
      const id = typeof given === 'number' ? given : await resolveHash(client, given, 'block');
      const { index: height, hash, miner } = (await client.ask('GET /blocks/:id', { params: { id } })).body;
      return { height, hash, miner };
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      failure ??= error;
    }
  }
  throw failure;
}

async function readLog(node: LabNode, about: string, terminal: Terminal): Promise<PathLog> {
  let { absence } = node;
  if (isPresent(node)) {
    try {
      const query = { about, limit: MAX_LIMIT };
      const { body } = await node.client.ask('GET /lab/messages', { query }, { timeoutMs: ABSENT_MS });
      return { nodeId: node.name, messages: body.messages };
    } catch (error) {
      absence = absenceOf(error);
    }
  }
  if (absence !== undefined) warn(terminal, noteOf(node.name, absence));
  return { nodeId: node.name, messages: undefined };
}
