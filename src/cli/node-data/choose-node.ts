// A clone's config/node1.toml stands for two nodes: that of `npm start`, whose data is in a folder, and Compose's, whose
// data is in a volume. A command for a node's data takes the one that runs, or else the one that has data.
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { shellWord } from '../../common/text/shell-quote.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { isAnyNodeIn } from './choose-chain.js';
import type { DatabaseOptions } from '../kit/database-command.js';
import { CliError, EXIT } from '../kit/exit.js';
import { isNamedFile } from '../kit/files/files.js';
import { printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';
import { isInCliService } from '../kit/compose/cli-service.js';
import { ComposeNode } from './compose-node.js';
import { Docker, DockerError, LABEL } from '../kit/compose/docker.js';
import { leaveSudo } from './sudo.js';

/** In the order in which they win. */
const STATES = ['running', 'has-data', 'empty'] as const;
type State = (typeof STATES)[number];
const TIES: Readonly<Record<State, string>> = {
  running: 'both are running',
  'has-data': 'both have data',
  empty: 'neither has data yet',
};

interface CloneFile {
  readonly path: string;
  readonly root: string;
  readonly service: string;
}

/**
 * Returns Compose's node if the user means it, and undefined if the data is in a folder of this computer.
 * @throws CliError if both could be meant.
 */
export async function chooseComposeNode(choice: DatabaseOptions, terminal: Terminal): Promise<ComposeNode | undefined> {
  const node = await choose(choice, terminal);
  if (node === undefined) leaveSudo(terminal.env);
  else terminal.stderr.write(`Using ${node.name}.\n`);
  return node;
}

async function choose(
  { config, dataDir, compose }: DatabaseOptions,
  terminal: Terminal,
): Promise<ComposeNode | undefined> {
  if (!compose && (dataDir ?? terminal.env['MINICHAIN_NODE_DATA_DIR']) !== undefined) return undefined;
  const file = cloneFileAt(config);
  if (file === undefined) {
    if (!compose) return undefined;
    throw new CliError("--compose needs one of the clone's files, as in --config config/node1.toml", EXIT.usage);
  }
  const configured = loadConfig({ path: file.path, env: {}, needsTls: false }).node.dataDir;
  // `npm start` runs in the clone, and `minichain cluster` in the current folder.
  const folder = [resolve(configured), resolve(file.root, configured)].find(existsSync) ?? resolve(configured);
  const forFolder = `--data-dir ${shellWord(printable(folder))}`;
  if (isInCliService(terminal.env)) {
    const advice = `follow "Back up and repair" in docs/docker.md, or add --data-dir ${shellWord(configured)}`;
    throw new CliError(`this container cannot reach the nodes' volumes: ${advice}`, EXIT.usage);
  }

  const found = await findNode(file, terminal).catch(async (error: unknown) => {
    if (compose || !(error instanceof DockerError)) throw error;
    if ((await stateOfFolder(folder)) === 'running') return undefined;
    const advice = `For Compose's node, make Docker respond. For that of \`npm start\`, add ${forFolder}`;
    throw new CliError(`cannot tell whether Compose has this node: ${error.message}\n${advice}`, EXIT.failed);
  });
  if (found === undefined) {
    if (!compose) return undefined;
    throw new CliError('Compose has no such node: install Docker, and run `docker compose build`', EXIT.failed);
  }
  if (compose) return found.node;
  const state = await stateOfFolder(folder);
  if (state !== found.state) return STATES.indexOf(found.state) < STATES.indexOf(state) ? found.node : undefined;
  throw new CliError(
    `${printable(file.path)} can mean two nodes, and ${TIES[state]}.\n` +
      `For ${found.node.name}, add --compose\nFor that of \`npm start\`, add ${forFolder}`,
    EXIT.usage,
  );
}

function cloneFileAt(path: string | undefined): CloneFile | undefined {
  if (path === undefined || !isNamedFile(path)) return undefined;
  const file = realpathSync(path);
  const root = dirname(dirname(file));
  const service = basename(file, '.toml');
  const isShipped = /^node[123]$/.test(service) && file === join(root, 'config', `${service}.toml`);
  const isClone = ['minichain', 'docker-compose.yml'].every((name) => isNamedFile(join(root, name)));
  return isShipped && isClone ? { path, root, service } : undefined;
}

/**
 * Returns undefined if Compose has not been used on this computer.
 * @throws DockerError, for example if the engine is off.
 */
async function findNode(file: CloneFile, terminal: Terminal): Promise<{ node: ComposeNode; state: State } | undefined> {
  const docker = new Docker(file.root, terminal);
  const project = await docker.findProject();
  if (project === undefined) return undefined;
  const container = await docker.findContainer(project, file.service);
  const node = new ComposeNode(docker, file.service, container);
  if (container !== undefined) return { node, state: container.State.Running ? 'running' : 'has-data' };
  // An overlay may give the node another volume, so any volume of the project counts.
  if (await docker.ask('volume', 'ls', '--quiet', `--filter=label=${LABEL}.project=${project.name}`)) {
    return { node, state: 'has-data' };
  }
  return (await docker.ask('image', 'ls', '--quiet', project.image)) ? { node, state: 'empty' } : undefined;
}

async function stateOfFolder(folder: string): Promise<State> {
  // The cluster may be on another of its chains, which are beside the folder.
  const isRunning = (await isAnyNodeIn(folder)) || (await isAnyNodeIn(dirname(folder), '{coins,{,coins/}chains/*}/*'));
  if (isRunning) return 'running';
  return existsSync(folder) ? 'has-data' : 'empty';
}
