import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { machineWith } from '../../../../test/support/machine.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { machineReader, reachabilityOf, type Machine } from './reachability.js';

const WIFI = { wlan0: ['192.168.1.7'] };
const PRIVATE = { eth0: ['172.28.112.9'] };
const DOCKER = { docker0: ['172.17.0.1'] };
const IPV6 = { wlan0: ['fe80::1', 'fd00::5'] };

function warningOf(host: string, machine: Machine): string | undefined {
  return reachabilityOf({ host, moveTo: (other) => `Move to ${other}.`, forwarding: 'Or forward.' }, machine).warning;
}

it.each<[string, string, Machine]>([
  ['a laptop', '0.0.0.0', machineWith({ ...WIFI, ...DOCKER })],
  ['a laptop with IPv4 and IPv6', 'fd00::5', machineWith({ wlan0: ['192.168.1.7', 'fd00::5'] })],
  ['a host name', 'node.example.org', machineWith(WIFI)],
  ['a tunnel that the user chose', '100.64.0.7', machineWith({ ...WIFI, tailscale0: ['100.64.0.7'] })],
  ['a bridge with the default route', '0.0.0.0', machineWith({ bridge0: ['10.0.0.7'] }, { route: 'bridge0' })],
  ["a container on the host's network", '0.0.0.0', machineWith({ ...PRIVATE, ...DOCKER }, { enclosure: 'container' })],
])('has no warning for %s', (_, host, machine) => {
  expect(warningOf(host, machine)).toBeUndefined();
});

it.each<[string, string, Machine, RegExp]>([
  ['WSL', '0.0.0.0', machineWith(PRIVATE, { enclosure: 'wsl' }), /172\.28\.112\.9.*WSL.*mirrored.*Or forward/],
  ['a container', '172.28.112.9', machineWith(PRIVATE, { enclosure: 'container' }), /container.*--network host/],
  ['a codespace', '0.0.0.0', machineWith({ ...PRIVATE, ...DOCKER }, { enclosure: 'codespace' }), /codespace/],
  ['only IPv6, on IPv4', '0.0.0.0', machineWith(IPV6), /only IPv6 \(fd00::5\).*Move to ::\./],
  ['only IPv6 and Docker', '0.0.0.0', machineWith({ ...IPV6, ...DOCKER }), /only IPv6.*Move to ::\./],
  ['only IPv6, on IPv6', '::', machineWith(IPV6), /without IPv6 cannot reach fd00::5.*hotspot/],
  ['a lost address', '10.0.0.7', machineWith(WIFI), /lost the address 10\.0\.0\.7.*Move to 192\.168\.1\.7/],
  ['a lost address and no other', '10.0.0.7', machineWith(DOCKER), /lost the address.*Join/],
  ['loopback', '127.0.0.1', machineWith(WIFI), /Only this machine.*Move to 192\.168\.1\.7/],
  ['no network', '0.0.0.0', machineWith({}), /not connected.*Join/],
  ['no network but Docker', '0.0.0.0', machineWith(DOCKER), /virtual network docker0.*Join/],
  ['a self-assigned address', '0.0.0.0', machineWith({ wlan0: ['169.254.7.7'] }), /not assigned.*Join/],
])('gives the cause and a remedy for %s', (_, host, machine, warning) => {
  expect(warningOf(host, machine)).toMatch(warning);
});

it.each([
  ['echo nat', 'wsl'],
  ['exit 1', 'wsl'],
  ['echo mirrored', undefined],
])('under WSL, a wslinfo that runs `%s` means the enclosure %s', (script, enclosure) => {
  const bin = temporaryDirectory();
  writeFileSync(join(bin, 'wslinfo'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  expect(machineReader({ WSL_INTEROP: '/run/WSL/1_interop', PATH: bin })().enclosure).toBe(enclosure);
});
