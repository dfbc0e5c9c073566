import { expect, it, onTestFinished, vi } from 'vitest';
import { machineWith } from '../../../../test/support/machine.js';
import { openListeners, warnWhileUnreachable } from './open-hosts.js';
import { planCluster } from './plan-cluster.js';

const WIFI = machineWith({ wlan0: ['192.168.1.7'] });

function listenersOf(env: Record<string, string>): ReturnType<typeof openListeners> {
  return openListeners(planCluster({ nodes: 3, configDir: undefined, dataDir: undefined, env }), WIFI);
}

it('a cluster on loopback awaits no other machine', () => {
  expect(listenersOf({})).toEqual([]);
});

it.each([
  ['127.0.0.1', []],
  ['::1', []],
  ['192.168.1.7', ['192.168.1.7']],
])('a class on %s awaits other machines on %j', (host, hosts) => {
  expect(openListeners([], WIFI, { host, moveTo: String }).map((listener) => listener.host)).toEqual(hosts);
});

it('an open cluster warns once that its address has gone, and says when it is back', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let machine = WIFI;
  const said: string[] = [];
  const output = { write: (text: string | Uint8Array) => said.push(String(text)) };
  const end = new AbortController();
  warnWhileUnreachable(listenersOf({ MINICHAIN_NODE_P2P_HOST: '192.168.1.7' }), () => machine, output, end.signal);
  const hotspot = machineWith({ wlan0: ['172.20.10.2'] });
  for (machine of [WIFI, hotspot, hotspot, WIFI]) vi.runOnlyPendingTimers();
  expect(said).toEqual([
    expect.stringMatching(/^Warning: .*lost the address 192\.168\.1\.7.*node\.p2p_host.*"172\.20\.10\.2"/s),
    expect.stringContaining('now reach this one at 192.168.1.7'),
  ]);
  end.abort();
  expect(vi.getTimerCount()).toBe(0);
});
