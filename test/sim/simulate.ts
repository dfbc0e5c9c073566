import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { LONGEST, playScenario, type Scenario } from './scenario.js';
import { SCENARIOS } from './scenarios.js';

const USAGE = `npm run sim [-- options]
  --seconds N        keep starting runs for N seconds of real time; default 60
  --nodes N          nodes per run; the default depends on the scenario
  --seed N           run each scenario once with this seed
  --runs N           run each scenario N times, from --seed (default 1) upward
  --scenario NAME    ${SCENARIOS.map(({ name }) => name).join(', ')}; default: all
  --verbs            print each action with its virtual time
  --log FILE         write the node logs of the last run, even if it fails`;

/** Runs scenarios and returns the exit code: 1 if a run failed, 2 if the options are invalid. */
export async function main(args: string[]): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(USAGE);
    return 0;
  }
  const options = readOptions(args);
  if (typeof options === 'string') {
    console.error(`${options}; see \`npm run sim -- --help\``);
    return 2;
  }
  const { scenarios, nodes, seed, rounds, seconds, logFile, showsVerbs } = options;
  const endMs = performance.now() + seconds * 1000;
  let runs = 0;
  let virtualMs = 0;
  const counts = new Map<string, number>();
  const isOver = (round: number): boolean =>
    seed === undefined ? runs > 0 && performance.now() >= endMs : round >= rounds;
  for (let round = 0; !isOver(round); round++) {
    for (const scenario of scenarios) {
      if (isOver(round)) break;
      const runSeed = seed === undefined ? Math.floor(Math.random() * 2 ** 32) : seed + round;
      const count = nodes ?? scenario.nodes;
      console.log(`seed ${runSeed}  ${scenario.name}, ${count} nodes`);
      try {
        const startMs = performance.now();
        const result = await playScenario(scenario, {
          seed: runSeed,
          nodes: count,
          ...(logFile === undefined ? {} : { isRecording: true, onLog: (log) => writeFileSync(logFile, log.join('')) }),
          ...(showsVerbs ? { onVerb: (verb, atMs) => console.log(verbLine(verb, atMs)) } : {}),
        });
        const tookMs = Math.round(performance.now() - startMs);
        console.log(
          `  height ${result.height}, ${result.entries} entries, ${result.virtualMs / 1000} s in ${tookMs} ms`,
        );
        virtualMs += result.virtualMs;
        runs += 1;
        for (const [what, times] of result.counts) {
          const before = counts.get(what) ?? 0;
          counts.set(what, what.startsWith(LONGEST) ? Math.max(before, times) : before + times);
        }
      } catch (error) {
        console.error(error);
        console.error(
          `FAILED. Reproduce with: npm run sim -- --scenario ${scenario.name} --nodes ${count} --seed ${runSeed}`,
        );
        return 1;
      }
    }
  }
  for (const what of [...counts.keys()].sort()) console.log(`${String(counts.get(what)).padStart(8)}  ${what}`);
  console.log(`${runs} runs, ${(virtualMs / 3_600_000).toFixed(2)} virtual hours: all invariants held`);
  return 0;
}

/** Formats an action with the virtual time since the start of the run, such as "62.500 s  kill n2". */
export function verbLine(verb: string, atMs: number): string {
  return `${(atMs / 1000).toFixed(3).padStart(12)} s  ${verb}`;
}

interface SimulateOptions {
  readonly scenarios: readonly Scenario[];
  readonly nodes: number | undefined;
  readonly seed: number | undefined;
  /** Number of consecutive seeds to run, starting at `seed`. */
  readonly rounds: number;
  readonly seconds: number;
  readonly logFile: string | undefined;
  readonly showsVerbs: boolean;
}

/** Parses the command line. Returns an error message if the options are invalid. */
function readOptions(args: string[]): SimulateOptions | string {
  try {
    const { values } = parseArgs({
      args,
      options: {
        seconds: { type: 'string' },
        nodes: { type: 'string' },
        seed: { type: 'string' },
        runs: { type: 'string' },
        scenario: { type: 'string' },
        log: { type: 'string' },
        verbs: { type: 'boolean' },
      },
    });
    const number = (name: 'seconds' | 'nodes' | 'seed' | 'runs'): number | undefined => {
      const text = values[name];
      if (text === undefined) return undefined;
      if (!/^\d{1,10}$/.test(text)) throw new Error(`--${name} ${text} is not a whole number`);
      return Number(text);
    };
    const scenarios = SCENARIOS.filter(({ name }) => values.scenario === undefined || name === values.scenario);
    if (scenarios.length === 0) return `unknown scenario ${values.scenario}`;
    const nodes = number('nodes');
    if (nodes !== undefined && (nodes < 3 || nodes > 50)) return '--nodes must be between 3 and 50';
    const seed = number('seed') ?? (values.runs === undefined ? undefined : 1);
    const [rounds, seconds] = [number('runs') ?? 1, number('seconds') ?? 60];
    return { scenarios, nodes, seed, rounds, seconds, logFile: values.log, showsVerbs: values.verbs ?? false };
  } catch (error) {
    return (error as Error).message;
  }
}
