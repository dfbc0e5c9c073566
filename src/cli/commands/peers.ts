import type { Command } from 'commander';
import type { PeerLink, Peers } from '../../client/answers.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../kit/ask/client-command.js';
import { count, moment, nodeName, plural, printable, table, wrapped } from '../kit/output/format.js';
import { showAnswer, withWatch, type WatchOptions } from '../live/watch-answer.js';
import { resolveName } from '../kit/ask/resolve-hash.js';
import type { Terminal } from '../kit/output/terminal.js';

const ADDRESS_WIDTH = 48;
const PROBLEM_WIDTH = 600;
const MAX_PROBLEMS = 5;

export function peersCommand(terminal: Terminal): Command {
  return withWatch(clientCommand('peers', "list a node's connected and known peers"))
    .addHelpText(
      'after',
      '\nExamples:\n  minichain peers --url http://localhost:8092\n  minichain peers --watch\n  minichain peers disconnect node-2',
    )
    .action((options: WatchOptions) =>
      showAnswer<Peers>(options, terminal, { ask: (client) => client.ask('GET /peers', {}), show: showPeers }),
    )
    .addCommand(
      linkCommand(
        terminal,
        'disconnect',
        'disconnect from a node, and refuse links with it until `peers connect` or a restart',
        ({ id }) => `Disconnected from ${nodeName(id)}; links with it are refused\n`,
      ),
    )
    .addCommand(
      linkCommand(terminal, 'connect', 'allow links with a node again, and dial it immediately', ({ id, connected }) =>
        connected ? `Already connected to ${nodeName(id)}\n` : `Links with ${nodeName(id)} are allowed; dialling it\n`,
      ),
    );
}

function linkCommand(
  terminal: Terminal,
  name: 'connect' | 'disconnect',
  summary: string,
  show: (link: PeerLink) => string,
): Command {
  return clientCommand(name, summary)
    .addHelpText('after', `\nExample:\n  minichain peers ${name} node-2`)
    .argument('<node-id>', 'node id as `minichain peers` lists it')
    .action(async (given: string, _options: ClientOptions, command: Command) => {
      // The parent command has the same options as this subcommand, and consumes those that precede the subcommand's
      // name. Merge the options of both commands.
      const options = command.optsWithGlobals<ClientOptions>();
      const client = clientOf(options, terminal);
      const id = await resolveName(given, async () =>
        (await client.ask('GET /peers', {})).body.peers.flatMap((peer) => peer.id ?? []),
      );
      const answer = await client.ask(`POST /peers/:id/${name}`, { params: { id } });
      print(terminal, options, answer, show);
    });
}

function showPeers({ connected, peers, bans }: Peers, width: number): string {
  // An empty column would take the addresses' room in 80 columns.
  const hasScores = peers.some(({ score }) => score !== 0);
  const rows = peers.map((peer) => [
    nodeName(peer.id ?? '?'),
    printable(peer.address, ADDRESS_WIDTH),
    peer.refused ? 'refused' : peer.connected ? (peer.direction ?? 'yes') : 'no',
    peer.height === null ? '' : count(peer.height),
    peer.latencyMs === null ? '' : `${peer.latencyMs.toFixed(1)} ms`,
    peer.lastSeen === null ? 'never' : moment(peer.lastSeen),
    ...(hasScores ? [peer.score === 0 ? '' : String(Math.round(peer.score))] : []),
  ]);
  const heading = [
    'node',
    'address',
    'connected',
    'height',
    'latency',
    'last seen',
    ...(hasScores ? ['misbehaviour'] : []),
  ];
  const fit = {
    width,
    cuts: { address: 'end', node: 'end' },
    drops: ['misbehaviour', 'last seen', 'address'],
  } as const;
  const listed = rows.length > 0 ? table([heading, ...rows], fit) : '';
  const problems = peers.flatMap(({ address, problem }) =>
    problem ? wrapped(`${printable(address, ADDRESS_WIDTH)}: ${printable(problem, PROBLEM_WIDTH)}`, width) : [],
  );
  const more = problems.length > MAX_PROBLEMS ? `and ${plural(problems.length - MAX_PROBLEMS, 'more')}\n` : '';
  const why = problems.slice(0, MAX_PROBLEMS).join('') + more;
  const banned =
    bans === undefined ? '' : wrapped(`This node has set ${plural(bans, 'ban')}: see \`minichain bans\`.`, width);
  return `${listed}${plural(peers.length, 'peer')} known, ${count(connected)} connected\n${why}${banned}`;
}
