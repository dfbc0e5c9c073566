import { InvalidArgumentError, type Command } from 'commander';
import { RELAYED_ABSENT_MS } from '../../client/lab/lab-absence.js';
import type { LimitInput } from '../../client/answers.js';
import { MAX } from '../../client/lab/lab-limits.js';
import { readPastedNumber } from '../../common/text/pasted.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { clientCommand, commandOf, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import { causeOf } from '../../cli/kit/ask/find-node.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { limitText } from '../lab/limit-text.js';
import { planLimit, type Limit, type LimitWish } from '../lab/plan-limit.js';
import { showRules, statesJson } from './lab-faults.js';
import {
  absenceOf,
  errorOf,
  hasLimit,
  isPresent,
  namesOf,
  needsCluster,
  nodeNamed,
  reread,
  survey,
  warnOfUnread,
  type Absence,
  type LabNode,
  type PresentNode,
} from './lab-network.js';
import { warnOfOutsiders } from './lab-outsiders.js';

interface LimitOptions extends ClientOptions {
  readonly on?: readonly string[];
  readonly breakAway?: boolean;
}

const HELP = `
A node with a limit mines only small blocks, and follows no branch with a larger
one. It bans nobody. The limit starts above the tips of all nodes, and lasts
until \`lab limit off\` or \`lab reset\`.

A limit on some nodes is a soft fork. For a hard fork, give it to all nodes, and
then let one break away.

Examples:
  minichain lab limit 2 --on node-1,node-2
  minichain lab limit 2
  minichain lab limit 2 --break-away --on node-3
  minichain lab limit off`;

export function labLimitCommand(terminal: Terminal): Command {
  const command = clientCommand(
    'limit',
    'give nodes a stricter rule than the others, for a soft or hard fork',
    'print the state of all nodes as JSON, as `lab status` does',
  )
    .argument('<max>', 'the most entries and payments in a block, or off', parseMax)
    .option('--on <node-ids>', 'which nodes, with commas between them (default: all of the lab)', parseNodeIds)
    .option('--break-away', "demand one block that exceeds the other nodes' limit, and have no limit after it")
    .addHelpText('after', HELP);
  return command.action((max: number | 'off') => changeLimit(max, command.optsWithGlobals(), terminal));
}

function parseMax(text: string): number | 'off' {
  if (text === 'off') return text;
  const max = readPastedNumber(text);
  if (max !== undefined && max >= 1 && max <= MAX.limit) return max;
  throw new InvalidArgumentError(`It must be a whole number from 1 to ${MAX.limit}, or off.`);
}

function parseNodeIds(text: string, earlier: readonly string[] = []): string[] {
  const nodeIds = text.split(/[\s,]+/).filter((nodeId) => nodeId !== '');
  if (nodeIds.length === 0) throw new InvalidArgumentError('It must name nodes, such as node-1,node-2.');
  return [...earlier, ...nodeIds];
}

/** @throws CliError before any change if a named node is unknown or absent. */
async function changeLimit(max: number | 'off', given: LimitOptions, terminal: Terminal): Promise<void> {
  const { on = [], node, breakAway, ...options } = given;
  const named = new Set(node === undefined ? on : [node, ...on]);
  if (breakAway && (max === 'off' || named.size === 0)) {
    const example = commandOf('lab limit 2 --break-away --on node-3', options, terminal);
    throw new CliError(`--break-away needs a limit and the nodes that break away, as in:\n${example}`, EXIT.usage);
  }
  const found = await survey(options, terminal);
  const present = found.filter(isPresent);
  const all = (named.size === 0 && needsCluster(found)) || undefined;
  const byDefault = max === 'off' ? present.filter(hasLimit) : present;
  const chosen = named.size === 0 ? byDefault : [...named].map((name) => presentNode(found, name));
  warnOfUnread(found, terminal);
  await warnOfOutsiders(found, terminal);
  const limit = max === 'off' ? { max: null } : await plan({ max, breakAway }, chosen, present, options, terminal);
  await send({ ...limit, all }, all ? [found[0]] : chosen);

  const nodes = await Promise.all(found.map(reread));
  const shown = nodes.filter(isPresent).find(({ name }) => name === (node ?? found[0].name));
  const width = widthOf(terminal.stdout);
  if (options.json) return void terminal.stdout.write(statesJson(shown ?? found[0], nodes));
  const free = nodes.filter(isPresent).filter((one) => !hasLimit(one));
  const rest = free.length === 0 ? '' : wrapped(`${namesOf(free)}: ${limitText(undefined)}`, width);
  terminal.stdout.write(showRules(nodes, width) + rest);
}

function presentNode(nodes: readonly LabNode[], name: string): PresentNode {
  const node = nodeNamed(nodes, name);
  if (isPresent(node)) return node;
  throw errorOf(name, { ...node.absence, reason: `${node.absence.reason}. No node was changed` });
}

/** @throws CliError if the chosen nodes cannot break away. */
async function plan(
  wish: LimitWish,
  chosen: readonly PresentNode[],
  present: readonly PresentNode[],
  options: ClientOptions,
  terminal: Terminal,
): Promise<Limit> {
  const nodes = await Promise.all(
    present.map(async ({ name, client, answer }) => {
      const { body } = await client.ask('GET /status', {}, { timeoutMs: RELAYED_ABSENT_MS });
      return { nodeId: name, height: body.height, limit: answer.body.limit };
    }),
  );
  const chosenIds = chosen.map(({ name }) => name);
  const planned = planLimit(chosenIds, wish, nodes);
  if (planned.kind === 'ready') return planned.limit;
  if (planned.kind === 'no-others') {
    throw new CliError('no running node is left to break away from: leave one out of --on', EXIT.failed);
  }
  const lacking = planned.nodeIds
    .toSorted()
    .map((nodeId) => shellWord(printable(nodeId)))
    .join(',');
  const step = commandOf(`lab limit ${wish.max} --on ${lacking}`, options, terminal);
  throw new CliError(
    `the other nodes need a limit of ${wish.max} to break away from. First run:\n${step}`,
    EXIT.failed,
  );
}

/** @throws CliError that names the changed nodes, if any node fails. */
async function send(body: LimitInput, chosen: readonly PresentNode[]): Promise<void> {
  const outcomes = await Promise.all(
    chosen.map((node) =>
      node.client.ask('POST /lab/limit', { body }, { timeoutMs: RELAYED_ABSENT_MS }).then(
        (): LabNode => node,
        (error: unknown): LabNode => ({ name: node.name, client: node.client, absence: failureOf(error) }),
      ),
    ),
  );
  const failed = outcomes.flatMap((node) => (isPresent(node) ? [] : node));
  if (failed.length === 0) return;
  const byReason = Map.groupBy(failed, ({ absence }) => absence.reason);
  const reasons = [...byReason].map(([reason, nodes]) => `${namesOf(nodes)} cannot do this: ${reason}`);
  const changed = outcomes.filter(isPresent);
  const isSilent = failed.some(({ absence }) => absence.isSilent);
  // A node that fell silent may have made the change first.
  const none = isSilent ? 'No node has confirmed the change' : 'No node was changed';
  const result = changed.length === 0 ? none : `The change was made on ${namesOf(changed)}`;
  throw new CliError([...reasons, result].join('\n'), isSilent ? EXIT.unreachable : EXIT.failed);
}

/** A refused token keeps its full message, which says how to get the right one. */
function failureOf(error: unknown): Absence {
  const status = causeOf(error)?.status;
  if (error instanceof CliError && (status === 401 || status === 403))
    return { isSilent: false, reason: error.message };
  return absenceOf(error);
}
