import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatJoin } from '../../src/node/base/config/join-text.js';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { MEMBER_DIFFICULTY } from '../../src/node/base/config/schema.js';

const page = (name: string): string => readFileSync(new URL(`../../docs/log/${name}`, import.meta.url), 'utf8');
const SETTINGS = `difficulty = ${MEMBER_DIFFICULTY}\nfast_blocks = true`;

it('the manual sets up a shared log with the settings for members', () => {
  const toml = `[node]\nnode_id = "a"\n[network]\nname = "our-log"\n[blockchain]\n${SETTINGS}`;
  const text = page('shared-log.md');
  expect(text).toContain(`--difficulty ${MEMBER_DIFFICULTY} --fast-blocks`);
  expect(text).toContain(`--join ${formatJoin('10.0.0.1:9091', parseConfig({ toml, env: {} }))}`);
  expect(text).toContain(`With members, use difficulty ${MEMBER_DIFFICULTY} `);
});

it('the members guide uses the settings for members', () => {
  const text = page('members.md').replaceAll(/ # .*/g, '');
  const sections = [...text.matchAll(/^\[blockchain\]\n(.*\n.*)/gm)].map(([, settings]) => settings);
  expect(sections).toEqual([SETTINGS]);
});
