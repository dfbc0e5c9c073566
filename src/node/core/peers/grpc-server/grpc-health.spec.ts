import { Server, ServerCredentials, credentials, makeGenericClientConstructor, type Client } from '@grpc/grpc-js';
import { service } from 'grpc-health-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { addGrpcHealth } from './grpc-health.js';

interface HealthClient extends Client {
  check(
    request: { service: string },
    done: (error: { code: number } | null, answer?: { status: string }) => void,
  ): void;
  watch(request: { service: string }): AsyncIterable<{ status: string }> & { cancel(): void };
}

let server: Server;
let client: HealthClient;
let announce: (ready: boolean) => void;

beforeEach(async () => {
  server = new Server();
  const readiness = {
    onChange: (listener: (isReady: boolean) => void) => {
      announce = listener;
      listener(false);
    },
  };
  addGrpcHealth(server, readiness, ['minichain.v1.PeerService']);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const HealthClient = makeGenericClientConstructor(service, 'grpc.health.v1.Health');
  client = new HealthClient(`127.0.0.1:${port}`, credentials.createInsecure()) as unknown as HealthClient;
});

afterEach(() => {
  client.close();
  server.forceShutdown();
});

function check(name: string): Promise<string | number> {
  return new Promise((resolve) => {
    client.check({ service: name }, (error, answer) => resolve(error === null ? answer!.status : error.code));
  });
}

describe('addGrpcHealth', () => {
  it('follows readiness, for the server and for each service', async () => {
    expect(await check('')).toBe('NOT_SERVING');
    announce(true);
    expect(await check('')).toBe('SERVING');
    expect(await check('minichain.v1.PeerService')).toBe('SERVING');
    announce(false);
    expect(await check('minichain.v1.PeerService')).toBe('NOT_SERVING');
  });

  it('returns NOT_FOUND for an unknown service', async () => {
    expect(await check('another.Service')).toBe(5);
  });

  it('notifies watchers of changes', async () => {
    const seen: string[] = [];
    const call = client.watch({ service: '' });
    for await (const { status } of call) {
      seen.push(status);
      if (seen.length === 3) break;
      announce(seen.length === 1);
    }
    expect(seen).toEqual(['NOT_SERVING', 'SERVING', 'NOT_SERVING']);
  });
});
