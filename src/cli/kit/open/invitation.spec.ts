import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { machineWith } from '../../../../test/support/machine.js';
import { parseConfig } from '../../../node/base/config/load-config.js';
import { invite } from './invitation.js';
import type { Machine } from './reachability.js';

let machine: Machine;
let said: string;

beforeEach(() => {
  vi.useFakeTimers();
  machine = machineWith({ wlan0: ['192.168.1.7'], docker0: ['172.17.0.1'] });
  said = '';
});
afterEach(() => vi.useRealTimers());

function start(env: Record<string, string> = {}, columns = 1_000): void {
  const config = parseConfig({ env: { MINICHAIN_NODE_NODE_ID: 'a', ...env }, flags: { open: true } });
  const output = { write: (text: string | Uint8Array) => (said += String(text)), isTTY: true, columns };
  onTestFinished(invite(config, output, () => machine));
}

/** Returns what is printed after the machine's addresses have changed to these. */
function changeTo(addresses: Record<string, string[]>): string {
  said = '';
  machine = machineWith(addresses);
  vi.runOnlyPendingTimers();
  return said;
}

it('prints the command on its own line at any width, and lists the other addresses', () => {
  start({ MINICHAIN_NETWORK_NAME: 'a-name-that-is-rather-long' }, 40);
  expect(said).toMatch(
    /\n\n {2}minichain start --open --join 192\.168\.1\.7:9091\/a-name-that-is-rather-long\/\w{8}\n\n/,
  );
  expect(said).toContain('172.17.0.1 (docker0)');
  expect(said).not.toContain('Warning');
});

it('says what the command opens', () => {
  start();
  expect(said).toMatch(/--open, their nodes accept peers too \(TCP port 9091.*does not open REST/);
});

it('trusts an advertised address of another machine', () => {
  machine = machineWith({ eth0: ['172.17.0.2'] }, { enclosure: 'container' });
  start({ MINICHAIN_NODE_ADVERTISED_ADDRESS: 'node.example.org:443' });
  expect(said).toContain('--join node.example.org:443\n');
  expect(said).not.toContain('Warning');
});

it('prints a placeholder if this machine has no address yet, and the real command once it has one', () => {
  machine = machineWith({});
  start();
  expect(said).toMatch(/--join ADDRESS:9091\n.*Warning: This machine is not connected to a network/s);
  expect(changeTo({ wlan0: ['192.168.1.7'] })).toContain('--join 192.168.1.7:9091\n');
});

it('prints the new command after a change to a hotspot, and nothing while the address stays', () => {
  start();
  expect(changeTo({ wlan0: ['192.168.1.7'] })).toBe('');
  expect(changeTo({})).toMatch(/^\s*This machine's address has changed\.\s*Warning: .*not connected/);
  expect(changeTo({ wlan0: ['172.20.10.2'] })).toContain('--join 172.20.10.2:9091\n');
});

it.each([
  ['MINICHAIN_NODE_P2P_HOST', '192.168.1.7', '172.20.10.2'],
  ['MINICHAIN_NODE_ADVERTISED_ADDRESS', '192.168.1.7:9091', '172.20.10.2:9091'],
])('names the new value if the address in %s has gone', (variable, old, current) => {
  start({ [variable]: old });
  expect(changeTo({ wlan0: ['172.20.10.2'] })).toContain(`(${variable}) to "${current}"`);
});
