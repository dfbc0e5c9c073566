import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { Command, InvalidArgumentError } from 'commander';
import type { Members } from '../../client/answers.js';
import { list } from '../../common/words.js';
import { fileKeysOf, votersIn } from '../../consensus/membership/member-file.js';
import { readSigners, type SignerLine } from '../../consensus/proofs/allowed-signers.js';
import { isName } from '../../node/config/schema.js';
import { digestOf } from '../../node/members/voters.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../ask/client-command.js';
import type { NodeClient } from '../ask/node-client.js';
import { CliError, EXIT } from '../exit.js';
import { readInput } from '../files/files.js';
import { memberLine } from '../files/member-folder.js';
import { writeOut } from '../files/out-file.js';
import { readSignersFile } from '../files/signers-file.js';
import { THREE_MEMBERS } from '../output/describe-members.js';
import { moment, printable, table, wrapped } from '../output/format.js';
import { widthOf, type Terminal } from '../output/terminal.js';

const MAX_LIST_BYTES = 1_048_576;
/** Names, options, key. */
const LINE = /^(\s*\S+)\s+(?:(\S.*?)\s+)?((?:sk-)?(?:ssh|ecdsa)-\S+\s.*)$/;

interface ListOptions extends ClientOptions {
  readonly members: string;
  readonly stolen?: boolean;
}

interface KeyOptions {
  readonly folder: string;
  readonly json?: boolean;
}

export function memberCommand(terminal: Terminal): Command {
  return new Command('member')
    .summary('set up the members of a network, whose votes make blocks final')
    .description(
      'Members are named in members.txt, the same on all nodes. Each has a line that `minichain member key` prints.\n' +
        'docs/three-companies.md has the commands for each machine.',
    )
    .addHelpText('after', '\nExample:\n  minichain member key acme')
    .addCommand(keyCommand(terminal))
    .addCommand(listCommand(terminal))
    .addCommand(addCommand(terminal))
    .addCommand(removeCommand(terminal));
}

function keyCommand({ stdout, stderr }: Terminal): Command {
  return new Command('key')
    .summary("make the key of this node's member, and print its line for members.txt")
    .description(
      'Makes a key and the empty record of its votes, and prints the line of the member for members.txt. If there is a key,\n' +
        'it only prints the line. If root runs this, the files get the owner of the directory above.',
    )
    .argument('[name]', 'of the member (default: the name of this machine)', (name) => {
      if (isName(name)) return name;
      throw new InvalidArgumentError('It must be 1 to 64 characters of A-Z a-z 0-9 . _ -.');
    })
    .option('--folder <directory>', '`members.folder` of the node, which has to be able to write there', 'member')
    .option('--json', 'print the line as JSON')
    .addHelpText('after', '\nExample:\n  minichain member key acme --folder /var/lib/minichain/member > acme.txt')
    .action((name: string | undefined, { folder, json }: KeyOptions) => {
      const line = memberLine(name ?? hostname(), folder);
      stdout.write(json ? `${JSON.stringify({ line: line.trimEnd() })}\n` : line);
      stderr.write(`The key is in ${printable(folder)}: never copy it, and leave it out of backups\n`);
    });
}

function onList(name: string, summary: string, json = 'print the list as JSON'): Command {
  return clientCommand(name, summary, json).option('--members <file>', 'the list', 'members.txt');
}

function listCommand(terminal: Terminal): Command {
  return onList(
    'list',
    'show who is in members.txt, and what the node knows of them',
    'print what the node knows as JSON',
  )
    .addHelpText('after', '\nExample:\n  minichain member list --members /etc/minichain/members.txt')
    .action(async (options: ListOptions) => {
      if (options.json) {
        print(terminal, options, await clientOf(options, terminal).ask('GET /members', {}), () => '');
        return;
      }
      const lines = await readSignersFile(options.members, terminal.stdin);
      const view = await clientOf(options, terminal)
        .ask('GET /members', {})
        .then(({ body }) => body)
        .catch((error: CliError) => error.message);
      const rows = lines.map(({ names, fingerprint = 'cannot vote', validBefore }) => {
        const isVoting = validBefore === Infinity;
        const until = isVoting ? '' : `until ${moment(new Date(validBefore * 1000).toISOString())}`;
        const member = typeof view === 'string' ? undefined : view.members.find(({ name }) => names.includes(name));
        return [printable(names[0]!), fingerprint, until || (member === undefined ? '' : stateOf(member))];
      });
      const width = widthOf(terminal.stdout);
      terminal.stdout.write(table([['member', 'key', 'node'], ...rows], { width, cuts: { key: 'middle' } }));
      const notes =
        typeof view === 'string' ? [view] : [view.summary ?? 'the node has no list of members', ...view.alarms];
      if (lines.filter(({ validBefore }) => validBefore === Infinity).length === 3) notes.push(THREE_MEMBERS);
      terminal.stdout.write(notes.map((note) => wrapped(printable(note), width)).join(''));
    });
}

function addCommand(terminal: Terminal): Command {
  return onList('add', 'add a member, or its new key, to members.txt')
    .argument('<line...>', 'what `minichain member key` has printed')
    .option('--stolen', 'the key that this one replaces was stolen: drop its line')
    .addHelpText('after', '\nExample:\n  minichain member add dora ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA...')
    .action(async (words: string[], options: ListOptions) => {
      const line = words.join(' ').trim();
      const [name] = readLine(line)?.names ?? [];
      if (name === undefined) {
        throw new CliError(
          'give the whole line that `minichain member key` prints: name ssh-ed25519 AAAA...',
          EXIT.usage,
        );
      }
      const since = withOption(line, 'valid-after');
      await change(terminal, options, name, (lines) => [...lines, since], `Added ${printable(name)} to`);
    });
}

function removeCommand(terminal: Terminal): Command {
  return onList('remove', 'take the vote of a member away in members.txt')
    .argument('<name>', 'of the member')
    .option('--stolen', 'its key was stolen: drop the line, with all that the key has signed')
    .addHelpText(
      'after',
      '\nIts line stays, with the date, so that old proofs hold.\n\nExample:\n  minichain member remove corp',
    )
    .action((name: string, options: ListOptions) =>
      change(
        terminal,
        options,
        name,
        (lines, had) => {
          if (had) return lines;
          throw new CliError(`${printable(options.members)} has no vote of ${printable(name)}`, EXIT.usage);
        },
        `Removed the vote of ${printable(name)} from`,
      ),
    );
}

/** Ends what the member had, and lets `edit` do the rest. */
async function change(
  terminal: Terminal,
  options: ListOptions,
  name: string,
  edit: (lines: string[], had: boolean) => string[],
  done: string,
): Promise<void> {
  const { members: path, stolen } = options;
  const before = await readSignersFile(path, terminal.stdin);
  const text = (await readInput({ path, what: 'the list of members', most: MAX_LIST_BYTES })).toString('utf8');
  const own = before.filter(({ names }) => names.includes(name));
  const voting = own.filter(({ validBefore }) => validBefore === Infinity);
  // A thief can also sign with the key of a member that has left, and an old date.
  const ending = stolen && voting.length === 0 ? own : voting;
  const isOld = (line: string): boolean => ending.some((old) => isDeepStrictEqual(old, readLine(line)));
  const lines = text.trimEnd().split(/\r?\n/);
  const kept = lines.flatMap((line) => (!isOld(line) ? line : stolen ? [] : withOption(line, 'valid-before')));
  const after = edit(kept, lines.some(isOld));
  const signers = readSigners(after.join('\n'));
  const keys = signers.map(({ fingerprint }) => fingerprint);
  if (new Set(keys).size < keys.length) throw new CliError(`${printable(path)} has this key already`, EXIT.usage);
  if (!signers.some(({ validBefore }) => validBefore === Infinity)) {
    throw new CliError(`${printable(name)} is the only member: add another one first`, EXIT.usage);
  }
  await checkSettled(clientOf(options, terminal), before, name, path);
  writeOut(path, `${after.join('\n')}\n`);
  if (options.json) {
    terminal.stdout.write(`${JSON.stringify({ members: after })}\n`);
    return;
  }
  terminal.stdout.write(
    `${done} ${printable(path)}. Now, for each member, one after the other:\n` +
      `  1. put this ${printable(path)} in the place of the one on its machine\n` +
      '  2. restart its node, which reads the list when it starts\n' +
      'Then post an entry. `minichain member list` shows a minute later that all have the list.\n',
  );
}

/** @throws CliError until all who stay have the list as it is, and a block that is final by it: two changes at once are not safe. */
async function checkSettled(
  client: NodeClient,
  signers: readonly SignerLine[],
  leaving: string,
  path: string,
): Promise<void> {
  const { genesis } = (await client.ask('GET /network', {})).body;
  const { list: digest, members } = (await client.ask('GET /members', {})).body;
  // The network has no members yet.
  if (digest === null) return;
  if (digestOf(votersIn(fileKeysOf({ lines: signers, stolen: [] }, genesis))) !== digest) {
    throw new CliError(
      `the node has another list than ${printable(path)}: restart it, and change one member at a time`,
      EXIT.failed,
    );
  }
  const waiting = members.filter(({ name, hasFinalBlock }) => name !== leaving && !hasFinalBlock);
  if (waiting.length === 0) return;
  const states = list(waiting.map((member) => `${printable(member.name)} (${stateOf(member)})`));
  throw new CliError(`one change at a time: the last one is not complete for ${states}`, EXIT.failed);
}

function stateOf({ isOwn, missingSince, hasSameList, hasFinalBlock }: Members['members'][number]): string {
  if (missingSince !== null) return `cannot be reached since ${moment(missingSince)}`;
  if (hasSameList === null) return 'has not answered yet';
  if (!hasSameList) return 'has another list';
  if (!hasFinalBlock) return 'has the list, and no final block by it yet: post an entry';
  return isOwn ? 'this one' : 'has the list';
}

function readLine(line: string): SignerLine | undefined {
  try {
    return readSigners(line)[0];
  } catch {
    return undefined;
  }
}

/** The line with the present time as an option, unless it has one of that name. */
function withOption(line: string, option: 'valid-after' | 'valid-before'): string {
  const [, names, options, key] = LINE.exec(line)!;
  if (options?.includes(`${option}=`)) return line;
  const now = new Date().toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return `${names} ${options === undefined ? '' : `${options},`}${option}="${now}" ${key}`;
}
