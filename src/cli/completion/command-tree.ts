import type { Argument, Command, Option } from 'commander';
import { CAST } from '../../consensus/coins/wallet.js';
import { HELP_TOPICS } from '../commands/help.js';

/** The kind of value that an option or argument accepts. */
export type Value =
  | { readonly kind: 'file' | 'directory' | 'any' }
  | { readonly kind: 'choices'; readonly choices: readonly string[] };

export interface OptionNode {
  /** For example "-h" and "--help". */
  readonly flags: readonly string[];
  readonly summary: string;
  /** Undefined if the option takes no value. */
  readonly value: Value | undefined;
}

interface ArgumentNode {
  readonly name: string;
  readonly value: Value;
  readonly isVariadic: boolean;
}

export interface CommandNode {
  /** Command names after the program name. Empty for the program itself. */
  readonly path: readonly string[];
  readonly summary: string;
  readonly commands: readonly CommandNode[];
  readonly options: readonly OptionNode[];
  readonly arguments: readonly ArgumentNode[];
}

export function commandTree(command: Command, path: readonly string[] = []): CommandNode {
  const commands = command
    .createHelp()
    .visibleCommands(command)
    .filter((child) => child.name() !== 'help')
    .map((child) => commandTree(child, [...path, child.name()]));
  const names = commands.map((child) => child.path.at(-1)!);
  const isProgram = path.length === 0;
  const choices = isProgram ? [...names, ...HELP_TOPICS.keys()] : names;
  const help: CommandNode = {
    path: [...path, 'help'],
    summary: isProgram ? 'show the help of a command or a topic' : 'show the help of a command',
    commands: [],
    options: [],
    arguments: [{ name: 'command', value: { kind: 'choices', choices }, isVariadic: false }],
  };
  return {
    path,
    summary: command.summary() || command.description().split('\n')[0]!,
    commands: commands.length === 0 ? [] : [...commands, help],
    options: command.createHelp().visibleOptions(command).map(optionNode),
    arguments: command.registeredArguments.map(argumentNode),
  };
}

/** Flattens the tree, with parents before their subcommands. */
export function allCommands(root: CommandNode): CommandNode[] {
  return [root, ...root.commands.flatMap(allCommands)];
}

function optionNode({ short, long, description, required, optional, flags, argChoices }: Option): OptionNode {
  const names = [short, long].filter((flag): flag is string => typeof flag === 'string');
  const name = /[<[]([^>\].]+)/.exec(flags)?.[1] ?? '';
  const takesValue = required || optional;
  return { flags: names, summary: description, value: takesValue ? valueOf(name, argChoices) : undefined };
}

function argumentNode(argument: Argument): ArgumentNode {
  const name = argument.name();
  return { name, value: valueOf(name, argument.argChoices), isVariadic: argument.variadic };
}

/** Infers the kind of a value from its placeholder name in the help. */
function valueOf(name: string, choices: readonly string[] | undefined): Value {
  if (choices !== undefined) return { kind: 'choices', choices };
  if (['wallet', 'payer', 'recipient'].includes(name)) return { kind: 'choices', choices: CAST };
  if (name === 'file' || name === 'source') return { kind: 'file' };
  return { kind: name === 'dir' || name === 'directory' ? 'directory' : 'any' };
}
