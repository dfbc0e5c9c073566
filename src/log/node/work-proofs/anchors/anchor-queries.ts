import { activeAncestor } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { bitcoinTimeOf, stepsToBlock } from '../../../../consensus/proofs/bitcoin/ots-proof.js';
import type { KnownPath } from '../../../../consensus/proofs/bitcoin/ots-file.js';
import type { AnchorView, Anchors } from './anchor-schemas.js';
import type { Anchor, AnchorStore } from './anchors.store.js';
import type { BlockHashTree } from './block-hash-tree.js';

const SHOWN = 100;
/**
 * Maximum number of anchors to examine when looking for one that covers a block. More than one may be needed, because
 * an anchor made before a deep reorganisation may cover the undone branch instead of the block.
 */
const MAX_TRIED = 1_000;

interface AnchorQueriesDeps {
  readonly chain: Pick<ChainService, 'node' | 'isActive' | 'blocks'>;
  readonly store: AnchorStore;
  readonly tree: BlockHashTree;
  /** The configured calendar URLs. */
  readonly calendars: readonly string[];
}

/** Answers queries about this node's anchors. */
export class AnchorQueries {
  readonly #deps: AnchorQueriesDeps;

  constructor(deps: AnchorQueriesDeps) {
    this.#deps = deps;
  }

  all(): Anchors {
    const { store, calendars } = this.#deps;
    return { calendars: [...calendars], anchors: store.newest(SHOWN).map((anchor) => this.view(anchor)) };
  }

  view({ height, hash, submittedMs, paths }: Anchor): AnchorView {
    const { chain } = this.#deps;
    const node = chain.node(hash);
    const { blocks, calendars } = bitcoinTimeOf(paths);
    const isActive = node !== undefined && chain.isActive(node);
    return { height, hash, isActive, submittedMs, bitcoin: { blocks: [...blocks], calendars: [...calendars] } };
  }

  /**
   * Returns the OpenTimestamps paths that start at the Merkle root of `node`, a block of the active chain. Each path
   * ends in a Bitcoin attestation, or in a calendar's attestation that is still pending.
   * @throws HttpProblem 409 `block-unanchored`, or the abort reason if the AbortSignal `caller` is aborted.
   */
  async pathsFrom(node: BlockNode, caller: AbortSignal): Promise<KnownPath[]> {
    const { chain, store, tree, calendars } = this.#deps;
    for (const hash of store.from(node.height, MAX_TRIED)) {
      const tip = chain.node(hash);
      if (tip === undefined || activeAncestor(chain, tip).height < node.height) continue;
      const between = [
        ...stepsToBlock(chain.blocks.headersOf([node])[0]!),
        ...(await tree.steps(node.height, tip, caller)),
      ];
      return store.get(hash)!.paths.map(({ steps, attestation }) => ({ steps: [...between, ...steps], attestation }));
    }
    const advice =
      calendars.length === 0
        ? 'this node creates no anchors: set anchor.calendars'
        : '`minichain anchor` creates one now, and the node creates one every hour';
    throw new HttpProblem(409, 'block-unanchored', `no anchor covers block ${node.height} yet; ${advice}`);
  }
}
