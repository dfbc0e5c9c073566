import { linkHeader, type BlockNode } from '../../src/consensus/block-tree.js';
import type { Block } from '../../src/consensus/block.js';
import { BlockDownload, type DownloadResult } from '../../src/node/core/peers/sync/block-download.js';
import type { Body } from '../../src/node/core/peers/protocol/messages.js';
import { Penalties } from '../../src/node/core/peers/defence/penalties.js';
import { MiningPause } from '../../src/node/core/peers/sync/mining-pause.js';
import { RequestTuner } from '../../src/node/core/peers/sync/request-tuner.js';
import type { HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { decodeHashes } from '../../src/node/core/peers/protocol/wire.js';
import { mineChain, openChain } from './chain-builders.js';
import { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { linkTo, type PeerLink, type ScriptedPeer } from './scripted-peer.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { wireSync } from './sync-wiring.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';

export function answerOf(blocks: readonly Block[]): Body {
  return { $case: 'blocks', value: { blocks: blocks.map(({ bytes }) => ({ raw: bytes })) } };
}

/** A test fixture in which a local chain downloads blocks from scripted peers. */
export class DownloadStage {
  readonly clock = new VirtualClock();
  readonly net = new MemoryNetwork(this.clock, new SeededRandom(1));
  readonly ours = openChain({ clock: this.clock });
  readonly tuner = new RequestTuner();
  readonly links: PeerLink[] = [];
  /** The peers that the download reported as misbehaving, as "<name> <code>" strings. */
  readonly blamed: string[] = [];
  readonly #pauses = new Map<BlockDownload, MiningPause>();

  /** Mines blocks on our genesis block, and returns them with the BlockNodes that header sync would produce. */
  readonly mine = (
    count: number,
    entriesAt?: (index: number) => string[],
  ): { blocks: Block[]; branch: BlockNode[] } => {
    const { blocks } = mineChain(this.ours.chain.genesis, count, entriesAt);
    const branch: BlockNode[] = [];
    for (const { hash, header } of blocks)
      branch.push(linkHeader(hash, header, branch.at(-1) ?? this.ours.chain.genesis));
    return { blocks, branch };
  };
  /** Returns handlers that serve the requested blocks from this list, at most `limit` per response. */
  readonly having = (blocks: readonly Block[], limit = 512): HandlerTable => {
    const byHash = new Map<string, Block>(blocks.map((block) => [block.hash, block]));
    return {
      getBlocks: ({ hashes }) =>
        answerOf(
          decodeHashes(hashes, 512)
            .flatMap((hash) => byHash.get(hash) ?? [])
            .slice(0, limit),
        ),
    };
  };
  readonly add = (name: string, handlers: HandlerTable): ScriptedPeer => {
    const link = linkTo(this.net, name, handlers, this.ours.chain.genesis);
    this.links.push(link);
    return link.remote;
  };
  readonly create = (
    branch: readonly BlockNode[],
    chain = this.ours.chain,
    peers = () => this.links.map(({ peer }) => peer),
  ): BlockDownload => {
    const { clock, tuner } = this;
    const wiring = wireSync({
      chain,
      clock,
      peers,
      blame: (peer, { code }) => void this.blamed.push(`${peer.nodeId} ${code}`),
    });
    const [pause, penalties] = [wiring.get(MiningPause), wiring.get(Penalties)];
    const download = new BlockDownload({
      branch,
      chain,
      clock,
      tuner,
      pause,
      penalties,
      sources: peers,
      progress: () => {},
    });
    this.#pauses.set(download, pause);
    return download;
  };
  readonly finish = async (download: BlockDownload): Promise<DownloadResult | Error> => {
    let result: DownloadResult | Error | undefined;
    download.run().then(
      (value) => (result = value),
      (error: Error) => (result = error),
    );
    await this.clock.until('the download is over', () => result !== undefined, 600_000);
    // In a node, SyncScheduler does this at the end of each run.
    this.#pauses.get(download)?.end();
    return result!;
  };
}
