// `member add` and `member remove`. Both commands only edit members.txt. The node then posts its approval of the edited
// list.
import type { Command } from 'commander';
import { membersOf } from '../../../../consensus/proofs/allowed-signers.js';
import { unlessInvalid } from '../../../../consensus/proofs/proof-error.js';
import { clientCommand, clientOf, type ClientOptions } from '../../../../cli/kit/ask/client-command.js';
import { NodeBusyError, type NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { hasVote, lineText, parseLine, readMembersFile, writeMembersFile } from '../../files/members-file.js';
import type { FileLine, KeyLine } from '../../files/members-file.js';
import { paragraphs } from '../../output/describe-members.js';
import { printable } from '../../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../../cli/kit/output/terminal.js';
import { addKey, removeMember, type Edit, type EditContext } from './edits.js';
import { includesKey, listInForce, type ListInForce } from './list-in-force.js';
import { namesOf, quorumWarnings, sizeWarning, staleWarning, votersOf } from './warnings.js';

interface ChangeOptions extends ClientOptions {
  readonly members: string;
  readonly stolen?: boolean;
}

/**
 * What the node reports that helps to check an edit of members.txt. The commands also work if the node cannot be
 * queried.
 */
interface NodeReport {
  readonly inForce?: ListInForce;
  readonly genesis?: string;
  /** Why the node could not be queried. */
  readonly failure?: string;
}

export function addCommand(terminal: Terminal): Command {
  return changeCommand('add', 'add a member, or its new key, to members.txt')
    .argument('<line...>', 'the line that `minichain member key` printed')
    .option('--stolen', 'the key that this one replaces was stolen: its signatures no longer count')
    .addHelpText(
      'after',
      '\nAdding a key that is still in force withdraws its pending removal.\n\n' +
        'Example:\n  minichain member add dora ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA...',
    )
    .action(async (words: string[], options: ChangeOptions) => {
      const added = readGivenLine(words.join(' ').trim());
      await change(terminal, options, (context) => addKey(context, added));
    });
}

export function removeCommand(terminal: Terminal): Command {
  return changeCommand('remove', "end a member's vote in members.txt")
    .argument('<name>', "the member's name")
    .option('--stolen', 'its key was stolen: its signatures no longer count, even in old proofs')
    .addHelpText(
      'after',
      '\nThe line stays, with an end date. Removing a key that is not in force yet withdraws it.\n\n' +
        'Example:\n  minichain member remove corp',
    )
    .action((name: string, options: ChangeOptions) =>
      change(terminal, options, (context) => removeMember(context, name)),
    );
}

function changeCommand(name: string, summary: string): Command {
  return clientCommand(name, summary, 'print the list as JSON').option(
    '--members <file>',
    'the member list',
    'members.txt',
  );
}

async function change(terminal: Terminal, options: ChangeOptions, edit: (context: EditContext) => Edit): Promise<void> {
  const { members: path, stolen: isStolen = false } = options;
  const { stdout, stderr } = terminal;
  const warn = async (warnings: readonly (string | undefined)[]): Promise<void> => {
    const sentences = warnings.flatMap((warning) => (warning === undefined ? [] : `Warning: ${warning}`));
    // Writes to standard error may be asynchronous. Wait for this one, so that the warnings appear before the result.
    if (sentences.length > 0) await stderr.write(paragraphs(sentences, widthOf(stderr)));
  };
  // The node may take seconds to respond. Reading the file afterwards preserves any edit saved in the meantime.
  const { inForce, genesis, failure } = await queryNode(clientOf(options, terminal));
  const lines = await readMembersFile(path, stderr);
  const keys = keysOfNetwork(lines, genesis);
  let result: Edit;
  try {
    result = edit({ path, lines, keys, inForce, isStolen, now: Math.floor(Date.now() / 1000) });
  } catch (error) {
    // A stale file is a likely reason why the edit was refused, so warn about that first.
    await warn([staleWarning(path, keys, inForce)]);
    throw error;
  }
  const newKeys = keysOfNetwork(result.lines, genesis);
  const wanted = votersOf(newKeys);
  const stale = staleWarning(path, newKeys, inForce);
  if (wanted.length === 0) {
    await warn([stale]);
    throw new CliError(`${printable(namesOf(votersOf(keys)))} is the only member: add another one first`, EXIT.usage);
  }
  await warn([
    failure && `The change was not checked against the list in force: ${failure}.`,
    ...result.warnings,
    ...(stale ? [stale] : quorumWarnings(inForce?.voters ?? votersOf(keys), wanted, inForce?.missing ?? [])),
    sizeWarning(votersOf(keys).length, wanted.length),
  ]);
  writeMembersFile(path, result.lines);
  if (options.json) stdout.write(`${JSON.stringify({ members: result.lines.map(lineText) })}\n`);
  else stdout.write(paragraphs([result.summary, ...(stale ? [] : nextSteps(newKeys, inForce))], widthOf(stdout)));
}

async function queryNode(client: NodeClient): Promise<NodeReport> {
  try {
    const inForce = listInForce((await client.ask('GET /members', {})).body);
    if (inForce === undefined) return {};
    return { inForce, genesis: (await client.ask('GET /network', {})).body.genesis };
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return { failure: error instanceof NodeBusyError ? error.reason : error.message };
  }
}

/**
 * Returns the key lines that apply to this network. The file may also list keys whose `namespaces` option names another
 * network.
 */
function keysOfNetwork(lines: readonly FileLine[], genesis: string | undefined): KeyLine[] {
  return lines
    .filter((line) => line.kind === 'key')
    .filter(({ signer }) => genesis === undefined || membersOf([signer], genesis).length > 0);
}

function nextSteps(keys: readonly KeyLine[], inForce: ListInForce | undefined): string[] {
  const progress = '`minichain member list` shows whose approval is missing.';
  if (inForce === undefined) return [`The other members have to make the same change. ${progress}`];
  const wanted = votersOf(keys);
  const joining = wanted.filter(({ key }) => !includesKey(inForce.voters, key));
  const isListInForce = joining.length === 0 && wanted.length === inForce.voters.length;
  if (isListInForce && !keys.some(({ isStolen }) => isStolen)) {
    return ['The file now matches the list in force. Members that approved the change should withdraw it too.'];
  }
  const others =
    inForce.version === 0
      ? 'The list is not in the log yet, so every member needs a copy of this file, dates included.'
      : 'Each other member runs the same command, or takes a copy of the file. No restart is needed.';
  const newcomers =
    joining.length === 0 ? '' : ` Every new key must approve too, from a running node: ${namesOf(joining)}.`;
  return [others + newcomers, progress];
}

/** @throws CliError (usage) */
function readGivenLine(text: string): KeyLine {
  const line = /[\r\n]/.test(text) ? undefined : unlessInvalid(() => parseLine(text));
  if (line?.kind !== 'key' || line.signer.fingerprint === undefined) {
    throw new CliError('give the whole line that `minichain member key` prints: name ssh-ed25519 AAAA...', EXIT.usage);
  }
  if (!hasVote(line)) throw new CliError('a line with valid-before or `# stolen` gives no vote', EXIT.usage);
  return line;
}
