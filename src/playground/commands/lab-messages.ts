import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { clientCommand, wholeNumberArgument, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import { warnOfLeadingZeros } from '../../cli/kit/ask/resolve-hash.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { untilStopped } from '../../cli/kit/until-stopped.js';
import { commandName } from '../../cli/kit/npm-parent.js';
import { printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { fold, isFold, LiveFolder, type Row } from '../messages/fold.js';
import { MESSAGE_KINDS, type RecordedKind } from '../messages/kinds.js';
import { isPresent, namesOf, survey, warn, type LabNode } from './lab-network.js';
import { MAX_LIMIT, MessageReader, type ReadArrow } from './message-reader.js';
import { printPath } from './lab-path.js';
import { jsonOf, lineOf, mermaidOf } from './message-texts.js';

const POLL_MS = 250;

interface Options extends ClientOptions {
  readonly follow?: boolean;
  readonly block?: string;
  readonly entry?: string;
  readonly kind?: readonly RecordedKind[];
  readonly all?: boolean;
  readonly limit: number;
  readonly mermaid?: boolean;
  readonly tree?: boolean;
}

export function labMessagesCommand(terminal: Terminal): Command {
  const command = clientCommand(
    'messages',
    'show the recent messages between the nodes',
    'print a line of JSON per message',
  )
    .option('--follow', 'keep printing new messages, until Ctrl-C')
    .option('--block <block>', 'only the messages about this block: a height, or a hash or its start', blockArgument)
    .addOption(
      new Option('--entry <id>', 'only the messages about this entry').argParser(entryArgument).conflicts('block'),
    )
    .option('--kind <kinds>', 'only these kinds, separated by commas', kindsArgument)
    .option('--all', 'fold nothing, and add pings and other routine messages')
    .option('--limit <n>', "how many of each node's newest messages to read", wholeNumberArgument(1, MAX_LIMIT), 200)
    .addOption(new Option('--mermaid', 'print a Mermaid sequence diagram').conflicts(['follow', 'json']))
    .addOption(
      new Option('--tree', 'print the path of --block: hops, times and copies').conflicts([
        'follow',
        'entry',
        'kind',
        'all',
        'limit',
        'mermaid',
      ]),
    )
    .addHelpText(
      'after',
      `\nWith --node, it shows only what that node has sent and received.\nThat node may be a peer outside the lab. ↩ marks a response.\n▸ marks a connection or a burst of entries, folded into one line.\n--all, --kind, --block, --entry and --json fold nothing.\nWith --tree, --json prints one object, and --node chooses the chain for a height.\n\n${wrapped(`Kinds: ${MESSAGE_KINDS.join(', ')}`, 80)}
Examples:\n  minichain lab messages --follow\n  minichain lab messages --block 7 --tree\n  minichain lab messages --block 7 --mermaid`,
    );
  return command.action(async () => {
    const options = command.optsWithGlobals<Options>();
    const { block, kind, all: routine, limit, node: peer } = options;
    if (options.tree) return showTree(options, terminal);
    const nodes = await survey(options, terminal);
    if (peer !== undefined) await checkKnown(peer, nodes);
    const { client } = nodes.filter(isPresent).find(({ name }) => name === peer) ?? nodes[0];
    let about = block ?? options.entry;
    if (block !== undefined && isHeight(block)) {
      warnOfLeadingZeros(block, terminal);
      about = (await client.ask('GET /blocks/:id', { params: { id: Number(block) } })).body.hash;
    }
    const reader = new MessageReader(nodes, { about, kind, peer, routine, limit }, options.follow);
    try {
      await (options.follow ? follow(reader, options, terminal) : showOnce(reader, options, terminal));
    } finally {
      reader.close();
    }
  });
}

async function showTree({ block, ...options }: Options, terminal: Terminal): Promise<void> {
  if (block === undefined) {
    const example = `${commandName(terminal.env)} lab messages --block 7 --tree`;
    throw new CliError(`--tree needs --block with a height or a hash, as in: ${example}`, EXIT.usage);
  }
  if (isHeight(block)) warnOfLeadingZeros(block, terminal);
  await printPath(isHeight(block) ? Number(block) : block, options, terminal);
}

/** A reader who has selected messages, or is a program, gets each of them. */
function isFolded({ all, kind, json, block, entry }: Options): boolean {
  return !all && !json && [kind, block, entry].every((selection) => selection === undefined);
}

async function showOnce(reader: MessageReader, options: Options, terminal: Terminal): Promise<void> {
  const { arrows, notes } = await reader.next();
  const rows = isFolded(options) ? fold(arrows) : arrows;
  const diagram = options.mermaid ? mermaidOf(rows, notes) : undefined;
  for (const note of diagram?.notes ?? notes) warn(terminal, note);
  if (diagram === undefined) show(rows, options, terminal);
  else terminal.stdout.write(diagram.text);
  if (arrows.length === 0) terminal.stderr.write('No such message is among the recent ones.\n');
  if (diagram === undefined && rows.some(isFold))
    terminal.stderr.write(`To open the ▸ lines, run: ${commandName(terminal.env)} lab messages --all\n`);
}

function follow(reader: MessageReader, options: Options, terminal: Terminal): Promise<void> {
  const folder = isFolded(options) ? new LiveFolder<ReadArrow>() : undefined;
  return untilStopped(async (signal) => {
    try {
      do {
        const { arrows, notes } = await reader.next();
        for (const note of notes) warn(terminal, note);
        show(folder?.add(arrows, performance.now()) ?? arrows, options, terminal);
      } while (await sleep(POLL_MS, true, { signal }).catch(() => false));
    } finally {
      show(folder?.flush() ?? [], options, terminal);
    }
  });
}

/** @throws CliError if --node names neither a node of the lab nor a peer in the records of those nodes. */
async function checkKnown(name: string, nodes: readonly LabNode[]): Promise<void> {
  if (nodes.some((node) => node.name === name)) return;
  const { arrows } = await new MessageReader(nodes.filter(isPresent), { peer: name, routine: true, limit: 1 }).next();
  if (arrows.length > 0) return;
  throw new CliError(
    `there is no node "${printable(name)}" in the lab (${namesOf(nodes)}), and no recent message is from a peer of that name`,
    EXIT.failed,
  );
}

function show(rows: readonly Row<ReadArrow>[], { json }: Options, { stdout }: Terminal): void {
  for (const row of rows) stdout.write(`${json && !isFold(row) ? jsonOf(row) : lineOf(row, widthOf(stdout))}\n`);
}

/** The start of a hash has at least eight digits. */
function isHeight(text: string): boolean {
  return /^\d{1,7}$/.test(text);
}

function blockArgument(text: string): string {
  if (isHeight(text) || /^[0-9a-f]{8,64}$/i.test(text)) return text.toLowerCase();
  throw new InvalidArgumentError('It must be a height, or at least the first 8 hex digits of a hash.');
}

function entryArgument(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text)) return text.toLowerCase();
  throw new InvalidArgumentError('It must be the whole id of an entry, 64 hex digits.');
}

/** Accepts the spellings of peer.proto too, such as NewBlock and new_block. */
function kindsArgument(text: string, earlier: readonly RecordedKind[] = []): RecordedKind[] {
  const kinds = text.split(',').map((word) => {
    const kind = MESSAGE_KINDS.find((known) => known.toLowerCase() === word.replaceAll(/[\s_-]/g, '').toLowerCase());
    if (kind === undefined) throw new InvalidArgumentError(`The kinds are ${MESSAGE_KINDS.join(', ')}.`);
    return kind;
  });
  return [...earlier, ...kinds];
}
