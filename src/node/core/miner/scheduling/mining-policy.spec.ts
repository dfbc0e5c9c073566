import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { MineEmptyBlocks } from '../../../base/config/node-config.js';
import type { TipChange } from '../../chain/chain.events.js';
import { MiningPolicy, type MiningReason } from './mining-policy.js';

/** Only a permission reads the change, and these tests set none that does. */
const A_NEW_TIP = {} as TipChange;

describe('MiningPolicy', () => {
  let clock: VirtualClock;
  let requests: { isEmpty: boolean };
  let mempool: { size: number; acknowledgedCount: number; isReconciling: boolean };
  let isTied: boolean;
  let unsettled: { exist: boolean };
  /** The value of `policy.reason` each time one of the policy's delays ended. */
  let due: (MiningReason | undefined)[];
  beforeEach(() => {
    clock = new VirtualClock();
    requests = { isEmpty: true };
    mempool = { size: 0, acknowledgedCount: 0, isReconciling: false };
    isTied = false;
    unsettled = { exist: false };
    due = [];
  });

  /**
   * Creates a policy whose random source always returns 0.5. Its delays are then 600 ms for other nodes' entries, 4 s
   * for a tie, and 15 s for settling.
   */
  function policyWith(autoMine = true, mineEmptyBlocks: MineEmptyBlocks = 'on_tie'): MiningPolicy {
    const policy: MiningPolicy = new MiningPolicy({
      settings: { autoMine, mineEmptyBlocks },
      clock,
      random: { next: () => 0.5, bytes: (length) => new Uint8Array(length) },
      requests,
      mempool: {
        get allowedByOwnRule() {
          return { hasAny: mempool.size > 0, hasAcknowledged: mempool.acknowledgedCount > 0 };
        },
        get isReconciling() {
          return mempool.isReconciling;
        },
      },
      chain: { competingTips: () => (isTied ? ['a tip'] : []) },
      unsettled,
      targetSpacingMs: 10_000,
      onDue: () => due.push(policy.reason),
    });
    return policy;
  }

  async function afterMs(policy: MiningPolicy, ms: number): Promise<MiningReason | undefined> {
    policy.update();
    await clock.advance(ms);
    return policy.reason;
  }

  it('has no reason without requests, entries or a tie', async () => {
    expect(await afterMs(policyWith(), 60_000)).toBeUndefined();
    expect(due).toEqual([]);
  });

  it('has a reason immediately for a request and for local entries', () => {
    const policy = policyWith();
    mempool.size = 2;
    mempool.acknowledgedCount = 1;
    expect(policy.reason).toBe('own-entries');
    requests.isEmpty = false;
    expect(policy.reason).toBe('request');
  });

  it("delays other nodes' entries and ties, and calls onDue when the delay ends", async () => {
    mempool.size = 1;
    const policy = policyWith();
    expect(await afterMs(policy, 599)).toBeUndefined();
    expect(await afterMs(policy, 1)).toBe('others-entries');
    mempool.size = 0;
    isTied = true;
    expect(await afterMs(policy, 3999)).toBeUndefined();
    expect(await afterMs(policy, 1)).toBe('tie');
    expect(due).toEqual(['others-entries', 'tie']);
  });

  it('restarts the delays with each tip', async () => {
    mempool.size = 1;
    const policy = policyWith();
    await afterMs(policy, 599);
    policy.onTip(A_NEW_TIP);
    expect(await afterMs(policy, 599)).toBeUndefined();
    expect(await afterMs(policy, 1)).toBe('others-entries');
    policy.onTip(A_NEW_TIP);
    expect(policy.reason).toBeUndefined();
  });

  it('mines automatically only with auto_mine', async () => {
    mempool.size = 1;
    mempool.acknowledgedCount = 1;
    const policy = policyWith(false, 'always');
    expect(await afterMs(policy, 60_000)).toBeUndefined();
    requests.isEmpty = false;
    expect(policy.reason).toBe('request');
  });

  it('suspends automatic mining until the mempool has reconciled a reorganisation', () => {
    mempool = { size: 1, acknowledgedCount: 1, isReconciling: true };
    const policy = policyWith();
    expect(policy.reason).toBeUndefined();
    requests.isEmpty = false;
    expect(policy.reason).toBe('request');
    requests.isEmpty = true;
    mempool.isReconciling = false;
    expect(policy.reason).toBe('own-entries');
  });

  it.each([
    ['never', undefined],
    ['on_tie', 'tie'],
    ['until_settled', 'tie'],
    ['always', 'always'],
  ] as const)('with mine_empty_blocks = "%s" has the reason %s in a tie', async (emptyBlocks, expected) => {
    isTied = true;
    expect(await afterMs(policyWith(true, emptyBlocks), 4000)).toBe(expected);
  });

  it('delays each empty block by the target spacing, until all entries are settled', async () => {
    unsettled.exist = true;
    const policy = policyWith(true, 'until_settled');
    policy.isInMajority = true;
    for (let block = 0; block < 2; block++) {
      expect(await afterMs(policy, 14_999)).toBeUndefined();
      expect(await afterMs(policy, 1)).toBe('settling');
      policy.onTip(A_NEW_TIP);
    }
    unsettled.exist = false;
    expect(await afterMs(policy, 60_000)).toBeUndefined();
    expect(due).toEqual(['settling', 'settling']);
  });

  it('settles nothing without a majority, and stops immediately when the majority is lost', async () => {
    unsettled.exist = true;
    const policy = policyWith(true, 'until_settled');
    expect([await afterMs(policy, 60_000), policy.settles]).toEqual([undefined, false]);
    policy.isInMajority = true;
    expect([await afterMs(policy, 15_000), policy.settles]).toEqual(['settling', true]);
    policy.isInMajority = false;
    policy.update();
    expect([policy.reason, policy.settles]).toEqual([undefined, false]);
  });

  it.each(['on_tie', 'never'] as const)('settles nothing with mine_empty_blocks = "%s"', async (emptyBlocks) => {
    unsettled.exist = true;
    const policy = policyWith(true, emptyBlocks);
    policy.isInMajority = true;
    expect([await afterMs(policy, 60_000), policy.settles]).toEqual([undefined, false]);
  });

  it('has no reason while any cause to pause is set, and restarts the delay afterwards', async () => {
    mempool.size = 1;
    const policy = policyWith();
    expect(await afterMs(policy, 600)).toBe('others-entries');
    policy.setPaused('sync', true);
    policy.setPaused('other', true);
    requests.isEmpty = false;
    expect(await afterMs(policy, 60_000)).toBeUndefined();
    policy.setPaused('other', false);
    expect(policy.reason).toBeUndefined();
    policy.setPaused('sync', false);
    expect(policy.reason).toBe('request');
    requests.isEmpty = true;
    expect(await afterMs(policy, 599)).toBeUndefined();
    expect(await afterMs(policy, 1)).toBe('others-entries');
  });
});
