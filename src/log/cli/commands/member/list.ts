import type { Command } from 'commander';
import type { Members } from '../../../../client/answers.js';
import { capital } from '../../../../common/text/words.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../../../../cli/kit/ask/client-command.js';
import type { NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { CliError } from '../../../../cli/kit/exit.js';
import { pathExists } from '../../../../cli/kit/files/files.js';
import { hasVote, nameOf, parseMembersFile, readMembersBytes, type KeyLine } from '../../files/members-file.js';
import { THREE_MEMBERS, describeChanges, describeComplaints, paragraphs } from '../../output/describe-members.js';
import { moment, printable, table } from '../../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../../cli/kit/output/terminal.js';
import { includesKey, listInForce } from './list-in-force.js';
import { matchFile, noMatch, type FileMatch } from './match-file.js';
import { votersOf } from './warnings.js';

const DEFAULT_FILE = 'members.txt';

interface ListOptions extends ClientOptions {
  readonly members?: string;
}

type Row = readonly [name: string, key: string, state: string];

export function listCommand(terminal: Terminal): Command {
  return clientCommand(
    'list',
    'show the members, the versions of their list and pending changes',
    "print the node's view as JSON",
  )
    .option(
      '--members <file>',
      `report whether this file matches a version, and show its keys (default: the keys of ${DEFAULT_FILE}, if it exists)`,
    )
    .addHelpText(
      'after',
      '\nExamples:\n  minichain member list\n  minichain member list --members /etc/minichain/members.txt',
    )
    .action(async (options: ListOptions) => {
      const client = clientOf(options, terminal);
      if (options.json) {
        const answer = await client.ask('GET /members', {});
        if (options.members === undefined) return print(terminal, options, answer, () => '');
        const file = readMembersBytes(options.members, terminal.stderr, terminal.stdin);
        // With --json, an unreadable file is reported in the `match` field and does not make the command fail.
        const match = await file.then(
          (bytes) => compare(client, bytes, answer.body),
          (error: unknown) => {
            if (error instanceof CliError) return noMatch('The file cannot be read');
            throw error;
          },
        );
        terminal.stdout.write(`${JSON.stringify({ ...answer.body, match })}\n`);
        return;
      }
      const path = options.members ?? (pathExists(DEFAULT_FILE) ? DEFAULT_FILE : undefined);
      const file =
        path === undefined ? undefined : { path, bytes: await readMembersBytes(path, terminal.stderr, terminal.stdin) };
      const lines = file === undefined ? [] : parseMembersFile(file.path, file.bytes);
      const keys = lines.filter((line) => line.kind === 'key');
      const toCompare = options.members === undefined ? undefined : file?.bytes;
      const width = widthOf(terminal.stdout);
      try {
        const view = (await client.ask('GET /members', {})).body;
        const match = toCompare === undefined ? '' : `\n${showMatch(await compare(client, toCompare, view), width)}`;
        terminal.stdout.write(showNode(view, keys, width) + match);
      } catch (error) {
        if (path === undefined || !(error instanceof CliError)) throw error;
        const notCompared =
          toCompare === undefined ? [] : ['The file was not compared with a node: do not confirm it.'];
        const notes = [error.message, ...notCompared, ...adviceFor(votersOf(keys).length)];
        terminal.stdout.write(
          showRows(
            keys.map((line) => rowOfLine(line, '')),
            width,
          ) + paragraphs(notes, width),
        );
      }
    });
}

async function compare(client: NodeClient, file: Uint8Array, view: Members): Promise<FileMatch> {
  return matchFile(file, view, (await client.ask('GET /network', {})).body.genesis);
}

function showMatch({ fingerprint, sentence }: FileMatch, width: number): string {
  return (fingerprint === null ? '' : `Fingerprint of the file: ${fingerprint}\n`) + paragraphs([sentence], width);
}

function showNode(view: Members, keys: readonly KeyLine[], width: number): string {
  const { summary, alarms, versions = [], pending = [], notes = [] } = view;
  const sentences = [
    summary ?? 'the node has no member list',
    ...alarms,
    ...describeComplaints(view.members),
    ...describeChanges(
      pending.map((change) => change.summary),
      notes,
    ),
    ...adviceFor(view.members.length),
  ];
  const parts = [
    showRows(rowsOf(view, keys), width),
    showVersions(versions, width),
    showPlainLists(view, width),
    paragraphs(sentences, width),
  ];
  return parts.filter(Boolean).join('\n');
}

/** Returns rows for the keys in force, then the keys waiting to join, then the remaining keys in the file. */
function rowsOf(view: Members, keys: readonly KeyLine[]): Row[] {
  const inForce = listInForce(view);
  if (inForce === undefined) return keys.map((line) => rowOfLine(line, stateOf(view, nameOf(line))));
  const { voters, retired } = inForce;
  const joining = [...new Map(view.pending?.flatMap(({ added }) => added).map((voter) => [voter.key, voter])).values()];
  const rest = keys.filter(({ signer }) => !includesKey([...voters, ...joining], signer.fingerprint));
  return [
    ...voters.map(({ name, key }): Row => [name, key, stateOf(view, name)]),
    ...joining.map(({ name, key }): Row => [name, key, 'waits to join']),
    ...rest.map((line) =>
      rowOfLine(line, includesKey(retired, line.signer.fingerprint) ? 'retired' : 'only in the file'),
    ),
  ];
}

/** @param state the text of the state column, used only if the line gives its key a vote. */
function rowOfLine(line: KeyLine, state: string): Row {
  const { fingerprint = 'cannot vote', validBefore } = line.signer;
  if (hasVote(line)) return [nameOf(line), fingerprint, state];
  const ended = line.isStolen ? 'stolen' : `until ${moment(new Date(validBefore * 1000).toISOString())}`;
  return [nameOf(line), fingerprint, ended];
}

function stateOf({ members }: Members, name: string): string {
  const member = members.find((one) => one.name === name);
  if (member === undefined) return '';
  if (member.missingSince !== null) return `cannot be reached since ${moment(member.missingSince)}`;
  if (member.hasSameList === null) return 'has not responded yet';
  if (!member.hasSameList) return 'has another list';
  return member.isOwn ? 'this one' : 'has the list';
}

function showRows(rows: readonly Row[], width: number): string {
  if (rows.length === 0) return '';
  const cells = rows.map((row) => row.map((cell) => printable(cell)));
  return table([['member', 'key', 'node'], ...cells], { width, cuts: { key: 'middle' } });
}

function showVersions(versions: NonNullable<Members['versions']>, width: number): string {
  const latest = versions.at(-1);
  if (latest === undefined) return '';
  const rows = versions.map(({ number, since, fingerprint }) => [
    String(number),
    printable(fingerprint),
    since === null ? '' : printable(moment(since)),
  ]);
  const recoveries = versions.filter(({ isRecovery }) => isRecovery);
  const sentences = [
    `version ${latest.number} is in force${latest.number === 0 ? ': the list is not in the log yet' : ''}.`,
    ...recoveries.map(({ number }) => `version ${number} was installed with \`minichain member recover\`.`),
  ];
  return (
    table([['version', latest.number === 0 ? 'fingerprint' : 'fingerprint of the export', 'since'], ...rows], {
      width,
      drops: ['since'],
    }) + paragraphs(sentences.map(capital), width)
  );
}

/** Formats the fingerprints that `verify` shows for a members.txt that is not an export. */
function showPlainLists({ versions = [], file }: Members, width: number): string {
  if (file === undefined) return '';
  const rows = [
    ...versions.map(({ number, fileFingerprint }) => [`version ${number}, no dates`, printable(fileFingerprint)]),
    ["this node's members.txt", printable(file.fingerprint)],
  ];
  return table([['plain list', 'fingerprint'], ...rows], { width });
}

function adviceFor(voters: number): string[] {
  return voters === 3 ? [THREE_MEMBERS] : [];
}
