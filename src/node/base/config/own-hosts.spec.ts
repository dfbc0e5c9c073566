import { expect, it } from 'vitest';
import { machineWith } from '../../../../test/support/machine.js';
import { isGone, ownHosts } from './own-hosts.js';

const ADDRESSES = {
  docker0: ['172.17.0.1'],
  eth1: ['169.254.7.7'],
  eth2: ['10.0.0.7'],
  wlan0: ['fe80::1', '2001:db8::7', '192.168.1.7'],
  tailscale0: ['100.64.0.7'],
};

function hosts(listenHost: string, route?: string): string[] {
  return ownHosts(listenHost, machineWith(ADDRESSES, { route })).map(({ host }) => host);
}

it("lists the default route's address first, and container and tunnel addresses last", () => {
  expect(hosts('0.0.0.0', 'wlan0')).toEqual(['192.168.1.7', '10.0.0.7', '172.17.0.1', '100.64.0.7', '169.254.7.7']);
  expect(hosts('0.0.0.0')[0]).toBe('10.0.0.7');
});

it('lists IPv6 addresses only if the node listens on IPv6', () => {
  expect(hosts('::', 'wlan0')).toContain('2001:db8::7');
  expect(hosts('10.0.0.7', 'wlan0')).toEqual(['10.0.0.7']);
});

it("prefers the network's IPv6 address to the IPv4 address of a container bridge", () => {
  expect(ownHosts('::', machineWith({ docker0: ['172.17.0.1'], wlan0: ['fd00::5'] }))[0]?.host).toBe('fd00::5');
});

it('calls only an IP address gone, and only if the system lists its interfaces', () => {
  const candidates = ['10.0.0.7', '10.0.0.8', '2001:DB8:0::7', 'fe80::1%wlan0', '127.0.0.2', '0.0.0.0', 'example.org'];
  expect(candidates.filter((host) => isGone(host, machineWith(ADDRESSES)))).toEqual(['10.0.0.8']);
  expect(isGone('10.0.0.8', { interfaces: {}, route: undefined })).toBe(false);
});
