import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { HardenedContainer, containerById } from './docker-container.js';
import type { DockerCluster } from './docker-cluster.js';
import { waitFor } from './wait.js';

const PORT = 9090;
const CONFIGURATION = 'deploy/prometheus';
const FILES = ['prometheus.yml', 'alerts.yml'];
/** The Prometheus image, which the PROMETHEUS_IMAGE variable can override. */
export const PROMETHEUS_IMAGE = process.env['PROMETHEUS_IMAGE'] ?? 'prom/prometheus:v2.42.0';

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [time: number, value: string];
}

export interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: 'pending' | 'firing';
}

/** A Prometheus server that scrapes a cluster using the project's configuration, with shorter intervals. */
export class DockerPrometheus {
  private constructor(
    private readonly url: string,
    private readonly directory: string,
  ) {}

  /**
   * Starts Prometheus. Its container is removed when the cluster ends, but the caller must call remove() to delete the
   * configuration directory.
   */
  static async start(cluster: DockerCluster): Promise<DockerPrometheus> {
    const directory = quickConfiguration();
    const container = new HardenedContainer(PROMETHEUS_IMAGE, cluster.run, `${cluster.run}-prometheus`)
      .withNetworks({ network: cluster.opsNetwork, aliases: ['prometheus'] })
      .withLoopbackPort(PORT)
      .withBindMounts([{ source: directory, target: '/etc/prometheus', mode: 'ro' }]);
    const { NetworkSettings } = await (await containerById((await container.start()).getId())).inspect();
    const prometheus = new DockerPrometheus(
      `http://127.0.0.1:${NetworkSettings.Ports[`${PORT}/tcp`]![0]!.HostPort}`,
      directory,
    );
    await waitFor('Prometheus is ready', async () => (await fetch(`${prometheus.url}/-/ready`)).ok, 30_000);
    return prometheus;
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  /** @throws Error with Prometheus's message if the expression is invalid. */
  async query(expr: string): Promise<readonly Series[]> {
    const { result } = await this.#get<{ result: Series[] }>(`/api/v1/query?query=${encodeURIComponent(expr)}`);
    return result;
  }

  /** Returns the instances whose last scrape succeeded. */
  async up(): Promise<string[]> {
    return (await this.query('up == 1')).map(({ metric }) => metric['instance']!).toSorted();
  }

  async alerts(): Promise<readonly Alert[]> {
    return (await this.#get<{ alerts: Alert[] }>('/api/v1/alerts')).alerts;
  }

  async #get<T>(path: string): Promise<T> {
    const response = await fetch(this.url + path);
    const body = (await response.json()) as { status: string; error?: string; data: T };
    if (body.status !== 'success') throw new Error(`${decodeURIComponent(path)}: ${body.error ?? response.status}`);
    return body.data;
  }
}

/**
 * Copies the Prometheus configuration and shortens its times, so that tests need not wait for minutes. The copy scrapes
 * every second and fires alerts after three seconds.
 */
function quickConfiguration(): string {
  const directory = mkdtempSync(join(tmpdir(), 'minichain-prometheus-'));
  // Make the directory world-readable, because Prometheus runs as a different user in its container.
  chmodSync(directory, 0o755);
  for (const name of FILES) {
    cpSync(resolve(CONFIGURATION, name), join(directory, name));
    const text = readFileSync(join(directory, name), 'utf8')
      .replaceAll(/^( *)(scrape_interval|scrape_timeout|evaluation_interval): \S+$/gm, '$1$2: 1s')
      .replaceAll(/^( *)for: \S+$/gm, '$1for: 3s');
    writeFileSync(join(directory, name), text);
  }
  return directory;
}
