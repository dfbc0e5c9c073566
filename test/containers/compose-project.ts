import { execFile } from 'node:child_process';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { inject, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { copyComposeFiles } from '../support/compose-files.js';
import { freePortVariables } from '../support/compose-ports.js';
import { fencesOf } from '../support/manual.js';
import { removableDirectory } from '../support/removable-directory.js';
import { imageUnderTest } from './cluster.js';

export const NODES = ['node1', 'node2', 'node3'] as const;
export type NodeName = (typeof NODES)[number];
/** The uid that owns the files on the host. If the tests run as root, this is neither root nor the image's user. */
export const HOST_USER = process.getuid?.() || 4321;
/** Compose file that leaves out Grafana, whose image is not available everywhere. */
export const TEST_OVERLAY = 'compose.test.yml';

/** Returns the shell block of `page` that contains `text`, with the image under test in place of the published one. */
export function manual(text: string, page = 'docs/docker.md'): string {
  const found = fencesOf(page).find((fence) => fence.language === 'sh' && fence.text.includes(text));
  if (found === undefined) throw new Error(`${page} has no commands with ${JSON.stringify(text)}`);
  return found.text.replaceAll(/ghcr\.io\/OWNER\/minichain:[\d.]+/g, imageUnderTest());
}

/** Like `manual`, for the shared log's Docker page. */
export function logManual(text: string): string {
  return manual(text, 'docs/log/docker.md');
}

/** Runs commands in bash and returns their standard output. @throws if a command fails, with its standard error. */
export async function runShell(commands: string, cwd: string, variables: Record<string, string>): Promise<string> {
  const running = promisify(execFile)('bash', ['--norc', '-ec', commands], {
    cwd,
    env: { ...process.env, ...variables },
  });
  running.child.stdin?.end();
  return (await running).stdout;
}

/** A copy of the Compose files with its own project name and ports. It is removed when the test has finished. */
export class ComposeProject {
  readonly variables: Record<string, string>;

  private constructor(
    readonly name: string,
    readonly directory: string,
    ports: Record<string, string>,
  ) {
    this.variables = {
      COMPOSE_PROJECT_NAME: name,
      COMPOSE_FILE: `docker-compose.yml:${TEST_OVERLAY}`,
      MINICHAIN_IMAGE: imageUnderTest(),
      ...ports,
    };
  }

  static async create(suffix: string): Promise<ComposeProject> {
    const directory = removableDirectory();
    copyComposeFiles(directory.path);
    writeFileSync(join(directory.path, TEST_OVERLAY), 'services:\n  grafana: { profiles: [unused] }\n');
    chownSync(directory.path, HOST_USER, -1);

    const project = new ComposeProject(`${inject('run')}-${suffix}`, directory.path, await freePortVariables());
    onTestFinished(async () => {
      await project.run('docker compose --profile more down --volumes --remove-orphans --timeout 0');
      await project.run(`docker volume ls -q --filter name=${project.name}_ | xargs -r docker volume rm`);
      directory.remove();
    }, 60_000);
    return project;
  }

  /**
   * Runs commands as if all calls shared one terminal, so exported variables persist. Drops `--build`, because the
   * image is already built.
   */
  async run(commands: string): Promise<string> {
    const adapted = commands
      .replaceAll(' --build', '')
      .replaceAll('minichain_peers', `${this.name}_peers`)
      .replaceAll(/\$\(id -[ug]\)/g, String(HOST_USER))
      .replaceAll(/-f deploy\/\S+/g, `$& -f ${TEST_OVERLAY}`)
      .replace(/^export COMPOSE_FILE=\S+/m, `$&:${TEST_OVERLAY}`);
    for (const [, name, value] of adapted.matchAll(/^export (\w+)=(\S+)$/gm)) this.variables[name!] = value!;
    return runShell(adapted, this.directory, this.variables);
  }

  url(service: NodeName | 'prometheus'): string {
    return `http://127.0.0.1:${this.variables[`${service.toUpperCase()}_PORT`]}`;
  }

  async get<T>(service: NodeName | 'prometheus', path: string): Promise<T> {
    const response = await fetch(this.url(service) + path);
    if (!response.ok) throw new Error(`GET ${path} of ${service}: ${response.status}`);
    return (await response.json()) as T;
  }

  /** The distinct versions of the member list that are in force on the three nodes. */
  async listVersions(): Promise<(number | undefined)[]> {
    const all = await Promise.all(NODES.map((node) => this.get<Status>(node, '/status')));
    return [...new Set(all.map(({ memberList }) => memberList?.version))];
  }
}
