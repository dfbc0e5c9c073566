import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { run } from '../test/support/cli-rig.js';
import { problemsOf } from '../test/support/pasting.js';
import { EXIT } from './cli/kit/exit.js';
import { createProgram } from './run-cli.js';

const output = { write: (): void => undefined };
const program = await createProgram({ env: {}, stdin: Readable.from([]), stdout: output, stderr: output });

/** Leaves out the hidden commands, which only docker-compose.yml runs. */
function below(command: Command): Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return [command, ...command.commands.filter((child) => visible.includes(child)).flatMap(below)];
}

function pathOf(command: Command): string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}

const commands = below(program).filter(({ parent }) => parent !== null);
const paths = commands.map((command) => pathOf(command).join(' '));

/** Commands without --json: they print logs, help, a shell script or another command's input, or only group subcommands. */
const NO_JSON = [
  'start',
  'token',
  'token add',
  'token remove',
  'wallet',
  'cluster',
  'measure',
  'completion',
  'member',
  'erase',
  'disclose',
  'help',
];

describe('every command', () => {
  it.each(paths)('%s --help exits with code 0 and prints usage and an example', async (path) => {
    const { code, out, err } = await run([...path.split(' '), '--help']);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/^Usage: minichain/);
    expect(out.split(/\nExamples?:\n/)[1]).toContain(`minichain ${path}`);
  });

  it('has --json if it prints data', () => {
    const without = commands.filter((command) => !command.options.some(({ long }) => long === '--json'));
    expect(without.map((command) => pathOf(command).join(' ')).sort()).toEqual([...NO_JSON].sort());
  });

  it('describes all its options and arguments', () => {
    for (const command of commands) {
      const described = [...command.options, ...command.registeredArguments].map(({ description }) => description);
      expect(
        described.every((text) => text !== ''),
        pathOf(command).join(' '),
      ).toBe(true);
    }
  });

  it.each(paths)('%s rejects an unknown option with code 2 and one line', async (path) => {
    const { code, out, err } = await run([...path.split(' '), '--no-such-option']);
    expect([code, out]).toEqual([EXIT.usage, '']);
    expect(err).toMatch(new RegExp(`^minichain: .*; see \`minichain ${path} --help\`\n$`));
  });
});

describe('the commands in the help', () => {
  it.each(['', ...paths])('of "%s" can be pasted into bash and zsh', async (path) => {
    const { out } = await run(['help', ...path.split(' ').filter((word) => word !== '')]);
    const [, section = ''] = /\nExamples?:\n([^]*?)(?:\n\n|$)/.exec(out) ?? [];
    const indented = [...(section.match(/^ +.+/gm) ?? []), ...(out.match(/^ +minichain .+/gm) ?? [])];
    // A line that ends with a colon introduces the examples below it.
    const examples = indented.map((line) => line.trim()).filter((line) => !line.endsWith(':'));
    expect(examples).not.toEqual([]);
    const inSentences = [...out.matchAll(/`(minichain [^`]+)`/g)].map(([, command]) => command!.replace(/\s+/g, ' '));
    expect([...examples, ...inSentences].flatMap(problemsOf)).toEqual([]);
    // A wide space starts an explanation, which the shell would pass as arguments.
    expect(examples.filter((example) => example.includes('  '))).toEqual([]);
  });
});

describe('docs/cli.md and docs/log/README.md', () => {
  const page = ['docs/cli.md', 'docs/log/README.md'].map((path) => readFileSync(path, 'utf8')).join('\n');

  it('name every command', () => {
    // The documentation lists subcommands in parentheses after their command.
    const named = [...page.matchAll(/`minichain ([a-z-]+)[^`]*`(?: \((.*?)\))?/g)].flatMap(([, command, list = '']) => [
      command,
      ...[...list.matchAll(/`(.*?)`/g)].map(([, subcommand]) => `${command} ${subcommand}`),
    ]);
    expect(named).toEqual(expect.arrayContaining(paths));
  });

  it('mention only commands and options that exist', () => {
    // Skip sample output, which contains no commands.
    const text = page.replace(/^```\n[^]*?^```$/gm, '');
    const lines = text.match(/minichain [a-z][^`\n|]*/g)!.map((line) => line.split(/ {2,}|#|\| /)[0]!.trim());
    expect(lines.length).toBeGreaterThan(30);
    for (const line of lines) {
      const words = line.split(' ').slice(1);
      let command = program;
      for (const word of words) command = command.commands.find((child) => child.name() === word) ?? command;
      expect(command, line).not.toBe(program);
      const options = [...command.options, ...(command.parent?.options ?? [])];
      const known = new Set(options.map(({ long }) => long).concat('--help'));
      const used = words.filter((word) => word.startsWith('--') && word !== '--').map((word) => word.split('=')[0]!);
      expect(
        used.filter((option) => !known.has(option)),
        line,
      ).toEqual([]);
    }
  });

  it('lists the same exit codes as the help', async () => {
    const { out } = await run(['help', 'exit-codes']);
    const inHelp = [...out.split('Exit codes:')[1]!.matchAll(/^ {2}(\d+) {2}/gm)].map(([, code]) => Number(code));
    const inPage = [...page.matchAll(/^\| (\d+) /gm)].map(([, code]) => Number(code));
    const codes = Object.values(EXIT).sort((a, b) => a - b);
    expect([inHelp, inPage]).toEqual([codes, codes]);
  });
});

it.each(program.commands.map((command) => command.name()))(
  '`%s` loads only the commands that it needs',
  async (name) => {
    const loaded = await createProgram({ env: {}, stdin: Readable.from([]), stdout: output, stderr: output }, [name]);
    const namesOf = (parent: Command): string[] => parent.commands.map((command) => command.name());
    expect(namesOf(loaded)).toEqual(['help', 'completion'].includes(name) ? namesOf(program) : [name]);
  },
);
