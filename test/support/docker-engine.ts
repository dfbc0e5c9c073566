import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  LABEL_TESTCONTAINERS_SESSION_ID,
  getContainerRuntimeClient,
  getReaper,
  type ContainerRuntimeClient,
} from 'testcontainers';
import { VERSION } from '../../src/common/version.js';

export type Container = ReturnType<ContainerRuntimeClient['container']['getById']>;

/** Every resource that a run creates has this label, with the run's name as its value. */
const RUN_LABEL = 'minichain.run';
const COMPOSE_LABEL = 'com.docker.compose.project';
const RYUK_DISABLED = 'TESTCONTAINERS_RYUK_DISABLED';

/** Returns a unique run name, used as the prefix of the run's containers, networks and volumes. */
export function newRunName(): string {
  return `minichain-e2e-${randomBytes(3).toString('hex')}`;
}

/** Returns a one-line reason why no Docker engine is usable, or undefined if an engine responds. */
export async function engineProblem(): Promise<string | undefined> {
  try {
    await getContainerRuntimeClient();
    return undefined;
  } catch (error) {
    return `no Docker engine answers (${(error as Error).message})`;
  }
}

/**
 * Disables the testcontainers reaper if its image is missing and cannot be pulled. The reaper is the container that
 * cleans up after a killed run. Child processes inherit the setting through the environment.
 */
export async function configureReaper(): Promise<void> {
  if (process.env[RYUK_DISABLED] !== undefined) return;
  try {
    await getReaper(await getContainerRuntimeClient());
  } catch {
    process.env[RYUK_DISABLED] = 'true';
  }
}

/**
 * Builds an image with the docker command. The testcontainers builder is avoided because it does not report a failed
 * build, and would leave an older image under the tag.
 * @param dockerfile the text of a Dockerfile to build without a context. Defaults to the project's Dockerfile, with the
 * project as its context.
 */
export function buildImage(tag: string, dockerfile?: string): void {
  const source = dockerfile === undefined ? ['--build-arg', `VERSION=${VERSION}`, '.'] : ['-'];
  const args = ['build', '--tag', tag, ...source];
  try {
    execFileSync('docker', args, {
      stdio: 'pipe',
      encoding: 'utf8',
      ...(dockerfile !== undefined && { input: dockerfile }),
    });
  } catch (error) {
    const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string };
    throw new Error(`docker ${args.join(' ')} failed:\n${(stdout + stderr).split('\n').slice(-40).join('\n')}`, {
      cause: error,
    });
  }
}

export async function removeImage(tag: string): Promise<void> {
  const { container } = await getContainerRuntimeClient();
  await container.dockerode.getImage(tag).remove({ force: true });
}

/**
 * Returns the labels for a run's resources. The second label lets the testcontainers reaper remove them if the run is
 * killed.
 */
export async function labelsOf(run: string): Promise<Record<string, string>> {
  const { sessionId } = await getReaper(await getContainerRuntimeClient());
  return { [RUN_LABEL]: run, [LABEL_TESTCONTAINERS_SESSION_ID]: sessionId };
}

/** Removes a run's remaining resources, containers first, and returns their names. */
export async function removeAllOf(run: string): Promise<string[]> {
  const { container: client } = await getContainerRuntimeClient();
  const { dockerode } = client;
  // Resources created by compose lack our label, but their compose project is named after the run. Filter here, because
  // the engine cannot filter by prefix.
  const isOurs = ({ Labels }: { readonly Labels?: Record<string, string> | undefined }): boolean =>
    [RUN_LABEL, COMPOSE_LABEL].some((label) => Labels?.[label]?.startsWith(run) === true);
  const removed: string[] = [];
  for (const { Id, Names } of (await dockerode.listContainers({ all: true })).filter(isOurs)) {
    await dockerode.getContainer(Id).remove({ force: true, v: true });
    removed.push(`container ${Names.join()}`);
  }
  for (const { Id, Name } of (await dockerode.listNetworks()).filter(isOurs)) {
    await dockerode.getNetwork(Id).remove();
    removed.push(`network ${Name}`);
  }
  for (const { Name } of (await dockerode.listVolumes()).Volumes.filter(isOurs)) {
    await dockerode.getVolume(Name).remove();
    removed.push(`volume ${Name}`);
  }
  return removed;
}

/** The docker subcommands that list and remove each kind of resource. */
const CLEANING = [
  ['ps --all', 'rm --force --volumes'],
  ['network ls', 'network rm'],
  ['volume ls', 'volume rm'],
] as const;

/**
 * Removes the run's resources on SIGINT and SIGTERM. It runs the docker command synchronously, because vitest exits as
 * soon as the signal handlers return. It matches by name, so that it also finds the resources that compose created.
 */
export function removeOnSignal(run: string): void {
  const docker = (...args: readonly string[]): string[] =>
    execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
      .split('\n')
      .filter(Boolean);
  const remove = ([list, removal]: (typeof CLEANING)[number]): number => {
    const found = docker(...list.split(' '), '--quiet', '--filter', `name=${run}`);
    if (found.length > 0) docker(...removal.split(' '), ...found);
    return found.length;
  };
  const removeAll = (): void => {
    for (let tries = 5, left = 1; left > 0 && tries > 0; tries--) {
      try {
        left = CLEANING.map(remove).reduce((sum, count) => sum + count);
      } catch {
        // Another process is removing or still using the resource. Try again.
      }
    }
    process.exit(130);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, removeAll);
}

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

/** Returns a container's output since it was created, across restarts. */
export async function outputOf(container: Container): Promise<Output> {
  // Without a terminal, the log is a sequence of frames: stream number, three zero bytes, length and data.
  const frames = await container.logs({ stdout: true, stderr: true });
  const parts: { readonly 1: Buffer[]; readonly 2: Buffer[] } = { 1: [], 2: [] };
  for (let at = 0; at + 8 <= frames.length;) {
    const end = at + 8 + frames.readUInt32BE(at + 4);
    parts[frames[at] === 2 ? 2 : 1].push(frames.subarray(at + 8, end));
    at = end;
  }
  return { stdout: Buffer.concat(parts[1]).toString(), stderr: Buffer.concat(parts[2]).toString() };
}
