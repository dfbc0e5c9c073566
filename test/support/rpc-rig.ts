import { afterEach } from 'vitest';
import type { Node } from '../../src/node/node.js';
import { startRestApp, type RestApp } from './rest-app.js';
import { RpcClient } from './rpc-client.js';

export const USER = { MINICHAIN_RPC_PORT: '0', MINICHAIN_RPC_USER: 'alice', MINICHAIN_RPC_PASSWORD: 'se:cret' };

export function portOf({ logged }: RestApp): number {
  const line = logged.map(({ msg }) => String(msg)).find((text) => text.startsWith('JSON-RPC listens on'));
  return Number(line?.split(':').at(-1));
}

/** Starts nodes with JSON-RPC. They are closed after each test, together with whatever the test adds to `closing`. */
export function useRpcNodes() {
  const closing: { close(): unknown }[] = [];

  afterEach(async () => {
    for (const each of closing.splice(0).reverse()) await each.close();
  });

  async function start(env: Record<string, string> = USER): Promise<RestApp> {
    const rest = await startRestApp(env);
    closing.push(rest);
    return rest;
  }

  async function client(env?: Record<string, string>): Promise<RpcClient & { node: Node; rest: RestApp }> {
    const rest = await start(env);
    return Object.assign(new RpcClient(portOf(rest), 'alice:se:cret'), { node: rest.node, rest });
  }

  return { start, client, closing };
}
