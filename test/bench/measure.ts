import 'reflect-metadata';
import { combinations, EXPERIMENTS, raceRulesOf, type ValuesOf } from '../../src/playground/measure/experiments.js';
import { drawRace } from '../../src/playground/measure/runs/double-spend.js';
import { runRow } from '../../src/playground/measure/runs/run-row.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { NodeProcess } from '../support/node-process.js';
import { LitecoinDaemons, litecoinVersion } from './contenders/litecoin-daemons.js';
import { LitecoinRace } from './contenders/litecoin-race.js';
import { cpuMsOf } from './contenders/writers.js';
import { timesPerRun } from './everyday/compare.js';
import { Workspace } from './everyday/workspace.js';
import { unlessInterrupted } from './interruption.js';
import { median, type Report, type Row } from './report.js';

/** In a checkout, the launcher also checks whether the build is up to date, which is no part of a start. */
const PROGRAM = 'dist/bundle/main.js';
const SEED = 1;
const ROUNDS = 3;
const RACE = combinations('double-spend', { share: [0.3], confirmations: [3] })[0] as ValuesOf<'double-spend'>;
const MODES = [
  { name: 'in batches', usesLinks: false, trials: 500 },
  { name: 'block by block', usesLinks: true, trials: 100 },
];
const LITECOIND_TRIALS = 60;
const STARTS_PER_TABLE = 3;
const MAX_STARTS = 60;

/** Measures the CPU time of `minichain measure`: a double-spend trial, and each experiment's default table. */
export async function run(): Promise<Report> {
  const version = litecoinVersion();
  const workspace = new Workspace(SEED);
  const daemons = new LitecoinDaemons(workspace.newFolder());
  workspace.onClose(() => daemons.stop());
  try {
    const rows = await unlessInterrupted(async () => {
      const trials = await trialRows(version === undefined ? undefined : daemons);
      await daemons.stop();
      return [...trials, ...(await tableRows(workspace))];
    });
    const peer = version === undefined ? 'without litecoind, which is not installed' : `beside ${version}`;
    return { name: `minichain measure, ${peer}`, rows };
  } finally {
    await workspace.close();
  }
}

/** Our time includes drawing the races and starting the nodes. That of litecoind is only its daemons' time. */
async function trialRows(daemons: LitecoinDaemons | undefined): Promise<Row[]> {
  const race = daemons && (await LitecoinRace.start(daemons));
  const luck = new SeededRandom(SEED);
  const rows: Row[] = [];
  for (const { name, usesLinks, trials } of MODES) {
    const [ours, theirs]: [number[], number[]] = [[], []];
    for (let round = 0; round <= ROUNDS; round++) {
      const options = { seed: SEED + round, usesLinks };
      ours.push(await rateOf([process.pid], trials, () => runRow('double-spend', { ...RACE, trials }, options)));
      if (daemons === undefined || race === undefined) continue;
      const play = async (): Promise<void> => {
        for (let i = 0; i < LITECOIND_TRIALS; i++) await race.trial(drawRace(raceRulesOf(RACE), luck), usesLinks);
      };
      theirs.push(await rateOf(daemons.pids, LITECOIND_TRIALS, play));
    }
    // The first round is a warm-up.
    const [value, baseline, unit] = [median(ours.slice(1)), median(theirs.slice(1)), 'trials per CPU second'];
    const row = { label: `double spend ${name}`, value, unit };
    if (race === undefined) rows.push(row);
    else
      rows.push({ ...row, ratio: value / baseline }, { label: `litecoind (baseline) ${name}`, value: baseline, unit });
  }
  return rows;
}

async function rateOf(pids: readonly number[], trials: number, play: () => Promise<unknown>): Promise<number> {
  const beforeMs = cpuMsOf(pids);
  await play();
  return (1_000 * trials) / (cpuMsOf(pids) - beforeMs);
}

async function tableRows(workspace: Workspace): Promise<Row[]> {
  const startNode = async (end: NodeJS.Signals): Promise<void> => {
    const node = await NodeProcess.create('node-1', workspace.newFolder(), { BLOCKCHAIN_AUTO_MINE: 'false' });
    node.launcher = PROGRAM;
    node.spawn();
    workspace.onClose(() => node.kill('SIGKILL'));
    await node.ready();
    await node.kill(end);
  };
  // A node saves its compile cache when it exits in order. Without the cache, a start takes half as long again.
  await startNode('SIGTERM');
  const rows: Row[] = [];
  for (const name of Object.keys(EXPERIMENTS)) {
    const start = await timesPerRun(() => startNode('SIGKILL'), STARTS_PER_TABLE);
    const table = await timesPerRun(() => workspace.minichain(['measure', name, '--threads', '1']), 1);
    const ratio = table.cpuMs / start.cpuMs;
    const note = `${Math.round(table.cpuMs)} ms of CPU time; a start of a node: ${Math.round(start.cpuMs)} ms`;
    rows.push({ label: `default table of ${name}`, value: ratio, unit: 'starts', ratio, limit: MAX_STARTS, note });
  }
  return rows;
}
