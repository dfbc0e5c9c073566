import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { checkExample } from '../support/check-example.js';
import { examplesOf } from '../support/manual.js';
import { ComposeProject, HOST_USER, NODES } from './compose-project.js';

/** These blocks need a second computer, or never exit. */
const NOT_RUN = /minichain start|chain --follow/;

/** A clone without a build or packages, in which ./minichain has only Docker. */
export class UnbuiltClone {
  readonly #path: string;

  private constructor(readonly project: ComposeProject) {
    this.#path = programsWithoutNodeJs(join(project.directory, 'programs'));
  }

  static async create(suffix: string): Promise<UnbuiltClone> {
    const project = await ComposeProject.create(suffix);
    for (const node of NODES) project.variables[`${node.toUpperCase()}_PORT`] = new URL(project.url(node)).port;
    // If the tests run as root, they act like the folder's owner with sudo.
    Object.assign(project.variables, { SUDO_UID: String(HOST_USER), SUDO_GID: String(HOST_USER), SUDO_USER: 'ada' });
    return new UnbuiltClone(project);
  }

  async up(): Promise<void> {
    await this.project.run('docker compose up -d --wait node1 node2 node3 lab');
  }

  get env(): NodeJS.ProcessEnv {
    return { ...process.env, ...this.project.variables, PATH: this.#path };
  }

  /** Runs commands with the project's ports in place of the usual ones. Returns both kinds of output as one text. */
  run(commands: string): Promise<{ code: number; text: string }> {
    const { directory, variables } = this.project;
    const adapted = commands.replaceAll(/localhost:809([1-3])/g, (_, n) => `localhost:${variables[`NODE${n}_PORT`]}`);
    const options = { cwd: directory, env: this.env };
    return new Promise((done) => {
      const child = execFile(
        'bash',
        ['--norc', '-c', `set -euo pipefail\nexec 2>&1\n${adapted}`],
        options,
        (error, text) => done({ code: error === null ? 0 : Number(error.code ?? 1), text }),
      );
      child.stdin?.end();
    });
  }

  /** Like `run`, for commands that must succeed. */
  async succeed(commands: string): Promise<string> {
    const { code, text } = await this.run(commands);
    if (code !== 0) throw new Error(`exit code ${code}: ${commands}\n${text}`);
    return text;
  }

  /** Runs a page's commands, and expects the output that it shows. */
  async follow(page: string): Promise<void> {
    for (const example of examplesOf(page).filter(({ commands }) => !NOT_RUN.test(commands))) {
      await checkExample(example, (commands) => this.run(commands));
    }
  }
}

/** Fills `folder` with links to the system's programs and to Docker, but not to Node.js. Returns it, for use as PATH. */
function programsWithoutNodeJs(folder: string): string {
  mkdirSync(folder);
  const others = process.env['PATH']!.split(delimiter).filter((one) => existsSync(join(one, 'docker')));
  const programs = new Map(
    ['/bin', '/usr/bin', ...others.slice(0, 1)].flatMap((one) =>
      readdirSync(one).map((name) => [name, join(one, name)]),
    ),
  );
  for (const [name, file] of programs) if (!/^(node|nodejs|npm|npx)$/.test(name)) symlinkSync(file, join(folder, name));
  return folder;
}
