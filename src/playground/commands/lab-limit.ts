import { InvalidArgumentError, type Command } from 'commander';
import { MAX } from '../../client/lab/lab-limits.js';
import { readPastedNumber } from '../../common/text/pasted.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { clientCommand, commandOf, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import { causeOf } from '../../cli/kit/ask/find-node.js';
import { CliError, EXIT, type ExitCode } from '../../cli/kit/exit.js';
import { printable, wrapped } from '../../cli/kit/output/format.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { limitText } from '../lab/limit-text.js';
import { changeLab, chosenNodes, TIMEOUT, type Outcome, type Send } from './lab-change.js';
import { showRules, statesJson } from './lab-faults.js';
import { hasLimit, isPresent, namesOf } from './lab-network.js';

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
async function changeLimit(max: number | 'off', options: LimitOptions, terminal: Terminal): Promise<void> {
  const { on = [], breakAway, node: _node, ...common } = options;
  const nodes = chosenNodes(on, options);
  const advise = (problem: string, command: string, exitCode: ExitCode): CliError =>
    new CliError(`${problem}:\n${commandOf(command, common, terminal)}`, exitCode);
  if (breakAway && (max === 'off' || nodes === 'all')) {
    const problem = '--break-away needs a limit and the nodes that break away, as in';
    throw advise(problem, 'lab limit 2 --break-away --on node-3', EXIT.usage);
  }
  const body = { max: max === 'off' ? null : max, breakAway, nodes };
  const send: Send = (client) =>
    client.ask('POST /lab/limit', { body }, TIMEOUT).catch((error: unknown) => {
      const cause = causeOf(error);
      if (cause?.code === 'no-others')
        throw new CliError(`${printable(cause.detail)}: leave one out of --on`, EXIT.failed);
      if (cause?.code !== 'others-lack-limit') throw error;
      const lacking = (cause.problem['nodeIds'] as string[]).map((nodeId) => shellWord(printable(nodeId))).join(',');
      const need = `the other nodes need a limit of ${max} to break away from. First run`;
      throw advise(need, `lab limit ${max} --on ${lacking}`, EXIT.failed);
    });
  await changeLab({ send, report: showLimits, json: statesJson, chosen: nodes }, options, terminal);
}

function showLimits({ nodes }: Outcome, width: number): string {
  const free = nodes.filter((node) => isPresent(node) && !hasLimit(node));
  return (
    showRules(nodes, width) + (free.length === 0 ? '' : wrapped(`${namesOf(free)}: ${limitText(undefined)}`, width))
  );
}
