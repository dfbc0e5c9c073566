import { mkdirSync } from 'node:fs';
import type { Status } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { writeMembers } from '../support/members.js';
import { armourOf, testKey } from '../support/signing.js';
import { waitFor } from '../support/wait.js';

const [DEPOT, CARRIER] = ['depot@example.com', 'carrier@example.com'];
const EVENTS = [
  [DEPOT, { key: ['shipment/4711', 'order/9'], event: 'packed', place: 'Hamburg', pallets: 12 }],
  [CARRIER, { key: 'shipment/4711', event: 'too warm', place: 'Kassel', celsius: 9.5 }],
  [DEPOT, { key: 'shipment/4712', event: 'packed', place: 'Hamburg', pallets: 4 }],
  [CARRIER, { key: 'shipment/4711', event: 'delivered', place: 'Basel', receiver: 'A. Keller' }],
] as const;

/** Starts three members whose log has a few final entries by named authors. */
export async function startShipmentLog(directory: string): Promise<ClusterProcess> {
  const folder = `${directory}/names`;
  mkdirSync(folder, { recursive: true });
  const settings = `[http]\nnames_file = ${JSON.stringify(writeMembers(folder, [DEPOT, CARRIER]))}`;
  const cluster = await ClusterProcess.start(directory, { settings, options: ['--members'] });
  const { genesis } = await waitFor('the member list is in the log', async () => {
    const status = await cluster.get<Status>(1, '/status');
    return status.memberList?.version === 1 && status;
  });
  for (const [name, event] of EVENTS) {
    const data = JSON.stringify(event);
    await cluster.post(1, '/blocks?wait=final', { data, signature: armourOf(data, genesis, testKey(name)) });
  }
  return cluster;
}
