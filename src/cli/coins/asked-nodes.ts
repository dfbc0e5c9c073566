// Chooses the nodes of a light wallet, and decides which of them get the user's token.
import { isSameAddress, parseUrl } from '../../client/http/node-url.js';
import { reasonOf } from '../../client/light/node-report.js';
import { isTokenRefusal } from '../../client/minichain-error.js';
import { isName } from '../../node/base/config/node-id.js';
import { clientAtUrl, type ClientOptions } from '../kit/ask/client-command.js';
import { causeOf } from '../kit/ask/find-node.js';
import { CliError, EXIT } from '../kit/exit.js';
import { nodeName } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';
import { nodesOfLab, type WatchedNode } from '../live/watched-nodes.js';

/**
 * Returns the nodes that are named, or else all nodes of the lab. Their names are distinct and safe to print.
 * @throws CliError
 */
export async function askedNodes(
  named: readonly string[],
  options: ClientOptions,
  terminal: Terminal,
): Promise<WatchedNode[]> {
  const needsLab = named.length === 0 || !named.every(isAddress);
  const lab = needsLab ? await nodesOfLab('GET /status', options, terminal).catch(failWithoutList) : [];
  const chosen = named.map((text) => (isAddress(text) ? nodeAt(text, options, terminal) : nodeWithId(text, lab)));
  const isTokenUnused = !needsLab && !named.some((url) => isAddressed(url, options, terminal));
  if (options.token !== undefined && isTokenUnused) {
    const advice = "give another node's token as the password of its URL, as in https://:TOKEN@host";
    throw new CliError(`--token is only for the node at --url and its lab: ${advice}`, EXIT.usage);
  }
  const nodes = [...new Map((named.length === 0 ? lab : chosen).map((node) => [node.client.url, node])).values()];
  // A node chooses its own id, and must not displace another node by taking that node's id.
  return nodes.map(({ client, name }) => {
    const isUnique = nodes.filter((other) => other.name === name).length === 1;
    return { client, name: isUnique && typeof name === 'string' ? nodeName(name) : client.url };
  });
}

function isAddress(text: string): boolean {
  return /[:/]/.test(text);
}

function isAddressed(url: string, options: ClientOptions, terminal: Terminal): boolean {
  return isSameAddress(parseUrl(url).url, clientAtUrl(options, terminal).url);
}

function nodeAt(url: string, options: ClientOptions, terminal: Terminal): WatchedNode {
  const env = { ...terminal.env, MINICHAIN_TOKEN: undefined };
  const other = clientAtUrl({ url, ...(options.ca !== undefined && { ca: options.ca }) }, { ...terminal, env });
  const client = isAddressed(url, options, terminal) ? clientAtUrl(options, terminal).at(url) : other;
  return { client, name: new URL(client.url).host };
}

function nodeWithId(id: string, lab: readonly WatchedNode[]): WatchedNode {
  const node = lab.find(({ name }) => name === id);
  if (node !== undefined) return node;
  const choices = [...lab.map(({ name }) => name).filter(isName), 'a URL'].join(', ');
  throw new CliError(`--ask: there is no node "${nodeName(id)}"; use one of: ${choices}`, EXIT.usage);
}

/** Any server may answer at the first address, so its words are quoted, and its answers may have any shape. */
function failWithoutList(error: unknown): never {
  const cause = causeOf(error);
  if (error instanceof CliError && cause?.status === undefined) throw error;
  const reason = cause === undefined ? 'its answer is malformed' : reasonOf(cause);
  const advice = isTokenRefusal(cause) ? 'give a token that may read with --token' : "give the nodes' URLs with --ask";
  throw new CliError(`the node does not list its lab (${reason}): ${advice}`, EXIT.failed);
}
