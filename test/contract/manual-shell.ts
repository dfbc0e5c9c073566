import { execFile, type ExecFileException } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { checkExample } from '../support/check-example.js';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { MINICHAIN } from '../support/launcher.js';
import { examplesOf, type Example } from '../support/manual.js';
import { removableDirectory } from '../support/removable-directory.js';
import { makeKey } from '../support/ssh.js';

/** A code block is skipped if one of its lines matches one of these patterns. Each pattern comes with the reason. */
const NOT_RUN: readonly (readonly [RegExp, string])[] = [
  [/^npm |^ *npm run|^BENCH_/, 'installs, builds or runs whole suites: .ci/run does it on a clean checkout'],
  [/\bdocker\b/, 'needs a Docker engine: test/containers'],
  [/--config config\/node2/, "needs the clone's own cluster: test/containers runs this"],
  [/\bkubectl\b|^deploy\/kubernetes\//, 'needs a cluster: test/kubernetes'],
  [/^(useradd|ufw|systemctl) /, 'changes the machine'],
  [
    /member recover|export --out members\.txt/,
    'needs stopped members: test/integration/member-recover.full.spec.ts runs these',
  ],
  [/10\.0\.0\.|acme|bolt|dora|^chown |unused\.txt|\/etc\/minichain/, 'members-guide.full.spec.ts runs these'],
  [/minichain reindex/, 'needs a stopped node: members-guide.full.spec.ts runs these'],
  [/--tls|minichain start/, 'starts its own node or cluster: test/integration and src/cli run these'],
  [/\.cookie/, 'needs a node with JSON-RPC: opentimestamps.full.spec.ts and rpc-server.slow.spec.ts run these'],
  [/cluster --members|--wait final/, 'needs members: shared-log.slow.spec.ts runs these'],
  [/--members (members|auditor)/, 'needs members: test/integration/tlog.slow.spec.ts runs these'],
  [/^go build/, 'needs members and Go: test/integration/tlog.slow.spec.ts runs this'],
  [/wait=proof/, 'needs members: src/node/api/entries/waiting.slow.spec.ts runs this'],
  [
    /(scope|--private) private|\/private\/ingest|case\.jsonl/,
    'test/integration/private-records.full.spec.ts runs these',
  ],
  [/--prove /, 'needs members: the tests of examples/shipments run these'],
  [/minichain play/, 'starts its own nodes: play.full.spec.ts runs these'],
  [/minichain measure/, 'needs no cluster: test/integration/measure.full.spec.ts runs these'],
  [/ --mark-all /, 'needs submissions and bubblewrap: the tests of marking run this'],
  [/^npx node examples|\.git\/hooks|commit\.proof/, 'examples.full.spec.ts runs these'],
  [/submit --lines|private\.log/, 'test/integration/log-recipes.full.spec.ts runs these'],
  [/^curl -N/, 'never exits'],
  [/wallet watch \S+$/, 'never exits: src/cli/coins/watch-wallet.slow.spec.ts runs this'],
  [/^\.\/minichain chain --follow$/, 'never exits: commands.full.spec.ts runs the mining race'],
];

/** The hash that `minichain block` prints, and later the same hash on a line of its own, as the shell computes it. */
const HASH_BY_HAND = /^hash +(\w{64})$.*^\1$/ms;

/** The learners' pages, whose `text` blocks must be real output. Each gets a new cluster with these options. */
const WITH_OUTPUT: Readonly<Record<string, readonly string[]>> = {
  'README.md': [],
  'docs/coins.md': ['--coins'],
  'docs/follow-a-block.md': [],
  'docs/lab.md': [],
  'docs/network.md': [],
  'docs/wallets.md': ['--coins'],
};

/** What the commands must also print, although the page does not show it. */
const SHOWN: Readonly<Record<string, readonly (string | RegExp)[]>> = {
  'README.md': ['"status":"confirmed"', 'new block 1', 'my first entry', 'node-3 is banned'],
  'docs/coins.md': [/^bob +5\.00 /m],
  'docs/follow-a-block.md': [HASH_BY_HAND],
  'docs/merkle-proofs.md': ['The proof is valid: a proof as JSON', 'The proof is valid: an OpenTimestamps proof'],
  'docs/signing.md': ['ssh-keygen -Y verify'],
  'docs/wallets.md': ['→ bob 2'],
};

/** Expects that the table of the experiment with fees has the blocks and waits of the activity that was printed. */
function checkFeeTable(page: string, printed: string): void {
  const postedAfter = Number(/mine (\d+) --to carol/.exec(page)![1]);
  const activity = printed.matchAll(/^(\d+) +to shop +-1 +-([\d.]+) /gm);
  const measured = [...activity].map(([, block, fee]) => [fee, block, String(Number(block) - postedAfter)]);
  const table = [...page.matchAll(/^\| \w+ +\| ([\d.]+) +\| (\d+) +\| (\d+) +\|$/gm)].map((row) => row.slice(1));
  expect(table).toHaveLength(5);
  expect(new Set(measured), printed).toEqual(new Set(table));
}

export const SHELL_TOOLS = ['bash', 'curl', 'jq', 'ssh-keygen', 'openssl'] as const;

const pages = globSync(['*.md', 'docs/**/*.md', 'examples/*.md']).sort();
/** One script per page, made of the code blocks that can run against a cluster. */
export const scripts = pages
  .map((page) => {
    const examples = examplesOf(page).filter(
      ({ commands }) => !NOT_RUN.some(([line]) => new RegExp(line.source, 'm').test(commands)),
    );
    return [page, examples] as const;
  })
  .filter(([, examples]) => examples.length > 0);

/** Replaces the addresses of `npm start` with those of a test cluster. */
export function onCluster(text: string, target: ClusterProcess): string {
  return text.replaceAll(/(http:\/\/)?localhost:809([1-9])/g, (_, _scheme, n) => target.url(Number(n)));
}

/** Runs the manual's commands in bash, with a home directory that lasts for the tests of the calling suite. */
export class ManualShell {
  readonly #directory = removableDirectory();
  readonly path = this.#directory.path;
  readonly home = join(this.path, 'home');

  constructor() {
    beforeAll(() => {
      mkdirSync(join(this.home, '.ssh'), { recursive: true });
      makeKey(join(this.home, '.ssh'));
      mkdirSync(join(this.home, 'bin'));
      writeFileSync(join(this.home, 'bin/minichain'), `#!/bin/sh\nexec ${MINICHAIN} "$@"\n`, { mode: 0o755 });
    });
    afterAll(() => this.#directory.remove());
  }

  /** @param shared the cluster for a page whose output is not checked. */
  async checkPage(page: string, examples: readonly Example[], shared?: ClusterProcess): Promise<void> {
    const work = join(this.path, page.replaceAll('/', '-'));
    mkdirSync(work);
    for (const file of ['contract.pdf', 'note.txt', 'other.txt'])
      writeFileSync(join(work, file), `${file} of ${page}\n`);
    symlinkSync(resolve('examples'), join(work, 'examples'));
    symlinkSync(join(this.home, 'bin/minichain'), join(work, 'minichain'));
    const options = WITH_OUTPUT[page];
    const target = options === undefined ? shared! : await startLikeNpm(`${work}-cluster`, options);
    // Other pages run as one script, because their blocks share variables.
    const script = { commands: examples.map(({ commands }) => commands).join('\n'), shown: [] };
    let printed = '';
    for (const example of options === undefined ? [script] : examples) {
      printed += await checkExample(example, (commands) => this.run(onCluster(commands, target), work, target));
    }
    for (const text of SHOWN[page] ?? []) expect(printed).toMatch(text);
    if (page === 'docs/coins.md') checkFeeTable(readFileSync(page, 'utf8'), printed);
  }

  run(commands: string, cwd: string, target: ClusterProcess): Promise<{ code: number; text: string }> {
    const env = {
      PATH: `${join(this.home, 'bin')}:${process.env['PATH']}`,
      HOME: this.home,
      MINICHAIN_URL: target.url(1),
      MINICHAIN_HTTP_WRITE_TOKEN: 'not-needed',
    };
    // The script exits with the code of the first command that fails.
    const script = `set -euo pipefail\nexec 2>&1\ncurl() { command curl --fail-with-body "$@"; }\n${commands}`;
    return new Promise((done) => {
      execFile('bash', ['--norc', '-c', script], { cwd, env }, (error: ExecFileException | null, out, err) => {
        done({ code: error === null ? 0 : Number(error.code ?? 1), text: out + err });
      });
    });
  }
}

/** All nodes mine, because the manual must hold for the cluster that a reader gets. */
export async function startLikeNpm(path: string, options: readonly string[]): Promise<ClusterProcess> {
  const fresh = await ClusterProcess.start(path, { options, difficulty: 4, mayGrow: true, miners: ALL_NODES });
  onTestFinished(async () => void (await fresh.stop()));
  return fresh;
}
