import { Argument, Command } from 'commander';
import { bashCompletion } from '../completion/bash.js';
import { commandTree } from '../completion/command-tree.js';
import { fishCompletion } from '../completion/fish.js';
import { zshCompletion } from '../completion/zsh.js';
import type { Terminal } from '../kit/output/terminal.js';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion } as const;

export function completionCommand(terminal: Terminal): Command {
  const command = new Command('completion')
    .summary('print a shell completion script')
    .description('Prints a shell script that completes commands, options and file names.')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(SHELLS)))
    .addHelpText(
      'after',
      '\nExamples:\nFor bash, in ~/.bashrc:\n  eval "$(minichain completion bash)"\n' +
        'For zsh, in ~/.zshrc, after compinit:\n  source <(minichain completion zsh)\n' +
        'For fish, in ~/.config/fish/config.fish:\n  minichain completion fish | source',
    );
  return command.action((shell: keyof typeof SHELLS) => {
    terminal.stdout.write(SHELLS[shell](commandTree(command.parent!)));
  });
}
