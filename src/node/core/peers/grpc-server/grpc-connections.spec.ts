import { Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { GrpcConnections } from './grpc-connections.js';

function socketFrom(remoteAddress: string): Socket {
  return Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress });
}

it('reports the host of a connection that exceeds the limits, but not one that arrives during shutdown', () => {
  const refused: string[] = [];
  const connections = new GrpcConnections(32, new VirtualClock(), (host) => void refused.push(host));
  onTestFinished(() => connections.close());
  let attempts = 1;
  while (connections.admit(socketFrom('::ffff:203.0.113.1')) && attempts < 100_000) attempts += 1;
  expect(refused).toEqual(['203.0.113.1']);
  connections.close();
  expect(connections.admit(socketFrom('203.0.113.2'))).toBe(false);
  expect(refused).toEqual(['203.0.113.1']);
});
