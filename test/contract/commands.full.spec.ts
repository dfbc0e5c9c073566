import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { startChild } from '../support/child.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { fencesOf } from '../support/manual.js';
import { needOf } from '../support/programs.js';
import { ManualShell, onCluster, scripts, SHELL_TOOLS, startLikeNpm } from './manual-shell.js';

const need = needOf(...SHELL_TOOLS);

describe.skipIf(need.isMissing)(`the commands in the manual${need.note}`, () => {
  const shell = new ManualShell();
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('cover most pages', () => {
    expect(scripts.length).toBeGreaterThanOrEqual(6);
  });

  // tour.slow.spec.ts runs the README.
  it.each(scripts.filter(([page]) => page !== 'README.md'))('succeed in %s', (page, examples) =>
    shell.checkPage(page, examples, cluster),
  );

  it("let every node win a block in the README's mining race, without any entry", async () => {
    const racing = await ClusterProcess.startTemporary();
    onTestFinished(async () => void (await racing.stop()));
    const { text } = fencesOf('README.md').find((fence) => fence.text.includes('lab shares'))!;
    const env = { PATH: process.env['PATH'], MINICHAIN_URL: racing.url(1) };
    const race = startChild('bash', ['--norc', '-ec', text], { cwd: join(shell.home, 'bin'), env });
    const winners = () => new Set(race.output.match(/(?<=^ +\d+ .* )node-\d/gm)).size;
    await expect.poll(winners, { timeout: 240_000 }).toBe(3);
  });

  const clientExamples = fencesOf('docs/client.md').filter(({ language }) => language === 'ts');
  const needsCoins = ({ text }: { text: string }): boolean => text.includes('Cents');

  it('pay and watch a wallet in the TypeScript examples of docs/client.md', async () => {
    const target = await startLikeNpm(join(shell.path, 'client-coins'), ['--coins']);
    const [pay, watch] = clientExamples.filter(needsCoins).map(({ text }) => onCluster(text, target));
    for (const program of [`${pay}console.log(totalCents);`, `${watch}console.log(balanceCents);`]) {
      const command = `${shellQuote(process.execPath)} --input-type=module-typescript - <<'END'\n${program}\nEND`;
      expect((await shell.run(command, resolve('.'), target)).text).toMatch(/^250$/m);
    }
  });

  it('succeed in the other TypeScript examples of docs/client.md, run in order', async () => {
    const programs = clientExamples.filter((example) => !needsCoins(example));
    // Omit the lab request, because a partition would block the other examples.
    const text = onCluster(programs.map((fence) => fence.text).join(''), cluster).replace(/^.*POST \/lab.*\n/m, '');
    const inPlace = text.replace("'outbox'", JSON.stringify(join(shell.path, 'outbox')));
    const end = 'console.log(proven!.data, confirmations > 0, outbox.waiting);\nawait outbox.close();';
    // Run in the project's root, so that the import of minichain/client resolves.
    const command = `${shellQuote(process.execPath)} --input-type=module-typescript - <<'END'\n${inPlace}${end}\nEND`;
    const result = await shell.run(command, resolve('.'), cluster);
    expect(result, result.text).toMatchObject({ code: 0 });
    expect(result.text).toMatch(/^measured 4\.2 bar true 1$/m);
  });
});
