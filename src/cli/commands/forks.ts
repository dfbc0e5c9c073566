import type { Command } from 'commander';
import type { Forks, TreeBlock } from '../../client/answers.js';
import { describeContents, type Contents } from '../../common/chain-words/contents.js';
import { warnIfBehind } from '../kit/ask/check-current.js';
import { clientCommand, clientOf, print, wholeNumberArgument, type ClientOptions } from '../kit/ask/client-command.js';
import { cellsOf, cutEnd, padEnd } from '../kit/output/cells.js';
import { fitColumns, joinCells } from '../kit/output/fit-columns.js';
import { forkGraph } from './fork-graph.js';
import { count, moment, plural, printable, wrapped } from '../kit/output/format.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

const MAX_MINER = 24;
const MAX_REASON = 300;

interface ForksOptions extends ClientOptions {
  readonly from?: number;
  readonly to?: number;
}

export function forksCommand(terminal: Terminal): Command {
  const height = wholeNumberArgument(0, Number.MAX_SAFE_INTEGER);
  return clientCommand('forks', 'draw the tree of blocks: the active chain, side blocks and orphans')
    .option('--from <height>', 'lowest height (default: 100 heights are shown)', height)
    .option('--to <height>', 'highest height (default: that of the highest block)', height)
    .addHelpText(
      'after',
      '\n● is a block of the active chain, ○ a side block, ? an orphan. A side block is marked "refused" if its branch breaks a rule that only this node has. A long run of blocks without a fork is collapsed into one line.\n\n' +
        'Examples:\n  minichain forks\n  minichain forks --from 0 --to 5000\n  minichain forks --json | jq \'.blocks[] | select(.status == "side")\'',
    )
    .action(async ({ from, to, ...options }: ForksOptions) => {
      const client = clientOf(options, terminal);
      const answer = await client.ask('GET /forks', { query: { from, to } });
      await warnIfBehind(client, terminal);
      print(terminal, options, answer, (forks) => showForks(forks, widthOf(terminal.stdout)));
    });
}

function showForks(forks: Forks, width: number): string {
  const graph = forkGraph(forks);
  const lanes = Math.max(1, ...graph.map(({ lines }) => cellsOf(lines)));
  const hasPayments = forks.blocks.some(({ payments }) => payments !== undefined);
  const [counted, describe] = hasPayments
    ? ['contents', (contents: Contents): string => describeContents(contents, 'empty')]
    : ['entries', ({ entries }: Contents): string => count(entries)];
  const drawn = graph.map(({ lines, block, run }) => ({
    lines,
    cells:
      block === undefined
        ? [
            '',
            run === undefined ? '' : `${plural(run.count, 'block')}, from ${count(run.to)} down to ${count(run.from)}`,
          ]
        : [
            count(block.height),
            printable(block.hash),
            moment(new Date(block.receivedMs).toISOString()),
            block.miner === null ? '?' : printable(block.miner, MAX_MINER),
            block.entries === null ? '?' : describe({ entries: block.entries, payments: block.payments }),
            markOf(block, forks),
          ],
    isBlock: block !== undefined,
  }));
  const heading = ['height', 'hash', 'received', 'miner', counted, ''];
  const available = width - lanes - 2;
  const blocks = drawn.filter(({ isBlock }) => isBlock).map(({ cells }) => cells);
  const fitted = fitColumns([heading, ...blocks], [true, false, false, false, !hasPayments, false], {
    width: available,
    cuts: { hash: 'middle', miner: 'end' },
    drops: ['received', counted, 'miner'],
  }).map((cells) => joinCells(cells));
  const lines = [`${padEnd('', lanes)}  ${fitted[0]}`];
  let next = 1;
  for (const { lines: graphLines, cells, isBlock } of drawn) {
    const text = isBlock ? fitted[next++]! : cells.join('');
    lines.push(cutEnd(`${padEnd(graphLines, lanes)}  ${text}`.trimEnd(), width));
  }
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n${summary(forks)}\n${explainLongerBranch(forks, width)}${showRefusals(forks, width)}`;
}

function markOf({ hash, status, refusal }: TreeBlock, { tip }: Forks): string {
  if (refusal !== undefined) return 'refused';
  if (hash === tip.hash) return 'tip';
  return status === 'active' ? '' : status;
}

/** With retargeting, a branch of many easy blocks can lose to one of fewer, harder blocks. */
function explainLongerBranch({ blocks, tip }: Forks, width: number): string {
  const highest = blocks.findLast(({ status, refusal }) => status === 'side' && refusal === undefined);
  const active = blocks.find(({ hash }) => hash === tip.hash);
  if (highest?.chainWork == null || active?.chainWork == null || highest.height <= tip.height) return '';
  const [sideWork, activeWork] = [Number(`0x${highest.chainWork}`), Number(`0x${active.chainWork}`)];
  if (sideWork >= activeWork) return '';
  const works = `${count(activeWork)} hashes against ${count(sideWork)}`;
  return wrapped(`a side branch has more blocks, but the active chain has more work: ${works}`, width);
}

function showRefusals({ blocks }: Forks, width: number): string {
  const refusals = blocks.flatMap(({ refusal }) => refusal ?? []).toSorted((a, b) => b.height - a.height);
  const lines = refusals.map(
    ({ height, reason }) => `refused: block ${count(height)} and all on top of it (${printable(reason, MAX_REASON)})`,
  );
  return [...new Set(lines)].map((line) => wrapped(line, width)).join('');
}

function summary({ from, to, blocks }: Forks): string {
  const side = blocks.filter(({ status }) => status === 'side').length;
  const orphans = blocks.filter(({ status }) => status === 'orphan').length;
  const more = orphans === 0 ? '' : `, ${plural(orphans, 'orphan')}`;
  return `heights ${count(from)} to ${count(to)}: ${side === 0 ? 'no side blocks' : plural(side, 'side block')}${more}`;
}
