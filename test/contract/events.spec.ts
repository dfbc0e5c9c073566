import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { feedEventSchema } from '../../src/node/api/events/event-schemas.js';
import { fencesOf } from '../support/manual.js';

const text = readFileSync('docs/events.md', 'utf8');

it('docs/events.md describes every type of event with its fields', () => {
  for (const { shape } of feedEventSchema.options) {
    const type = shape.type.value;
    const row = text.split('\n').find((line) => line.startsWith(`| \`${type}\``))!;
    expect([type, row]).toEqual([type, expect.any(String)]);
    if (type === 'sync') continue;
    const named = [
      ...row
        .split('|')
        .at(-2)!
        .matchAll(/`(\w+)`/g),
    ].map(([, name]) => name);
    expect([type, named]).toEqual([type, Object.keys(shape).filter((key) => key !== 'type' && key !== 'atMs')]);
  }
});

it('docs/events.md shows a valid event', () => {
  const example = fencesOf('docs/events.md').find(({ language }) => language === 'json')!;
  const event: unknown = JSON.parse(example.text);
  expect(feedEventSchema.parse(event)).toEqual(event);
});
