// Replaces cluster/child-node.ts with a worker in place of a process, and cli/open/check-ports.ts.
import { join } from 'node:path';
import type * as ports from '../../../cli/open/check-ports.js';
import { DATABASE_FILE, NODE_KEY_FILE } from '../../../node/base/storage/data-files.js';
import type * as original from '../../cluster/child-node.js';
import type { FromCluster, FromNodeWorker, ToNodeWorker } from '../cluster-messages.js';
import { Switch, type Host } from '../wire.js';
import { findFile, writeOut } from './fs.js';

/** A node that does not hand over its database in this time is ended without it. */
const KILL_MS = 5_000;

interface RunningNode {
  post(message: ToNodeWorker): void;
  end(end: original.ChildEnd): void;
}

const toPage = (message: FromCluster, transfer: Transferable[] = []): void => postMessage(message, { transfer });

const running = new Map<string, RunningNode>();
let isHidden = false;

/** What the nodes' workers share. run-cluster.ts fills it in. */
export const machine = {
  sqlite: new ArrayBuffer(0),
  network: new Switch(),
  setHidden(value: boolean): void {
    isHidden = value;
    for (const node of running.values()) node.post({ kind: 'visibility', isHidden });
  },
  fail(nodeId: string, errorLine: string): void {
    running.get(nodeId)?.end({ code: 1, signal: null, errorLine });
  },
};

export class ChildNode implements Pick<original.ChildNode, keyof original.ChildNode> {
  readonly #ended = Promise.withResolvers<original.ChildEnd>();
  readonly ended = this.#ended.promise;
  readonly #nodeId: string;
  readonly #port: MessagePort;
  #isRunning = true;
  readonly #host: Host = (frame) => this.#post({ kind: 'frame', frame });
  #listener: ((message: unknown) => void) | undefined;

  constructor(...[{ config }]: ConstructorParameters<typeof original.ChildNode>) {
    const { dataDir, nodeId } = config.node;
    const [keyFile, databaseFile] = [join(dataDir, NODE_KEY_FILE), join(dataDir, DATABASE_FILE)];
    const keySeed = findFile(keyFile) ?? crypto.getRandomValues(new Uint8Array(32));
    writeOut(keyFile, keySeed);

    const { port1, port2: port } = new MessageChannel();
    this.#nodeId = nodeId;
    this.#port = port1;
    running.set(nodeId, { post: (message) => this.#post(message), end: (end) => this.#end(end) });
    this.#port.addEventListener('message', ({ data }: MessageEvent<FromNodeWorker>) => {
      if (data.kind === 'frame') machine.network.forward(this.#host, data.frame);
      else if (data.kind === 'lab') this.#listener?.(data.message);
      else {
        writeOut(databaseFile, data.database);
        this.#end(data.end);
      }
    });
    this.#port.start();
    const database = findFile(databaseFile);
    toPage({ kind: 'start-node', port, config, sqlite: machine.sqlite, keySeed, database }, [port]);
    this.#post({ kind: 'visibility', isHidden });
  }

  onMessage(listener: (message: unknown) => void): void {
    this.#listener = listener;
  }

  send(message: unknown): boolean {
    this.#post({ kind: 'lab', message });
    return this.#isRunning;
  }

  kill(signal: NodeJS.Signals): void {
    this.#post({ kind: 'signal', signal });
    if (signal === 'SIGKILL') setTimeout(() => this.#end({ code: null, signal }), KILL_MS);
  }

  #post(message: ToNodeWorker): void {
    this.#port.postMessage(message, []);
  }

  #end(end: original.ChildEnd): void {
    // The timer of a kill may fire when the node's next worker is already running.
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#port.close();
    toPage({ kind: 'end-node', nodeId: this.#nodeId });
    running.delete(this.#nodeId);
    machine.network.drop(this.#host);
    this.#ended.resolve(end);
  }
}

/** Nothing else uses the tab's ports. */
export const checkPorts: typeof ports.checkPorts = () => Promise.resolve();
