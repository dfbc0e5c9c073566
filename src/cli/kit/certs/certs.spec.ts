import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { loadConfig, parseConfig } from '../../../node/base/config/load-config.js';
import { planCluster } from '../../../playground/cluster/plan/plan-cluster.js';
import { runCli } from '../../../run-cli.js';
import { withTls } from '../../../playground/cluster/plan/with-tls.js';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'minichain-certs-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

async function certs(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  let out = '';
  let err = '';
  const code = await runCli(['certs', '--out', join(directory, 'certs'), ...argv], {
    env: {},
    stdin: Readable.from([]),
    stdout: { write: (text) => (out += text) },
    stderr: { write: (text) => (err += text) },
  });
  return { code, out, err };
}

const path = (name: string): string => join(directory, 'certs', name);
const certificate = (name: string): X509Certificate => new X509Certificate(readFileSync(path(name)));
const daysUntil = (date: Date): number => Math.round((date.getTime() - Date.now()) / 86_400_000);

describe('minichain certs', () => {
  it('creates certificates and prints a working configuration for each node', async () => {
    const { code, out } = await certs('--nodes', 'node-1,node_2');
    expect(code).toBe(0);
    expect(readdirSync(path('.')).sort()).toEqual(
      ['ca.crt', 'ca.key', 'node-1.crt', 'node-1.key', 'node_2.crt', 'node_2.key'].sort(),
    );
    const blocks = out.trim().split('\n\n');
    expect(blocks).toHaveLength(2);
    for (const [index, block] of blocks.entries()) {
      const config = parseConfig({ toml: `[node]\nnode_id = "${['node-1', 'node_2'][index]}"\n${block}` });
      expect(config.network.tls?.ca).toContain('BEGIN CERTIFICATE');
    }
  });

  it('explains in one line why it cannot write', async () => {
    writeFileSync(path('.'), '');
    expect(await certs('--nodes', 'a')).toEqual({
      code: 1,
      out: '',
      err: `minichain: cannot write ${join(directory, 'certs')}: a file with that name already exists\n`,
    });
  });

  it('makes keys readable only by their owner', async () => {
    await certs('--nodes', 'a');
    for (const name of ['ca.key', 'a.key']) expect(statSync(path(name)).mode & 0o777).toBe(0o600);
  });

  it('issues P-256 client and server certificates for the requested period', async () => {
    await certs('--nodes', 'node-1', '--days', '30', '--host', 'n1.example.org', '--host', '10.0.0.1');
    const [own, ca] = [certificate('node-1.crt'), certificate('ca.crt')];
    expect(own.subject).toBe('CN=node-1');
    expect(own.subjectAltName).toBe('DNS:node-1, DNS:n1.example.org, IP Address:10.0.0.1');
    expect(own.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
    expect(own.publicKey.asymmetricKeyDetails?.namedCurve).toBe('prime256v1');
    expect([daysUntil(own.validFromDate), daysUntil(own.validToDate)]).toEqual([-1, 30]);
    expect([own.ca, ca.ca, own.checkIssued(ca), own.verify(ca.publicKey)]).toEqual([false, true, true, true]);
    expect(daysUntil(ca.validToDate)).toBe(3650);
  });

  it('adds a node to an existing authority without changing existing files', async () => {
    await certs('--nodes', 'node-1');
    const before = ['ca.crt', 'ca.key', 'node-1.crt', 'node-1.key'].map((name) => readFileSync(path(name), 'utf8'));
    expect((await certs('--nodes', 'node-2')).code).toBe(0);
    expect(certificate('node-2.crt').verify(certificate('ca.crt').publicKey)).toBe(true);
    const again = await certs('--nodes', 'node-3,node-1');
    expect(again.code).toBe(1);
    expect(again.err).toBe(
      `minichain: ${path('node-1.crt')}, ${path('node-1.key')} already exist and will not be overwritten: add --renew, or move them away first\n`,
    );
    expect(readdirSync(path('.'))).not.toContain('node-3.crt');
    const after = ['ca.crt', 'ca.key', 'node-1.crt', 'node-1.key'].map((name) => readFileSync(path(name), 'utf8'));
    expect(after).toEqual(before);
  });

  it('rejects an incomplete authority, a mismatched key and a certificate that would outlive the authority', async () => {
    await certs('--nodes', 'node-1');
    expect((await certs('--nodes', 'node-2', '--days', '5000')).err).toMatch(/ca\.crt itself expires on 20\d\d-/);
    writeFileSync(path('ca.key'), readFileSync(path('node-1.key')));
    expect((await certs('--nodes', 'node-2')).err).toContain("are not an authority's certificate and its key");
    rmSync(path('ca.key'));
    expect((await certs('--nodes', 'node-2')).err).toContain(
      'ca.key is missing, and the authority needs it: put it back',
    );
    expect(readdirSync(path('.'))).not.toContain('node-2.crt');
  });

  it('issues a certificate for HTTPS that names no node, and prints its settings', async () => {
    const { out } = await certs('--https', 'log.example.org,10.0.0.1,2001:db8::1');
    const own = new X509Certificate(parseConfig({ toml: `[node]\nnode_id = "a"\n${out}` }).http.tls!.cert);
    for (const host of ['log.example.org', 'localhost']) expect(own.checkHost(host)).toBe(host);
    for (const ip of ['10.0.0.1', '2001:db8::1', '127.0.0.1', '::1']) expect(own.checkIP(ip)).toBe(ip);
    expect([own.subject, own.keyUsage]).toEqual(['CN=minichain REST', ['1.3.6.1.5.5.7.3.1']]);
  });

  it('renews all certificates with new keys, and keeps their hosts and the authority', async () => {
    await certs('--nodes', 'a', '--host', '10.0.0.1', '--https', 'log.example.org,2001:db8::1', '--days', '5');
    const ca = certificate('ca.crt');
    const before = new Map(['a.crt', 'https.crt'].map((name) => [name, certificate(name)]));
    const { out } = await certs('--renew');
    expect(parseConfig({ toml: `[node]\nnode_id = "a"\n${out}` }).network.tls?.ca).toBe(ca.toString());
    for (const [name, old] of before) {
      const own = certificate(name);
      expect([own.subject, own.subjectAltName, own.keyUsage]).toEqual([old.subject, old.subjectAltName, old.keyUsage]);
      expect([daysUntil(own.validToDate), own.publicKey.equals(old.publicKey)]).toEqual([365, false]);
    }
  });

  it('renews only the named certificates, and creates none', async () => {
    expect((await certs('--renew')).err).toContain('has no authority');
    await certs('--nodes', 'a', '--https', 'old.example');
    const { fingerprint } = certificate('a.crt');
    expect((await certs('--renew', '--nodes', 'a,b')).err).toContain('has no b.crt');
    await certs('--renew', '--https', 'new.example');
    expect(certificate('https.crt').subjectAltName).toMatch(/^DNS:new.example, DNS:localhost/);
    expect(certificate('a.crt').fingerprint).toBe(fingerprint);
  });

  it.each([
    [['--nodes', 'a b'], '"a b" is not a valid node id'],
    [['--nodes', '../x'], '"../x" is not a valid node id'],
    [['--nodes', 'a,a'], 'appears twice'],
    [['--nodes', 'CA'], "the name of the authority's files"],
    [['--nodes', 'a', '--host', 'https://x'], 'give a DNS name or an IP address'],
    [['--nodes', 'a', '--days', '0'], 'whole number'],
    [[], '--nodes'],
    [['--https', 'a.example:8091'], 'give no port'],
    [['--https', '0.0.0.0'], 'that clients can dial'],
    [['--host', 'a.example'], 'use --https'],
    [['--nodes', 'https', '--https', 'a'], 'share their files'],
  ])('reports the usage error in %j', async (argv, expected) => {
    const { code, err } = await certs(...argv);
    expect([code, err.split('\n').length]).toEqual([2, 2]);
    expect(err).toContain(expected);
  });
});

describe('withTls', () => {
  it('gives each node its certificate, creates only missing ones and keeps existing ones', async () => {
    const configDir = join(import.meta.dirname, '../../../../config');
    const plan = (nodes: number) => planCluster({ nodes, configDir, dataDir: directory, env: {} });
    const two = await withTls(plan(2), path('.'));
    const four = await withTls(plan(4), path('.'));
    expect(four.map(({ config }) => new X509Certificate(config.network.tls!.cert).subject)).toEqual(
      [1, 2, 3, 4].map((n) => `CN=node-${n}`),
    );
    expect(four.slice(0, 2).map(({ config }) => config.network.tls!.cert)).toEqual(
      two.map(({ config }) => config.network.tls!.cert),
    );
    for (const { env, configPath, config } of four) {
      expect(loadConfig({ path: configPath, env }).network.tls!.cert).toBe(config.network.tls!.cert);
    }
  });
});
