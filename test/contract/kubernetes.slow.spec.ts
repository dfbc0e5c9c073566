import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { writeCerts } from '../../src/cli/kit/certs/write-certs.js';
import { memberLine } from '../../src/log/cli/files/member-folder.js';
import { parseAddress } from '../../src/node/base/config/address.js';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { MEMBER_DIFFICULTY } from '../../src/node/base/config/schema.js';
import {
  admits,
  selects,
  type Container,
  type NetworkPolicySpec,
  type OtherEnd,
  type Resource,
  type Selector,
  type ServiceMonitorSpec,
  type ServiceSpec,
  type StatefulSetSpec,
} from '../support/kubernetes-types.js';
import { imageEnvironment } from '../support/image-environment.js';
import { needOf } from '../support/programs.js';
import { startRestApp, type RestApp } from '../support/rest-app.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const MANIFESTS = 'deploy/kubernetes';
const VARIANTS = ['base', 'overlays/tls', 'overlays/full'] as const;
const WRITE_TOKEN = 'a-token-of-the-test';

interface Specs {
  readonly StatefulSet: StatefulSetSpec;
  readonly Deployment: Pick<StatefulSetSpec, 'template'>;
  readonly Service: ServiceSpec;
  readonly PodDisruptionBudget: { readonly selector: Selector };
  readonly NetworkPolicy: NetworkPolicySpec;
  readonly ServiceMonitor: ServiceMonitorSpec;
}

const rendered = new Map<string, readonly Resource[]>();

/** One of the kustomizations as rendered by kubectl, with accessors for the tests. */
class Variant {
  constructor(private readonly path: string) {}

  get resources(): readonly Resource[] {
    const known = rendered.get(this.path);
    if (known !== undefined) return known;
    const text = execFileSync('kubectl', ['kustomize', join(MANIFESTS, this.path)], { encoding: 'utf8' });
    const resources = parseAllDocuments(text).map((document) => document.toJS() as Resource);
    rendered.set(this.path, resources);
    return resources;
  }

  get set(): StatefulSetSpec {
    return this.only('StatefulSet');
  }

  get container(): Container {
    return this.set.template.spec.containers[0];
  }

  specs<K extends keyof Specs>(kind: K): Specs[K][] {
    return this.resources.filter((resource) => resource.kind === kind).map(({ spec }) => spec as Specs[K]);
  }

  only<K extends keyof Specs>(kind: K): Specs[K] {
    const found = this.specs(kind);
    if (found.length !== 1) throw new Error(`expected 1 ${kind}, found ${found.length}`);
    return found[0]!;
  }

  get podLabels(): Readonly<Record<string, string>> {
    return this.set.template.metadata.labels;
  }

  get podNames(): string[] {
    return Array.from({ length: this.set.replicas }, (_, ordinal) => `minichain-${ordinal}`);
  }

  service(name: string): ServiceSpec {
    const found = this.resources.find(({ kind, metadata }) => kind === 'Service' && metadata.name === name);
    if (found === undefined) throw new Error(`no service ${name}`);
    return found.spec as ServiceSpec;
  }

  portNamed(name: string): number | undefined {
    return this.container.ports.find((port) => port.name === name)?.containerPort;
  }

  /** Returns the MINICHAIN_* variables of a pod's container, including those set by the image. */
  environment(podName: string): Record<string, string> {
    const { env, envFrom } = this.container;
    const fromMaps = envFrom.map(({ configMapRef }) => {
      const map = this.resources.find(
        ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === configMapRef.name,
      );
      if (map?.data === undefined) throw new Error(`no config map ${configMapRef.name}`);
      return map.data;
    });
    const own = env.map(({ name, value, valueFrom }) => {
      if (value !== undefined) return [name, value];
      if (valueFrom?.fieldRef?.fieldPath === 'metadata.name') return [name, podName];
      if (valueFrom?.secretKeyRef?.name === 'minichain-write-token') return [name, WRITE_TOKEN];
      throw new Error(`${name}: this test does not know ${JSON.stringify(valueFrom)}`);
    });
    return Object.assign(imageEnvironment(), ...fromMaps, Object.fromEntries(own)) as Record<string, string>;
  }
}

/**
 * Returns the configuration that a pod's node starts with. Files of the secret `minichain-tls` are read from
 * `secretDir`.
 */
function configOf(variant: Variant, podName: string, secretDir: string): NodeConfig {
  const env = variant.environment(podName);
  const { volumes } = variant.set.template.spec;
  for (const { name, mountPath, subPath, subPathExpr } of variant.container.volumeMounts) {
    if (volumes.find((volume) => volume.name === name)?.secret?.secretName !== 'minichain-tls') continue;
    const path = subPath ?? subPathExpr?.replaceAll(/\$\((\w+)\)/g, (_, variable: string) => env[variable]!) ?? '';
    for (const [variable, value] of Object.entries(env)) if (value === mountPath) env[variable] = join(secretDir, path);
  }
  return parseConfig({ env });
}

async function secretFor(variant: Variant): Promise<string> {
  const directory = join(temporaryDirectory(), 'certs');
  await writeCerts({ directory, nodeIds: variant.podNames, hosts: [], days: 1, nowMs: Date.now() });
  return directory;
}

const kubectl = needOf('kubectl');

let rest: RestApp;
beforeAll(async () => {
  rest = await startRestApp();
});
afterAll(() => rest.close());

describe.skipIf(kubectl.isMissing).each(VARIANTS)(`deploy/kubernetes/%s${kubectl.note}`, (name) => {
  const variant = new Variant(name);

  it('has selectors that match the pods of the set', () => {
    const selectors: Selector[] = [
      variant.set.selector,
      ...variant.set.template.spec.topologySpreadConstraints.map(({ labelSelector }) => labelSelector),
      ...variant.specs('Service').map(({ selector }) => ({ matchLabels: selector })),
      variant.only('PodDisruptionBudget').selector,
      ...variant.specs('NetworkPolicy').map(({ podSelector }) => podSelector),
    ];
    expect(selectors.length).toBeGreaterThanOrEqual(7);
    for (const selector of selectors) {
      expect(Object.keys(selector.matchLabels ?? {})).not.toEqual([]);
      expect([selector, selects(selector, variant.podLabels)]).toEqual([selector, true]);
    }
  });

  it('gives every pod a valid node configuration', async () => {
    const secretDir = await secretFor(variant);
    for (const podName of variant.podNames) {
      const config = configOf(variant, podName, secretDir);
      expect(config.node).toMatchObject({
        nodeId: podName,
        httpHost: '0.0.0.0',
        httpPort: variant.portNamed('http'),
        p2pHost: '0.0.0.0',
        p2pPort: variant.portNamed('p2p'),
      });
      expect(config.lab.enabled).toBe(false);
      expect(config.network.tls !== undefined).toBe(name !== 'base');
      expect(config.http.writeToken).toBe(name === 'base' ? undefined : WRITE_TOKEN);
    }
  });

  it('lets nodes find each other through the headless service, even before they are ready', () => {
    const { network } = configOf(new Variant('base'), 'minichain-0', '');
    const bootstrap = network.bootstrapNodes.map((address) => parseAddress(address)!);
    expect(bootstrap).toEqual([{ host: variant.set.serviceName, port: variant.portNamed('p2p') }]);
    const { clusterIP, publishNotReadyAddresses } = variant.service(variant.set.serviceName);
    expect([clusterIP, publishNotReadyAddresses, variant.set.podManagementPolicy]).toEqual(['None', true, 'Parallel']);
  });

  it("has services whose ports match the container's", () => {
    const ports = variant.specs('Service').flatMap((service) => service.ports);
    expect(ports.length).toBeGreaterThanOrEqual(3);
    for (const { port, targetPort } of ports) expect(variant.portNamed(targetPort)).toBe(port);
    expect(variant.service('minichain').clusterIP).toBeUndefined();
  });

  it('gives each node its own volume, and makes only that and /tmp writable', () => {
    const config = configOf(new Variant('base'), 'minichain-0', '');
    const mountAt = (mountPath: string): string | undefined =>
      variant.container.volumeMounts.find((mount) => mount.mountPath === mountPath)?.name;
    expect(variant.set.volumeClaimTemplates.map(({ metadata }) => metadata.name)).toEqual([
      mountAt(config.node.dataDir),
    ]);
    const writable = variant.container.volumeMounts.filter(({ readOnly }) => readOnly !== true);
    expect(writable.map(({ mountPath }) => mountPath).sort()).toEqual(['/data', '/tmp']);
    expect(variant.set.template.spec.volumes.find(({ name }) => name === mountAt('/tmp'))).toHaveProperty('emptyDir');
  });

  it('runs nodes without unnecessary privileges', () => {
    expect(variant.set.template.spec).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: {
        ...{ runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 },
        seccompProfile: { type: 'RuntimeDefault' },
      },
    });
    expect(variant.container.securityContext).toEqual({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    });
  });

  it('has probes that request existing routes', async () => {
    const { startupProbe, livenessProbe, readinessProbe } = variant.container;
    for (const probe of [startupProbe, livenessProbe, readinessProbe]) {
      expect([probe!.httpGet.port, (await rest.get(probe!.httpGet.path)).status]).toEqual(['http', 200]);
    }
    expect([livenessProbe!.httpGet.path, readinessProbe!.httpGet.path]).toEqual(['/health/live', '/health/ready']);
    expect(startupProbe!.periodSeconds * startupProbe!.failureThreshold).toBeGreaterThanOrEqual(60);
  });

  it('delays SIGTERM, and leaves the node time to stop afterwards', () => {
    const [program, seconds] = variant.container.lifecycle!.preStop.exec.command;
    expect(program).toBe('sleep');
    // run-node.ts forces the process to exit after 8 s.
    expect(variant.set.template.spec.terminationGracePeriodSeconds).toBeGreaterThan(Number(seconds) + 8);
  });

  it('allows only the traffic that nodes need', () => {
    const policies = variant.specs('NetworkPolicy');
    const [node, client, prometheus]: OtherEnd[] = [
      { labels: variant.podLabels },
      { labels: { app: 'client' } },
      { labels: {}, namespace: 'monitoring' },
    ];
    const [http, p2p] = ['http', 'p2p'].map((name) => ({ port: variant.portNamed(name)! }));
    const isIn = (end: OtherEnd, port: { port: number }): boolean =>
      admits(policies, variant.podLabels, 'Ingress', end, port);
    const isOut = (end: OtherEnd, port: { port: number; protocol?: string }): boolean =>
      admits(policies, variant.podLabels, 'Egress', end, port);
    const dns = { labels: {}, namespace: 'kube-system' };
    expect({
      in: [isIn(node!, p2p!), isIn(client!, p2p!), isIn(prometheus!, p2p!), isIn(client!, http!)],
      scrape: [isIn(prometheus!, http!), isIn({ labels: {}, namespace: 'other' }, http!)],
      out: [isOut(node!, p2p!), isOut(client!, { port: 443 }), isOut(node!, http!), isOut(dns, p2p!)],
      dns: [isOut(dns, { port: 53, protocol: 'UDP' }), isOut(dns, { port: 53 })],
    }).toEqual({
      in: [true, false, false, true],
      scrape: [name === 'overlays/full', false],
      out: [true, false, false, false],
      dns: [true, true],
    });
  });

  it('runs the same image as docker-compose.yml', () => {
    expect(readFileSync('docker-compose.yml', 'utf8')).toContain(`\${MINICHAIN_IMAGE:-${variant.container.image}}`);
  });
});

describe.skipIf(kubectl.isMissing)(`the monitoring component${kubectl.note}`, () => {
  const variant = new Variant('overlays/full');

  it('scrapes each node once, under the job name that alerts and dashboards use', async () => {
    const { jobLabel, selector, endpoints } = variant.only('ServiceMonitor');
    const scraped = variant.resources.filter(
      ({ kind, metadata }) => kind === 'Service' && selects(selector, metadata.labels),
    );
    expect(scraped.map(({ metadata }) => metadata.name)).toEqual(['minichain-peers']);
    expect(scraped[0]!.metadata.labels![jobLabel]).toBe('minichain');
    const { ports } = scraped[0]!.spec as ServiceSpec;
    for (const { port, path } of endpoints) {
      expect(ports.map(({ name }) => name)).toContain(port);
      expect((await rest.get(path)).text).toContain('minichain_chain_height');
    }
  });
});

describe.skipIf(kubectl.isMissing)(`the https overlay${kubectl.note}`, () => {
  const variant = new Variant('overlays/https');

  it('makes the node, its probes and Prometheus agree on HTTPS and the read token', () => {
    const config = parseConfig({ env: variant.environment('minichain-0'), needsTls: false });
    expect(config.http.requireReadToken).toBe(true);
    const probe = { httpGet: { scheme: 'HTTPS', port: 'http' } };
    expect(variant.container).toMatchObject({ startupProbe: probe, livenessProbe: probe, readinessProbe: probe });
    expect(variant.only('ServiceMonitor').endpoints).toMatchObject([
      {
        path: '/metrics',
        scheme: 'https',
        tlsConfig: { ca: { secret: { name: 'minichain-https' } } },
        authorization: { credentials: { name: 'minichain-tokens' } },
      },
    ]);
  });
});

describe.skipIf(kubectl.isMissing)(`the members overlay${kubectl.note}`, () => {
  const variant = new Variant('overlays/members');

  it('configures a member of a network with fast blocks', () => {
    const directory = temporaryDirectory();
    const [list, folder] = [join(directory, 'members.txt'), join(directory, 'member')];
    writeFileSync(list, memberLine('minichain-0', folder));
    const env = {
      ...variant.environment('minichain-0'),
      MINICHAIN_MEMBERS_LIST: list,
      MINICHAIN_MEMBERS_FOLDER: folder,
    };
    const { members, blockchain } = parseConfig({ env });
    expect(members.key).toBeDefined();
    expect(blockchain).toMatchObject({ difficulty: MEMBER_DIFFICULTY, fastBlocks: true });
  });

  it('mounts the list so that a change needs no restart, and an apply does not reset it', () => {
    const mount = variant.container.volumeMounts.find(({ name }) => name === 'members');
    expect(mount).toEqual({ name: 'members', mountPath: '/members', readOnly: true });
    expect(variant.environment('minichain-0')['MINICHAIN_MEMBERS_LIST']).toBe('/members/members.txt');
    const volume = variant.set.template.spec.volumes.find(({ name }) => name === 'members');
    expect(volume?.configMap?.name).toBe('minichain-members');
    expect(variant.resources.map(({ metadata }) => metadata.name)).not.toContain('minichain-members');
  });

  it('stops pods only within a disruption budget that the guard shares', () => {
    expect(variant.set.updateStrategy).toEqual({ type: 'OnDelete' });
    const { labels } = variant.only('Deployment').template.metadata;
    const component = 'app.kubernetes.io/component';
    expect(variant.only('PodDisruptionBudget')).toMatchObject({
      maxUnavailable: 1,
      selector: { matchExpressions: [{ key: component, values: [variant.podLabels[component], labels[component]] }] },
    });
    expect(selects(variant.only('PodDisruptionBudget').selector, labels)).toBe(true);
  });

  it("gives the guard the node's image and privileges, lets it reach REST, and routes no service to it", () => {
    const { metadata, spec } = variant.only('Deployment').template;
    const { image, securityContext } = variant.container;
    expect(spec.containers).toMatchObject([{ image, securityContext }]);
    for (const { selector } of variant.specs('Service')) {
      expect(selects({ matchLabels: selector }, metadata.labels)).toBe(false);
    }
    const [policies, http] = [variant.specs('NetworkPolicy'), { port: variant.portNamed('http')! }];
    expect(admits(policies, metadata.labels, 'Egress', { labels: variant.podLabels }, http)).toBe(true);
    expect(admits(policies, variant.podLabels, 'Ingress', metadata, http)).toBe(true);
  });

  it("creates the key with the node's image and privileges", () => {
    const { image, securityContext } = variant.container;
    expect(variant.set.template.spec.initContainers).toMatchObject([{ image, securityContext }]);
  });
});

describe.skipIf(kubectl.isMissing).each([
  ['overlays/maintenance', 'overlays/full'],
  ['overlays/members-maintenance', 'overlays/members'],
])(`deploy/kubernetes/%s${kubectl.note}`, (name, usualName) => {
  const [variant, usual] = [new Variant(name), new Variant(usualName)];

  it('runs no node and is never ready, on the same volumes with the same settings', () => {
    expect(variant.container.command).toEqual(['sleep', 'infinity']);
    expect(Object.keys(variant.container).filter((key) => key.endsWith('Probe'))).toEqual(['readinessProbe']);
    expect(variant.container.volumeMounts).toEqual(usual.container.volumeMounts);
    expect(variant.environment('minichain-0')).toEqual(usual.environment('minichain-0'));
  });

  it('replaces no running pod, and needs no Prometheus operator', () => {
    expect(variant.set.updateStrategy).toEqual({ type: 'OnDelete' });
    expect([
      ...variant.specs('ServiceMonitor'),
      ...variant.resources.filter(({ kind }) => kind === 'PrometheusRule'),
    ]).toEqual([]);
  });
});

it("the Prometheus operator's alerts match deploy/prometheus; if not, run make-prometheus-rule.sh", () => {
  const read = (path: string): unknown => parse(readFileSync(path, 'utf8'));
  const alerts = read('deploy/prometheus/alerts.yml');
  expect(alerts).toHaveProperty('groups.0.rules.0.alert');
  expect(read(join(MANIFESTS, 'components/monitoring/prometheus-rule.yaml'))).toHaveProperty('spec', alerts);
});
