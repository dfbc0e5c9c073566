import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { LIKE_MACOS, prepareHome, scriptOf } from '../support/completion.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';

const directory = removableDirectory();

beforeAll(() => prepareHome(directory.path));
afterAll(() => directory.remove());

const FILES = ['contract one.pdf', 'contracts'];

/** Command lines and the completions that every shell must offer for them. */
const CASES: readonly [string, readonly string[]][] = [
  ['minichain st', ['start', 'status', 'stamp']],
  ['minichain peers ', ['connect', 'disconnect', 'help']],
  ['minichain lab --url x pa', ['pace', 'partition', 'pause']],
  ['minichain help wa', ['wallet', 'watch']],
  ['minichain help ex', ['exit-codes', 'export']],
  ['minichain status --wa', ['--wait', '--watch']],
  ['minichain proof --format ', ['json', 'merkleblock', 'ots', 'tlog']],
  ['minichain lab mining ', ['always', 'entries', 'off']],
  ['minichain completion ', ['bash', 'fish', 'zsh']],
  ['minichain pay alice b', ['bob']],
  ['minichain balance alice bob sh', ['shop']],
  ['minichain mine --to a', ['alice']],
  ['minichain stamp con', FILES],
  ['minichain verify --data con', FILES],
  ['minichain cluster --config-dir con', ['contracts']],
  ['minichain chain --limit ', []],
];

/** Runs a shell in the directory that contains FILES. */
function inShell(command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', cwd: join(directory.path, 'files') });
}

const fish = needOf('fish');

describe('bash completion', () => {
  it.each(CASES)('completes `%s`', (line, offered) => {
    // Split the line into words at spaces, as readline does.
    const script =
      `source ${shellQuote(scriptOf(directory.path, 'bash'))}; line=$1; COMP_WORDS=($line); [[ $line == *' ' ]] && COMP_WORDS+=('')\n` +
      'COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _minichain; printf "%s\\n" "${COMPREPLY[@]}"';
    const answers = inShell('bash', '--norc', '-c', script, 'bash', line).split('\n').filter(Boolean);
    expect(answers.sort()).toEqual([...offered].sort());
  });

  it('completes the value after --option=', () => {
    const script = `source ${shellQuote(scriptOf(directory.path, 'bash'))}; COMP_WORDS=(minichain proof --format = o); COMP_CWORD=4; _minichain; echo "\${COMPREPLY[@]}"`;
    expect(inShell('bash', '--norc', '-c', script)).toBe('ots\n');
    // Bash 3.2 does not split words at the equals sign.
    const whole = script.replace('--format = o', '--format=o').replace('COMP_CWORD=4', 'COMP_CWORD=2');
    expect(inShell('bash', '--norc', '-c', LIKE_MACOS + whole)).toBe('ots\n');
  });
});

describe.skipIf(fish.isMissing)(`fish completion${fish.note}`, () => {
  it.each(CASES)('completes `%s`', (line, offered) => {
    const script = `source ${shellQuote(scriptOf(directory.path, 'fish'))}; complete -C '${line}'`;
    const answers = inShell('fish', '--no-config', '-c', script).split('\n').filter(Boolean);
    const words = answers.map((answer) => answer.split('\t')[0]!.replace(/\/$/, ''));
    expect(words.sort()).toEqual([...offered].sort());
  });
});
