import { freePort } from './free-port.js';

const PORT_VARIABLES = [
  ...[1, 2, 3].flatMap((n) => [`NODE${n}_PORT`, `NODE${n}_PEER_PORT`]),
  'PROMETHEUS_PORT',
  'GRAFANA_PORT',
];

/** Returns variables that move every port of docker-compose.yml to a free one, away from a cluster that may be running. */
export async function freePortVariables(): Promise<Record<string, string>> {
  return Object.fromEntries(await Promise.all(PORT_VARIABLES.map(async (name) => [name, String(await freePort())])));
}
