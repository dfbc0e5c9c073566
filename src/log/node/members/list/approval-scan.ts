import type { BlockNode } from '../../../../consensus/block-tree.js';
import { decodeBlock } from '../../../../consensus/block.js';
import {
  acceptedBy,
  approvalText,
  readApproval,
  approvalsAfter,
  type Approval,
} from '../../../consensus/membership/approvals.js';
import { PROPOSAL_PREFIX, inForce, type ListVersions, type Proposal } from '../../../consensus/membership/version.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { activeAncestor } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { StoredText } from '../../../../node/base/storage/stored-text.js';

/** Limits on the blocks and bytes that are read in one event-loop iteration. */
const STEP_BLOCKS = 128;
const STEP_BYTES = 2 * 1024 * 1024;
/** The scan's position is saved after every this many final blocks, which bounds what a restart has to read again. */
const SAVE_EVERY_BLOCKS = 500;

/** The set of approvals that is in effect from this block on. */
interface Mark {
  readonly block: BlockNode;
  readonly counted: readonly Approval[];
}

interface SavedPosition {
  readonly list: string;
  readonly block: string;
  readonly approvals: readonly { readonly key: string; readonly data: string }[];
}

/**
 * The handover block, with its proposal. This is the first block of the active chain at which a proposal for the next
 * version has enough approvals.
 */
export interface Handover {
  readonly block: BlockNode;
  readonly proposal: Proposal;
}

/**
 * Reads the approvals in the active chain, starting at the block where the list version in force took effect. Stops at
 * the tip, or earlier at the handover block, where a proposal has enough approvals.
 */
export class ApprovalScan {
  /** The marks in chain order. The list is empty while the version's first block is not in the active chain. */
  #marks: Mark[] = [];
  #position: BlockNode | undefined;
  #handover: Handover | undefined;
  #savedHeight = 0;

  /**
   * @param list identifies the list in force. The version id is not enough, because the members of version 0 can change
   * while its id stays the same.
   */
  constructor(
    private readonly chain: ChainService,
    private readonly versions: ListVersions,
    private readonly list: string,
    private readonly saved: StoredText,
  ) {}

  /** The last block that was read. Members must not vote for later blocks, which may be past the handover block. */
  get position(): BlockNode | undefined {
    return this.#position;
  }

  get handover(): Handover | undefined {
    return this.#handover;
  }

  get counted(): readonly Approval[] {
    return this.#marks.at(-1)?.counted ?? [];
  }

  /** Whether there are blocks left to read. */
  get isBehind(): boolean {
    return (
      this.#position !== undefined && this.#handover === undefined && this.#position.height < this.chain.tip.height
    );
  }

  /**
   * Follows the active chain by one bounded step.
   * @throws BlockDamagedError
   */
  step(): void {
    this.#leaveInactiveBlocks();
    if (this.#position === undefined) this.#begin();
    for (let blocks = 0, bytes = 0; blocks < STEP_BLOCKS && bytes < STEP_BYTES; blocks++) {
      const next = this.#position && this.chain.nodeAt(this.#position.height + 1);
      if (next === undefined || this.#handover !== undefined) return;
      bytes += this.#read(next);
    }
  }

  /** Periodically saves the position, and discards marks that no reorganisation can need again. */
  noteFinal(final: BlockNode): void {
    const isRead = this.#position !== undefined && this.#position.height >= final.height;
    if (!isRead || final.height < this.#savedHeight + SAVE_EVERY_BLOCKS || this.#handover !== undefined) return;
    const counted = this.#marks.findLast(({ block }) => block.height <= final.height)?.counted;
    if (counted === undefined) return;
    this.#savedHeight = final.height;
    this.#marks = [{ block: final, counted }, ...this.#marks.filter(({ block }) => block.height > final.height)];
    const approvals = counted.map(({ key, proposal, serial }) => ({ key, data: approvalText(proposal, serial) }));
    this.saved.save(JSON.stringify({ list: this.list, block: final.hash, approvals } satisfies SavedPosition), 'soon');
  }

  #leaveInactiveBlocks(): void {
    if (this.#position === undefined || this.chain.isActive(this.#position)) return;
    this.#handover = undefined;
    this.#marks = this.#marks.filter(({ block }) => this.chain.isActive(block));
    this.#position = this.#marks.length === 0 ? undefined : activeAncestor(this.chain, this.#position);
  }

  #begin(): void {
    const start = this.chain.node(inForce(this.versions).block);
    if (start === undefined || !this.chain.isActive(start)) return;
    const first = this.#savedMark() ?? { block: start, counted: [] };
    this.#marks = [first];
    this.#position = first.block;
    this.#savedHeight = first.block.height;
  }

  #savedMark(): Mark | undefined {
    const saved = JSON.parse(this.saved.load() ?? 'null') as SavedPosition | null;
    const block = saved?.list === this.list ? this.chain.node(saved.block) : undefined;
    if (saved === null || block === undefined || !this.chain.isActive(block)) return undefined;
    return { block, counted: saved.approvals.flatMap(({ key, data }) => readApproval(key, data) ?? []) };
  }

  /** Applies the approvals in a block, and returns the block's size in bytes. */
  #read(block: BlockNode): number {
    const bytes = this.chain.blocks.cachedBytesOf(block.hash) ?? Buffer.alloc(0);
    const added = bytes.includes(PROPOSAL_PREFIX) ? approvalsIn(bytes) : [];
    this.#position = block;
    if (added.length === 0) return bytes.length;
    const counted = approvalsAfter(this.versions, this.counted, added);
    const isUnchanged = counted.length === this.counted.length && counted.every((one) => this.counted.includes(one));
    if (isUnchanged) return bytes.length;
    this.#marks.push({ block, counted });
    const proposal = acceptedBy(this.versions, counted);
    this.#handover = proposal && { block, proposal };
    return bytes.length;
  }
}

/** Returns the approvals in an encoded block. Their signatures were verified when the block was stored. */
function approvalsIn(block: Buffer): Approval[] {
  return decodeBlock(block).transactions.flatMap((entry) => {
    if (entry.kind !== 'signed' || !entry.data.startsWith(PROPOSAL_PREFIX)) return [];
    return readApproval(entry.publicKey.toString('hex'), entry.data) ?? [];
  });
}
