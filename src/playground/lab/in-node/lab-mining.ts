import type { BlockchainSection, MineEmptyBlocks } from '../../../node/base/config/node-config.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { MinerService } from '../../../node/core/miner/miner.service.js';
import { miningText } from '../mining-text.js';
import type { LabView, MiningMode, MiningRequest } from './lab-schemas.js';
import { LabSetting } from './lab-setting.js';

/** Shares decide the mode and the hash rate, so only a request for one of those replaces them. */
export function endsShares({ mode, hashRate }: MiningRequest): boolean {
  return mode !== undefined || hashRate !== undefined;
}

/** The lab's overrides of when, how fast and what this node mines. They last until a reset or until the process exits. */
export class LabMining {
  readonly #mode = new LabSetting<MiningMode>();
  readonly #hashRate = new LabSetting<{ readonly perSecond: number | undefined; readonly isOfShare: boolean }>();
  /** This node's percentage of the network's hash rate, or undefined if no share is assigned. */
  readonly #share = new LabSetting<number>();
  /** 0 lifts the limit. */
  readonly #maxPayments = new LabSetting<number>();
  #areGuestsMining = false;
  #beforeShares: LabView['beforeShares'];

  constructor(
    private readonly miner: MinerService,
    private readonly chain: ChainService,
    private readonly configured: BlockchainSection,
  ) {}

  get view(): LabView['mining'] {
    const { autoMine, mineEmptyBlocks } = this.miner.settings;
    const mode = !autoMine ? 'off' : mineEmptyBlocks === 'always' ? 'always' : 'entries';
    const view = {
      mode,
      hashRate: Math.ceil(this.miner.status.maxHashRate),
      share: this.#share.value ?? null,
    } as const;
    const maxPayments = this.#maxPayments.value;
    return maxPayments ? { ...view, maxPayments } : view;
  }

  /** The node keeps this, so that any page can score a race and undo it, even one that was opened later. */
  get beforeShares(): LabView['beforeShares'] {
    return this.#beforeShares;
  }

  /** Whether the node would mine differently from its configuration even after all leases have ended. */
  get hasUnleased(): boolean {
    const { autoMine, mineEmptyBlocks, maxHashRate } = this.configured;
    const mode = !autoMine ? 'off' : mineEmptyBlocks === 'always' ? 'always' : 'entries';
    return (
      (this.#mode.permanent ?? mode) !== mode ||
      (this.#hashRate.permanent?.perSecond ?? maxHashRate) !== maxHashRate ||
      (this.#maxPayments.permanent ?? 0) > 0
    );
  }

  get text(): string {
    return miningText(this.view);
  }

  set(request: MiningRequest): void {
    const { mode, hashRate, maxPayments, lease } = request;
    if (endsShares(request)) this.#share.set(undefined, lease);
    if (mode !== undefined) this.#mode.set(mode, lease);
    if (hashRate !== undefined) this.#hashRate.set({ perSecond: hashRate, isOfShare: false }, lease);
    if (maxPayments !== undefined) this.#maxPayments.set(maxPayments, lease);
    this.#apply();
  }

  /** Mines continuously at `percent` of `hashRate`, or not at all if `percent` is 0. */
  setShare(percent: number, hashRate: number, lease?: string): void {
    const before = this.view;
    const isPausedInRace = before.mode === 'off' && this.#hashRate.value?.isOfShare === true;
    if (before.mode !== 'always' && !isPausedInRace)
      this.#beforeShares = { mode: before.mode, hashRate: before.hashRate, height: this.chain.tip.height };
    this.#share.set(percent, lease);
    this.#hashRate.set({ perSecond: percent === 0 ? undefined : (hashRate * percent) / 100, isOfShare: true }, lease);
    this.#mode.set(percent === 0 ? 'off' : 'always', lease);
    this.#apply();
  }

  /** Suspends automatic mining while guests mine, unless the lab has set a mining mode. */
  leaveToGuests(areMining: boolean): void {
    this.#areGuestsMining = areMining;
    this.#apply();
  }

  /** Clears the settings made with this lease, or all settings if no lease is given. */
  reset(lease?: string): void {
    for (const setting of [this.#mode, this.#hashRate, this.#share, this.#maxPayments]) setting.end(lease);
    if (lease === undefined) this.#beforeShares = undefined;
    this.#apply();
  }

  #apply(): void {
    const mode = this.#mode.value;
    const { autoMine, mineEmptyBlocks } = this.configured;
    const usual: MineEmptyBlocks = mode === undefined || mineEmptyBlocks !== 'always' ? mineEmptyBlocks : 'on_tie';
    this.miner.limitPayments(this.#maxPayments.value || Infinity);
    // When switching to continuous mining, apply the hash rate limit first, or the node would find a few blocks at full
    // speed.
    if (mode === 'always') this.#limit();
    this.miner.setSettings({
      autoMine: mode === undefined ? autoMine && !this.#areGuestsMining : mode !== 'off',
      mineEmptyBlocks: mode === 'always' ? mode : usual,
    });
    this.#limit();
  }

  #limit(): void {
    const limit = this.#hashRate.value?.perSecond ?? this.configured.maxHashRate;
    if (this.miner.status.maxHashRate !== limit) this.miner.limitHashRate(limit);
  }
}
