import { dirname, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { printable, wrapped } from '../../../cli/kit/output/format.js';
import { contentsOf, describeContents } from '../../../common/chain-words/contents.js';
import { taskQueue } from '../../../common/task-queue.js';
import { plural } from '../../../common/text/words.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import { parseConfig } from '../../../node/base/config/load-config.js';
import type { OwnFolder } from './data-folders.js';
import { ruleVariables } from '../plan/differing-rules.js';
import { isKeptChain } from '../../lab/chain-folder.js';
import type { PlannedNode } from '../plan/plan-cluster.js';

const PREFIX = 'added-';
const WIDTH = 80;

/** Loaded lazily, because every command loads this module, and most do not need SQLite. */
const loadFolders = (): Promise<typeof import('./data-folders.js')> => import('./data-folders.js');

/**
 * All that a later cluster needs for the handover, whatever its own settings are. The paths start at the folder's
 * parent, so that the copy of a project never writes to the original.
 */
const recordSchema = z.object({
  nodeId: z.string(),
  rules: z.record(z.string(), z.string()),
  lasting: z.array(z.object({ nodeId: z.string(), dataDir: z.string() })),
  /** Absent on the first chain. */
  labChain: z.string().optional(),
});
type FolderRecord = z.infer<typeof recordSchema>;

export interface NewFolder {
  readonly parent: string;
  readonly node: PlannedNode;
  /** The configured nodes, as they run on the current chain. */
  readonly lasting: readonly PlannedNode[];
  /** The directory of the current chain, if the lab has made it. */
  readonly labChain: string | undefined;
}

/** The data folders of added nodes. A folder is deleted only when a lasting node has its entries and payments. */
export class AddedData {
  readonly #folders: OwnFolder[] = [];
  /** Folders whose handover has failed. They stay locked while this cluster runs, and the next start tries again. */
  readonly #kept: OwnFolder[] = [];
  /** The cluster can be stopped during the handover of a chain change, and must then wait for it. */
  readonly #handovers = taskQueue();

  constructor(private readonly print: (text: string) => void) {}

  /** Whether `retire` will open the databases of lasting nodes. */
  get needsHandover(): boolean {
    return this.#folders.some(({ path, record }) => isChainKept(path, recordSchema.parse(record)));
  }

  /**
   * Creates a node's folder, and returns its path.
   * @throws CliError
   */
  async create(wanted: NewFolder): Promise<string> {
    const { createFolder } = await loadFolders();
    const folder = createFolder(join(wanted.parent, PREFIX + wanted.node.config.node.httpPort), recordOf(wanted));
    this.#folders.push(folder);
    return folder.path;
  }

  /** Takes over the folders that earlier clusters have left in `parent`. */
  async adopt(parent: string): Promise<void> {
    const { adoptFolders } = await loadFolders();
    this.#folders.push(...adoptFolders(parent, PREFIX).filter(({ record }) => recordSchema.safeParse(record).success));
  }

  /**
   * Hands over and deletes all folders. All nodes of their chains must have ended. Never rejects.
   * @returns the paths of the folders that had to be kept.
   */
  retire(): Promise<string[]> {
    return this.#handovers.run(() => this.#retire());
  }

  /** Deletes the folders in `parent` without a handover, because their chains are about to be deleted too. */
  async discard(parent: string): Promise<void> {
    await this.#handovers.drained();
    const folders = [...this.#folders.splice(0), ...this.#kept];
    for (const folder of folders) if (dirname(folder.path) === parent) await this.#delete(folder);
  }

  async #retire(): Promise<string[]> {
    const kept: OwnFolder[] = [];
    for (const folder of this.#folders.splice(0)) {
      const record = recordSchema.parse(folder.record);
      try {
        await this.#handOver(folder.path, record);
        await this.#delete(folder);
      } catch (error) {
        kept.push(folder);
        this.#say(
          `kept ${folder.path}, because the entries and payments of ${record.nodeId} could not all be handed over: ` +
            `${(error as Error).message}. The next start tries again. If you do not need them, delete that folder.`,
        );
      }
    }
    this.#kept.push(...kept);
    return kept.map(({ path }) => path);
  }

  async #handOver(path: string, record: FolderRecord): Promise<void> {
    if (!isChainKept(path, record)) return;
    const { nodeId, rules, lasting } = record;
    const parent = dirname(path);
    const heirs = lasting.map((node) => ({ ...node, dataDir: resolve(parent, node.dataDir) }));
    const params = paramsOf(parseConfig({ env: { ...rules, MINICHAIN_NODE_NODE_ID: nodeId } }));
    // Loaded lazily, because it needs much of a node's code.
    const { handOver } = await import('../../../node/maintenance/hand-over.js');
    const result = await handOver({ nodeId, dataDir: path }, heirs, params);
    if (result === undefined) return;
    const { heirId, handed, stranded, lost } = result;
    if (handed.length > 0) this.#say(`handed ${describeContents(contentsOf(handed))} of ${nodeId} over to ${heirId}`);
    if (lost > 0) this.#say(`dropped ${plural(lost, 'payment')} of ${nodeId} that lost to another payment or branch`);
    if (stranded === 0) return;
    throw new Error(`${heirId} is on a branch that lacks the coins for ${plural(stranded, 'payment')}`);
  }

  async #delete(folder: OwnFolder): Promise<void> {
    const { deleteNodeFolder } = await loadFolders();
    try {
      if (!deleteNodeFolder(folder)) this.#say(`kept the files in ${folder.path} that the cluster did not create`);
    } catch (error) {
      this.#say(`the data of an added node cannot be deleted: ${(error as Error).message}`);
    }
  }

  #say(text: string): void {
    this.print(wrapped(printable(text), WIDTH).trimEnd());
  }
}

/** Returns false if the folder belongs to a lesson's chain, or to one that has been deleted. */
function isChainKept(path: string, { labChain }: FolderRecord): boolean {
  return labChain === undefined || isKeptChain(resolve(dirname(path), labChain));
}

function recordOf({ parent, node, lasting, labChain }: NewFolder): FolderRecord {
  return {
    nodeId: node.config.node.nodeId,
    rules: ruleVariables(node.config),
    lasting: lasting.map(({ config }) => ({
      nodeId: config.node.nodeId,
      dataDir: relative(parent, config.node.dataDir),
    })),
    labChain: labChain && relative(parent, labChain),
  };
}
