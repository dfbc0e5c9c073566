// Sets up the sandbox for marking a class, or tells the teacher how to mark in a container.
import { readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { IS_WINDOWS } from '../assignments/processes.js';
import { NoSandboxError, Sandbox } from '../assignments/sandbox.js';

export interface ClassRun {
  /** The folder or zip file with the submissions. */
  readonly path: string;
  readonly out: string;
  /** The assignment's name, and all options except `--mark-all` and `--out`. */
  readonly words: readonly string[];
}

/** @throws CliError if programs cannot be isolated, after printing the commands that mark in a container. */
export function sandboxFor(run: ClassRun, { env, stderr }: Terminal): Sandbox {
  const { path, out } = run;
  // A student's folder, and the table of marks, may be links to other places.
  const submissions = ignoringErrors(() => readdirSync(path).map((name) => join(path, name))) ?? [];
  const table = ignoringErrors(() => realpathSync(out)) ?? out;
  try {
    return new Sandbox(env, [path, ...submissions, dirname(out), dirname(table), '.', tmpdir(), env['HOME'] ?? '.']);
  } catch (error) {
    if (!(error instanceof NoSandboxError)) throw error;
    const advice =
      `Students' programs cannot be isolated here: ${printable(error.message)}. ` +
      "These commands mark the class in a container. Run them in minichain's repository:";
    stderr.write(`${wrapped(advice, widthOf(stderr))}
  docker build --tag minichain .
  docker build --tag minichain-marking deploy/marking
  ${containerCommand(run)}\n\n`);
    throw new CliError(
      'nothing was marked: use the container, or bubblewrap on Linux, or add --trust-programs to run the programs with your permissions',
      EXIT.failed,
    );
  }
}

function containerCommand({ path, out, words }: ClassRun): string {
  const volume = (from: string, to: string): string => `--volume ${shellWord(`${resolve(from)}:${to}`)}`;
  const inside = `/class/${basename(resolve(path))}`;
  // A table in the class's folder must stay there, or the command would mistake it for a submission.
  const isInClass = resolve(out).startsWith(resolve(path) + sep);
  const table = isInClass ? posix.join(inside, ...relative(path, out).split(sep)) : `/marks/${basename(out)}`;
  const uid = process.getuid?.();
  const lines = [
    'docker run --rm --network none --read-only --tmpfs /tmp:exec,size=1g',
    `--memory 2g --pids-limit 256${uid === undefined ? '' : ` --user ${uid}`}`,
    ...(uid === 0 ? ['--cap-add SYS_ADMIN --cap-add NET_ADMIN'] : []),
    // Docker's defaults forbid the namespaces and mounts that bubblewrap creates.
    '--security-opt seccomp=unconfined --security-opt apparmor=unconfined',
    '--security-opt systempaths=unconfined --security-opt no-new-privileges',
    ...(isInClass ? [volume(path, inside)] : [volume(path, `${inside}:ro`), volume(dirname(out), '/marks')]),
    `minichain-marking assignment ${words.map(shellWord).join(' ')}`,
    `--mark-all ${shellWord(inside)} --out ${shellWord(table)}`,
  ];
  return lines.map((line) => printable(line)).join(IS_WINDOWS ? ' ' : ' \\\n    ');
}
