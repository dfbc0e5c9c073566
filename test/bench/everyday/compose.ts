import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { copyComposeFiles } from '../../support/compose-files.js';
import { freePortVariables } from '../../support/compose-ports.js';
import { buildImage, engineProblem, newRunName } from '../../support/docker-engine.js';
import { shellCommand } from '../../support/launcher.js';
import type { Row } from '../report.js';
import { compare, count } from './compare.js';
import { LENGTHS, generateChain, waitForIndex } from './inputs.js';
import type { Workspace } from './workspace.js';

const GIVEN_IMAGE = process.env['BENCH_IMAGE'];
const IMAGE = GIVEN_IMAGE ?? 'minichain:bench';

interface ComposeLab {
  readonly url: string;
  /** Runs a command with the ./minichain of a clone that is not built. */
  inClone(args: readonly string[]): Promise<unknown>;
  down(): Promise<unknown>;
}

/** Reports only wall times, because the containers are not descendants of this process. */
export async function compose(workspace: Workspace): Promise<Row[]> {
  const problem = await engineProblem();
  if (problem !== undefined) {
    console.error(`compose is left out: ${problem}`);
    return [];
  }
  if (GIVEN_IMAGE === undefined) buildImage(IMAGE);
  const rows: Row[] = [];
  for (const length of LENGTHS) {
    const chain = generateChain(workspace.newFolder(), workspace.seed, length);
    const [lab, cluster] = [await startLab(workspace, chain), await workspace.startCluster(chain)];
    const onHost = (args: readonly string[]): Promise<unknown> => workspace.minichain([...args, '--url', lab.url]);
    const measure = async (name: string, args: readonly string[], run: typeof onHost): Promise<Row> => {
      const [wall] = await compare({
        label: `Compose: ${name}, ${count(length)} blocks`,
        subject: () => run(args),
        baselineName: 'minichain cluster',
        baseline: () => workspace.minichain([...args, '--url', cluster.url(1)]),
      });
      return wall;
    };
    const [status] = await compare({
      label: `Compose: status in a clone that is not built, ${count(length)} blocks`,
      subject: () => lab.inClone(['status']),
      baselineName: 'a built clone',
      baseline: () => workspace.run('sh', ['-ec', shellCommand(resolve('minichain'), 'status', '--url', lab.url)]),
    });
    rows.push(status);
    rows.push(await measure('lab add', ['lab', 'add'], onHost));
    // A new chain is empty, so the length of the old one would matter only in the first round.
    if (length === LENGTHS[0]) {
      rows.push({ ...(await measure('lab new-chain', ['lab', 'new-chain'], onHost)), label: 'Compose: lab new-chain' });
    }
    await Promise.all([lab.down(), cluster.stop()]);
  }
  return rows;
}

/** Starts the three nodes and the lab of docker-compose.yml on free ports, with a copy of `chain` on each node. */
async function startLab(workspace: Workspace, chain: string): Promise<ComposeLab> {
  const cwd = workspace.newFolder();
  copyComposeFiles(cwd);
  const ports = await freePortVariables();
  const variables = {
    ...ports,
    COMPOSE_PROJECT_NAME: newRunName(),
    MINICHAIN_IMAGE: IMAGE,
    MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0',
  };
  const shell = (command: string): Promise<string> => workspace.run('sh', ['-ec', command], { cwd, variables });
  // A workspace that is closing runs no more programs.
  const down = (): Promise<unknown> =>
    promisify(execFile)('docker', ['compose', 'down', '--volumes', '--remove-orphans', '--timeout', '0'], {
      cwd,
      env: { ...process.env, ...variables },
    });
  workspace.onClose(down);
  for (const node of ['node1', 'node2', 'node3']) {
    const unpack = `docker compose run --rm --no-deps -T --entrypoint tar ${node} -x`;
    await shell(`cd ${shellCommand(chain)} && tar -c -- * | (cd ${shellCommand(cwd)} && ${unpack})`);
  }
  await shell('docker compose up -d --wait node1 node2 node3 lab');
  const urlOf = (n: number): string => `http://127.0.0.1:${ports[`NODE${n}_PORT`]}`;
  await waitForIndex([1, 2, 3].map(urlOf));
  // The first command copies the program out of the image.
  await shell('./minichain --version');
  return { url: urlOf(1), inClone: (args) => shell(shellCommand('./minichain', ...args)), down };
}
