// Finds the network's rules and the first address, and refuses a network that the course does not cover.
import { candidatesOf, type ClientOptions } from '../../../cli/kit/ask/client-command.js';
import { causeOf, firstResponding } from '../../../cli/kit/ask/find-node.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { printable } from '../../../cli/kit/output/format.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { isLabOff } from '../../../client/lab/lab-absence.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { RULE_SET, paramsOfRules, type ConsensusParams } from '../../../consensus/params.js';
import { withoutBrackets } from '../../../node/base/config/address.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import { readJoin } from '../../../node/base/config/join-text.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import { ConfigError } from '../../../node/base/config/node-config.js';
import { resolveAdvertised } from '../../../node/core/peers/protocol/address.js';
import { isAddress } from '../messages.js';

/** The handout's miner takes 50 entries, whatever their size. 200 bytes cover the other fields of a transaction. */
const LARGEST_OWN_BLOCK_BYTES = 50 * (MAX_DATA_BYTES + 200);
/** The values of `size` in the header's bits for which the handout's formulas hold. */
const SIZES = { min: 28, max: 32 };

export interface Network {
  readonly params: ConsensusParams;
  readonly firstAddress: string;
  /** Under Compose: the addresses that work on this computer, by the addresses that the nodes advertise. */
  readonly published: ReadonlyMap<string, string> | undefined;
  /** The ids of the nodes, as far as they are known before joining. */
  readonly takenNames: readonly string[];
}

export interface NetworkOptions extends ClientOptions {
  readonly peer?: string;
}

/** @throws CliError */
export async function findNetwork(options: NetworkOptions, terminal: Terminal): Promise<Network> {
  const { peer, url } = options;
  // Another computer usually opens only its peer port, so the text of --peer must be enough.
  const network = peer !== undefined && url === undefined ? readPeer(peer) : await askNode(options, terminal);
  const uncovered = uncoveredRuleOf(network.params);
  if (uncovered !== undefined) throw notCovered(uncovered);
  if (isAddress(network.firstAddress)) return network;
  const address = printable(network.firstAddress);
  throw new CliError(`your node cannot dial ${address}: give an IPv4 address or a name with --peer`, EXIT.usage);
}

export function notCovered(what: string): CliError {
  const why = `this network has ${what}, which the course does not cover, so your node cannot join it`;
  return new CliError(`${why}: start a plain network with \`npm start\``, EXIT.failed);
}

function uncoveredRuleOf({ coins, fastBlocks, limitBits, maxBlockBytes }: ConsensusParams): string | undefined {
  const size = limitBits >>> 24;
  if (coins !== undefined) return 'coins';
  if (fastBlocks) return 'fast blocks';
  if (size > SIZES.max) return 'difficulty 0';
  if (size < SIZES.min) return 'a very high difficulty';
  return maxBlockBytes < LARGEST_OWN_BLOCK_BYTES ? 'a lower limit on the size of blocks' : undefined;
}

function readPeer(text: string): Network {
  const firstAddress = addressIn(text);
  try {
    const params = paramsOf(loadConfig({ env: {}, flags: { join: text } }));
    return { params, firstAddress, published: undefined, takenNames: [] };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const advice = 'copy the whole text again, or install the version of the node that printed it';
    throw new CliError(`--peer describes no network that this minichain knows: ${advice}`, EXIT.usage);
  }
}

function addressIn(text: string): string {
  const address = readJoin(text)?.address;
  if (address !== undefined) return address;
  const expected = 'an address such as 192.168.1.5:9091, or what `minichain start --open` prints after --join';
  throw new CliError(`--peer must be ${expected}`, EXIT.usage);
}

async function askNode(options: NetworkOptions, terminal: Terminal): Promise<Network> {
  const { client, status } = await firstResponding(candidatesOf(options, terminal), async (candidate, limits) => ({
    client: candidate,
    status: (await candidate.ask('GET /status', {}, limits)).body,
  }));
  if (status.members !== undefined) throw notCovered('members');
  const [{ body: rules }, { body: list }, lab] = await Promise.all([
    client.ask('GET /network', {}),
    client.ask('GET /peers', {}),
    client.ask('GET /lab', {}).then(
      ({ body }) => body,
      (error: unknown) => {
        const cause = causeOf(error);
        if (cause === undefined || !isLabOff(cause)) throw error;
        return undefined;
      },
    ),
  ]);
  const params = paramsOfRules({ ...rules, ruleSet: RULE_SET, limitBits: Number.parseInt(rules.limitBits, 16) });
  if (params.genesis.hash !== rules.genesis) throw notCovered('the rules of another version of minichain');

  const published = lab?.publicPeers && new Map(lab.publicPeers.map((each) => [each.address, each.publicAddress]));
  const { ownAddress = '' } = list;
  const host = withoutBrackets(new URL(client.url).hostname);
  const firstAddress =
    options.peer === undefined
      ? (published?.get(ownAddress) ?? resolveAdvertised(ownAddress, host))
      : addressIn(options.peer);
  if (firstAddress === undefined)
    throw new CliError('that node names no peer address that works from here: give one with --peer', EXIT.failed);
  const takenNames = [
    status.nodeId,
    ...list.peers.flatMap(({ id, connected }) => (connected && id !== null ? id : [])),
    ...(lab?.cluster?.nodes.map(({ nodeId }) => nodeId) ?? []),
  ];
  return { params, firstAddress, published, takenNames };
}
