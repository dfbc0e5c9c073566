import { Command, InvalidArgumentError } from 'commander';
import { isListenHost, isWildcardHost } from '../../node/base/config/address.js';
import { isName } from '../../node/base/config/node-id.js';
import { directoryArgument, wholeNumberArgument } from '../kit/ask/client-command.js';
import type { WrittenCerts } from '../kit/certs/write-certs.js';
import { CliError, EXIT } from '../kit/exit.js';
import { plural } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';

const MAX_DAYS = 36_500;
/** macOS and iOS reject server certificates that are valid for over 825 days, and ours are backdated by one. */
const MAX_APPLE_DAYS = 823;
/** Base name of the certificate authority's files, ca.crt and ca.key. */
const RESERVED = 'ca';

interface Options {
  readonly out: string;
  readonly https?: readonly string[];
  readonly renew?: boolean;
  readonly nodes?: readonly string[];
  readonly days: number;
  readonly host: readonly string[];
  readonly json?: boolean;
}

export function certsCommand(terminal: Terminal): Command {
  return new Command('certs')
    .summary('create or renew certificates for mTLS and HTTPS')
    .description(
      'Creates a certificate authority, and certificates for mTLS between nodes or for HTTPS, and prints their settings.\n' +
        'If the directory already has an authority, that authority signs the new certificates. Only --renew overwrites files.',
    )
    .requiredOption('--out <dir>', 'output directory; only you can read the keys', directoryArgument)
    .option('--nodes <ids>', 'node ids, separated by commas', nodeIds)
    .option(
      '--https <hosts>',
      'DNS names and IP addresses of the REST API, separated by commas; loopback is added',
      httpsHosts,
    )
    .option('--renew', 'replace the named certificates and their keys, or all in the directory')
    .option('--days <n>', 'validity of the certificates, in days', wholeNumberArgument(1, MAX_DAYS), 365)
    .option('--host <name>', 'DNS name or IP address for all node certificates; may be repeated', addHost, [])
    .option('--json', 'print the names of the files as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain certs --out certs --nodes node-1,node-2,node-3\n' +
        '  minichain certs --out certs --https log.example.org,10.0.0.1\n  minichain certs --out certs --renew',
    )
    .action(async (options: Options) => {
      checkOptions(options);
      const { out, nodes = [], https, days, host, renew, json } = options;
      const { renewCerts, writeCerts } = await import('../kit/certs/write-certs.js');
      const request = { directory: out, nodeIds: nodes, hosts: host, httpsHosts: https, days, nowMs: Date.now() };
      const written = await (renew ? renewCerts(request) : writeCerts(request));
      if (json) {
        terminal.stdout.write(`${JSON.stringify({ days, ...written })}\n`);
        return;
      }
      terminal.stderr.write(`${adviceFor(written, options).join('\n')}\n\n`);
      for (const lines of settingsFor(written)) terminal.stdout.write(`${lines.join('\n')}\n\n`);
    });
}

function checkOptions({ nodes, https, renew, host }: Options): void {
  if (nodes === undefined && host.length > 0) {
    throw new CliError('--host needs --nodes; for the names of the REST API, use --https', EXIT.usage);
  }
  if (nodes === undefined && https === undefined && !renew) {
    throw new CliError('say which certificates to write: give --nodes, --https or --renew', EXIT.usage);
  }
  if (https !== undefined && nodes?.some((id) => id.toLowerCase() === 'https')) {
    throw new CliError('--https and the node "https" would share their files: rename the node', EXIT.usage);
  }
}

function adviceFor({ nodes, https }: WrittenCerts, { out, days, renew }: Options): string[] {
  const lines = [`${plural(nodes.length + (https ? 1 : 0), 'certificate')} in ${out}, valid for ${days} days.`];
  if (https && days > MAX_APPLE_DAYS)
    lines.push(`For HTTPS clients on macOS or iOS, give at most --days ${MAX_APPLE_DAYS}.`);
  if (renew) return [...lines, 'Give each node its new certificates and keys. It loads them without a restart.'];
  if (nodes.length > 0)
    lines.push('Give each node ca.crt, its own two files and a [network.tls] section with their paths.');
  if (https) {
    lines.push('Give the node https.crt, https.key and an [http.tls] section.');
    lines.push("Give its clients this folder's ca.crt.");
  }
  return [...lines, 'Keep ca.key secret: anyone who has it can add nodes.'];
}

function settingsFor({ nodes, https }: WrittenCerts): string[][] {
  const sections = nodes.map(({ nodeId, ...paths }) => [
    `# ${nodeId}`,
    '[network.tls]',
    ...Object.entries(paths).map(tomlLine),
  ]);
  if (https) sections.push(['[http.tls]', tomlLine(['cert', https.cert]), tomlLine(['key', https.key])]);
  return sections;
}

function tomlLine([key, value]: readonly [string, string]): string {
  return `${key} = ${JSON.stringify(value)}`;
}

function nodeIds(value: string, earlier: readonly string[] = []): string[] {
  const ids = [...earlier, ...value.split(',').map((id) => id.trim())];
  const bad = ids.find((id) => !isName(id));
  if (bad !== undefined)
    throw new InvalidArgumentError(`"${bad}" is not a valid node id (A-Z a-z 0-9 . _ -, up to 64).`);
  if (ids.some((id) => id.toLowerCase() === RESERVED))
    throw new InvalidArgumentError(`"${RESERVED}" is the name of the authority's files.`);
  if (new Set(ids).size < ids.length) throw new InvalidArgumentError('a node id appears twice.');
  return ids;
}

function httpsHosts(value: string, earlier: readonly string[] = []): string[] {
  const hosts = value.split(',').map((host) => host.trim());
  const bad = hosts.find((host) => !isListenHost(host) || isWildcardHost(host));
  if (bad === undefined) return [...earlier, ...hosts];
  throw new InvalidArgumentError(`"${bad}" is not a DNS name or an IP address that clients can dial (give no port).`);
}

function addHost(value: string, others: readonly string[]): string[] {
  if (!isListenHost(value)) throw new InvalidArgumentError('give a DNS name or an IP address.');
  return [...others, value];
}
