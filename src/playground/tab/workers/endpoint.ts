import { Endpoint, type Host } from '../wire.js';

let uplink: Host | undefined;

/** This worker's connections. */
export const endpoint = new Endpoint((frame) => uplink?.(frame));

/** A worker calls this before it connects or listens. */
export function routeFramesTo(host: Host): void {
  uplink = host;
}
