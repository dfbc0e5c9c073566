import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LAST_RELEASE } from '../compat/released-program.js';
import { buildImage, engineProblem, newRunName, removeAllOf, removeOnSignal } from '../support/docker-engine.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { problemsOf, thirdsOf } from './checks.js';
import { installChain } from './long-chain.js';
import { Members, NODES, type Images } from './members.js';
import { readRecord, type Recording } from './recording.js';
import { SoakRun } from './soak-run.js';

const SHOWN_PROBLEMS = 30;

interface SoakOptions {
  readonly minutes: number;
  readonly blocks: number;
  readonly seed: number;
  readonly image: string | undefined;
  readonly oldImage: string | undefined;
  readonly chains: string | undefined;
  /** The folder for the Compose file, the members' logs and the recording. */
  readonly output: string;
}

/** @returns whether the test has passed. */
export async function soak(options: SoakOptions): Promise<boolean> {
  const { seed, output } = options;
  const problem = await engineProblem();
  if (problem !== undefined) {
    console.error(problem);
    return false;
  }
  const project = newRunName();
  const interrupted = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupted.abort());
  removeOnSignal(project);
  const members = await Members.create(project, output, imagesOf(options), interrupted.signal);
  let hasPassed = false;
  try {
    hasPassed = report(await record(members, options), output);
  } catch (error) {
    console.error(error);
  }
  await Promise.allSettled(NODES.map((node) => members.saveLog(node)));
  await removeAllOf(project);
  log(`${hasPassed ? 'passed' : 'FAILED'} with seed ${seed}; the logs are in ${output}`);
  return hasPassed;
}

function imagesOf({ image, oldImage }: SoakOptions): Images {
  const images = { current: image ?? 'minichain:e2e', old: oldImage ?? `minichain:e2e-${LAST_RELEASE.version}` };
  log(`from ${images.old} to ${images.current}`);
  if (image === undefined) buildImage(images.current);
  if (oldImage === undefined) {
    const input = execFileSync('git', ['archive', LAST_RELEASE.commit], { maxBuffer: 2 ** 30 });
    execFileSync('docker', ['build', '--quiet', '--tag', images.old, '-'], { input });
  }
  return images;
}

async function record(members: Members, { minutes, blocks, seed, chains, output }: SoakOptions): Promise<Recording> {
  const temporary = join(output, 'chains');
  process.once('exit', () => rmSync(temporary, { recursive: true, force: true }));
  log(`seed ${seed}; preparing ${blocks} blocks`);
  await installChain(members, resolve(chains ?? temporary, `soak-${LAST_RELEASE.version}-${blocks}`), blocks);
  log(`starting with the shipped ${members.shippedMiB} MiB`);
  await members.run('docker compose up -d');
  await members.until('has made the chain final', NODES, ({ final }) => (final?.height ?? 0) >= blocks);
  return new SoakRun(members, blocks, minutes * 60_000, new SeededRandom(seed), log).record();
}

function report(recording: Recording, output: string): boolean {
  const { sent, logs, proofs, memory } = recording;
  const [entries = []] = logs;
  const acknowledged = sent.flatMap(({ maxCopies }) => maxCopies).length;
  const logged = entries.filter(({ data }) => readRecord(data) !== undefined).length;
  log(`${acknowledged} records acknowledged, ${logged} in the log, up to block ${entries.at(-1)?.height}`);
  for (const [kind, count] of Object.entries(proofs)) log(`${count} proofs of ${kind} verified`);
  for (const { node, isLongLived, samplesMiB } of memory) {
    const figures = `${thirdsOf(samplesMiB).join(', ')} MiB by thirds, peak ${Math.max(...samplesMiB)}`;
    log(`${node} (${isLongLived ? 'one process' : 'restarted'}): ${figures}`);
  }
  const problems = problemsOf(recording);
  for (const line of problems.slice(0, SHOWN_PROBLEMS)) console.error(line);
  if (problems.length > SHOWN_PROBLEMS) console.error(`and ${problems.length - SHOWN_PROBLEMS} more problems`);
  writeFileSync(join(output, 'recording.json'), JSON.stringify({ ...recording, logs: [entries], problems }));
  return problems.length === 0;
}

/** Prints the time in UTC, as the members' logs do. */
function log(line: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)}  ${line}`);
}
