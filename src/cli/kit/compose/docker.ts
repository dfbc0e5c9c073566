// Asks Docker about a clone's containers, and runs programs in them.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import { parseProject, type Project } from './project.js';

export const LABEL = 'com.docker.compose';

export interface Container {
  readonly Id: string;
  readonly State: { readonly Running: boolean };
  readonly Config: {
    readonly Image: string;
    readonly Env: readonly string[];
    readonly Labels: Readonly<Record<string, string>>;
  };
}

interface RunOptions {
  readonly variables?: Terminal['env'];
  /** The descriptor of a file for standard input. */
  readonly input?: number | undefined;
  readonly signal?: AbortSignal;
}

/** Docker has refused a question. */
export class DockerError extends CliError {}

export class Docker {
  constructor(
    /** The clone, in which Compose finds its files. */
    readonly root: string,
    private readonly terminal: Terminal,
  ) {}

  /**
   * Returns undefined if Docker or Compose is not installed.
   * @throws DockerError
   */
  async findProject(): Promise<Project | undefined> {
    if ((await this.ask('compose', 'version').catch(() => undefined)) === undefined) return undefined;
    return parseProject(await this.ask('compose', 'config', '--format', 'json', 'cli'));
  }

  /** @throws DockerError */
  async findContainer({ name }: Project, service: string): Promise<Container | undefined> {
    const labels = [`project=${name}`, `service=${service}`, 'oneoff=False'];
    const id = await this.ask('ps', '--latest', '--quiet', ...labels.map((one) => `--filter=label=${LABEL}.${one}`));
    return id === '' ? undefined : (JSON.parse(await this.ask('inspect', '--format={{json .}}', id)) as Container);
  }

  /** @throws DockerError */
  async ask(...args: string[]): Promise<string> {
    try {
      return (await promisify(execFile)('docker', args, { cwd: this.root, env: this.terminal.env })).stdout.trim();
    } catch (error) {
      const { stderr, message } = error as Error & { readonly stderr?: string };
      const reason = (stderr || message).trim().split('\n').at(-1) ?? '';
      throw new DockerError(`\`docker ${args[0]}\` failed: ${printable(reason)}`, EXIT.failed);
    }
  }

  /** Runs `docker` with the user's standard error, and returns its exit code and standard output. */
  async run(args: string[], { variables, input, signal }: RunOptions = {}): Promise<{ code: number; output: string }> {
    const env = { ...this.terminal.env, ...variables, COMPOSE_IGNORE_ORPHANS: '1', COMPOSE_PROGRESS: 'quiet' };
    const child = spawn('docker', args, { cwd: this.root, env, signal, stdio: [input ?? 'ignore', 'pipe', 'inherit'] });
    const [output, [code]] = await Promise.all([text(child.stdout!), once(child, 'close')]);
    return { code: (code as number | null) ?? EXIT.failed, output };
  }
}
