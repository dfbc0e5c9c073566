import { beforeEach, expect, it } from 'vitest';
import type { Setting } from '../state/lab-state.js';
import { LabLinks } from './lab-links.js';

const NODES = ['a', 'b', 'c'].map((nodeId) => ({ nodeId, address: `${nodeId}:1` }));
const LINE: Setting = { subject: 'shape', value: { name: 'line', delayMs: 0 } };

let done: string[];
let links: LabLinks;

beforeEach(() => {
  done = [];
  const controls = {
    refuse: (name: string) => done.push(`refuse ${name}`) > 0,
    allow: (name: string) => void done.push(`allow ${name}`),
    dialOnly: (addresses: readonly string[]) => void done.push(`dial ${addresses.join()}`),
    dialFreely: () => void done.push('dial freely'),
  };
  links = new LabLinks('a', { views: { list: () => [] }, controls }, { set: () => undefined });
});

const partition = (...value: string[][]): Setting => ({ subject: 'partition', value });
const link = (peerId: string, cut: boolean): Setting => ({
  subject: 'link',
  value: { peerId, cut, delayMs: 5, jitterMs: 0 },
});

function follow(...settings: Setting[]): string[] {
  links.follow(settings, NODES);
  return done.splice(0);
}

it('refuses the nodes of other groups, and changes only the links that differ', () => {
  expect(follow(partition(['a'], ['b', 'c']))).toEqual(['refuse b', 'refuse c']);
  expect(follow(partition(['a'], ['b', 'c']))).toEqual([]);
  expect(follow(partition(['a', 'b'], ['c']), link('b', false))).toEqual(['allow b']);
  expect(links.count).toEqual({ cut: 1, slow: 1, groups: 2 });
  expect(follow()).toEqual(['allow c']);
});

it('keeps a link cut when the partition ends', () => {
  follow(partition(['a'], ['b']), link('b', true));
  expect(follow(link('b', true))).toEqual([]);
  expect(follow()).toEqual(['allow b']);
});

it('refuses all but the neighbours in a shape, which counts as no fault', () => {
  expect(follow(LINE)).toEqual(['refuse c', 'dial b:1']);
  links.connected('b');
  links.connected('stranger');
  expect([follow(LINE), links.keptOut, links.count.cut]).toEqual([['refuse stranger'], ['stranger'], 0]);
  expect(follow()).toEqual(['allow c', 'allow stranger', 'dial freely']);
});
