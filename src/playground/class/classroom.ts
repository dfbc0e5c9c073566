import { shellWord } from '../../common/text/shell-quote.js';
import { formatAddress, withoutBrackets } from '../../node/base/config/address.js';
import { pageUrlOf } from '../cluster/processes/dev-page.js';
import { planNode, type PlannedNode } from '../cluster/plan/plan-cluster.js';
import { commandName } from '../../cli/kit/npm-parent.js';
import type { Listener } from '../../cli/kit/open/reachability.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { chooseHost } from './choose-host.js';
import { ClassData } from './class-data.js';
import { classInvitation } from './class-invitation.js';
import { ask, isInteractive } from '../../cli/kit/output/prompt.js';

/** Settings shared by all classes. The difficulty is low and never changes, and the nodes listen only on loopback. */
const SETTINGS = {
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '4',
  MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL: '0',
  MINICHAIN_BLOCKCHAIN_TARGET_SPACING_SECONDS: '10',
  MINICHAIN_BLOCKCHAIN_MAX_BLOCK_BYTES: '1048576',
  MINICHAIN_BLOCKCHAIN_CHECKPOINTS: '',
  MINICHAIN_NODE_HTTP_HOST: '127.0.0.1',
  MINICHAIN_NODE_P2P_HOST: '127.0.0.1',
  MINICHAIN_RPC_HOST: '127.0.0.1',
};

export interface ClassroomOptions {
  readonly classHost?: string | undefined;
  readonly classPort: number;
  /** See ClassData.open. */
  readonly dataDir?: string | undefined;
  /** Whether to delete the chain at the end without asking. */
  readonly fresh?: boolean | undefined;
}

/**
 * A class that runs on a cluster. Manages the class's data and join link, and keeps or deletes its chain at the end.
 */
export class Classroom {
  #nodes: readonly PlannedNode[] = [];

  private constructor(
    private readonly data: ClassData,
    private readonly link: string,
    private readonly isFresh: boolean,
    private readonly terminal: Terminal,
  ) {}

  /** @throws CliError */
  static async prepare(options: ClassroomOptions, terminal: Terminal): Promise<Classroom> {
    const host = options.classHost ?? (await chooseHost(terminal));
    const data = ClassData.open(options.dataDir);
    const link = `http://${formatAddress({ host, port: options.classPort })}/?r=${data.code}`;
    return new Classroom(data, link, options.fresh === true, terminal);
  }

  get directory(): string {
    return this.data.directory;
  }

  get env(): Terminal['env'] {
    // Log only errors by default, because the nodes' logs would scroll the link out of view.
    return {
      MINICHAIN_NODE_LOG_LEVEL: 'error',
      ...this.terminal.env,
      ...SETTINGS,
      MINICHAIN_NETWORK_NAME: this.data.network,
    };
  }

  /**
   * Returns the planned nodes with the room server enabled on the first node.
   * @throws ConfigError
   */
  open([first, ...others]: readonly PlannedNode[]): readonly PlannedNode[] {
    const { hostname, port, searchParams } = new URL(this.link);
    const env = {
      ...first!.env,
      MINICHAIN_CLASS_HOST: withoutBrackets(hostname),
      MINICHAIN_CLASS_PORT: port,
      MINICHAIN_CLASS_CODE: searchParams.get('r')!,
    };
    this.#nodes = [planNode(first!.configPath, env), ...others];
    return this.#nodes;
  }

  get invitation(): string {
    return classInvitation(this.link, pageUrlOf(this.#nodes[0]!.config, this.terminal.env), this.terminal);
  }

  get room(): Listener {
    const { hostname, port } = new URL(this.link);
    const moveTo = (host: string): string => {
      const flags = `--class-host ${host} --class-port ${port}`;
      return this.isFresh
        ? `For a new link, press Ctrl-C, which deletes the chain, and run:\n  ${commandName(this.terminal.env)} cluster ${this.#kindFlags} --fresh ${flags}`
        : `For a new link, press Ctrl-C, keep the chain, and run:\n  ${this.#reopenCommand} ${flags}`;
    };
    return { host: withoutBrackets(hostname), moveTo };
  }

  get #reopenCommand(): string {
    return `${commandName(this.terminal.env)} cluster ${this.#kindFlags} --data-dir ${shellWord(this.directory)}`;
  }

  get #kindFlags(): string {
    return this.#nodes.some(({ config }) => config.coins.enabled) ? '--class --coins' : '--class';
  }

  /**
   * Keeps or deletes the chain after all nodes have exited.
   * @param wanted the choice made on the page, or undefined to ask in the terminal.
   * @returns what was done with the chain.
   */
  async end(wanted: 'keep' | 'delete' | undefined): Promise<'keep' | 'delete'> {
    const { stderr } = this.terminal;
    const { directory } = this.data;
    const chain = wanted ?? (await this.#askForChain());
    if (chain === 'delete') {
      const isGone = this.data.remove(this.#nodes.map(({ config }) => config.node.dataDir));
      stderr.write(
        isGone ? 'the chain of the class is deleted\n' : `deleted, except for other files in ${directory}\n`,
      );
      return chain;
    }
    stderr.write(`the chain of the class stays in ${directory}; open it again with \`${this.#reopenCommand}\`\n`);
    return chain;
  }

  /** Cleans up after the cluster failed to start or crashed. Asks no questions and deletes no blocks. */
  async abort(): Promise<void> {
    if (!this.isFresh && !this.data.removeUnused()) await this.end('keep');
  }

  async #askForChain(): Promise<'keep' | 'delete'> {
    if (this.isFresh) return 'delete';
    if (!isInteractive(this.terminal)) return 'keep';
    const question = 'Keep the chain of this class, or delete it? Type "delete", or Enter to keep it: ';
    return /^"?delete"?$/i.test(await ask(this.terminal, question)) ? 'delete' : 'keep';
  }
}
