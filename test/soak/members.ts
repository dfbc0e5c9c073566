import { execFile, execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Status } from '../../src/client/answers.js';
import { MinichainClient } from '../../src/client/client.js';
import { freePort } from '../support/free-port.js';
import { waitFor } from '../support/wait.js';

export const NODES = ['node1', 'node2', 'node3', 'node4'] as const;
export type NodeName = (typeof NODES)[number];
export const PATIENCE_MS = 300_000;

export interface Images {
  readonly old: string;
  readonly current: string;
}

interface Limits {
  readonly memory: string;
}

interface Service {
  readonly environment: Readonly<Record<string, string>>;
  readonly deploy: { readonly resources: { readonly limits: Limits } };
}

interface Inspected {
  readonly RestartCount: number;
  readonly State: { readonly Running: boolean; readonly OOMKilled: boolean };
  readonly Config: { readonly Image: string };
  readonly HostConfig: { readonly Memory: number };
}

/** A Compose project with four copies of a member of the shipped files. All start with the old image. */
export class Members {
  readonly #shipped = shippedMember();
  readonly #upgraded = new Set<NodeName>();
  readonly #ports = new Map<NodeName, number>();

  private constructor(
    readonly project: string,
    private readonly directory: string,
    private readonly images: Images,
    private readonly signal: AbortSignal,
  ) {}

  /** @param signal ends running commands, so that they create nothing during the clean-up. */
  static async create(project: string, directory: string, images: Images, signal: AbortSignal): Promise<Members> {
    const members = new Members(project, directory, images, signal);
    for (const node of NODES) members.#ports.set(node, await freePort());
    members.#writeComposeFile();
    return members;
  }

  get shippedMiB(): number {
    return Number(this.#shipped.deploy.resources.limits.memory) / 2 ** 20;
  }

  url(node: NodeName): string {
    return `http://127.0.0.1:${this.#ports.get(node)}`;
  }

  client(node: NodeName): MinichainClient {
    return new MinichainClient(this.url(node));
  }

  container(node: NodeName): string {
    return `${this.project}-${node}-1`;
  }

  /** Runs commands in a shell in which `docker compose` means this project, and returns their output. */
  async run(commands: string): Promise<string> {
    const env = { ...process.env, COMPOSE_PROJECT_NAME: this.project, COMPOSE_FILE: 'compose.json' };
    const running = promisify(execFile)('bash', ['--norc', '-ec', commands], {
      cwd: this.directory,
      env,
      signal: this.signal,
    });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  async until(what: string, nodes: readonly NodeName[], isDone: (status: Status) => boolean): Promise<void> {
    for (const node of nodes) {
      const client = this.client(node);
      const check = async (): Promise<true> => {
        const status = await client.status();
        if (isDone(status)) return true;
        throw new Error(JSON.stringify(status));
      };
      await waitFor(`${node} ${what}`, check, PATIENCE_MS);
    }
  }

  /** Waits until a new entry has become final on each of these nodes. */
  async makeProgress(nodes: readonly NodeName[]): Promise<void> {
    await Promise.all(nodes.map((node) => this.client(node).submit('probe', { final: true, timeoutMs: PATIENCE_MS })));
  }

  async upgrade(node: NodeName): Promise<void> {
    await this.run(`docker compose stop ${node}`);
    await this.saveLog(node);
    this.#upgraded.add(node);
    this.#writeComposeFile();
    await this.run(`docker compose up -d --no-deps ${node}`);
  }

  async saveLog(node: NodeName): Promise<void> {
    await this.run(`docker logs ${this.container(node)} >>${node}.log 2>&1`);
  }

  /** Call this before stopping a container too, because Docker forgets its restarts at the next start. */
  async checkContainers(): Promise<void> {
    for (const node of NODES) {
      const inspected = await this.run(`docker inspect --format '{{json .}}' ${this.container(node)}`);
      const { State, RestartCount, HostConfig, Config } = JSON.parse(inspected) as Inspected;
      if (State.OOMKilled) throw new Error(`${node} ran out of memory`);
      if (!State.Running || RestartCount > 0) throw new Error(`${node} ended by itself`);
      const { memory } = this.#shipped.deploy.resources.limits;
      const expected = `${this.#imageOf(node)} with ${memory} bytes`;
      const actual = `${Config.Image} with ${HostConfig.Memory} bytes`;
      if (actual !== expected) throw new Error(`${node} runs ${actual}, not ${expected}`);
    }
  }

  #imageOf(node: NodeName): string {
    return this.#upgraded.has(node) ? this.images.current : this.images.old;
  }

  #serviceOf(node: NodeName): object {
    const renumbered = JSON.stringify(this.#shipped).replaceAll(/(?<="(node-|peer|member))3\b/g, node.slice(-1));
    const service = JSON.parse(renumbered) as Service;
    return {
      ...service,
      image: this.#imageOf(node),
      ports: [`127.0.0.1:${this.#ports.get(node)}:8091`],
      // Generating a long chain needs difficulty 0.
      environment: { ...service.environment, MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0' },
    };
  }

  #writeComposeFile(): void {
    const project = {
      services: Object.fromEntries(NODES.map((node) => [node, this.#serviceOf(node)])),
      networks: { front: {}, peers: {} },
      volumes: { founding: {}, member1: {}, member2: {}, member3: {}, member4: {} },
    };
    writeFileSync(join(this.directory, 'compose.json'), JSON.stringify(project, undefined, 2));
  }
}

function shippedMember(): Service {
  const args = ['compose', '-f', 'docker-compose.yml', '-f', 'deploy/compose.members.yml', 'config', '--format=json'];
  const resolved = execFileSync('docker', args, { encoding: 'utf8' });
  return (JSON.parse(resolved) as { services: { node3: Service } }).services.node3;
}
