import { Argument, type Command } from 'commander';
import type { LabView, MiningMode } from '../../client/answers.js';
import { isInsideLab, labCalls } from '../../client/lab-calls.js';
import { MAX, MINING_MODES } from '../../client/lab-limits.js';
import { clientCommand, print, wholeNumberArgument, type ClientOptions } from '../../cli/ask/client-command.js';
import { chainCommands } from './lab-chains.js';
import { CliError, EXIT } from '../../cli/exit.js';
import { labCheatCommand } from './lab-cheat.js';
import { labMessagesCommand } from './lab-messages.js';
import { labPaceCommand } from './lab-pace.js';
import { miningText } from '../lab/mining-text.js';
import { duration, printable, table } from '../../cli/output/format.js';
import type { Answer, NodeClient } from '../../cli/ask/node-client.js';
import { reachNode } from '../../cli/ask/reach-node.js';
import { widthOf, type Terminal } from '../../cli/output/terminal.js';

/** Request timeout, which allows for the 10 s that a node may take to stop. */
const TIMEOUT = { timeoutMs: 20_000 };
interface Timed extends ClientOptions {
  readonly seconds?: number;
}

const VERBS = {
  kill: 'kill a node of the cluster, as kill -9 does; it stays down until `lab start`',
  stop: 'stop a node of the cluster; it stays down until `lab start`',
  start: 'start a node of the cluster that has ended',
  pause: 'pause the process of a node; it resumes by itself after 10 minutes',
  resume: 'resume a paused node',
} as const;

export function labCommand(terminal: Terminal): Command {
  const command = clientCommand('lab', 'break the network on purpose, and repair it')
    .addHelpText(
      'after',
      [
        '\nIt works through any node of `minichain cluster`, of docker-compose.yml or of the start scripts. Without --url it\nasks the first node that answers on ports 8091 to 8093.\n\nExamples:',
        '  minichain lab status',
        '  minichain lab partition node-1 / node-2,node-3',
        '  minichain lab heal',
        '  minichain lab messages --follow',
        '  minichain lab cheat changed-entry',
        '  minichain lab kill node-3',
        '  minichain lab start node-3',
        '  minichain lab slow node-2 800',
        '  minichain lab mining always --hash-rate 5000',
        '  minichain lab shares node-3=30',
        '  minichain lab new-chain --difficulty 5',
        '  minichain lab reset',
      ].join('\n'),
    )
    .action(async (options: ClientOptions) => show(terminal, options, await read(terminal, options)));
  const add = (one: Command, example: string): void => {
    command.addCommand(one.addHelpText('after', `\nExample:\n  minichain lab ${example}`));
  };
  /** Returns the lab operations for this command. They send their requests with the command's options. */
  const callsOf = (one: Command) =>
    labCalls(async (route, input) => {
      const options = one.optsWithGlobals<ClientOptions>();
      const { client } = await read(terminal, options);
      const answer = await client.ask(route, input, TIMEOUT);
      show(terminal, options, { answer });
      for (const { url, nodeId, reason } of answer.body.missed ?? []) {
        // This command may trust a certificate that the node does not.
        const direct = isInsideLab(client.url, answer.body) && client.at(url);
        if (direct && (await direct.ask(route, input).catch(() => undefined))) continue;
        terminal.stderr.write(
          `minichain: warning: ${printable(`${nodeId ?? url} has missed this change: ${reason}`)}\n`,
        );
      }
    });

  const status = clientCommand('status', 'list the active faults and the nodes of the cluster');
  add(
    status.action(async () => {
      const options = status.optsWithGlobals<ClientOptions>();
      show(terminal, options, await read(terminal, options));
    }),
    'status',
  );

  const partition = timed(clientCommand('partition', 'split the network into groups that cannot reach each other'));
  partition.argument(
    '<groups...>',
    'node ids, with commas within a group and " / " between groups; all other nodes form one more group',
  );
  add(
    partition.action((words: string[], { seconds }: Timed) =>
      callsOf(partition).partition(parseGroups(words), seconds),
    ),
    'partition node-1 / node-2,node-3',
  );

  const slow = timed(clientCommand('slow', 'delay the messages between the addressed node and another node'));
  slow
    .argument('<node-id>', 'the other node')
    .argument(
      '<milliseconds>',
      'delay of each message, in both directions; 0 = none',
      wholeNumberArgument(0, MAX.delayMs),
    )
    .option(
      '--jitter <ms>',
      'extra random delay of each message, at most this much',
      wholeNumberArgument(0, MAX.delayMs),
    );
  add(
    slow.action((id: string, delayMs: number, { jitter = 0, seconds }: Timed & { jitter?: number }) =>
      callsOf(slow).disturb(id, { delayMs, jitterMs: jitter, seconds }),
    ),
    'slow node-2 800 --jitter 200',
  );

  const cut = timed(clientCommand('cut', 'cut the link between the addressed node and another node'));
  cut.argument('<node-id>', 'the other node');
  add(
    cut.action((id: string, { seconds }: Timed) => callsOf(cut).disturb(id, { cut: true, seconds })),
    'cut node-3',
  );

  const mining = clientCommand('mining', 'set when nodes mine by themselves, and how fast');
  mining
    .addArgument(
      new Argument('<mode>', 'off, entries (what is in the mempool) or always (empty blocks too)').choices(
        MINING_MODES,
      ),
    )
    .argument('[node-ids...]', 'which nodes (default: all of the lab)')
    .option(
      '--hash-rate <n>',
      'maximum hashes per second of each node; 0 = no limit',
      wholeNumberArgument(0, MAX.hashRate),
    );
  add(
    mining.action(async (mode: MiningMode, nodeIds: string[], { hashRate }: { hashRate?: number }) => {
      const options = mining.optsWithGlobals<ClientOptions>();
      const { node, ...first } = options;
      const reached = await read(terminal, first);
      const named = node === undefined ? nodeIds : [node, ...nodeIds];
      for (const nodeId of named.length > 0 ? named : await runningIds(reached)) {
        await clientFor(nodeId, reached).ask('POST /lab/mining', { body: { mode, hashRate } });
      }
      show(terminal, options, await read(terminal, options));
    }),
    'mining always node-1 --hash-rate 5000',
  );

  const shares = clientCommand('shares', 'let all nodes mine steadily, each with its share of the hash rate');
  shares
    .argument('[shares...]', 'node ids with their percentages, such as node-3=30; the other nodes share the rest')
    .option(
      '--seconds <n>',
      'average time between two blocks, of all nodes together (default: 5)',
      wholeNumberArgument(1, MAX.blockSeconds),
    );
  add(
    shares.action((words: string[], { seconds }: Timed) => callsOf(shares).steady(seconds, parseShares(words))),
    'shares node-3=30 --seconds 5',
  );

  for (const [verb, summary] of Object.entries(VERBS)) {
    const one = clientCommand(verb, summary).argument('<node-id>', 'its node id');
    if (verb === 'pause') timed(one);
    add(
      one.action((id: string, { seconds }: Timed) =>
        callsOf(one).process(id, verb, verb === 'pause' ? { seconds } : undefined),
      ),
      `${verb} node-3`,
    );
  }
  for (const [one, example] of chainCommands(terminal)) add(one, example);

  const heal = clientCommand('heal', 'restore all links and lift the bans; processes and mining stay as they are');
  add(
    heal.action(() => callsOf(heal).heal()),
    'heal',
  );
  const reset = clientCommand('reset', 'heal, start all nodes of a cluster, and let them mine as they are configured');
  add(
    reset.action(() => callsOf(reset).reset()),
    'reset',
  );
  command.addCommand(labMessagesCommand(terminal));
  command.addCommand(labCheatCommand(terminal));
  command.addCommand(labPaceCommand(terminal));
  return command;
}

function timed(command: Command): Command {
  return command.option('--seconds <n>', 'how long it lasts (default: 600)', wholeNumberArgument(1, MAX.seconds));
}

interface Reached {
  readonly client: NodeClient;
  readonly answer: Answer<LabView>;
}

/**
 * Fetches the lab state from the node that the options select. If they select none, tries the default cluster ports in
 * turn.
 * @throws the CliError of the first node tried if no node responds.
 */
function read(terminal: Terminal, options: ClientOptions): Promise<Reached> {
  return reachNode(options, terminal, async (client) => ({ client, answer: await client.ask('GET /lab', {}) }));
}

function show(terminal: Terminal, options: ClientOptions, { answer }: Pick<Reached, 'answer'>): void {
  print(terminal, options, answer, (lab) => showLab(lab, widthOf(terminal.stdout)));
}

/** A direct request is preferred to the relay, because this command may trust a certificate that the node does not. */
function clientFor(nodeId: string, { client, answer: { body: lab } }: Reached): NodeClient {
  const node = lab.cluster?.nodes.find((other) => other.nodeId === nodeId && other.state === 'running');
  return node !== undefined && isInsideLab(client.url, lab) ? client.at(node.url) : client.via(nodeId);
}

async function runningIds({ client, answer: { body: lab } }: Reached): Promise<string[]> {
  if (lab.cluster !== null)
    return lab.cluster.nodes.flatMap(({ nodeId, state }) => (state === 'running' ? nodeId : []));
  const { nodes } = (await client.ask('GET /lab/nodes', {})).body;
  return [
    ...new Set([lab.nodeId, ...nodes.flatMap(({ nodeId, problem }) => (problem === null ? (nodeId ?? []) : []))]),
  ];
}

/** Parses "node-1 / node-2,node-3", regardless of how the shell split it into words. */
function parseGroups(words: readonly string[]): string[][] {
  return words
    .join(' ')
    .split('/')
    .map((group) => group.split(/[\s,]+/).filter((nodeId) => nodeId !== ''));
}

/** Parses shares such as "node-3=30". Commas and percent signs are allowed. */
function parseShares(words: readonly string[]): Record<string, number> {
  const pairs = words.flatMap((word) => word.split(',')).filter((word) => word !== '');
  const shares = pairs.map((word): [string, number] => {
    const [, nodeId, percent] = /^([^=]+)=(\d+(?:\.\d+)?)%?$/.exec(word) ?? [];
    if (nodeId !== undefined) return [nodeId, Number(percent)];
    throw new CliError(
      `"${printable(word)}" is not a share: write a node id and its percentage, such as node-3=30`,
      EXIT.usage,
    );
  });
  const twice = shares.find(([nodeId], i) => shares.findIndex(([other]) => other === nodeId) !== i);
  if (twice !== undefined) throw new CliError(`${printable(twice[0])} is given two shares: name it once`, EXIT.usage);
  return Object.fromEntries(shares);
}

function showLab(lab: LabView, width: number): string {
  const { nodeId, mining, links, groups, groupsEndInSeconds, cluster, banned = [] } = lab;
  const isAlone = cluster === null && lab.nodes.length < 2;
  const sides = groups?.map((group) => printable(group.join(', '))).join(' / ');
  const whole = isAlone ? `${printable(nodeId)} is connected to all nodes` : 'No link is cut or slow';
  const cut = isAlone ? `${printable(nodeId)} is connected only to the nodes of its group` : 'The network is cut';
  const lines = [
    ...(sides === undefined ? [] : [`${cut}: ${sides}, for ${duration((groupsEndInSeconds ?? 0) * 1000)}`]),
    ...(sides === undefined && links.length + banned.length === 0 ? [whole] : []),
    ...banned.map((other) => `${printable(nodeId)} has banned ${printable(other)}, until \`minichain lab heal\``),
    ...links.map((link) => {
      const jitter = link.jitterMs === 0 ? '' : ` to ${link.delayMs + link.jitterMs}`;
      const what = link.cut ? 'cut' : `slower by ${link.delayMs}${jitter} ms`;
      return `The link of ${printable(nodeId)} with ${printable(link.nodeId)} is ${what}, for ${duration(link.endsInSeconds * 1000)}`;
    }),
    `${printable(nodeId)} mines: ${miningText(mining)}`,
  ];
  const rows = (cluster?.nodes ?? []).map((node) => [printable(node.nodeId), node.state, printable(node.url)]);
  const nodes =
    rows.length > 0
      ? `\n${table([['node', 'state', 'REST'], ...rows], { width, cuts: { REST: 'end', node: 'end' } })}`
      : '';
  return `${lines.join('\n')}\n${nodes}`;
}
