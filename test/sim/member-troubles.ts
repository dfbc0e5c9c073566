// Faults of a single member: a failing disk, an outdated vote record, or equivocation.
import { readFileSync, writeFileSync } from 'node:fs';
import { readOwnKey, type OwnKey } from '../../src/consensus/private-key.js';
import { signVote } from '../../src/log/consensus/membership/vote.js';
import { membershipOf } from '../support/members.js';
import { keyFileOf, testKey } from '../support/signing.js';
import { DISK_FAULTS, type SimDisk } from '../support/sim-disk.js';
import { deal, type Stage } from './scenario.js';

export async function troubleDisk(net: Stage['net'], dice: Stage['dice'], name: string, disk: SimDisk): Promise<void> {
  const roll = dice.next();
  if (roll < 0.15) disk.fault = dice.pick(DISK_FAULTS);
  else if (roll < 0.4) disk.fault = undefined;
  else if (roll < 0.5 && !net.dead.includes(name)) {
    const loseUnsynced = disk.cutPower();
    await net.kill(name);
    loseUnsynced();
    disk.fault = undefined;
    await net.restart(name);
  }
  // A node does not start on a full disk.
  if (net.dead.includes(name)) disk.fault = undefined;
}

export async function restoreRecord(net: Stage['net'], name: string, path: string, record: string): Promise<void> {
  if (!net.dead.includes(name)) await net.kill(name);
  const isOlder = readFileSync(path, 'utf8') !== record;
  writeFileSync(path, record);
  const { rebuild } = membershipOf(await net.restart(name));
  if (isOlder && !rebuild.hasGap) net.violations.push(`${name} trusts a record that is older than its database`);
}

/** Partitions the first member from its twin, and gives each side an entry to vote for. */
export async function splitTwins(
  net: Stage['net'],
  dice: Stage['dice'],
  [first, ...others]: readonly string[],
): Promise<void> {
  const [left, right] = deal(dice, others, 2) as [string[], string[]];
  const sides = [
    [first!, ...left],
    ['twin', ...right],
  ];
  net.partition(...sides);
  for (const side of sides) {
    const alive = side.filter((name) => !net.dead.includes(name));
    if (alive.length > 0) await net.post(dice.pick(alive), `posted to ${side.join(' ')}`);
  }
  await net.pass(dice.below(10_000));
}

/** Gives each node a different vote by `member`, for a random block in a random round. */
export function injectJunkVotes(net: Stage['net'], dice: Stage['dice'], member: string): void {
  const key = readOwnKey(keyFileOf(testKey(member))) as OwnKey;
  for (const node of net.nodes) {
    const { chain } = node;
    const { hash } = chain.nodeAt(dice.below(chain.tip.height + 1))!;
    const kind = dice.pick(['prepare', 'commit'] as const);
    const round = dice.pick([dice.below(40), dice.below(40), 0xffff_ffff]);
    const source = kind === 'commit' ? round : dice.below(round + 1);
    membershipOf(node).voting.accept([
      signVote({ member, kind, round, source, hash }, key, membershipOf(node).voters.version.id),
    ]);
  }
}
