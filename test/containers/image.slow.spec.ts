import { readFileSync } from 'node:fs';
import { beforeAll, expect, inject, it } from 'vitest';
import { getContainerRuntimeClient } from 'testcontainers';
import { HardenedContainer, runToEnd } from '../support/docker-container.js';
import { describeWithEngine, imageUnderTest, newCluster } from './cluster.js';

interface Lock {
  readonly packages: Readonly<Record<string, { version: string }>>;
}

/** Runs a shell command inside the image. */
async function inside(command: string): Promise<string> {
  const container = new HardenedContainer(imageUnderTest(), inject('run'), `${inject('run')}-inside`)
    .withWritableRoot()
    .withEntrypoint(['bash', '-c'])
    .withCommand([command]);
  const { stdout, stderr, exitCode } = await runToEnd(container);
  expect(`${exitCode} ${stderr}`).toBe('0 ');
  return stdout.trim();
}

describeWithEngine('the image', () => {
  let config: Awaited<ReturnType<typeof inspectImage>>;

  beforeAll(async () => {
    config = await inspectImage();
  });

  it('declares its labels, health check, ports, volume and user', () => {
    const { Labels, Healthcheck, ExposedPorts, Volumes, User } = config;
    const { version, license } = JSON.parse(readFileSync('package.json', 'utf8')) as Record<string, string>;
    expect(Labels).toMatchObject({
      'org.opencontainers.image.title': 'minichain',
      'org.opencontainers.image.version': version,
      'org.opencontainers.image.licenses': license,
    });
    expect(Healthcheck?.Test?.join(' ')).toContain('/health/ready');
    expect(Object.keys(ExposedPorts ?? {}).toSorted()).toEqual(['8091/tcp', '9091/tcp']);
    expect(Object.keys(Volumes ?? {})).toEqual(['/data']);
    // Kubernetes can verify that the user is not root only if the user is numeric.
    expect(User).toBe('1000:1000');
  });

  it('runs as an unprivileged user who cannot modify the installed files', async () => {
    expect(await inside('id -u')).toBe('1000');
    // The read-only root file system in the Compose file is therefore only a second line of defence.
    const ours = '/data|/lab|/founding|/private|/home/node(/.*)?|/tmp|/var/tmp|/run/lock';
    const writable = await inside(
      `find / -xdev -writable ! -type l ! -path '/proc/*' -regextype egrep ! -regex '${ours}' 2>/dev/null; true`,
    );
    expect(writable).toBe('');
  });

  it('contains the manual, and a bill of materials that lists its packages', async () => {
    await inside('cd /app && ls docs/log/members.md deploy/prometheus/alerts.yml');
    const listed = await inside(
      `node -p 'require("/app/dist/sbom.cdx.json").components.map((c) => c.name + "@" + c.version).join(" ")'`,
    );
    expect(listed.split(' ')).toEqual(expect.arrayContaining(await packagesInside()));
  });

  it('contains no compiler', async () => {
    const tools = ['cc', 'gcc', 'g++', 'make', 'python3', 'git', 'curl', 'tsc', 'nest', 'vitest', 'buf'];
    expect(await inside(`for tool in ${tools.join(' ')}; do type -P $tool; done; true`)).toBe('');
  });

  it('contains only packages from the lock file, and no build tools', async () => {
    const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as Lock;
    const locked = new Set(
      Object.entries(packages).map(
        ([path, { version }]) => `${path.slice(path.lastIndexOf('node_modules/') + 13)}@${version}`,
      ),
    );
    const found = await packagesInside();
    expect(found.filter((name) => !locked.has(name))).toEqual([]);
    expect(
      found.filter((name) => /^(typescript|vitest|vite|rolldown|@swc\/|@bufbuild\/buf|@nestjs\/cli)\b/.test(name)),
    ).toEqual([]);
    expect(found).toEqual(
      expect.arrayContaining([expect.stringMatching(/^better-sqlite3@/), expect.stringMatching(/^zod@/)]),
    );
  });

  it('exits cleanly on SIGTERM and keeps acknowledged entries on disk', async () => {
    const cluster = await newCluster({ settings: { BLOCKCHAIN_DIFFICULTY: '16' } });
    const node = await cluster.add('node-1');
    const id = await cluster.post(node, 'mined for ever');
    // Exit code 137 would mean that Docker had to kill the node.
    expect(await node.stop()).toBe(0);
    await (await node.start()).ready();
    expect(await node.get(`/transactions/${id}`)).toMatchObject({ status: 'pending', data: 'mined for ever' });
  });
});

async function inspectImage() {
  const { container } = await getContainerRuntimeClient();
  return (await container.dockerode.getImage(imageUnderTest()).inspect()).Config;
}

/** Returns name@version of each package that is installed in the image or included in the bundle. */
async function packagesInside(): Promise<string[]> {
  const installed = `cd /app/node_modules && node -p 'fs.readdirSync(".").map((name) => name + "@" + require("/app/node_modules/" + name + "/package.json").version).join("\\n")'`;
  const bundled = `grep -hoE '^(@[^/ ]+/)?[^@ ]+@[0-9][^ ]* \\(' /app/dist/bundle/LICENSES.txt`;
  const lines = await inside(`${installed}; ${bundled}`);
  return lines.split('\n').map((line) => line.replace(' (', ''));
}
