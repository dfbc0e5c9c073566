import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeMembers } from '../support/members.js';
import { watchDisk } from './disk-watch.js';
import { restoreRecord, injectJunkVotes, splitTwins, troubleDisk } from './member-troubles.js';
import { censor } from './mining-faults.js';
import { runRandomEvent } from './random.js';
import type { Scenario } from './scenario.js';
import { watchVotes } from './vote-watch.js';

const STEPS = 40;
const HOUR_MS = 3_600_000;

type Trouble = 'none' | 'twin' | 'junk' | 'lost votes' | 'old record' | 'bad disk' | 'fast clock' | 'censor';

/**
 * Three to seven members vote during random faults. In some runs one member equivocates, because a second node votes
 * with its key or an attacker signs arbitrary votes with it. In other runs one member loses its vote record or gets an
 * old copy, has a failing disk and power cuts, has a clock that is hours fast for a while, or censors entries.
 */
export const votingWith = (troubles: readonly Trouble[]): Scenario => ({
  name: 'members',
  nodes: 7,
  settings: { NETWORK_NAME: 'members' },
  async run({ net, dice, names }) {
    const voters = names.slice(0, 3 + dice.below(names.length - 2));
    writeMembers(net.directory, voters);
    const [first] = voters as [string];
    const trouble = dice.pick(troubles);
    const folder = net.createMemberFolder(first);
    const recordPath = join(folder, 'votes.json');
    const disk = trouble === 'bad disk' ? net.simulateDisk(first, folder) : undefined;
    const add = (name: string, key = name): Promise<unknown> =>
      net.addMember(name, {
        key,
        bootstrap: voters.filter((other) => other !== name),
        clockOffsetMs: dice.below(60_000) - 30_000,
        ...(disk !== undefined && name === first && { dialect: watchDisk(net, first, disk) }),
      });
    if (trouble === 'twin' || trouble === 'junk') net.equivocators.add(first);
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
      if (trouble === 'junk' && dice.next() < 0.3) injectJunkVotes(net, dice, first);
      if (trouble === 'censor' && !net.dead.includes(first)) censor(net.node(first));
      await runRandomEvent({ net, dice, names: all }, step).catch((error: Error) => {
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
  'censor',
]);
