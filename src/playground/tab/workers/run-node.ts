// One real node in the worker. This file does what src/node/run-node.ts does for a process.
import { Logger } from '@nestjs/common';
import { pino } from 'pino';
import { systemClock, type Clock } from '../../../node/base/common/time/clock.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { Database } from '../../../node/base/storage/database.js';
import { InlineHasher } from '../../../node/core/miner/hashing/inline-hasher.js';
import { loadKernel } from '../../../node/core/miner/kernel/kernel.js';
import { NodeKey } from '../../../node/core/peers/protocol/node-key.js';
import { createNode, type Node } from '../../../node/node.js';
import { additionsOf } from '../../in-node/additions.js';
import { ClusterPort } from '../../lab/in-node/cluster-port.js';
import { channelOn } from '../channel.js';
import { limitContinuousMining } from './mining-limit.js';
import { Process } from './process.js';

interface NodeParts {
  readonly config: NodeConfig;
  readonly keySeed: Uint8Array;
  readonly database: Database;
  readonly parent: ConstructorParameters<typeof ClusterPort>[0];
}

const kernel = loadKernel();

/** The system's clock has one queue for all tasks without a delay, which a paused node would block for the others. */
const clock: Clock = {
  ...systemClock,
  after(delayMs, task) {
    if (delayMs > 0) return systemClock.after(delayMs, task);
    const immediate = setImmediate(task);
    return { cancel: () => clearImmediate(immediate) };
  },
};

const warn = (...parts: unknown[]): void => Process.current.log('warn', ...parts);
const error = (...parts: unknown[]): void => Process.current.log('error', ...parts);

/** Nest has one logger for all applications, which would otherwise name the node that started last. */
const NEST_LOGGER = { log: (): void => undefined, warn, error };

/** Puts the message of pino's record first, because the console shows only a few of its fields. */
function withMessage(write: typeof warn): (record: { msg?: string }) => void {
  return ({ msg, ...facts }) => write(msg, facts);
}

/** Starts a node in the current process. */
export async function runNode({ config, keySeed, database, parent }: NodeParts): Promise<Node> {
  const { endpoint } = Process.current;
  const node = await createNode(config, {
    key: NodeKey.fromSeed(keySeed),
    database,
    clock,
    // The mining threads need SharedArrayBuffer, which a page gets only with headers that static hosts do not send.
    newHasher: (maxHashRate) => new InlineHasher({ kernel, maxHashRate, clock }),
    logger: pino({ level: 'warn', browser: { write: { warn: withMessage(warn), error: withMessage(error) } } }),
    grpcServer: false,
    dialer: { dial: (address) => channelOn(endpoint.connect(Number(address.split(':').at(-1)))) },
    additions: (own) => additionsOf(own, new ClusterPort(parent, clock)),
  });
  Logger.overrideLogger(NEST_LOGGER);
  limitContinuousMining(node, clock);
  await node.listen();
  endpoint.listen(config.node.p2pPort, (connection) => node.peers.acceptInbound(channelOn(connection)));
  return node;
}
