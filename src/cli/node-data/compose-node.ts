// Runs a command for a node's data in a new container, which has the settings, the volumes and the user of Compose's
// node. That user cannot use the files of this computer, so a backup is copied through a temporary volume.
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { basename, sep } from 'node:path';
import { CliError, EXIT, ReportedError } from '../kit/exit.js';
import { withCleanUp } from '../kit/files/clean-up.js';
import { writeOutParts } from '../kit/files/out-file.js';
import type { Terminal } from '../kit/output/terminal.js';
import { LABEL, type Container, type Docker } from '../kit/compose/docker.js';

const FOLDER = '/home/node';

interface Result {
  readonly code: number;
  readonly output: string;
}

/** The options that the command in the container gets too. */
interface PassedOptions {
  readonly json?: boolean;
  readonly chain?: string;
  readonly withoutPrivate?: boolean;
}

export class ComposeNode {
  readonly #name = `minichain-command-${randomUUID()}`;

  constructor(
    private readonly docker: Docker,
    private readonly service: string,
    /** Undefined after `docker compose down`. */
    private readonly container: Container | undefined,
  ) {}

  get name(): string {
    return `Compose's ${this.service}`;
  }

  /**
   * Runs a command, on a copy of `file` if one is given.
   * @throws ReportedError
   */
  async run(command: string, options: PassedOptions, { stdout }: Terminal, file?: string): Promise<void> {
    const args = [command, ...flagsOf(options)];
    const input = file === undefined ? undefined : openSync(file, 'r');
    const line =
      file === undefined
        ? ['minichain', ...args]
        : ['sh', '-c', 'cat >"./$0" && exec minichain "$@" -- "$0"', basename(file), ...args];
    const { code, output } = await this.#withContainer((signal) => this.#start(line, signal, input));
    if (input !== undefined) closeSync(input);
    stdout.write(output);
    if (code !== EXIT.ok) throw new ReportedError(code);
  }

  /**
   * Runs `minichain backup --json`, and copies its file to `target`.
   * @throws ReportedError or CliError, in which case no backup was written.
   */
  backUp(options: PassedOptions, target: string): Promise<Result> {
    return this.#withContainer(async (signal) => {
      const flags = flagsOf({ ...options, json: true });
      const result = await this.#start(['minichain', 'backup', ...flags, 'node.backup'], signal);
      // With EXIT.skipped, the backup exists but lacks the private records.
      if (result.code !== EXIT.ok && result.code !== EXIT.skipped) throw new ReportedError(result.code);
      await writeOutParts(target, contentOf(`${this.#name}:${FOLDER}/node.backup`));
      return result;
    });
  }

  /** Returns the error for an option that names a file which the container could not see. */
  refuse(option: string, command: string): CliError {
    return new CliError(`${option} works only with \`docker compose run ${this.service} ${command}\``, EXIT.usage);
  }

  #withContainer<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const stopped = new AbortController();
    return withCleanUp(
      () => work(stopped.signal),
      () => {
        stopped.abort();
        spawnSync('docker', ['rm', '--force', '--volumes', this.#name]);
      },
    );
  }

  #start(line: readonly string[], signal: AbortSignal, input?: number): Promise<Result> {
    const { files, settings, image } = this.container ? originOf(this.container) : { files: [], settings: {} };
    const args = [
      ['compose', ...files.map((file) => `--file=${file}`), 'run', '--no-deps', '-T', '--name', this.#name],
      // Only the names are arguments, because other users can see those.
      Object.keys(settings).flatMap((name) => ['-e', name]),
      ['-v', FOLDER, '-w', FOLDER, '--entrypoint', 'tini', this.service, '--', ...line],
    ];
    const variables = { ...settings, ...(image && { MINICHAIN_IMAGE: image }) };
    return this.docker.run(args.flat(), { variables, signal, input });
  }
}

function flagsOf({ json, chain, withoutPrivate }: PassedOptions): string[] {
  const flags = [json && '--json', chain !== undefined && `--chain=${chain}`, withoutPrivate && '--without-private'];
  return flags.filter((flag) => typeof flag === 'string');
}

/** Returns what a container was created with. The overlays and variables of this shell may be others. */
function originOf({ Config }: Container): { files: string[]; settings: Record<string, string>; image?: string } {
  const folder = Config.Labels[`${LABEL}.project.working_dir`];
  const paths = Config.Labels[`${LABEL}.project.config_files`];
  const settings = Config.Env.flatMap((line) => [...line.matchAll(/^(MINICHAIN_\w+)=(.*)$/gs)]);
  return {
    // Relative paths stay valid if the clone has been renamed, or has a comma in its name.
    files: paths?.replaceAll(`${folder}${sep}`, '').split(',') ?? [],
    settings: Object.fromEntries(settings.map(([, name, value]) => [name, value])),
    image: Config.Image,
  };
}

/** Reads a file of a stopped container. */
async function* contentOf(source: string): AsyncIterable<Uint8Array> {
  const copy = spawn('docker', ['cp', source, '-'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const unpack = spawn('tar', ['-xOf', '-'], { stdio: [copy.stdout, 'pipe', 'inherit'] });
  const exits = Promise.all([once(copy, 'exit'), once(unpack, 'exit')]);
  try {
    yield* unpack.stdout as AsyncIterable<Uint8Array>;
    if ((await exits).some(([code]) => code !== 0)) throw new CliError('the backup could not be copied', EXIT.failed);
  } finally {
    copy.kill();
  }
}
