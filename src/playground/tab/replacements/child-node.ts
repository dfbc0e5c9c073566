// Replaces cluster/processes/child-node.ts with a node in this worker, and cli/kit/open/check-ports.ts.
import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type * as ports from '../../../cli/kit/open/check-ports.js';
import { taskQueue } from '../../../common/task-queue.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { DATABASE_FILE, NODE_KEY_FILE } from '../../../node/base/storage/data-files.js';
import { Connection } from '../../../node/base/storage/database-file.js';
import type { Node } from '../../../node/node.js';
import type * as original from '../../cluster/processes/child-node.js';
import { Process } from '../workers/process.js';
import { runNode } from '../workers/run-node.js';
import { findFile, writeOut } from './fs.js';

const children = new Set<ChildNode>();
let isHidden = false;
/** Nodes start one after another, so that the running ones get turns between two starts. */
const starts = taskQueue();

export function setHidden(value: boolean): void {
  isHidden = value;
  for (const child of children) child.applyVisibility();
}

/** A database in memory, which is read from a file and written back when it closes. */
class KeptDatabase extends Connection {
  readonly #file: string;

  constructor(file: string) {
    const content = findFile(file);
    super(content === undefined ? ':memory:' : Buffer.from(content));
    this.#file = file;
  }

  override close(): this {
    if (this.open) writeOut(this.#file, this.serialize());
    return super.close();
  }
}

export class ChildNode implements Pick<original.ChildNode, keyof original.ChildNode> {
  readonly #ended = Promise.withResolvers<original.ChildEnd>();
  readonly ended = this.#ended.promise;
  readonly #process: Process;
  /** The node's end of the IPC channel. */
  readonly #parent = Object.assign(new EventEmitter(), {
    connected: true,
    send: (message: unknown): boolean => this.#pass(message, Process.cluster, (copy) => this.#listener?.(copy)),
  });
  /** Resolves when the next node may start: this one is up, paused or ended. */
  readonly #startOver = Promise.withResolvers<void>();
  #listener: ((message: unknown) => void) | undefined;
  #database: KeptDatabase | undefined;
  /** Undefined until the node is up. */
  #node: Node | undefined;

  constructor(...[{ config }]: ConstructorParameters<typeof original.ChildNode>) {
    this.#process = new Process(config.node.nodeId);
    this.#process.onError = (error) => {
      this.#process.log('error', error);
      this.#end({ code: 1, signal: null, errorLine: String(error) });
    };
    children.add(this);
    void starts.run(() => {
      this.#process.post(() => void this.#start(config));
      return this.#startOver.promise;
    });
  }

  onMessage(listener: (message: unknown) => void): void {
    this.#listener = listener;
  }

  send(message: unknown): boolean {
    return this.#pass(message, this.#process, (copy) => this.#parent.emit('message', copy));
  }

  kill(signal: NodeJS.Signals): void {
    if (signal === 'SIGSTOP') this.#startOver.resolve();
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') this.#process.setPaused(signal === 'SIGSTOP');
    else if (signal === 'SIGTERM' && this.#node !== undefined) this.#process.post(() => void this.#stop());
    else this.#end({ code: null, signal });
  }

  applyVisibility(): void {
    this.#process.post(() => this.#node?.miner.setPaused('hidden', isHidden));
  }

  async #start(config: NodeConfig): Promise<void> {
    const keyFile = join(config.node.dataDir, NODE_KEY_FILE);
    const keySeed = findFile(keyFile) ?? crypto.getRandomValues(new Uint8Array(32));
    writeOut(keyFile, keySeed);
    this.#database = new KeptDatabase(join(config.node.dataDir, DATABASE_FILE));
    this.#node = await runNode({ config, keySeed, database: this.#database, parent: this.#parent });
    this.applyVisibility();
    this.#startOver.resolve();
  }

  async #stop(): Promise<void> {
    await this.#node?.close();
    this.#end({ code: 0, signal: null });
  }

  /** Delivers a copy, as an IPC channel does. */
  #pass(message: unknown, to: Process, receive: (copy: unknown) => void): boolean {
    if (this.#process.hasEnded) return false;
    const copy = structuredClone(message);
    to.post(() => receive(copy));
    return true;
  }

  #end(end: original.ChildEnd): void {
    if (!children.delete(this)) return;
    this.#startOver.resolve();
    // No transaction is open between two tasks. A real SIGKILL can also strike inside one.
    this.#process.end(() => {
      Process.cluster.post(() => this.#ended.resolve(end));
      this.#database?.close();
    });
  }
}

/** Nothing else uses the tab's ports. */
export const checkPorts: typeof ports.checkPorts = () => Promise.resolve();
export const tryListening: typeof ports.tryListening = () => Promise.resolve(undefined);
