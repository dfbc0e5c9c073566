import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { basename, dirname, isAbsolute } from 'node:path';
import { newKeyFiles } from '../../client/payments/key-files.js';
import { whyOpenToOthers } from '../../common/files/private-file.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { CliError, EXIT } from '../kit/exit.js';
import { isFile } from '../kit/files/files.js';
import { checkNewFile, writeNewFile } from '../kit/files/new-file.js';
import { commandName } from '../kit/npm-parent.js';
import { printable, wrapped } from '../kit/output/format.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

interface NewFile {
  readonly path: string;
  readonly text: string;
  readonly mode?: number;
}

/** @throws CliError, in which case no file has been added or changed. */
export async function newWallet(
  file: string,
  { json }: { readonly json?: boolean },
  terminal: Terminal,
): Promise<void> {
  checkName(file);
  // Without a folder, other commands would read the name as a practice wallet, or as an option.
  const secretFile = isAbsolute(file) || /^\.\.?\//.test(file) ? file : `./${file}`;
  const publicFile = `${file.startsWith('-') ? secretFile : file}.pub`;
  const { key, secretText, publicText } = newKeyFiles();
  await writeAllOrNone([
    { path: secretFile, text: secretText, mode: 0o600 },
    { path: publicFile, text: publicText },
  ]);
  terminal.stdout.write(
    json ? `${JSON.stringify({ key, secretFile, publicFile })}\n` : instructions(secretFile, publicFile, terminal),
  );
  if (!wouldGitTake(secretFile, terminal)) return;
  const warning = `minichain: warning: \`git add\` would take the secret key: list ${printable(basename(secretFile))} in .gitignore, or move it out of the repository`;
  terminal.stderr.write(wrapped(warning, widthOf(terminal.stderr)));
}

function checkName(file: string): void {
  if (/^-?$|\/$/.test(file)) throw new CliError('give the name of a new file, such as ada', EXIT.usage);
  if (/\.pub$/i.test(file)) {
    throw new CliError('leave out .pub: people share such files, and this one gets the secret key', EXIT.usage);
  }
}

async function writeAllOrNone(files: readonly NewFile[]): Promise<void> {
  for (const { path } of files) await checkNewFile(path);
  try {
    for (const { path, text, mode } of files) await writeNewFile(path, (append) => append(Buffer.from(text)), mode);
    for (const { path, mode } of files) if (mode !== undefined) checkPrivate(path);
  } catch (error) {
    // Another program may have taken a name meanwhile. The key is random, so the content shows whose file it is.
    for (const { path, text } of files) if (isFile(path) && readFileSync(path, 'latin1') === text) rmSync(path);
    throw error;
  }
}

function checkPrivate(path: string): void {
  if (whyOpenToOthers(path) === undefined) return;
  throw new CliError(
    'this folder lets others read every file, like a Windows drive under WSL,\n' +
      'so `pay` would refuse the key. Make it elsewhere, such as in your home folder.',
    EXIT.failed,
  );
}

/** git exits with 1 for a file that it does not ignore, and with 128 outside a repository. */
function wouldGitTake(path: string, { env }: Terminal): boolean {
  const args = ['check-ignore', '--quiet', '--no-index', '--', `./${basename(path)}`];
  return spawnSync('git', args, { cwd: dirname(path), env, stdio: 'ignore' }).status === 1;
}

function instructions(secretFile: string, publicFile: string, { env, stdout }: Terminal): string {
  const minichain = commandName(env);
  const secret = shellWord(printable(secretFile));
  const shared = shellWord(printable(publicFile));
  const say = (text: string): string => wrapped(text, widthOf(stdout));
  return [
    say(`The public key is in ${shared}. Use it to receive coins, and to see them:`),
    `  ${minichain} mine --to ${shared}\n  ${minichain} balance ${shared}\n`,
    say(`The secret key is in ${secret}. Use it to pay:`),
    `  ${minichain} pay ${secret} bob 1\n`,
    say('Keep a safe copy of the secret key: without it, nobody can spend the coins.'),
    say('Always write the files as shown, because a bare name is a practice wallet.'),
  ].join('');
}
