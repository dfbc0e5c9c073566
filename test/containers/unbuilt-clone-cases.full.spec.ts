import { expect, it } from 'vitest';
import { UnbuiltClone } from './unbuilt-clone.js';

it('./minichain follows docs/lab.md under Compose, and plays a scenario', async () => {
  const clone = await UnbuiltClone.create('lab-page');
  await clone.up();
  await clone.follow('docs/lab.md');
  expect(await clone.succeed('./minichain play fork')).not.toBe('');
});
