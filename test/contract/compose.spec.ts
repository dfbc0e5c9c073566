import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { MEMBER_DIFFICULTY } from '../../src/node/base/config/schema.js';
import { imageEnvironment } from '../support/image-environment.js';

interface Service {
  readonly image?: string;
  readonly build?: { readonly args: Readonly<Record<string, string>> };
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly healthcheck?: { readonly test?: readonly string[] };
  readonly init?: boolean;
  readonly read_only?: boolean;
  readonly cap_drop?: readonly string[];
  readonly cap_add?: readonly string[];
  readonly security_opt?: readonly string[];
  readonly network_mode?: string;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly deploy?: {
    readonly resources?: { readonly limits: { readonly memory?: string } };
  };
}

function servicesOf(path: string): Record<string, Service> {
  return (parse(readFileSync(path, 'utf8'), { merge: true }) as { services: Record<string, Service> }).services;
}

const base = servicesOf('docker-compose.yml');
const overlay = servicesOf('deploy/compose.tls.yml');
const all = [...Object.entries(base), ...Object.entries(overlay)];
const NODES = ['node1', 'node2', 'node3'] as const;
/** The only service that writes to its root file system. */
const WRITABLE_SERVICE = 'grafana';

/** Expands variables to their defaults, as if none were set in the shell. */
function withDefaults(text: string): string {
  return text.replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1');
}

describe('docker-compose.yml and deploy/compose.tls.yml', () => {
  it('build each tag once, because BuildKit fails when concurrent builds produce the same tag', () => {
    const built = all.filter(([, { build }]) => build !== undefined).map(([, { image }]) => withDefaults(image!));
    expect(built.length).toBeGreaterThan(1);
    expect(built).toEqual([...new Set(built)]);
    const ours = all.flatMap(([, { image = '' }]) => withDefaults(image)).filter((tag) => tag.startsWith('minichain:'));
    expect(ours.length).toBeGreaterThan(4);
    expect(ours.filter((tag) => !built.includes(tag))).toEqual([]);
  });

  it('give no container a privilege that it does not need', () => {
    const withImage = all.filter(([, { image }]) => image !== undefined);
    expect(withImage.length).toBe(Object.keys(base).length + 1);
    for (const [name, service] of withImage) {
      expect([name, service]).toMatchObject([
        name,
        {
          cap_drop: ['ALL'],
          security_opt: ['no-new-privileges:true', ...(name === 'cli' ? ['label=disable'] : [])],
          ...(name !== WRITABLE_SERVICE && { read_only: true }),
        },
      ]);
    }
    // The certificates service runs as root to hand the files over to the nodes' user, but has no network.
    expect(all.filter(([, { cap_add }]) => cap_add !== undefined).map(([name]) => name)).toEqual(['certificates']);
    expect(overlay['certificates']!.network_mode).toBe('none');
  });

  it('limit the memory of every service', () => {
    for (const [name, { deploy }] of Object.entries(base)) {
      expect([name, deploy?.resources?.limits.memory]).toEqual([name, expect.any(String)]);
    }
  });

  it('give each node one mining thread, also the added ones', () => {
    for (const name of [...NODES, 'node', 'lab']) {
      expect([name, environmentOf(name, [])['MINICHAIN_BLOCKCHAIN_THREADS']]).toEqual([name, '1']);
    }
  });

  it('write no compile cache in the service cli, whose files last for one command', () => {
    expect(base['cli']!.environment).toMatchObject({ NODE_DISABLE_COMPILE_CACHE: '1' });
  });

  it('publish ports on loopback only, each once', () => {
    const ports = all.flatMap(([, service]) => service.ports ?? []).map(withDefaults);
    expect(ports.length).toBe(8);
    for (const port of ports) expect(port).toMatch(/^127\.0\.0\.1:\d+:\d+$/);
    expect(new Set(ports.map((port) => port.split(':')[1])).size).toBe(ports.length);
  });

  it("give each node only its own key, and no node the authority's key", () => {
    const mounts = NODES.map((name) => overlay[name]!.volumes);
    expect(mounts).toEqual([['tls1:/tls:ro'], ['tls2:/tls:ro'], ['tls3:/tls:ro']]);
    const holders = all.filter(([, { volumes = [] }]) =>
      volumes.some((volume) => typeof volume === 'string' && volume.startsWith('authority:')),
    );
    expect(holders.map(([name]) => name)).toEqual(['certificates']);
  });
});

function configOf(env: Record<string, string>): NodeConfig {
  return parseConfig({ env: { ...imageEnvironment(), ...env }, hostName: 'container', needsTls: false });
}

/** Returns the variables of a service if Compose runs with these overlays, and these variables in the shell. */
function environmentOf(
  service: string,
  overlays: readonly string[],
  shell: Record<string, string> = {},
): Record<string, string> {
  const files = [base, ...overlays.map((name) => servicesOf(`deploy/compose.${name}.yml`))];
  const expand = (text: string): string =>
    text.replaceAll(/\$\{(\w+)(?::-([^}]*)|:\?[^}]*)?\}/g, (_, name: string, fallback = '') => shell[name] ?? fallback);
  const variables = files
    .flatMap((file) => Object.entries(file[service]?.environment ?? {}))
    .flatMap(([name, value]): [string, string][] => {
      const given = value === null ? shell[name] : expand(value);
      return given === undefined ? [] : [[name, given]];
    });
  return Object.fromEntries(variables);
}

describe('the hosts whose peers are banned by key', () => {
  it("are the learner's computer and the container of the added nodes", () => {
    for (const service of [...NODES, 'lab']) {
      expect(configOf(environmentOf(service, [])).network.localHosts).toEqual(['_gateway', 'added-peers']);
    }
  });

  it.each(['members', 'tls', 'https'])('are none with compose.%s.yml', (name) => {
    const shell = { MINICHAIN_HTTP_WRITE_TOKEN: 't'.repeat(32) };
    for (const service of NODES) expect(configOf(environmentOf(service, [name], shell)).network.localHosts).toEqual([]);
  });
});

describe('the lab', () => {
  const hasLab = (env: Record<string, string>): boolean => configOf(env).lab.enabled;
  const servicesWithLab = (overlays: readonly string[], shell?: Record<string, string>): string[] =>
    [...NODES, 'node'].filter((service) => hasLab(environmentOf(service, overlays, shell)));

  it('is off in the bare image', () => {
    expect(hasLab({})).toBe(false);
  });

  it('is on for the three nodes, also on another chain', () => {
    expect(servicesWithLab([])).toEqual(NODES);
    expect(servicesWithLab(['coins'])).toEqual(NODES);
    expect(servicesWithLab(['chain'], { CHAIN: 'second' })).toEqual(NODES);
  });

  it('is off with MINICHAIN_LAB_ENABLED=false', () => {
    expect(servicesWithLab([], { MINICHAIN_LAB_ENABLED: 'false' })).toEqual([]);
  });

  it.each(['members', 'tls', 'https'])('is off with compose.%s.yml, even if the shell turns it on', (name) => {
    const shell = { MINICHAIN_HTTP_WRITE_TOKEN: 't'.repeat(32) };
    expect(servicesWithLab([name], shell)).toEqual([]);
    expect(servicesWithLab([name], { ...shell, MINICHAIN_LAB_ENABLED: 'true' })).toEqual([]);
  });
});

describe('deploy/compose.members.yml', () => {
  const members = servicesOf('deploy/compose.members.yml');

  it('gives every node the settings for members', () => {
    const environment = {
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: String(MEMBER_DIFFICULTY),
      MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'true',
    };
    for (const name of [...NODES, 'node']) expect([name, members[name]]).toMatchObject([name, { environment }]);
  });
});

describe.each(['deploy/compose.members.yml', 'deploy/compose.coins.yml'])('%s', (path) => {
  it('replaces each named volume of docker-compose.yml with one of its own, wherever it is mounted', () => {
    const services = servicesOf(path);
    const mountsOf = (file: Record<string, Service>): { service: string; volume: string; target: string }[] =>
      Object.entries(file).flatMap(([service, { volumes = [] }]) =>
        volumes
          .filter((mount) => typeof mount === 'string' && !mount.startsWith('.'))
          .map((mount) => ({ service, volume: mount.split(':')[0]!, target: mount.split(':')[1]! })),
      );
    // `down -v` also deletes the volumes of a service that has no replicas.
    const volumes = Map.groupBy(mountsOf(base), ({ volume }) => volume);
    const replacements = [...volumes.values()].flatMap((mounts) => [
      ...new Set(
        mounts.map(
          ({ service, target }) =>
            mountsOf(services).find((one) => one.service === service && one.target === target)?.volume,
        ),
      ),
    ]);
    expect(replacements.filter((volume) => volume === undefined || volumes.has(volume))).toEqual([]);
    expect([replacements.length, new Set(replacements).size]).toEqual([volumes.size, volumes.size]);
  });
});

describe("every Compose file, on other people's machines", () => {
  const overlays = readdirSync('deploy').filter((name) => /^compose\..*\.yml$/.test(name));
  const services = [base, ...overlays.map((name) => servicesOf(`deploy/${name}`))].flatMap((file) =>
    Object.values(file),
  );

  it('has no CPU setting, which an engine with one CPU or without root may refuse', () => {
    expect(JSON.stringify(services).match(/"cpu\w*":/g)).toBeNull();
  });

  it('names the registry of each image that it pulls, because Podman has no default registry', () => {
    const images = [
      /^ARG NODE_IMAGE=(.+)$/m.exec(readFileSync('Dockerfile', 'utf8'))![1]!,
      ...services.flatMap(({ image, build }) => [image ?? [], build?.args['NODE_IMAGE'] ?? []].flat()),
    ];
    const pulled = images.map(withDefaults).filter((image) => !image.startsWith('minichain:'));
    expect(pulled.length).toBeGreaterThan(3);
    expect(pulled.filter((image) => !image.startsWith('docker.io/'))).toEqual([]);
  });

  it("relabels the clone's files for SELinux, and turns labels off for the user's own directory", () => {
    const mounts = services.flatMap(({ volumes = [] }) => volumes);
    const fromClone = mounts.filter((mount) => typeof mount === 'string' && mount.startsWith('.'));
    expect(fromClone.length).toBeGreaterThan(3);
    expect(fromClone.filter((mount) => !mount.endsWith(':ro,z'))).toEqual([]);
    // Only the mount of the current directory has the long syntax.
    const tools = services.filter(({ volumes = [] }) => volumes.some((mount) => typeof mount !== 'string'));
    expect(tools.length).toBeGreaterThan(0);
    for (const { security_opt } of tools) expect(security_opt).toContain('label=disable');
  });

  it("keeps health checks and Grafana's queries away from a proxy", () => {
    const checks = services.flatMap(({ healthcheck }) => healthcheck?.test?.join(' ') ?? []);
    const requests = checks.filter((check) => check.includes('http'));
    expect(requests.length).toBeGreaterThan(0);
    for (const check of requests) expect(check).toContain(' wget -Y off ');
    const provisioned = readFileSync('deploy/grafana/provisioning/datasources/prometheus.yml', 'utf8');
    const { datasources } = parse(provisioned) as { datasources: [{ url: string }] };
    expect(base['grafana']!.environment!['NO_PROXY']).toBe(new URL(datasources[0].url).hostname);
  });

  it('limits the time of each health check that sends a request, and reaps its processes', () => {
    const requesting = services.filter(({ healthcheck }) => healthcheck?.test?.includes('wget'));
    expect(requesting.length).toBeGreaterThan(0);
    for (const { healthcheck, init } of requesting) {
      expect([healthcheck!.test!.join(' '), init]).toEqual([expect.stringMatching(/^CMD timeout \d wget /), true]);
    }
  });

  it("mounts each of Grafana's provisioning folders separately, which leaves the image's other folders visible", () => {
    const expected = readdirSync('deploy/grafana/provisioning').map(
      (name) => `./deploy/grafana/provisioning/${name}:/etc/grafana/provisioning/${name}:ro,z`,
    );
    expect(base['grafana']!.volumes!.filter((mount) => mount.includes('/provisioning'))).toEqual(expected);
  });
});

it("Prometheus's configuration for HTTPS includes everything in the plain one but the lab's added nodes", () => {
  const read = (name: string): object =>
    parse(readFileSync(`deploy/prometheus/${name}.yml`, 'utf8'), (key, value) =>
      key === 'file_sd_configs' ? undefined : value,
    ) as object;
  expect(read('prometheus.https')).toMatchObject(read('prometheus'));
});
