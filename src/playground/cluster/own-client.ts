import { NodeClient } from '../../cli/kit/ask/node-client.js';
import { trustOwnNode } from '../../cli/kit/ask/trust.js';
import { urlOf } from '../../node/base/config/local-url.js';
import type { NodeConfig } from '../../node/base/config/node-config.js';

/** Returns a client for a node that this process has started, with the token and certificate of its settings. */
export function ownClient(config: NodeConfig): NodeClient {
  const { writeToken: token, tls } = config.http;
  const cert = tls?.paths.cert;
  return new NodeClient(urlOf(config), { token, trust: cert === undefined ? undefined : trustOwnNode(cert) });
}
