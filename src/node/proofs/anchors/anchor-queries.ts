import type { ChainService } from '../../chain/chain.service.js';
import { HttpProblem } from '../../common/http-problem.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { bitcoinTimeOf, stepsToBlock } from '../../../consensus/proofs/bitcoin/ots-proof.js';
import type { KnownPath } from '../../../consensus/proofs/bitcoin/ots-file.js';
import type { AnchorView, Anchors } from './anchor-schemas.js';
import type { Anchor, AnchorStore } from './anchors.store.js';
import type { BlockHashTree } from './block-hash-tree.js';

const SHOWN = 100;
/** After deep reorganisations some may not hold for a block. */
const MOST_TRIED = 1_000;

interface AnchorSources {
  readonly chain: Pick<ChainService, 'node' | 'isActive' | 'getHeadersOf'>;
  readonly store: AnchorStore;
  readonly tree: BlockHashTree;
  /** Addresses, as they are configured. */
  readonly calendars: readonly string[];
}

/** What the anchors of this node say. */
export class AnchorQueries {
  readonly #sources: AnchorSources;

  constructor(sources: AnchorSources) {
    this.#sources = sources;
  }

  all(): Anchors {
    const { store, calendars } = this.#sources;
    return { calendars: [...calendars], anchors: store.newest(SHOWN).map((anchor) => this.view(anchor)) };
  }

  view({ height, hash, submittedMs, paths }: Anchor): AnchorView {
    const { chain } = this.#sources;
    const node = chain.node(hash);
    const { blocks, calendars } = bitcoinTimeOf(paths);
    const isActive = node !== undefined && chain.isActive(node);
    return { height, hash, isActive, submittedMs, bitcoin: { blocks: [...blocks], calendars: [...calendars] } };
  }

  /**
   * The ways from the Merkle root of a block of the active chain to Bitcoin, or to calendars that have promised it.
   * @throws HttpProblem 409 `block-unanchored`; the reason of `caller` once that is aborted.
   */
  async pathsFrom(node: BlockNode, caller: AbortSignal): Promise<KnownPath[]> {
    const { chain, store, tree, calendars } = this.#sources;
    for (const hash of store.from(node.height, MOST_TRIED)) {
      const tip = chain.node(hash);
      if (tip === undefined || this.#forkOf(tip).height < node.height) continue;
      const between = [
        ...stepsToBlock(chain.getHeadersOf([node])[0]!),
        ...(await tree.steps(node.height, tip, caller)),
      ];
      return store.get(hash)!.paths.map(({ steps, attestation }) => ({ steps: [...between, ...steps], attestation }));
    }
    const wayOut =
      calendars.length === 0
        ? 'this node makes none: set anchor.calendars'
        : '`minichain anchor` makes one now, the node by itself once an hour';
    throw new HttpProblem(409, 'block-unanchored', `no anchor reaches block ${node.height} yet; ${wayOut}`);
  }

  /** The last block of its branch that the active chain has too. */
  #forkOf(tip: BlockNode): BlockNode {
    let at = tip;
    while (!this.#sources.chain.isActive(at)) at = at.parent!;
    return at;
  }
}
