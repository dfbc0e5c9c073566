// The main process of a node's container under Compose. The node is its child, and the service `lab` controls that
// child through it, as `minichain cluster` controls its own. A keeper is needed because a killed or paused process
// cannot bring itself back. The node never depends on the lab: without one, it is resumed, and runs on the recorded chain.
// This file is not bundled, and loads nothing else of the program, which keeps the process small.
import { spawn, type ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ToNode, ToParent } from '../../lab/in-node/cluster-port.js';
import type { ChildEnd } from '../processes/child-node.js';
import { deleteRecord, readRecord } from './chain-record.js';
import {
  HEARTBEAT_MS,
  KeeperChannel,
  TARGETS_FILE,
  type FromKeeper,
  type KeptNode,
  type Overrides,
  type ToKeeper,
} from './keeper-channel.js';
import { isAnyKeeperIn, showPresence } from './presence.js';

/** The lab shares its container's CPU with the added nodes, so it gets ten seconds. */
const MAX_MISSED_BEATS = 20;

export interface KeeperTask {
  readonly socket: string;
  readonly version: string;
  readonly node: KeptNode;
  /** The arguments with which Node.js runs the node. */
  readonly args: readonly string[];
}

interface Child {
  readonly process: ChildProcess;
  hasSaidHello: boolean;
  isEndAsked: boolean;
  /** Whether the node starts again as soon as this process has ended. */
  isReplaced: boolean;
}

const task = JSON.parse(process.argv[2]!) as KeeperTask;
let child: Child | undefined;
let overrides: Overrides = {};
/** Undefined until the lab has taken control with its first `start`. */
let lab: KeeperChannel<ToKeeper, FromKeeper> | undefined;
let isStopping = false;

for (const signal of ['SIGTERM', 'SIGINT'] as const) {
  process.on(signal, () => {
    isStopping = true;
    if (child === undefined) process.exit(0);
    signalNode(signal);
    signalNode('SIGCONT');
  });
}
// Once all containers have stopped, the cluster has ended.
if (!(await isAnyKeeperIn(dirname(task.socket)))) deleteRecord(task.socket);
showPresence(dirname(task.socket), task.node.nodeId);
connectToLab();

function connectToLab(): void {
  const channel = new KeeperChannel<ToKeeper, FromKeeper>(connect(task.socket), MAX_MISSED_BEATS);
  channel.send({ kind: 'introduce', version: task.version, node: task.node });
  channel.on('message', (order) => {
    if (order.kind === 'signal') signalNode(order.signal);
    else if (order.kind === 'message') tellNode(order.message);
    else {
      lab = channel;
      start(order.overrides);
    }
  });
  channel.on('silent', () => channel.close());
  channel.on('close', () => {
    if (lab !== undefined) leaveLab();
    // This repeats until the lab is back, so keepers that have started at the same moment end on one chain too.
    start(readRecord(task.socket, task.node)?.overrides[task.node.nodeId] ?? {});
    setTimeout(connectToLab, HEARTBEAT_MS);
  });
}

function leaveLab(): void {
  lab = undefined;
  signalNode('SIGCONT');
  tellNode({ lab: 'gone' });
  // The added nodes have ended with the lab, and Prometheus would report them as down.
  rmSync(join(dirname(task.socket), TARGETS_FILE), { force: true });
}

function start(wanted: Overrides): void {
  if (isStopping) return;
  const isSame = isDeepStrictEqual(wanted, overrides);
  overrides = wanted;
  if (child === undefined) return spawnNode();
  if (isSame && !child.isEndAsked) {
    if (child.hasSaidHello) lab?.send({ kind: 'message', message: { lab: 'hello' } satisfies ToParent });
    return;
  }
  if (!child.isEndAsked) signalNode('SIGTERM');
  child.isReplaced = true;
}

function spawnNode(): void {
  const variables = Object.entries(overrides).map(([name, value]) => [name, value ?? undefined] as const);
  const env = { ...process.env, ...Object.fromEntries(variables) };
  const spawned = spawn(process.execPath, task.args, { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const own: Child = { process: spawned, hasSaidHello: false, isEndAsked: false, isReplaced: false };
  child = own;
  spawned.on('message', (message: ToParent) => {
    if (message.lab === 'hello') own.hasSaidHello = true;
    if (lab === undefined) tellNode({ lab: 'gone' });
    // For the lab, a replaced process is already its successor.
    else if (!own.isReplaced) lab.send({ kind: 'message', message });
  });
  spawned.once('exit', (code, signal) => ended(own, { code, signal }));
}

function ended({ isEndAsked, isReplaced }: Child, end: ChildEnd): void {
  child = undefined;
  if (isReplaced && !isStopping) return spawnNode();
  // After a crash the container ends too, so that Docker restarts it. On a chain of the lab, the lab decides, because
  // it may have to return to the previous chain.
  const isUpToLab = isEndAsked || Object.keys(overrides).length > 0;
  if (isStopping || lab === undefined || !isUpToLab) process.exit(end.code ?? 128 + constants.signals[end.signal!]);
  lab.send({ kind: 'ended', end });
}

function signalNode(signal: NodeJS.Signals): void {
  if (child === undefined) return;
  if (signal === 'SIGTERM' || signal === 'SIGKILL') Object.assign(child, { isEndAsked: true, isReplaced: false });
  child.process.kill(signal);
}

function tellNode(message: ToNode): void {
  // Ignore send errors, because the channel may close at any moment.
  if (child?.process.connected) child.process.send(message, () => undefined);
}
