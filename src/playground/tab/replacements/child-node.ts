// Replaces cluster/child-node.ts with a worker in place of a process, and cli/open/check-ports.ts.
import { join } from 'node:path';
import type * as ports from '../../../cli/open/check-ports.js';
import { DATABASE_FILE, NODE_KEY_FILE } from '../../../node/base/storage/data-files.js';
import type * as original from '../../cluster/child-node.js';
import type { FromNodeWorker, ToNodeWorker } from '../cluster-messages.js';
import { Switch, type Host } from '../wire.js';
import { findFile, writeOut } from './fs.js';

/** A node that does not hand over its database in this time is ended without it. */
const KILL_MS = 5_000;

const running = new Set<Worker>();
let isHidden = false;

/** What the nodes' workers share. run-cluster.ts fills it in. */
export const machine = {
  scriptUrl: '',
  sqlite: new ArrayBuffer(0),
  network: new Switch(),
  setHidden(value: boolean): void {
    isHidden = value;
    for (const worker of running) worker.postMessage({ kind: 'visibility', isHidden } satisfies ToNodeWorker);
  },
};

export class ChildNode implements Pick<original.ChildNode, keyof original.ChildNode> {
  readonly #ended = Promise.withResolvers<original.ChildEnd>();
  readonly ended = this.#ended.promise;
  readonly #worker: Worker;
  readonly #host: Host = (frame) => this.#post({ kind: 'frame', frame });
  #listener: ((message: unknown) => void) | undefined;

  constructor(...[{ config }]: ConstructorParameters<typeof original.ChildNode>) {
    const { dataDir, nodeId } = config.node;
    const [keyFile, databaseFile] = [join(dataDir, NODE_KEY_FILE), join(dataDir, DATABASE_FILE)];
    const keySeed = findFile(keyFile) ?? crypto.getRandomValues(new Uint8Array(32));
    writeOut(keyFile, keySeed);

    this.#worker = new Worker(machine.scriptUrl, { name: nodeId });
    running.add(this.#worker);
    this.#worker.addEventListener('message', ({ data }: MessageEvent<FromNodeWorker>) => {
      if (data.kind === 'frame') machine.network.forward(this.#host, data.frame);
      else if (data.kind === 'lab') this.#listener?.(data.message);
      else {
        writeOut(databaseFile, data.database);
        this.#end(data.end);
      }
    });
    // A node reports its own errors, so this is a worker that could not load.
    this.#worker.addEventListener('error', (event) => {
      event.preventDefault();
      this.#end({ code: 1, signal: null, errorLine: event.message });
    });
    this.#post({ kind: 'start-node', config, sqlite: machine.sqlite, keySeed, database: findFile(databaseFile) });
    this.#post({ kind: 'visibility', isHidden });
  }

  onMessage(listener: (message: unknown) => void): void {
    this.#listener = listener;
  }

  send(message: unknown): boolean {
    this.#post({ kind: 'lab', message });
    return running.has(this.#worker);
  }

  kill(signal: NodeJS.Signals): void {
    this.#post({ kind: 'signal', signal });
    if (signal === 'SIGKILL') setTimeout(() => this.#end({ code: null, signal }), KILL_MS);
  }

  #post(message: ToNodeWorker): void {
    this.#worker.postMessage(message);
  }

  #end(end: original.ChildEnd): void {
    this.#worker.terminate();
    running.delete(this.#worker);
    machine.network.drop(this.#host);
    this.#ended.resolve(end);
  }
}

/** Nothing else uses the tab's ports. */
export const checkPorts: typeof ports.checkPorts = () => Promise.resolve();
