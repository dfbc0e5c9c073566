import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { expect, it } from 'vitest';
import { Faults } from './faults.js';
import { Lifecycle } from './lifecycle.js';

it('starts services in the listed order whatever their modules, and stops all in reverse although one fails', async () => {
  const calls: string[] = [];
  const serviceNamed = (name: string) =>
    class {
      async start() {
        await Promise.resolve();
        calls.push(`start ${name}`);
      }
      stop() {
        calls.push(`stop ${name}`);
        if (name === 'deep') throw new Error('cannot stop');
      }
    };
  const [first, deep, last] = [serviceNamed('first'), serviceNamed('deep'), serviceNamed('last')];
  const faults = { provide: Faults, useValue: { report: (error: Error) => calls.push(error.message) } };
  const app = await NestFactory.createApplicationContext(
    {
      module: class Root {},
      imports: [{ module: class Deep {}, providers: [deep] }],
      providers: [last, first, faults, Lifecycle.of([first, deep, last])],
    },
    { logger: false },
  );
  await app.close();
  expect(calls).toEqual([
    'start first',
    'start deep',
    'start last',
    'stop last',
    'stop deep',
    'cannot stop',
    'stop first',
  ]);
});
