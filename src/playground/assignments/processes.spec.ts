import { once } from 'node:events';
import { expect, it } from 'vitest';
import { startChild } from '../../../test/support/child.js';
import { CpuMeter, parsePs, processesOf, type ProcessInfo } from './processes.js';

const info = (pid: number, parent: number, cpuSeconds: number): ProcessInfo => ({
  pid,
  parent,
  group: 10,
  cpuSeconds,
  isAsleep: true,
});

it('counts an exited child once and keeps the CPU time of an orphan', () => {
  const meter = new CpuMeter();
  expect(meter.add([info(10, 2, 1), info(11, 10, 2), info(12, 1, 4)]).cpuSeconds).toBe(7);
  expect(meter.add([info(10, 2, 3), info(12, 1, 4)]).cpuSeconds).toBe(7);
  expect(meter.add([info(10, 2, 5)]).cpuSeconds).toBe(9);
});

it('parses the macOS format of the process list', () => {
  expect(parsePs('   10     2    10 Ss     1:02.50\n   11    10    10 R+   0:00.25\n')).toEqual([
    info(10, 2, 62.5),
    { ...info(11, 10, 0.25), isAsleep: false },
  ]);
});

it.runIf(process.platform === 'linux')('finds a detached process by a folder with any characters', async () => {
  const start = async (folder: string): Promise<number> => {
    const child = startChild('sh', ['-c', 'echo; read line'], { env: { ...process.env, TMPDIR: folder } });
    await once(child.process.stdout, 'data');
    return child.process.pid!;
  };
  const folder = `/Zoë/課題-${process.pid}`;
  const [leader, detached] = [await start('/'), await start(folder), await start(`${folder}0`)];
  expect(new Set(processesOf(leader, folder)?.map(({ pid }) => pid))).toEqual(new Set([leader, detached]));
});
