import type { DockerPrometheus } from '../support/docker-prometheus.js';

/** Returns the value of `label` for each firing alert with this name, sorted. */
export async function firing(prometheus: DockerPrometheus, name: string, label: string): Promise<string[]> {
  return (await prometheus.alerts())
    .filter(({ labels, state }) => labels['alertname'] === name && state === 'firing')
    .map(({ labels }) => labels[label] ?? '')
    .toSorted();
}
