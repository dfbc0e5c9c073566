import { isLoopback } from './address.js';
import type { ValidValues } from './schema.js';
import { needsToken, type TokenSettings } from './token-file.js';

/** Returns the reasons why the lab must not run on this node without tokens, each with its remedy. */
export function dangersOfLab({ node, http, lab }: Pick<ValidValues, 'node' | 'http' | 'lab'>): string[] {
  const dangers: string[] = [];
  if (node.httpHost !== undefined && !isLoopback(node.httpHost) && lab.portIsProtected !== true) {
    dangers.push(
      `anyone who can write to the node could kill it: set http.write_token, or http_host to "127.0.0.1" (is "${node.httpHost}")`,
    );
  }
  if (http.allowedHosts?.includes('*') === true) {
    dangers.push('with allowed_hosts "*" any page could kill the node: set http.write_token, or name the hosts');
  }
  return dangers;
}

/**
 * Compose and the start scripts are meant for learners, but people also build real deployments on them. Tokens, TLS or
 * members indicate such a deployment.
 */
export function isDeployment(http: TokenSettings, httpTls: unknown, peerTls: unknown, memberList: unknown): boolean {
  return needsToken(http) || [httpTls, peerTls, memberList].some((setting) => setting !== undefined);
}

export function isLabOnByDefault(values: ValidValues): boolean {
  const { http, lab, members } = values;
  if (isDeployment(http, values['http.tls'].cert, values['network.tls'].cert, members.list)) return false;
  return lab.startedBy !== undefined && dangersOfLab(values).length === 0;
}
