import { existsSync } from 'node:fs';
import { whyOpenToOthers } from '../../common/private-file.js';
import type { NodeConfig } from '../../node/config/node-config.js';
import type { Environment } from '../../node/config/read-settings.js';
import { SECTIONS } from '../../node/config/schema.js';

/** What `minichain init` calls it. */
export const INIT_FILE = 'minichain.toml';

/** What to do about the files of a configuration that others can read, or that is not read; empty if there is nothing. */
export function fileNotes(path: string | undefined, { http, network, rpc }: NodeConfig, env: Environment): string {
  const isUnread = path === undefined && existsSync(INIT_FILE);
  const hasToken = http.writeToken !== undefined && env['MINICHAIN_HTTP_WRITE_TOKEN'] === undefined;
  const hasPassword = rpc.password !== undefined && env['MINICHAIN_RPC_PASSWORD'] === undefined;
  const secrets = [
    network.tls?.keyFile,
    http.writeTokensFile,
    (hasToken || hasPassword) && path !== '-' ? path : undefined,
  ];
  const notes = secrets.map((file) => {
    const reason = file === undefined ? undefined : whyOpenToOthers(file);
    return reason === undefined ? '' : `${file} holds a secret, but ${reason}\n`;
  });
  return (isUnread ? `${INIT_FILE} is not read: name it with --config ${INIT_FILE}\n` : '') + notes.join('');
}

/** Seldom changed, and in the file only where they are. */
const SELDOM = [
  ['retargetInterval', 'retarget_interval'],
  ['targetSpacingSeconds', 'target_spacing_seconds'],
  ['maxBlockBytes', 'max_block_bytes'],
] as const;

const WORK_DIFFICULTY = `# The same on all nodes, and for ever. At 5 one core needs 0.2 s for a block,
# which suits members who know one another; at 6 it needs 3 s, at 7 45 s.`;

const FAST_DIFFICULTY = `# The same on all nodes, and permanent. A low difficulty is safe only on a node
# that has members.list: votes then protect the blocks, and work does not.`;

const FAST_BLOCKS = `
# Allows more than six blocks a second. The same on all nodes, and permanent.
fast_blocks = true
`;

const SETTLING = `
# An entry is settled when it has 6 confirmations, and each takes a block. So
# nodes mine empty blocks until the newest entry is settled, then rest. A node
# does so only while it is connected to most of its bootstrap_nodes, so that at
# most one side of a cut network settles entries. "on_tie" omits these blocks.
mine_empty_blocks = "until_settled"

# The most blocks that this node gives up for a branch with more work.
# max_reorg_depth = 100
`;

const WITNESS = `
# With a key this node signs settled blocks for its member, once an hour. Proofs
# can carry these signatures. ssh-keygen -t ed25519 -N "" -f witness_key
# [witness]
# key = "witness_key"
`;

const membersSection = (list: string): string => `
[members]
# Who has a say, the same on all nodes: the votes of most members make blocks
# final, and final blocks are never undone.
list = ${JSON.stringify(list)}

# The key of this node's member and the record of its votes, which only this
# node may write. Without this line the node watches, and does not vote. For a
# service a full path: "/var/lib/minichain/member"
folder = "member"
`;

/**
 * The TOML file of a node in a network for real use.
 * @param config of which it has the network and the bootstrap nodes.
 * @param members the file that names them, in a network that has some.
 */
export function networkFile({ network, blockchain }: NodeConfig, members?: string): string {
  const seldom = SELDOM.filter(([property]) => {
    const { fallback } = SECTIONS.blockchain[property];
    return fallback.kind === 'required' || fallback.value !== blockchain[property];
  }).map(([property, key]) => `${key} = ${blockchain[property]}\n`);
  return `# A node of the network ${network.name}. All settings: minichain start --help

[network]
# The same on all nodes, and for ever. No other network may have this name.
name = "${network.name}"

# Other nodes, such as "10.0.0.2:9091". One is enough to find the rest.${members === undefined ? ' Name all\n# of them on each node: see mine_empty_blocks.' : ''}
bootstrap_nodes = [${network.bootstrapNodes.map((address) => JSON.stringify(address)).join(', ')}]

[blockchain]
${blockchain.fastBlocks ? FAST_DIFFICULTY : WORK_DIFFICULTY}
difficulty = ${blockchain.difficulty}
${seldom.join('')}${blockchain.fastBlocks ? FAST_BLOCKS : ''}
# With false, this node leaves mining to the others. At least one has to mine.
auto_mine = true
${members === undefined ? SETTLING : membersSection(members)}
[node]
# How others see this node. Without it, the name of this machine.
# node_id = "node-1"

# Where the chain is. For a service a full path: "/var/lib/minichain/data"
data_dir = "data/${network.name}"

# Other machines can connect, if the firewall lets TCP port 9091 through.
p2p_host = "0.0.0.0"

# Only this machine can read and post by REST. If others shall, write "0.0.0.0"
# and set write_token below.
http_host = "127.0.0.1"

[http]
# Whoever posts has to know this text. Make one: openssl rand -hex 32
# write_token = ""
${members === undefined ? WITNESS : ''}
# Without certificates everyone who reaches port 9091 can join and read all.
# Make them with \`minichain certs\`, for all nodes or for none.
# [network.tls]
# ca = "ca.crt"
# cert = "node-1.crt"
# key = "node-1.key"
`;
}
