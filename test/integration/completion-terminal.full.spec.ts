import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, it } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { LIKE_MACOS, prepareHome, scriptOf } from '../support/completion.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { Tmux } from '../support/tmux.js';

const directory = removableDirectory();
const screens: Tmux[] = [];

beforeAll(() => prepareHome(directory.path));
afterAll(() => directory.remove());

afterEach(() => {
  for (const screen of screens.splice(0)) screen.close();
});

const TERMINALS = [
  ['bash', 'bash --norc', 'eval "$(cat SCRIPT)"', needOf('tmux')],
  ['bash', 'bash --norc', `${LIKE_MACOS} eval "$(cat SCRIPT)"`, needOf('tmux')],
  ['zsh', 'zsh -f', 'autoload -U compinit; compinit -D; source SCRIPT', needOf('tmux', 'zsh')],
  ['fish', 'fish --no-config', 'source SCRIPT', needOf('tmux', 'fish')],
] as const;

describe.each(TERMINALS)(
  '%s in a terminal, started with `%s` and set up with `%s`',
  (shell, command, load, { isMissing, note }) => {
    it.skipIf(isMissing)(`completes commands, options, values and files with Tab${note}`, async () => {
      const screen = new Tmux(command, { columns: 120, env: { HOME: directory.path } });
      screens.push(screen);
      const prepare = `cd ${shellQuote(join(directory.path, 'files'))}; ${load.replace('SCRIPT', shellQuote(scriptOf(directory.path, shell)))}; clear; echo ready`;
      screen.keys(prepare, 'Enter');
      await screen.shows(/^ready/m);
      screen.keys('minichain statu', 'Tab');
      await screen.shows('minichain status');
      screen.keys('--watc', 'Tab');
      await screen.shows('minichain status --watch');
      screen.keys('C-u', 'minichain proof --format merk', 'Tab');
      await screen.shows('minichain proof --format merkleblock');
      screen.keys('C-u', 'minichain stamp contract\\ o', 'Tab');
      await screen.shows('contract\\ one.pdf');
      // The first Tab completes the common prefix. Bash lists the candidates after two more.
      screen.keys('C-u', 'minichain st', 'Tab', 'Tab', 'Tab');
      await screen.shows('stamp', 'start');
    });
  },
);
