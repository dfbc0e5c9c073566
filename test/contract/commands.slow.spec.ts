import { execFile, type ExecFileException } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { checkExample } from '../support/check-example.js';
import { startChild } from '../support/child.js';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { MINICHAIN } from '../support/launcher.js';
import { examplesOf, fencesOf } from '../support/manual.js';
import { needOf } from '../support/programs.js';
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
    'needs stopped members: test/integration/member-recover.spec.ts runs these',
  ],
  [/10\.0\.0\.|acme|bolt|dora|^chown |unused\.txt|\/etc\/minichain/, 'members-guide.slow.spec.ts runs these'],
  [/minichain reindex/, 'needs a stopped node: members-guide.slow.spec.ts runs these'],
  [/--tls|minichain start/, 'starts its own node or cluster: test/integration and src/cli run these'],
  [/\.cookie/, 'needs a node with JSON-RPC: opentimestamps.spec.ts and rpc-server.slow.spec.ts run these'],
  [/cluster --members|--wait final/, 'needs members: shared-log.slow.spec.ts runs these'],
  [/--members (members|auditor)/, 'needs members: test/integration/tlog.spec.ts runs these'],
  [/^go build/, 'needs members and Go: test/integration/tlog.spec.ts runs this'],
  [/wait=proof/, 'needs members: src/node/api/entries/waiting.slow.spec.ts runs this'],
  [/(scope|--private) private|\/private\/ingest|case\.jsonl/, 'test/integration/private-records.spec.ts runs these'],
  [/--prove /, 'needs members: the tests of examples/shipments run these'],
  [/minichain play/, 'starts its own nodes: play.stress.spec.ts runs these'],
  [/ --mark-all /, 'needs submissions and bubblewrap: the tests of marking run this'],
  [/^npx node examples|\.git\/hooks|commit\.proof/, 'examples.spec.ts runs these'],
  [/submit --lines|private\.log/, 'test/integration/log-recipes.spec.ts runs these'],
  [/^curl -N/, 'never exits'],
  [/wallet watch \S+$/, 'never exits: src/cli/coins/watch-wallet.slow.spec.ts runs this'],
  [/^\.\/minichain chain --follow$/, 'never exits: the mining race has its own test below'],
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

const need = needOf('bash', 'curl', 'jq', 'ssh-keygen', 'openssl');
const pages = globSync(['*.md', 'docs/**/*.md', 'examples/*.md']).sort();
/** One script per page, made of the code blocks that can run against a cluster. */
const scripts = pages
  .map((page) => {
    const examples = examplesOf(page).filter(
      ({ commands }) => !NOT_RUN.some(([line]) => new RegExp(line.source, 'm').test(commands)),
    );
    return [page, examples] as const;
  })
  .filter(([, examples]) => examples.length > 0);

describe.skipIf(need.isMissing)(`the commands in the manual${need.note}`, () => {
  const directory = removableDirectory();
  const home = join(directory.path, 'home');
  let cluster: ClusterProcess;

  beforeAll(async () => {
    cluster = await ClusterProcess.start(join(directory.path, 'cluster'));
    mkdirSync(join(home, '.ssh'), { recursive: true });
    makeKey(join(home, '.ssh'));
    mkdirSync(join(home, 'bin'));
    const launcher = `exec ${MINICHAIN} "$@"\n`;
    writeFileSync(join(home, 'bin/minichain'), `#!/bin/sh\n${launcher}`, { mode: 0o755 });
  });

  afterAll(async () => {
    await cluster.stop();
    directory.remove();
  });

  it('cover most pages', () => {
    expect(scripts.length).toBeGreaterThanOrEqual(6);
    expect(scripts.map(([page]) => page)).toContain('README.md');
  });

  it.each(scripts)('succeed in %s', async (page, examples) => {
    const work = join(directory.path, page.replaceAll('/', '-'));
    mkdirSync(work);
    for (const file of ['contract.pdf', 'note.txt', 'other.txt'])
      writeFileSync(join(work, file), `${file} of ${page}\n`);
    symlinkSync(resolve('examples'), join(work, 'examples'));
    symlinkSync(join(home, 'bin/minichain'), join(work, 'minichain'));
    const options = WITH_OUTPUT[page];
    const target = options === undefined ? cluster : await startLikeNpm(`${work}-cluster`, options);
    // Other pages run as one script, because their blocks share variables.
    const script = { commands: examples.map(({ commands }) => commands).join('\n'), shown: [] };
    let printed = '';
    for (const example of options === undefined ? [script] : examples) {
      printed += await checkExample(example, (commands) => run(onCluster(commands, target), work, target));
    }
    for (const text of SHOWN[page] ?? []) expect(printed).toMatch(text);
    if (page === 'docs/coins.md') checkFeeTable(readFileSync(page, 'utf8'), printed);
  });

  it("let every node win a block in the README's mining race, without any entry", { tags: 'costly' }, async () => {
    const racing = await ClusterProcess.startTemporary();
    onTestFinished(async () => void (await racing.stop()));
    const { text } = fencesOf('README.md').find((fence) => fence.text.includes('lab shares'))!;
    const env = { PATH: process.env['PATH'], MINICHAIN_URL: racing.url(1) };
    const race = startChild('bash', ['--norc', '-ec', text], { cwd: join(home, 'bin'), env });
    const winners = () => new Set(race.output.match(/(?<=^ +\d+ .* )node-\d/gm)).size;
    await expect.poll(winners, { timeout: 240_000 }).toBe(3);
  });

  const clientExamples = fencesOf('docs/client.md').filter(({ language }) => language === 'ts');
  const needsCoins = ({ text }: { text: string }): boolean => text.includes('Cents');

  it('pay and watch a wallet in the TypeScript examples of docs/client.md', async () => {
    const target = await startLikeNpm(join(directory.path, 'client-coins'), ['--coins']);
    const [pay, watch] = clientExamples.filter(needsCoins).map(({ text }) => onCluster(text, target));
    for (const program of [`${pay}console.log(totalCents);`, `${watch}console.log(balanceCents);`]) {
      const command = `${shellQuote(process.execPath)} --input-type=module-typescript - <<'END'\n${program}\nEND`;
      expect((await run(command, resolve('.'), target)).text).toMatch(/^250$/m);
    }
  });

  it('succeed in the other TypeScript examples of docs/client.md, run in order', async () => {
    const programs = clientExamples.filter((example) => !needsCoins(example));
    // Omit the lab request, because a partition would block the other examples.
    const text = onCluster(programs.map((fence) => fence.text).join('')).replace(/^.*POST \/lab.*\n/m, '');
    const inPlace = text.replace("'outbox'", JSON.stringify(join(directory.path, 'outbox')));
    const end = 'console.log(proven!.data, confirmations > 0, outbox.waiting);\nawait outbox.close();';
    // Run in the project's root, so that the import of minichain/client resolves.
    const command = `${shellQuote(process.execPath)} --input-type=module-typescript - <<'END'\n${inPlace}${end}\nEND`;
    const result = await run(command, resolve('.'));
    expect(result, result.text).toMatchObject({ code: 0 });
    expect(result.text).toMatch(/^measured 4\.2 bar true 1$/m);
  });

  /** Replaces the addresses of `npm start` with those of the test cluster. */
  function onCluster(text: string, target = cluster): string {
    return text.replaceAll(/(http:\/\/)?localhost:809([1-9])/g, (_, _scheme, n) => target.url(Number(n)));
  }

  async function startLikeNpm(path: string, options: readonly string[]): Promise<ClusterProcess> {
    const fresh = await ClusterProcess.start(path, { options, difficulty: 4, mayGrow: true, miners: ALL_NODES });
    onTestFinished(async () => void (await fresh.stop()));
    return fresh;
  }

  function run(commands: string, cwd: string, target = cluster): Promise<{ code: number; text: string }> {
    const env = {
      PATH: `${join(home, 'bin')}:${process.env['PATH']}`,
      HOME: home,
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
});
