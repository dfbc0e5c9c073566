import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { freePort } from '../support/free-port.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { fencesOf } from '../support/manual.js';
import { onOutput } from '../support/on-output.js';
import { removableDirectory } from '../support/removable-directory.js';
import { scaled } from '../support/scale.js';
import { waitFor } from '../support/wait.js';

const PAGE = 'docs/log/members.md';
const FOUNDERS = ['acme', 'bolt', 'corp'] as const;
const COMPANIES = [...FOUNDERS, 'dora'] as const;
const REMAINING = ['acme', 'bolt', 'dora'] as const;
type Company = (typeof COMPANIES)[number];
/** Members poll each other once a minute, and the machine may be busy. */
const TIMEOUT_MS = 120_000;

const fences = [
  ...fencesOf(PAGE),
  ...['docs/log/operations.md', 'docs/tls.md', 'docs/backup.md']
    .flatMap((page) => fencesOf(page))
    .filter(({ text }) => text.includes('/etc/minichain')),
  ...fencesOf('docs/log/member-changes.md'),
];
const configuration = fences.find(({ language }) => language === 'toml')!.text;

/** Returns the lines of the guide's shell block that contains this text. */
function block(text: string): string[] {
  const found = fences.find((fence) => fence.language === 'sh' && fence.text.includes(text));
  return found!.text.trimEnd().split('\n');
}

/** Returns the guide's command line that contains this text, verbatim. */
const line = (text: string): string => block(text).find((one) => one.includes(text))!;

describe(`${PAGE}, run with local folders and addresses`, () => {
  const directory = removableDirectory();
  const nodes = new Map<Company, ChildProcess>();
  const urls = new Map<Company, string>();
  /** The guide's `export` line for each company that has reached it. */
  const variables = new Map<Company, string>();
  let peerPort: number;
  let output = '';

  /** Returns a path in the folder that represents a company's machine. */
  const machine = (company: Company, ...path: string[]): string => join(directory.path, company, ...path);

  /** Rewrites the guide's paths to point into a company's folder. */
  const onMachine = (company: Company, text: string): string =>
    text.replaceAll('/etc/minichain', machine(company, 'etc')).replaceAll('/var/lib/minichain', machine(company));

  /** Runs commands from the guide on a company's machine. */
  const run = (company: Company, commands: string): string => {
    const minichain = `minichain() { ${MINICHAIN} "$@"; }\n${variables.get(company) ?? ''}`;
    return execFileSync('sh', ['-ec', `${minichain}\n${onMachine(company, commands).replaceAll('/root', '.')}`], {
      cwd: machine(company),
      encoding: 'utf8',
      stdio: 'pipe',
    });
  };
  /** Like run, but replaces Acme, the guide's example, with the given company. */
  const runAs = (company: Company, commands: string): string => run(company, commands.replaceAll('acme', company));

  const start = (company: Company, config = 'etc/node.toml'): void => {
    const args = [LAUNCHER, 'start', '--config', machine(company, config)];
    const child = spawn(process.execPath, args, { cwd: machine(company), env: { PATH: process.env['PATH'] } });
    onOutput(child, (chunk) => (output += chunk));
    nodes.set(company, child);
  };
  const stop = async (company: Company): Promise<void> => {
    const child = nodes.get(company)!;
    child.kill('SIGTERM');
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  };
  /** Runs a block from the guide. Emulates its systemctl commands, because the test has no systemd. */
  const runBlock = async (company: Company, commands: readonly string[]): Promise<void> => {
    for (const command of commands) {
      if (command === 'systemctl stop minichain') await stop(company);
      else if (command === 'systemctl start minichain') start(company);
      else if (command.startsWith('systemctl')) throw new Error(`the test cannot emulate: ${command}`);
      else run(company, command);
    }
  };

  const request = (
    company: Company,
    path: string,
    tokenFile: string,
    caFile = `${company}-ca.crt`,
  ): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const headers = { authorization: `Bearer ${readFileSync(machine(company, tokenFile), 'utf8').trim()}` };
      const ca = readFileSync(machine(company, caFile));
      httpsGet(`${urls.get(company)}${path}`, { ca, headers, agent: false }, resolve).on('error', reject);
    });
  const get = async <T>(company: Company, path: string): Promise<T> =>
    JSON.parse(await readText(await request(company, path, 'operator.token'))) as T;
  const addToken = async (company: Company, name: string): Promise<void> => {
    run(company, line(`token add ${name}`));
    await waitFor(
      `${company} accepts the token of ${name}`,
      async () => (await request(company, '/status', `${name}.token`)).resume().statusCode === 200,
    );
  };
  const waitForPeers = (company: Company, peers: number): Promise<unknown> =>
    waitFor(
      `${company} has ${peers} peers`,
      async () => {
        if (nodes.get(company)!.exitCode !== null) throw new Error(output);
        return (await get<Status>(company, '/status')).peers.connected === peers;
      },
      TIMEOUT_MS,
    );
  /** Waits until this version of the list is in force on all these nodes, with one fingerprint. */
  const waitForVersion = async (version: number, companies: readonly Company[]): Promise<void> => {
    const lists = (): Promise<Status['memberList'][]> =>
      Promise.all(companies.map(async (company) => (await get<Status>(company, '/status')).memberList));
    await waitFor(
      `${companies.join(', ')} have version ${version}`,
      async () => (await lists()).every((list) => list?.version === version),
      TIMEOUT_MS,
    );
    expect(new Set((await lists()).map((list) => list?.fingerprint)).size).toBe(1);
  };
  const waitForPending = (company: Company, changes: number): Promise<unknown> =>
    waitFor(
      `${company} sees ${changes} pending changes`,
      async () => (await get<Members>(company, '/members')).pending?.length === changes,
      TIMEOUT_MS,
    );
  /** Checks that none of these nodes has evidence of equivocation against a member. */
  const expectNoEvidence = async (companies: readonly Company[]): Promise<void> => {
    for (const company of companies) {
      const { members } = await get<Members>(company, '/members');
      expect([company, members.flatMap(({ evidence }) => evidence ?? [])]).toEqual([company, []]);
    }
  };
  const submit = (company: Company, text: string): string =>
    runAs(company, line('minichain submit').replace('it works', text));

  const makeCertificate = (company: Company): void => {
    mkdirSync(machine(company, 'etc'), { recursive: true });
    runAs(company, `${line('minichain certs --out certs --nodes acme')}\n${line('cp certs/acme.crt')}`);
    runAs(company, line('cp certs/ca.crt'));
  };
  const configure = async (company: Company): Promise<void> => {
    const index = COMPANIES.indexOf(company);
    const httpPort = await freePort();
    urls.set(company, `https://127.0.0.1:${httpPort}`);
    const others = FOUNDERS.flatMap((other, at) => (other === company ? [] : `127.0.0.${at + 1}:${peerPort}`));
    const text = configuration
      .replaceAll('acme', company)
      .replace('[node]', `[node]\nhttp_port = ${httpPort}\np2p_port = ${peerPort}`)
      .replace('http_host = "0.0.0.0"', 'http_host = "127.0.0.1"')
      .replace('0.0.0.0', `127.0.0.${index + 1}`)
      .replace(/(?<=bootstrap_nodes = ).*/, JSON.stringify(others));
    writeFileSync(machine(company, 'etc/node.toml'), onMachine(company, text));
    run(company, line('token add operator'));
    variables.set(company, line('export MINICHAIN_URL').replace('8091', String(httpPort)).replace('acme', company));
    // Skip the chown, because the user minichain does not exist here.
    run(company, line('chmod 600').replace(/^chown .* && /, ''));
    const report = run(company, `${line('minichain check-config')} 2>&1`);
    if (report.includes('contains a secret')) throw new Error(report);
  };
  const send = (from: Company, file: string, to: readonly Company[], name = file): void => {
    for (const company of to) if (company !== from) copyFileSync(machine(from, file), machine(company, name));
  };

  beforeAll(async () => {
    peerPort = await freePort();
    for (const company of FOUNDERS) {
      makeCertificate(company);
      runAs(company, line('minichain member key acme'));
    }
    for (const company of FOUNDERS) {
      send(company, `${company}-ca.crt`, FOUNDERS);
      send(company, `${company}.txt`, FOUNDERS);
    }
    for (const company of FOUNDERS) {
      run(company, `${line('cat acme-ca.crt')}\n${line('cat acme.txt')}`);
      await configure(company);
      start(company);
    }
    for (const company of FOUNDERS) await waitForPeers(company, 2);
    await waitForVersion(1, FOUNDERS);
    for (const company of FOUNDERS) await addToken(company, 'billing');
  });

  afterAll(async () => {
    for (const company of nodes.keys()) await stop(company);
    directory.remove();
  });

  it("no company has another company's private key", () => {
    for (const company of FOUNDERS) {
      const keys = readdirSync(machine(company), { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.endsWith('key'),
      );
      expect(keys.sort()).toEqual(
        [
          `certs/${company}.key`,
          'certs/ca.key',
          'certs/https.key',
          'etc/https.key',
          'data/node.key',
          `etc/${company}.key`,
          'member/key',
        ].sort(),
      );
    }
  });

  it.each(['operator', 'billing'])('repeating the command for the token of %s keeps the saved token', async (name) => {
    expect(() => run('acme', line(`token add ${name}`))).toThrow('minichain token remove');
    expect((await request('acme', '/status', `${name}.token`)).resume().statusCode).toBe(200);
  });

  it('an entry that a company posts with its token becomes final and is visible to the others', async () => {
    expect(submit('acme', 'it works')).toContain('final');
    for (const company of FOUNDERS) {
      const search = /`(minichain search [^`]+)`/.exec(readFileSync(PAGE, 'utf8'))![1]!;
      await waitFor(`${company} has the entry`, () => run(company, search).includes('it works'));
      expect(run(company, line('minichain member list'))).toContain('Four members are better than three');
    }
    expect(run('acme', 'minichain status')).toContain('acme, bolt and corp; a final block needs 2');
    expect(() => run('bolt', 'minichain submit x --token "$(cat ../acme/billing.token)"')).toThrow(
      /minichain: .*token/,
    );
    expect(() => run('acme', 'minichain peers disconnect bolt --token "$(cat billing.token)"')).toThrow('admin');
  });

  it('a stamped document verifies with the exported list', () => {
    writeFileSync(machine('acme', 'contract.pdf'), 'Acme delivers 40 pumps');
    const recipe = fencesOf('docs/log/proofs.md').find(({ text }) => text.includes('minichain stamp'))!.text;
    expect(run('acme', recipe)).toMatch(/contract\.pdf existed by/);
  });

  it('a company renews its certificate, and the others accept it', async () => {
    const certificate = (): string => readFileSync(machine('acme', 'etc/acme.crt'), 'utf8');
    const old = certificate();
    run('acme', block('--renew').join('\n'));
    for (const section of ['http.tls', 'network.tls']) {
      await waitFor(`${section} is reloaded`, () => output.includes(`Reloaded the files of ${section}`));
    }
    expect(certificate()).not.toBe(old);
    await waitForPeers('acme', 2);
    submit('acme', 'with the new certificate');
  });

  it('Prometheus can read the metrics with its token, under the job name that the alerts use', async () => {
    const yaml = parseYaml(fences.find(({ language }) => language === 'yaml')!.text) as {
      readonly scrape_configs: readonly [
        {
          job_name: string;
          tls_config: { ca_file: string };
          authorization: { credentials_file: string };
          static_configs: readonly [{ targets: string[] }];
        },
      ];
    };
    const [{ job_name, tls_config, authorization, static_configs }] = yaml.scrape_configs;
    expect([job_name, static_configs[0].targets]).toEqual(['minichain', ['127.0.0.1:8091']]);
    await addToken('acme', 'prometheus');
    const response = await request('acme', '/metrics', authorization.credentials_file, tls_config.ca_file);
    expect(await readText(response)).toContain('minichain_chain_height');
  });

  // These two run no new command of the guide, and test/sim covers both situations in every run.
  describe.each(scaled([], ['in the long form']))('%s', () => {
    it('no member follows a company that forges a log with more work', async () => {
      const { hash } = await get<{ hash: string }>('acme', '/blocks/1');
      const forgedHeight = (await get<Status>('acme', '/status')).height + 10;
      await stop('corp');
      const settings = readFileSync(machine('corp', 'etc/node.toml'), 'utf8');
      const forged = settings.replace(/\[members\][^[]*/, '').replace('/data"', '/forged"');
      const alone = forged
        .replace(/bootstrap_nodes = .*/, '')
        .replace(/p2p_port = \d+/, `p2p_port = ${await freePort()}`);
      writeFileSync(machine('corp', 'alone.toml'), alone);
      writeFileSync(machine('corp', 'forged.toml'), forged);
      start('corp', 'alone.toml');
      await waitForPeers('corp', 0).catch(() => waitForPeers('corp', 0));
      run('corp', `minichain mine ${forgedHeight}`);
      await stop('corp');
      start('corp', 'forged.toml');
      await waitForPeers('corp', 2);
      submit('acme', 'after the forger came');
      for (const company of ['acme', 'bolt'] as const) {
        expect((await get<{ hash: string }>(company, '/blocks/1')).hash).toBe(hash);
        expect((await get<Status>(company, '/status')).height).toBeLessThan(forgedHeight);
      }
      expect((await get<Status>('corp', '/status')).height).toBeGreaterThanOrEqual(forgedHeight);
      await stop('corp');
      start('corp');
      await waitForPeers('corp', 2);
      submit('corp', 'and honest again');
    });

    it('a company that is cut off and killed recovers from an empty disk with only its key', async () => {
      const bolt = nodes.get('bolt')!;
      // A stopped process keeps its connections open but silent, as after a link failure.
      bolt.kill('SIGSTOP');
      try {
        submit('acme', 'while bolt is cut off');
      } finally {
        bolt.kill('SIGKILL');
        await once(bolt, 'exit');
      }
      const { final } = await get<Members>('acme', '/members');
      for (const lost of ['data', 'member/votes.json']) rmSync(machine('bolt', lost), { recursive: true });
      start('bolt');
      await waitFor(
        'bolt has the final block and votes',
        async () => {
          const view = await get<Members>('bolt', '/members');
          return view.final?.hash === final!.hash && view.problem === null;
        },
        TIMEOUT_MS,
      );
      expect(run('bolt', 'minichain search "it works"')).toContain('it works');
      await stop('corp');
      submit('bolt', 'with the vote of bolt');
      start('corp');
      await waitForPeers('corp', 2);
      await expectNoEvidence(FOUNDERS);
    });
  });

  it('companies upgrade one at a time while the others keep finalising entries', async () => {
    for (const [index, company] of FOUNDERS.slice(0, scaled(1, FOUNDERS.length)).entries()) {
      run(company, line('minichain backup'));
      await stop(company);
      submit(FOUNDERS[(index + 1) % 3]!, `while ${index} is away`);
      start(company);
      await waitForPeers(company, 2);
      run(company, line('minichain status --wait'));
      expect(run(company, `minichain search "while ${index} is away"`)).toContain('while');
    }
  });

  it('a company checks and rebuilds its database', async () => {
    run('corp', line('minichain check-data'));
    await stop('corp');
    expect(run('corp', line('minichain reindex'))).toContain('Nothing was lost');
    start('corp');
    await waitForPeers('corp', 2);
    expect(submit('corp', 'after the repair')).toContain('final');
  });

  it('a fourth company joins, and votes once the others have added it', async () => {
    makeCertificate('dora');
    runAs('dora', line('minichain member key acme'));
    send('dora', 'dora-ca.crt', FOUNDERS);
    send('dora', 'dora.txt', FOUNDERS);
    for (const company of FOUNDERS) run(company, block('cat dora-ca.crt').join('\n'));
    send('acme', 'etc/ca.crt', ['dora']);
    send('acme', 'etc/members.txt', ['dora']);
    await configure('dora');
    start('dora');
    await waitForPeers('dora', 3);
    await waitForVersion(1, COMPANIES);
    await addToken('dora', 'billing');
    const add = line('member add "$(cat dora.txt)"');
    run('acme', add);
    await waitForPending('bolt', 1);
    expect(run('bolt', 'minichain member list')).toMatch(/^Pending: .*dora/m);
    for (const company of ['dora', 'corp'] as const) run(company, add);
    await waitForVersion(2, COMPANIES);
    // The change did not need Bolt, whose file is now out of date.
    expect(run('bolt', 'minichain status')).toContain('stale');
    run('bolt', line('member export --out /etc/minichain/members.txt'));
    await waitFor(
      'the file of bolt is current',
      async () => (await get<Members>('bolt', '/members')).file?.state === 'same',
    );
    await stop('bolt');
    submit('dora', 'three of four are enough');
    start('bolt');
    await waitForPeers('bolt', 3);
    await expectNoEvidence(COMPANIES);
  });

  it('a company that lost its key votes with a new one', async () => {
    await runBlock('bolt', block('> new-bolt.txt'));
    send('bolt', 'new-bolt.txt', COMPANIES);
    for (const company of COMPANIES) run(company, line('cat new-bolt.txt'));
    await waitForVersion(3, COMPANIES);
    await expectNoEvidence(COMPANIES);
    await stop('corp');
    submit('bolt', 'with the vote of the new key');
    await expectNoEvidence(REMAINING);
  });

  it('a removal can be withdrawn while it is pending, and takes effect without the leaving member', async () => {
    const remove = line('minichain member remove corp');
    run('acme', remove);
    await waitForPending('dora', 1);
    run('acme', line('cat dora.txt').replace('dora.txt', 'corp.txt'));
    await waitForPending('dora', 0);
    for (const company of REMAINING) run(company, remove);
    await waitForVersion(4, REMAINING);
    expect(run('dora', 'minichain status')).toContain('acme, bolt and dora; a final block needs 2');
    submit('dora', 'without corp');
  });

  it('a key that nobody uses restarts the rounds, and the members stay the same', async () => {
    run('acme', block('--folder unused-key').join('\n'));
    send('acme', 'unused.txt', REMAINING);
    const lists = REMAINING.map((company) => readFileSync(machine(company, 'etc/members.txt')));
    for (const company of REMAINING) run(company, line('cat unused.txt'));
    await waitForVersion(5, REMAINING);
    for (const [at, company] of REMAINING.entries()) writeFileSync(machine(company, 'etc/members.txt'), lists[at]!);
    expect(run('dora', 'minichain status')).toContain('acme, bolt and dora; a final block needs 2');
    run('acme', line('acme-audit.txt'));
    // The proof is weak if its two signers included Corp, which has left since.
    expect(run('acme', 'minichain verify contract.pdf --members acme-audit.txt --allow-weak')).toMatch(
      /contract\.pdf existed by/,
    );
    submit('dora', 'in the new rounds');
  });

  it('all companies export the same file for an auditor', () => {
    const exports = REMAINING.map((company) => {
      runAs(company, line('acme-audit.txt'));
      return readFileSync(machine(company, `${company}-audit.txt`), 'utf8');
    });
    expect(new Set(exports).size).toBe(1);
    expect(exports[0]).toContain('#| minichain members: version 4 ');
  });
});
