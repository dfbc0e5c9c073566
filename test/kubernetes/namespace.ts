import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fencesOf } from '../support/manual.js';

const MANUAL = 'docs/kubernetes.md';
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
    const base = join(this.#directory, 'deploy/kubernetes/base/kustomization.yaml');
    writeFileSync(base, readFileSync(base, 'utf8').replace(/newName: .*\n.*newTag: .*/, imageFields(IMAGE)));
  }

  /** Runs the only shell block of the manual that contains `text`, and returns its output. */
  follow(text: string): Promise<string> {
    const blocks = fencesOf(MANUAL).filter((fence) => fence.language === 'sh' && fence.text.includes(text));
    if (blocks.length !== 1) throw new Error(`${MANUAL} has ${blocks.length} blocks with "${text}", 1 expected`);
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
