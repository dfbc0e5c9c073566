import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { fencesOf } from '../support/manual.js';

const PAGES = ['docs/kubernetes.md', 'docs/log/kubernetes.md'];
const COMMAND_TIMEOUT_MS = 8 * 60_000;

/** The image under test. The cluster must have it, or be able to pull it. */
export const IMAGE = process.env['MINICHAIN_IMAGE'] ?? 'minichain:local';

/** Formats an image reference as the fields of an entry in kustomize's `images` list. */
function imageFields(image: string): string {
  const [, name, tag = 'latest', digest] = /^(.+?)(?::([\w.-]+))?(?:@(.+))?$/.exec(image)!;
  return `newName: ${name}\n    ${digest === undefined ? `newTag: '${tag}'` : `digest: ${digest}`}`;
}

/** A namespace with a random name in the cluster of KUBECONFIG, and a copy of the manifests that uses IMAGE. */
export class Namespace {
  readonly name = `minichain-test-${randomBytes(4).toString('hex')}`;
  readonly #directory: string;

  constructor() {
    if (!process.env['KUBECONFIG']) throw new Error('set KUBECONFIG to the cluster in which the test may run');
    this.#directory = mkdtempSync(join(tmpdir(), 'minichain-kubernetes-'));
    cpSync('deploy/kubernetes', join(this.#directory, 'deploy/kubernetes'), { recursive: true });
    this.edit('base', /newName: .*\n.*newTag: .*/, imageFields(IMAGE));
  }

  edit(kustomization: string, from: string | RegExp, to: string): void {
    const path = join(this.#directory, 'deploy/kubernetes', kustomization, 'kustomization.yaml');
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
  }

  /** Interrupts `members.sh rollout` when it prints a line that contains `text`, and returns the pods that it evicted. */
  async rolloutUntil(text: string): Promise<string[]> {
    const script = spawn('deploy/kubernetes/members.sh', ['-n', this.name, 'rollout'], {
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: COMMAND_TIMEOUT_MS,
    });
    const lines: string[] = [];
    for await (const line of createInterface(script.stdout)) {
      lines.push(line);
      if (!line.includes(text)) continue;
      script.kill();
      return lines.flatMap((printed) => /^Replacing (.+)/.exec(printed)?.[1] ?? []);
    }
    throw new Error(`the rollout did not print "${text}":\n${lines.join('\n')}`);
  }

  /** Asks the eviction API, as a drain does, but stops nothing. */
  async isEvictable(name: string): Promise<boolean> {
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    const path = `/api/v1/namespaces/${this.name}/pods/${name}/eviction?dryRun=All`;
    try {
      await this.shell(`echo '${eviction}' | kubectl create --raw '${path}' -f -`);
      return true;
    } catch (error) {
      if (String(error).includes('disruption budget')) return false;
      throw error;
    }
  }

  /** Runs the only shell block of the manual that contains `text`, and returns its output. */
  follow(text: string): Promise<string> {
    const blocks = PAGES.flatMap((page) => fencesOf(page)).filter(
      (fence) => fence.language === 'sh' && fence.text.includes(text),
    );
    if (blocks.length !== 1) throw new Error(`the manual has ${blocks.length} blocks with "${text}", 1 expected`);
    return this.shell(blocks[0]!.text);
  }

  /** Runs commands that were written for the namespace `minichain` in this namespace instead. */
  shell(script: string): Promise<string> {
    return this.#run('sh', ['-ec', script.replaceAll(/(-n|namespace) minichain(?=\s)/g, `$1 ${this.name}`)]);
  }

  kubectl(...args: string[]): Promise<string> {
    return this.#run('kubectl', ['--namespace', this.name, ...args]);
  }

  async remove(): Promise<void> {
    try {
      await this.kubectl('delete', 'namespace', this.name, '--ignore-not-found');
    } finally {
      rmSync(this.#directory, { recursive: true });
    }
  }

  async #run(program: string, args: string[]): Promise<string> {
    const options = { cwd: this.#directory, timeout: COMMAND_TIMEOUT_MS };
    return (await promisify(execFile)(program, args, options)).stdout;
  }
}
