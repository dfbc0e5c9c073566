import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { NodeProcess } from './node-process.js';
import { removableDirectory } from './removable-directory.js';

/** A group of node processes whose data is in one temporary directory. */
export interface NodeProcesses {
  readonly path: string;
  /**
   * Creates a node process. See NodeProcess.create() for `prefix` and `launcher`.
   * @param settings extra MINICHAIN_* variables, without the leading `MINICHAIN_`.
   */
  readonly create: (
    nodeId: string,
    settings?: Readonly<Record<string, string>>,
    prefix?: readonly string[],
    launcher?: string,
  ) => Promise<NodeProcess>;
}

type Settings = Readonly<Record<string, string>>;

/**
 * Provides node processes for each test in a describe block. After each test, running nodes are killed and their data
 * is removed.
 */
export function useNodeProcesses(common: Settings = {}): NodeProcesses {
  return keepProcesses(common, beforeEach, afterEach);
}

/**
 * Like useNodeProcesses, but shared by all tests in a describe block. Starting a node takes a second of CPU time, so
 * tests that leave a node intact should share one.
 */
export function useSharedProcesses(common: Settings = {}): NodeProcesses {
  return keepProcesses(common, beforeAll, afterAll);
}

function keepProcesses(
  common: Settings,
  before: (task: () => void) => void,
  after: (task: () => Promise<void>) => void,
): NodeProcesses {
  let directory: ReturnType<typeof removableDirectory>;
  let created: NodeProcess[];
  before(() => {
    directory = removableDirectory();
    created = [];
  });
  after(async () => {
    const running = created.filter((node) => node.pid !== undefined && node.exit === null);
    await Promise.all(running.map((node) => node.kill('SIGKILL')));
    directory.remove();
  });
  return {
    get path() {
      return directory.path;
    },
    async create(nodeId, settings = {}, prefix = [], launcher) {
      const all = { ...common, ...settings };
      const node = await NodeProcess.create(nodeId, `${directory.path}/${nodeId}`, all, prefix, launcher);
      created.push(node);
      return node;
    },
  };
}
