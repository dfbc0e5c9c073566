import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../node/base/config/load-config.js';
import { invitation } from './invitation.js';
import { ownHosts } from '../../node/base/config/own-hosts.js';

function interfaceWith(address: string, internal = false): NetworkInterfaceInfo {
  const rest = { netmask: '', mac: '', internal, cidr: null };
  return address.includes(':')
    ? { address, family: 'IPv6', scopeid: 0, ...rest }
    : { address, family: 'IPv4', ...rest };
}

const INTERFACES = {
  lo: [interfaceWith('127.0.0.1', true), interfaceWith('::1', true)],
  docker0: [interfaceWith('172.17.0.1')],
  eth1: [interfaceWith('169.254.7.7')],
  eth2: [interfaceWith('10.0.0.7')],
  wlan0: [interfaceWith('fe80::1'), interfaceWith('2001:db8::7'), interfaceWith('192.168.1.7')],
  tailscale0: [interfaceWith('100.64.0.7')],
};

describe('ownHosts', () => {
  const hosts = (listenHost: string, route?: string) => ownHosts(listenHost, INTERFACES, route).map(({ host }) => host);

  it("lists the default route's address first, and container and tunnel addresses last", () => {
    expect(hosts('0.0.0.0', 'wlan0')).toEqual(['192.168.1.7', '10.0.0.7', '172.17.0.1', '100.64.0.7', '169.254.7.7']);
    expect(hosts('0.0.0.0', 'none')[0]).toBe('10.0.0.7');
  });

  it('lists IPv6 addresses only if the node listens on IPv6', () => {
    expect(hosts('::', 'wlan0')).toContain('2001:db8::7');
    expect(hosts('10.0.0.7', 'wlan0')).toEqual(['10.0.0.7']);
  });
});

describe('invitation', () => {
  const configOf = (env: Record<string, string> = {}) =>
    parseConfig({ env: { MINICHAIN_NODE_NODE_ID: 'a', ...env }, flags: { open: true } });

  it('prints the command on its own line at any width, and lists the other addresses', () => {
    const text = invitation(configOf({ MINICHAIN_NETWORK_NAME: 'a-name-that-is-rather-long' }), 40, [
      { host: '192.168.1.7', name: 'wlan0' },
      { host: '172.17.0.1', name: 'docker0' },
    ]);
    expect(text).toMatch(/\n\n {2}minichain start --join 192\.168\.1\.7:9091\/a-name-that-is-rather-long\/\w{8}\n\n/);
    expect(text).toContain('172.17.0.1 (docker0)');
  });

  it('uses the advertised address', () => {
    const env = { MINICHAIN_NODE_ADVERTISED_ADDRESS: 'node.example.org:443' };
    expect(invitation(configOf(env))).toContain('--join node.example.org:443\n');
  });

  it('prints a placeholder if this machine has no address yet', () => {
    const text = invitation(configOf(), Infinity, []);
    expect(text).toContain('--join ADDRESS:9091\n');
    expect(text).toContain('This machine is not connected to a network');
  });
});
