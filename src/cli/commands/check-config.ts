import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { formatAmount } from '../../consensus/coins/amount.js';
import type { CoinRules } from '../../consensus/coins/money.js';
import { fileKeysOf, votersIn } from '../../log/consensus/membership/member-file.js';
import { fingerprintOf } from '../../consensus/ssh-signature.js';
import { tokenWarnings } from '../../node/base/config/access-warnings.js';
import { lowOutboundWarning } from '../../node/base/config/outbound-limit.js';
import { formatAddress, isLoopback, isWildcardHost } from '../../node/base/config/address.js';
import { paramsOf } from '../../node/base/config/consensus-params.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { signerFileWarnings } from '../../node/base/log/member-files.js';
import type { NodeConfig } from '../../node/base/config/node-config.js';
import { missingFolderWarnings } from '../../node/base/log/private-dir.js';
import { rewardKeyOf } from '../../node/base/config/reward-key.js';
import { needsToken, readTokenFile } from '../../node/base/config/token-file.js';
import { keyAccessWarning } from '../../node/base/log/token-key.js';
import { DATABASE_FILE } from '../../node/base/storage/data-files.js';
import { NodeTls } from '../../node/base/tls/live-tls.js';
import { fileNotes } from '../kit/open/network-file.js';
import { pairs, plural, printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';

interface Options {
  readonly config?: string;
  readonly json?: boolean;
}

/**
 * What members.txt says about this node's member key, which is in `members.folder`. The member list in force may differ
 * from members.txt. That list is stored in the log, which this command does not read.
 */
interface OwnMember {
  /** The key's fingerprint. */
  readonly key: string;
  /** The member's name, or null if the file does not list the key. */
  readonly name: string | null;
  readonly hasVote: boolean;
}

interface ConfigSummary {
  readonly nodeId: string;
  readonly network: string;
  readonly difficulty: number;
  /** Present only if fast blocks are enabled. */
  readonly fastBlocks?: true;
  /** Present only in a network with coins. */
  readonly coins?: CoinRules & { readonly rewardKey: string };
  readonly genesis: string;
  /** The address that other nodes connect to. `tls` says whether those nodes need a certificate. */
  readonly peers: string;
  readonly tls: boolean;
  readonly rest: string;
  /** The JSON-RPC address, or null if JSON-RPC is disabled. */
  readonly rpc: string | null;
  /** Whether a post needs a token. */
  readonly writeToken: boolean;
  /** Whether a read needs a token. */
  readonly readToken: boolean;
  /** Fingerprint of the key that signs settled blocks, or null if there is none. */
  readonly witness: string | null;
  /** Null if the node has no member key. */
  readonly member: OwnMember | null;
  readonly dataDir: string;
  readonly hasData: boolean;
  readonly bootstrapNodes: readonly string[];
}

export function checkConfigCommand(terminal: Terminal): Command {
  return new Command('check-config')
    .summary("check a node's configuration and summarise it")
    .description(
      'Checks what `minichain start` would read: the file, the environment, and the certificates that they name.\n' +
        'Reports all errors together and exits with code 2 if there are any. It starts nothing and writes nothing.',
    )
    .option('--config <file>', 'TOML file; without it, all settings come from the environment')
    .option('--json', 'print the summary as JSON')
    .addHelpText('after', '\nExample:\n  minichain check-config --config minichain.toml')
    .action(async ({ config: path, json }: Options) => {
      const config = loadConfig({ path, env: terminal.env });
      const summary = summaryOf(config);
      const warnings = await warningLines(config);
      const { stdout } = terminal;
      if (json) {
        stdout.write(`${JSON.stringify(summary)}\n`);
        terminal.stderr.write(warnings);
        return;
      }
      const what =
        path === undefined
          ? 'The settings from the environment are'
          : `${path === '-' ? 'The configuration' : path} is`;
      stdout.write(`${what} valid.\n\n${pairs(describe(summary, config))}`);
      terminal.stderr.write(fileNotes(path, config, terminal.env) + warnings);
    });
}

function signingKeyWarnings({ http: { writeTokensFile: path }, node }: NodeConfig): string[] {
  if (path === undefined) return [];
  const tokens = readTokenFile(path);
  if (typeof tokens === 'string') return [];
  return tokens.flatMap(({ keyPath }) => (keyPath && keyAccessWarning(keyPath, [node.dataDir, path])) ?? []);
}

async function warningLines(config: NodeConfig): Promise<string> {
  const warnings = [
    lowOutboundWarning(config),
    ...tokenWarnings(config),
    ...signerFileWarnings(config),
    ...signingKeyWarnings(config),
    ...missingFolderWarnings(config),
  ];
  for (const tls of new NodeTls(config).sections) warnings.push(...(await tls.warnings(Date.now())));
  return warnings.flatMap((text) => (text === undefined ? [] : `Warning: ${text}.\n`)).join('');
}

function summaryOf(config: NodeConfig): ConfigSummary {
  const { blockchain, http, network, node, rpc, witness } = config;
  const { coins, genesis } = paramsOf(config);
  return {
    nodeId: node.nodeId,
    network: network.name,
    difficulty: blockchain.difficulty,
    ...(blockchain.fastBlocks && { fastBlocks: true }),
    ...(coins && { coins: { ...coins, rewardKey: rewardKeyOf(config).toString('hex') } }),
    genesis: genesis.hash,
    peers: formatAddress({ host: node.p2pHost, port: node.p2pPort }),
    tls: network.tls !== undefined,
    rest: formatAddress({ host: node.httpHost, port: node.httpPort }),
    rpc: rpc.port === undefined ? null : formatAddress({ host: rpc.host, port: rpc.port }),
    writeToken: needsToken(http),
    readToken: http.requireReadToken,
    witness: witness.key === undefined ? null : fingerprintOf(witness.key.publicKey),
    member: ownMemberOf(config),
    dataDir: node.dataDir === ':memory:' ? node.dataDir : resolve(node.dataDir),
    hasData: existsSync(join(node.dataDir, DATABASE_FILE)),
    bootstrapNodes: network.bootstrapNodes,
  };
}

function ownMemberOf(config: NodeConfig): OwnMember | null {
  const { list, key } = config.members;
  if (list === undefined || key === undefined) return null;
  const file = fileKeysOf(list.file, paramsOf(config).genesis.hash);
  const ownKey = Buffer.from(key.publicKey).toString('hex');
  return {
    key: fingerprintOf(key.publicKey),
    name: file.find((line) => line.key === ownKey)?.name ?? null,
    hasVote: votersIn(file).some((voter) => voter.key === ownKey),
  };
}

function describeMember({ name, hasVote }: OwnMember): string {
  if (name === null) return 'has no vote: members.list does not contain its key';
  return hasVote ? `votes as ${printable(name)}` : `${printable(name)} has no vote: its key is retired in members.list`;
}

function describe(summary: ConfigSummary, { coins, node, rpc }: NodeConfig): [string, string][] {
  const { bootstrapNodes, dataDir, difficulty, genesis, hasData, network, nodeId, tls, writeToken } = summary;
  const certificate = tls ? ', with a certificate' : '';
  const withToken = summary.readToken
    ? 'can connect, and needs a token to read or post'
    : 'can read, and needs a token to post';
  const access = writeToken ? withToken : 'can read and post';
  const rows: [string, string][] = [
    ['node', nodeId],
    ['network', `${network}, difficulty ${difficulty}${summary.fastBlocks ? ', fast blocks' : ''}`],
    ['genesis', genesis],
    ['nodes', `${reachOf(node.p2pHost, node.p2pPort)} can connect${certificate}`],
    ['REST', `${reachOf(node.httpHost, node.httpPort)} ${access}`],
    ['data', `${dataDir} (${hasData ? 'there is a chain' : 'no chain yet'})`],
    ['bootstrap', bootstrapNodes.length === 0 ? 'none' : bootstrapNodes.join(', ')],
  ];
  if (summary.coins !== undefined) {
    const { rewardCents, halvingInterval, maturity } = summary.coins;
    const halving = `halved every ${plural(halvingInterval, 'block')}`;
    rows.push(
      ['coins', `reward ${formatAmount(rewardCents)}, ${halving}, mature after ${plural(maturity, 'confirmation')}`],
      ['rewards', coins.rewardKey === undefined ? `to the practice wallet ${nodeId}` : `to ${coins.rewardKey}`],
    );
  }
  if (summary.member !== null) rows.push(['member', describeMember(summary.member)], ['key', summary.member.key]);
  if (summary.witness !== null) rows.push(['witness', `signs settled blocks with ${summary.witness}`]);
  if (rpc.port !== undefined) rows.push(['JSON-RPC', `${reachOf(rpc.host, rpc.port)} can call it, with its password`]);
  return rows;
}

function reachOf(host: string, port: number): string {
  if (isLoopback(host)) return `only this machine (port ${port})`;
  return isWildcardHost(host)
    ? `anyone who reaches port ${port}`
    : `anyone who reaches ${formatAddress({ host, port })}`;
}
