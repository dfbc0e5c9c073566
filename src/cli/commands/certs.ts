import { Command, InvalidArgumentError } from 'commander';
import { isListenHost } from '../../node/base/config/address.js';
import { isName } from '../../node/base/config/schema.js';
import { directoryArgument, wholeNumberArgument } from '../ask/client-command.js';
import { plural } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';

const MAX_DAYS = 36_500;
/** Base name of the certificate authority's files, ca.crt and ca.key. */
const RESERVED = 'ca';

interface Options {
  readonly out: string;
  readonly nodes: readonly string[];
  readonly days: number;
  readonly host: readonly string[];
  readonly json?: boolean;
}

export function certsCommand(terminal: Terminal): Command {
  return new Command('certs')
    .summary('create certificates for mTLS between nodes')
    .description(
      'Creates a certificate authority for a network and a certificate for each node, and prints the settings for their\n' +
        'configurations. If the directory already has an authority, that authority signs the new certificates. Nothing is overwritten.',
    )
    .requiredOption('--out <dir>', 'output directory; only you can read the keys', directoryArgument)
    .requiredOption('--nodes <ids>', 'node ids, separated by commas', nodeIds)
    .option('--days <n>', 'validity of the node certificates, in days', wholeNumberArgument(1, MAX_DAYS), 365)
    .option('--host <name>', 'DNS name or IP address for all certificates; may be repeated', addHost, [])
    .option('--json', 'print the names of the files as JSON')
    .addHelpText('after', '\nExample:\n  minichain certs --out certs --nodes node-1,node-2,node-3')
    .action(async ({ out, nodes, days, host, json }: Options) => {
      const { writeCerts } = await import('../certs/write-certs.js');
      const written = await writeCerts({ directory: out, nodeIds: nodes, hosts: host, days, nowMs: Date.now() });
      const { stdout, stderr } = terminal;
      if (json) {
        stdout.write(`${JSON.stringify({ days, nodes: written })}\n`);
        return;
      }
      stderr.write(
        `${plural(written.length, 'certificate')} in ${out}, valid for ${days} days. Give each node ca.crt and its own two files.\n` +
          'Keep ca.key secret: anyone who has it can add nodes. Each node needs a [network.tls] section with the paths of its files.\n\n',
      );
      for (const { nodeId, ca, cert, key } of written) {
        const lines = [`# ${nodeId}`, '[network.tls]', ...Object.entries({ ca, cert, key }).map(tomlLine)];
        stdout.write(`${lines.join('\n')}\n\n`);
      }
    });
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

function addHost(value: string, others: readonly string[]): string[] {
  if (!isListenHost(value)) throw new InvalidArgumentError('give a DNS name or an IP address.');
  return [...others, value];
}
