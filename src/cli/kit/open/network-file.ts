import { existsSync } from 'node:fs';
import { whyOpenToOthers } from '../../../common/files/private-file.js';
import { formatAmount } from '../../../consensus/coins/amount.js';
import type { CoinRules } from '../../../consensus/coins/money.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { Environment } from '../../../node/base/config/read-settings.js';
import { SECTIONS } from '../../../node/base/config/schema.js';

/** Default name of the file that `minichain init` writes. */
export const INIT_FILE = 'minichain.toml';

/**
 * Returns warnings about secret files that other users can read, and about a minichain.toml that is being ignored.
 * Returns an empty string if there is nothing to warn about.
 */
export function fileNotes(path: string | undefined, { http, network, rpc }: NodeConfig, env: Environment): string {
  const isUnread = path === undefined && existsSync(INIT_FILE);
  const hasToken = http.writeToken !== undefined && env['MINICHAIN_HTTP_WRITE_TOKEN'] === undefined;
  const hasPassword = rpc.password !== undefined && env['MINICHAIN_RPC_PASSWORD'] === undefined;
  const secrets = [
    network.tls?.paths.key,
    http.tls?.paths.key,
    http.writeTokensFile,
    (hasToken || hasPassword) && path !== '-' ? path : undefined,
  ];
  const notes = secrets.map((file) => {
    const reason = file === undefined ? undefined : whyOpenToOthers(file);
    return reason === undefined ? '' : `${file} contains a secret, but ${reason}\n`;
  });
  return (isUnread ? `${INIT_FILE} is not read: name it with --config ${INIT_FILE}\n` : '') + notes.join('');
}

/** Settings that are rarely changed. They are written only if they differ from the default. */
const RARE_SETTINGS = [
  ['retargetInterval', 'retarget_interval'],
  ['targetSpacingSeconds', 'target_spacing_seconds'],
  ['maxBlockBytes', 'max_block_bytes'],
] as const;

const WORK_DIFFICULTY = `# The same on all nodes, and permanent. At 5, one core needs 0.2 s per block,
# which suits operators who know one another. At 6 it needs 3 s, and at 7 45 s.`;

const FAST_DIFFICULTY = `# The same on all nodes, and permanent. A low difficulty is safe only on a node
# that has members.list: votes then protect the blocks, and work does not.`;

const FAST_BLOCKS = `
# Allows more than six blocks a second. The same on all nodes, and permanent.
fast_blocks = true
`;

const SETTLING = `
# An entry is settled after 6 confirmations, and each needs a block, so nodes
# mine empty blocks until the newest entry is settled. A node does this only
# while it is connected to most of its bootstrap_nodes, so that at most one side
# of a network partition settles entries. "on_tie" omits these blocks.
mine_empty_blocks = "until_settled"

# Maximum number of blocks that this node undoes for a branch with more work.
# max_reorg_depth = 100
`;

const WITNESS = `
# With a key, this node signs settled blocks once an hour. Proofs can include
# these signatures. Create a key: ssh-keygen -t ed25519 -N "" -f witness_key
# [witness]
# key = "witness_key"
`;

const membersSection = (list: string): string => `
[members]
# The member list, the same on all nodes. The votes of a quorum of members make
# blocks final. Only minichain member recover can undo final blocks.
list = ${JSON.stringify(list)}

# The folder with this node's member key and vote record. Only this node may
# write to it. Without this line, the node follows the chain but does not vote.
# For a service, use an absolute path: "/var/lib/minichain/member"
folder = "member"
`;

/** Returns the TOML for these rules, or nothing for a network without coins. */
export function coinsSection(coins: CoinRules | undefined): string {
  if (coins === undefined) return '';
  return `
[coins]
# The same on all nodes, and permanent.
enabled = true
reward = ${formatAmount(coins.rewardCents)}
halving_interval = ${coins.halvingInterval}
maturity = ${coins.maturity}
`;
}

const REWARD_KEY = `
# Without a key, this node's rewards go to the practice wallet of its id, from
# which anybody can spend. Create a key: minichain wallet new wallet
# reward_key = "wallet.pub"
`;

/**
 * Generates the TOML file of a node in a production network.
 * @param config supplies the network parameters and the bootstrap nodes.
 * @param members path of the member list, if the network has members.
 */
export function networkFile(config: NodeConfig, members?: string): string {
  const { network, blockchain } = config;
  const { coins } = paramsOf(config);
  const rareSettings = RARE_SETTINGS.filter(([property]) => {
    const { fallback } = SECTIONS.blockchain[property];
    return fallback.kind === 'required' || fallback.value !== blockchain[property];
  }).map(([property, key]) => `${key} = ${blockchain[property]}\n`);
  return `# A node of the network ${network.name}. All settings: minichain start --help

[network]
# The same on all nodes, and permanent. No other network may have this name.
name = "${network.name}"

# Other nodes, such as "10.0.0.2:9091". One is enough to find the rest.${members === undefined ? ' Name all\n# of them on each node: see mine_empty_blocks.' : ''}
bootstrap_nodes = [${network.bootstrapNodes.map((address) => JSON.stringify(address)).join(', ')}]

[blockchain]
${blockchain.fastBlocks ? FAST_DIFFICULTY : WORK_DIFFICULTY}
difficulty = ${blockchain.difficulty}
${rareSettings.join('')}${blockchain.fastBlocks ? FAST_BLOCKS : ''}
# With false, this node leaves mining to the others. At least one has to mine.
auto_mine = true
${members === undefined ? SETTLING : membersSection(members)}${coins === undefined ? '' : coinsSection(coins) + REWARD_KEY}
[node]
# The name that other nodes see. The default is this machine's host name.
# node_id = "node-1"

# The data directory. For a service, use an absolute path, such as
# "/var/lib/minichain/data"
data_dir = "data/${network.name}"

# Other machines can connect, if the firewall lets TCP port 9091 through.
p2p_host = "0.0.0.0"

# Only this machine can read and post over REST. To allow other machines, use
# "0.0.0.0" and set write_token below.
http_host = "127.0.0.1"

[http]
# The token that clients need to post. Create one: openssl rand -hex 32
# write_token = ""
${members === undefined ? WITNESS : ''}
# Without certificates, anyone who reaches port 9091 can join and read all data.
# Create them with \`minichain certs\`, for all nodes or for none.
# [network.tls]
# ca = "ca.crt"
# cert = "node-1.crt"
# key = "node-1.key"
`;
}
