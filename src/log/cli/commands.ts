import type { Command } from 'commander';
import type { Terminal } from '../../cli/output/terminal.js';
import { anchorCommand } from './commands/anchor.js';
import { discloseCommand } from './commands/disclose.js';
import { eraseCommand } from './commands/erase.js';
import { historyCommand } from './commands/history/history.js';
import { memberCommand } from './commands/member/member.js';
import { witnessCommand } from './commands/witness.js';

/** The commands that the shared log adds to the program, in the order of `minichain help log`. */
export const LOG_COMMANDS: readonly ((terminal: Terminal) => Command)[] = [
  memberCommand,
  historyCommand,
  discloseCommand,
  eraseCommand,
  witnessCommand,
  anchorCommand,
];
