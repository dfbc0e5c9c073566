import type { Command } from 'commander';
import { commandName } from '../../../cli/kit/npm-parent.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { shellWord } from '../../../common/text/shell-quote.js';

const NPM_SCRIPTS: Readonly<Record<string, string>> = { start: 'npm start', 'start:dev': 'npm run start:dev' };

/** The command that started this cluster, in the form that the user typed. */
export class RestartCommand {
  constructor(
    private readonly command: Command,
    readonly env: Terminal['env'],
  ) {}

  withCoinsToggled(): string {
    return this.with({ coins: !this.command.getOptionValue('coins') });
  }

  /** Returns the command with some options replaced. */
  with(changes: { readonly dataDir?: string; readonly coins?: boolean }): string {
    const { command, env } = this;
    const given = Object.entries(command.opts()).filter(([name]) => command.getOptionValueSource(name) === 'cli');
    const values: Record<string, unknown> = { ...Object.fromEntries(given), ...changes };
    const words = command.options.flatMap((option) => {
      const value = values[option.attributeName()];
      if (typeof value === 'string' || typeof value === 'number') return [option.long, shellWord(String(value))];
      return value === !option.negate ? [option.long] : [];
    });
    const script = env['npm_package_name'] === 'minichain' ? NPM_SCRIPTS[env['npm_lifecycle_event'] ?? ''] : undefined;
    if (script === undefined) return [commandName(env), 'cluster', ...words].join(' ');
    return words.length === 0 ? script : [script, '--', ...words].join(' ');
  }
}
