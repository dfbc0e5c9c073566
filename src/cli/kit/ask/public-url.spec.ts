import { expect, it } from 'vitest';
import type { LabView } from '../../../client/answers.js';
import { publicUrlOf, usablePublicUrl } from './public-url.js';

const first = { nodeId: 'node-1', url: 'http://node1:8091', state: 'ended' };
const second = { nodeId: 'node-2', url: 'http://node2:8091', state: 'running' };
const added = { nodeId: 'node-3', url: 'http://added:8094', state: 'running' };
const nodes = [first, second, added];
const unpublished = { nodes: nodes.map(({ url }) => url), cluster: { nodes } };
const lab = { ...unpublished, publicUrls: ['http://localhost:8091', 'http://localhost:8092'] } as LabView;

it("gives a configured node its published port, and an added node a running node's relay", () => {
  expect(publicUrlOf(first, lab)).toBe('http://localhost:8091');
  expect(publicUrlOf(added, lab)).toBe('http://localhost:8092/lab/via/node-3');
});

it('keeps the addresses of a lab that publishes none', () => {
  expect(publicUrlOf(added, unpublished)).toBe(added.url);
});

it('uses a published port only on the computer that has it', () => {
  expect(usablePublicUrl(second.url, 'http://127.0.0.1:8091', lab, {})).toBe('http://localhost:8092');
  expect(usablePublicUrl(second.url, 'http://example.org:8091', lab, {})).toBeUndefined();
});

it.each(['MINICHAIN_LAB_PUBLIC_URLS', 'OPTIONAL_MINICHAIN_LAB_PUBLIC_URLS'])(
  "takes %s as the sign of a node's container",
  (name) => {
    const inNode = { [name]: 'http://localhost:8091' };
    expect(usablePublicUrl(second.url, 'http://127.0.0.1:8091', lab, inNode)).toBeUndefined();
  },
);
