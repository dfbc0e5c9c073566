import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import type { NodeProcess } from '../support/node-process.js';
import type { NodeProcesses } from '../support/node-processes.js';
import { testKey } from '../support/signing.js';
import { waitFor } from '../support/wait.js';

/** A generous timeout, meant only to end a run that is stuck. */
export const TIMEOUT_MS = 120_000;

/** Returns the members.txt line for a member's key. */
export function lineOf(name: string): string {
  return `${name} ${publicKeyLine(testKey(name).publicKey)}\n`;
}

/** Node processes with a member list. Each has its own members.txt, and can run any release of the program. */
export class MixedNetwork {
  readonly #nodes = new Map<string, NodeProcess>();
  readonly #running = new Set<NodeProcess>();

  constructor(private readonly processes: NodeProcesses) {}

  get running(): NodeProcess[] {
    return [...this.#running];
  }

  node(name: string): NodeProcess {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  }

  async create(name: string, list: string): Promise<void> {
    const path = join(this.processes.path, `${name}-members.txt`);
    writeFileSync(path, list);
    this.#nodes.set(name, await this.processes.createMember(name, path));
  }

  /** Starts the nodes with this program, and waits until they are connected to all running nodes. */
  async start(launcher: string, ...names: readonly string[]): Promise<void> {
    const starting = names.map((name) => this.node(name));
    for (const node of starting) node.launcher = launcher;
    await this.processes.start(starting, (node) => [...this.running, ...starting].filter((other) => other !== node));
    for (const node of starting) this.#running.add(node);
  }

  async stop(name: string): Promise<void> {
    const node = this.node(name);
    this.#running.delete(node);
    assert.equal(await node.kill('SIGTERM', TIMEOUT_MS), 0, `${name} did not stop cleanly`);
  }

  /** Deletes the vote record of a stopped member. */
  loseRecord(name: string): void {
    rmSync(join(this.processes.memberFolderOf(name), 'votes.json'));
  }

  statusOf(name: string): Promise<Members> {
    return this.node(name).get<Members>('/members');
  }

  async awaitStatus(name: string, what: string, isMet: (status: Members) => boolean): Promise<void> {
    const check = async (): Promise<boolean> => {
      const status = await this.statusOf(name);
      if (isMet(status)) return true;
      throw new Error(`${JSON.stringify(status)}\n${this.node(name).output.slice(-2000)}`);
    };
    await waitFor(`${name} ${what}`, check, TIMEOUT_MS);
  }

  /** Waits until this version is in force on these nodes. @returns their export, which must be the same on all. */
  async awaitVersion(number: number, names: readonly string[]): Promise<string> {
    const exports: string[] = [];
    for (const name of names) {
      await this.awaitStatus(name, `is in version ${number}`, ({ versions }) => versions?.at(-1)?.number === number);
      exports.push(await (await fetch(`${this.node(name).url}/members/export`)).text());
    }
    for (const text of exports) assert.equal(text, exports[0]);
    return exports[0]!;
  }

  /**
   * Checks that no running node has raised an alarm, penalised a peer or logged an error, in this or an earlier run.
   */
  async expectNoTrouble(): Promise<void> {
    for (const node of this.running) {
      const { alarms } = await this.statusOf(node.nodeId);
      const { bans } = await node.get<{ bans: unknown[] }>('/peers/bans');
      const complaints = node.output.split('\n').filter((line) => /misbehaved|ERROR/.test(line));
      assert.deepEqual({ [node.nodeId]: [...alarms, ...bans, ...complaints] }, { [node.nodeId]: [] });
    }
  }
}
