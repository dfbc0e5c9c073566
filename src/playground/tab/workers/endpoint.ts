import { Endpoint, type Host } from '../wire.js';

let uplink: Host = (frame) => postMessage({ kind: 'frame', frame });

/** This worker's connections. A node's frames go to the cluster. */
export const endpoint = new Endpoint((frame) => uplink(frame));

/** For the cluster, whose frames go straight to its own switch. */
export function routeFramesTo(host: Host): void {
  uplink = host;
}
