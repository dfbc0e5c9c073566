import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readOwnKey, type OwnKey } from '../../src/consensus/private-key.js';
import { signVote } from '../../src/consensus/vote.js';
import { memberFolder, writeMembers, partsOf } from '../support/members.js';
import { keyFileOf, testKey } from '../support/signing.js';
import { DISK_FAULTS, type SimDisk } from '../support/sim-disk.js';
import { watchDisk } from './disk-watch.js';
import { happen } from './random.js';
import { deal, type Scenario, type Stage } from './scenario.js';
import { watchVotes } from './vote-watch.js';

const STEPS = 40;
const HOUR_MS = 3_600_000;

type Trouble = 'none' | 'twin' | 'junk' | 'lost votes' | 'old record' | 'bad disk' | 'fast clock';

/**
 * Three to seven members vote while anything happens. In some runs one of them lies: a second node votes with its key, or
 * somebody signs anything with it. In others one loses its record of votes or gets an old copy of it, its disk fails and
 * loses power, or its clock is hours fast for a while.
 */
export const votingWith = (troubles: readonly Trouble[]): Scenario => ({
  name: 'members',
  nodes: 7,
  settings: { NETWORK_NAME: 'members' },
  async run({ net, dice, names }) {
    const voters = names.slice(0, 3 + dice.below(names.length - 2));
    const list = writeMembers(net.directory, voters);
    const [first] = voters as [string];
    const trouble = dice.pick(troubles);
    const folder = memberFolder(join(net.directory, 'keys'), first);
    const recordPath = join(folder, 'votes.json');
    const disk = trouble === 'bad disk' ? net.simulateDisk(first, folder) : undefined;
    const add = (name: string, key = name): Promise<unknown> =>
      net.add(name, {
        bootstrap: voters.filter((other) => other !== name),
        autoMine: true,
        isDurable: true,
        clockOffsetMs: dice.below(60_000) - 30_000,
        settings: { MEMBERS_LIST: list, MEMBERS_FOLDER: memberFolder(join(net.directory, 'keys'), name, key) },
        ...(disk !== undefined && name === first && { dialect: watchDisk(net, first, disk) }),
      });
    if (trouble === 'twin' || trouble === 'junk') net.liars.add(first);
    watchVotes(net, trouble === 'none');
    for (const name of voters) await add(name);
    const all = trouble === 'twin' ? [...voters, 'twin'] : voters;
    if (trouble === 'twin') await add('twin', first);
    await net.pass(5_000);
    const [from, to] = [dice.below(STEPS / 2), STEPS / 2 + dice.below(STEPS / 2)];
    let oldRecord = '';
    for (let step = 0; step < STEPS; step++) {
      if (trouble === 'fast clock' && step === from) net.jumpClock(first, 3 * HOUR_MS);
      if (trouble === 'fast clock' && step === to) net.jumpClock(first, -3 * HOUR_MS);
      if (trouble === 'lost votes' && step === to) {
        if (!net.dead.includes(first)) await net.kill(first);
        rmSync(recordPath, { force: true });
        await net.restart(first);
      }
      if (trouble === 'old record' && step === from) oldRecord = readFileSync(recordPath, 'utf8');
      if (trouble === 'old record' && step === to) await restoreRecord(net, first, recordPath, oldRecord);
      if (disk !== undefined) await troubleDisk(net, dice, first, disk);
      if (trouble === 'twin' && (step === from || step === to)) await splitTwins(net, dice, voters);
      if (trouble === 'junk' && dice.next() < 0.3) showJunk(net, dice, first);
      await happen({ net, dice, names: all }, step).catch((error: Error) => {
        // A node whose clock was set back refuses to mine on its own blocks from the future.
        if (trouble === 'fast clock' && error.message.includes('ahead of our clock')) return;
        if (disk?.fault !== 'database: no space' || !/simulated disk fault|n1 mines/.test(error.message)) throw error;
      });
    }
    if (disk !== undefined) disk.fault = undefined;
  },
});

export const members = votingWith([
  'none',
  'twin',
  'twin',
  'junk',
  'lost votes',
  'old record',
  'bad disk',
  'bad disk',
  'fast clock',
]);

async function troubleDisk(net: Stage['net'], dice: Stage['dice'], name: string, disk: SimDisk): Promise<void> {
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

async function restoreRecord(net: Stage['net'], name: string, path: string, record: string): Promise<void> {
  if (!net.dead.includes(name)) await net.kill(name);
  const isOlder = readFileSync(path, 'utf8') !== record;
  writeFileSync(path, record);
  const { recovery } = partsOf(await net.restart(name));
  if (isOlder && !recovery.hasGap) net.violations.push(`${name} trusts a record that is older than its database`);
}

/** Cuts the two nodes of the first member from each other, and both sides have something to vote for. */
async function splitTwins(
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

/** Each node hears another vote of this member: for any block, in any round. */
function showJunk(net: Stage['net'], dice: Stage['dice'], member: string): void {
  const key = readOwnKey(keyFileOf(testKey(member))) as OwnKey;
  for (const node of net.nodes) {
    const { chain } = node;
    const { hash } = chain.nodeAt(dice.below(chain.tip.height + 1))!;
    const kind = dice.pick(['prepare', 'commit'] as const);
    const round = dice.pick([dice.below(40), dice.below(40), 0xffff_ffff]);
    const source = kind === 'commit' ? round : dice.below(round + 1);
    partsOf(node).voting.take([signVote({ member, kind, round, source, hash }, key, partsOf(node).voters.version.id)]);
  }
}
