// One real node in a worker. This file does what src/node/run-node.ts and the operating system do for a process.
import { EventEmitter } from 'node:events';
import { pino } from 'pino';
import { systemClock } from '../../../node/base/common/clock.js';
import { Connection as SqliteConnection } from '../../../node/base/storage/database-file.js';
import { InlineHasher } from '../../../node/core/miner/hashing/inline-hasher.js';
import { loadKernel } from '../../../node/core/miner/kernel/kernel.js';
import { NodeKey } from '../../../node/core/peers/protocol/node-key.js';
import { createNode, type Node } from '../../../node/node.js';
import type { ChildEnd } from '../../cluster/child-node.js';
import { additionsOf } from '../../in-node/additions.js';
import { ClusterPort } from '../../lab/in-node/cluster-port.js';
import type { FromNodeWorker, StartNode, ToNodeWorker } from '../cluster-messages.js';
import { loadSqlite } from '../replacements/better-sqlite3.js';
import { runUnlessPaused, setPaused } from '../replacements/timers.js';
import { channelOn } from '../channel.js';
import { endpoint, routeFramesTo } from './endpoint.js';
import { limitContinuousMining } from './mining-limit.js';

type Post = (message: FromNodeWorker) => void;

/** Keeps its content when the node closes it, so that the node's next worker can start with it. */
class KeptDatabase extends SqliteConnection {
  #closedWith: Buffer | undefined;

  get content(): Buffer {
    return this.#closedWith ?? this.serialize();
  }

  override close(): this {
    this.#closedWith = this.content;
    return super.close();
  }
}

class ParentChannel extends EventEmitter {
  readonly connected = true;

  constructor(private readonly post: Post) {
    super();
  }

  send(message: unknown): boolean {
    this.post({ kind: 'lab', message });
    return true;
  }
}

/** @returns the receiver of all further messages from the cluster. */
export async function runNode(start: StartNode): Promise<(message: ToNodeWorker) => void> {
  const post: Post = (message) => start.port.postMessage(message, []);
  routeFramesTo((frame) => post({ kind: 'frame', frame }));
  await loadSqlite(start.sqlite);
  const database = new KeptDatabase(start.database ? Buffer.from(start.database) : ':memory:');
  const parent = new ParentChannel(post);
  let hasEnded = false;
  // This runs between two tasks, when no transaction is open. A real SIGKILL can also strike inside one.
  const exit = (end: ChildEnd): void => {
    hasEnded = true;
    setPaused(true);
    post({ kind: 'ended', end, database: database.content });
  };
  addEventListener('error', (event) => {
    event.preventDefault();
    console.error(event.error);
    exit({ code: 1, signal: null, errorLine: event.message });
  });

  const created = create(start, database, parent);
  const started = created.then(listen);
  const onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGKILL') exit({ code: null, signal });
    else if (signal === 'SIGTERM')
      void started.then((node) => node.close()).then(() => exit({ code: 0, signal: null }));
    else setPaused(signal === 'SIGSTOP');
  };
  return (message) => {
    // The cluster sends SIGCONT right after SIGKILL.
    if (hasEnded) return;
    if (message.kind === 'signal') return onSignal(message.signal);
    runUnlessPaused(() => {
      if (message.kind === 'frame') endpoint.receive(message.frame);
      else if (message.kind === 'lab') parent.emit('message', message.message);
      else if (message.kind === 'visibility')
        void created.then(({ miner }) => miner.setPaused('hidden', message.isHidden));
    });
  };
}

function create({ config, keySeed }: StartNode, database: KeptDatabase, parent: ParentChannel): Promise<Node> {
  const kernel = loadKernel();
  return createNode(config, {
    key: NodeKey.fromSeed(keySeed),
    database,
    // The mining threads need SharedArrayBuffer, which a page gets only with headers that static hosts do not send.
    newHasher: (maxHashRate) => new InlineHasher({ kernel, maxHashRate }),
    logger: pino({ level: 'warn' }),
    grpcServer: false,
    dialer: { dial: (address) => channelOn(endpoint.connect(Number(address.split(':').at(-1)))) },
    additions: (own) => additionsOf(own, new ClusterPort(parent, systemClock)),
  });
}

async function listen(node: Node): Promise<Node> {
  limitContinuousMining(node, systemClock);
  await node.listen();
  endpoint.listen(node.config.node.p2pPort, (connection) => node.peers.acceptInbound(channelOn(connection)));
  return node;
}
