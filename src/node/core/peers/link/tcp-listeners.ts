import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';

/**
 * Listens on every address of a host, such as both 127.0.0.1 and ::1 for "localhost". Succeeds if at least one address
 * can be bound, because a machine may lack IPv4 or IPv6.
 * @throws Error if the host cannot be resolved or none of its addresses can be bound.
 */
export async function listenOnHost(host: string, port: number, accept: (socket: Socket) => void): Promise<Server[]> {
  const addresses = await lookup(host, { all: true });
  const results = await Promise.allSettled(
    addresses.map(async ({ address }) => {
      const server = createServer(accept).listen({ host: address, port });
      await once(server, 'listening');
      return server;
    }),
  );
  const servers = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  if (servers.length > 0) return servers;
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [(result.reason as Error).message] : []));
  throw new Error(`No address added out of total ${addresses.length} resolved errors: [${errors.join()}]`);
}
