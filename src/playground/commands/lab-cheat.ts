import { Argument, type Command } from 'commander';
import type { Cheat, CheatKind, CheatVerdict } from '../../client/answers.js';
import { whileResponding } from '../../client/lab/lab-absence.js';
import { CHEATS, COIN_CHEATS, PLAIN_CHEATS } from '../../client/lab/lab-limits.js';
import { clientCommand, print, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import { commandName } from '../../cli/kit/npm-parent.js';
import { pairs, printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import '../../common/english.js';
import { t } from '../../common/text/texts.js';
import { outcomeText, penaltyText, reasonText, sourceOf } from '../cheats/rules.js';
import { namingNode, reachLab } from './lab-network.js';

const SHOWN_HASH_DIGITS = 16;
const HELP_WIDTH = 80;
const OUTSIDE_OUTCOMES = {
  accepted: 'accepted it',
  rejected: 'refused it',
  duplicate: 'says that it already has this block',
  orphan: "says that it lacks the block's parent",
  unanswered: 'gave no answer',
} as const;

export function labCheatCommand(terminal: Terminal): Command {
  const command = clientCommand('cheat', "make a node send an invalid block, and show the others' verdicts")
    .addArgument(new Argument('<kind>', 'what is wrong with the block').choices(CHEATS))
    .option('--to <name>', 'also send it to this node outside the lab, such as your own')
    .addHelpText(
      'after',
      () =>
        `\n${describeKinds(PLAIN_CHEATS)}\nOn a network with coins:\n${describeKinds(COIN_CHEATS)}` +
        '\nExamples:\n  minichain lab cheat changed-entry --node node-3\n  minichain lab cheat little-work --to ada',
    );
  return command.action(async (kind: CheatKind, { to }: { to?: string }) => {
    const options = command.optsWithGlobals<ClientOptions>();
    const { client, answer: state } = await reachLab(options, terminal);
    const answer = await client
      .call((api) =>
        whileResponding(
          (limits) => api.ask('GET /health/live', {}, limits),
          (signal) => api.ask('POST /lab/cheat', { body: { kind, to } }, { signal, timeoutMs: Infinity }),
        ),
      )
      .catch((error: unknown) => {
        throw namingNode(state.body.nodeId, error);
      });
    print(terminal, options, answer, (cheat) => showCheat(cheat, kind, terminal));
  });
}

function describeKinds(kinds: readonly CheatKind[]): string {
  const rows = kinds.map((kind) => [kind, t(`cheat.kind.${kind}.how`)] as const);
  return wrappedPairs(rows, HELP_WIDTH);
}

function showCheat({ nodeId, hash, verdicts, outsider }: Cheat, kind: CheatKind, { stdout, env }: Terminal): string {
  const width = widthOf(stdout);
  const lab = `${commandName(env)} lab`;
  const sender = printable(nodeId);
  const reasons = new Set(verdicts.flatMap((verdict) => reasonText(verdict) ?? []));
  const next: [string, string][] = [['messages', `${lab} messages --block ${hash.slice(0, SHOWN_HASH_DIGITS)}`]];
  const hasBans = verdicts.some(({ isBanned }) => isBanned) || (outsider?.bannedBy.length ?? 0) > 0;
  if (hasBans) next.push(['lift the bans', `${lab} heal`]);
  return [
    wrapped(`${t('cheat.sent', { node: sender })} ${t(`cheat.kind.${kind}.how`)}`, width),
    ...verdicts.map((verdict) => showVerdict(verdict, sender, width)),
    ...(outsider === undefined ? [] : [showOutsider(outsider, verdicts, width)]),
    ...[...reasons].map((reason) => wrapped(reason, width)),
    pairs(next, width),
  ].join('\n');
}

function showVerdict(verdict: CheatVerdict, sender: string, width: number): string {
  const { nodeId, code, detail } = verdict;
  const facts = { rule: code, values: detail, 'checked in': sourceOf(code), penalty: penaltyText(verdict, sender) };
  return showFacts(`${nodeId} ${outcomeText(verdict)}`, facts, width);
}

/** Shows only what the node has said, because the lab does not know how that node works. */
function showOutsider(
  { nodeId, result, code, detail, bannedBy }: NonNullable<Cheat['outsider']>,
  verdicts: readonly CheatVerdict[],
  width: number,
): string {
  const ban = `${bannedBy.join(', ')} banned ${nodeId}: a node that passes a bad block on is treated like its maker. Correct ${nodeId} and restart it, so that it forgets the block. Then lift the bans.`;
  const isFooled = result === 'accepted' && verdicts.some((verdict) => verdict.result === 'rejected');
  const facts = {
    mistake: isFooled ? `${nodeId} has missed the rule that the block breaks.` : undefined,
    rule: code,
    [result === 'unanswered' ? 'because' : 'values']: detail,
    penalty: bannedBy.length > 0 ? ban : undefined,
  };
  return showFacts(`${nodeId} (outside the lab) ${OUTSIDE_OUTCOMES[result]}`, facts, width);
}

function showFacts(heading: string, facts: Readonly<Record<string, string | undefined>>, width: number): string {
  const rows = Object.entries(facts).flatMap(([name, value]): [string, string][] =>
    value ? [[`  ${name}`, printable(value)]] : [],
  );
  return wrapped(printable(heading), width) + wrappedPairs(rows, width);
}

/** Like `pairs`, but a long value continues on further lines. */
function wrappedPairs(rows: readonly (readonly [string, string])[], width: number): string {
  const indent = Math.max(0, ...rows.map(([name]) => name.length)) + 2;
  const lines = rows.flatMap(([name, value]) =>
    wrapped(value, width - indent)
      .trimEnd()
      .split('\n')
      .map((line, i) => `${(i === 0 ? name : '').padEnd(indent)}${line}\n`),
  );
  return lines.join('');
}
