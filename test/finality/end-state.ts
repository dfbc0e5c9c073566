// Reads what a node serves at the end of a run.
import type { ChainPage } from '../../src/node/core/chain/rest/chain-schemas.js';
import type { Block, EndState } from './recording.js';
import type { Member } from './member.js';

const TILE_WIDTH = 256;

/** @throws Error if the node does not serve its chain. */
export async function readEndState(member: Member): Promise<EndState> {
  const { blocks, finalHeight } = await readChain(member);
  const logSize = blocks.slice(0, finalHeight + 1).reduce((size, { entries }) => size + entries.length + 1, 0);
  const leaves = await readLeaves(member, logSize);
  const checkpoint = await member.getText('/log/checkpoint');
  const memberList = await member.getText('/members/export');
  return { node: member.name, blocks, finalHeight, leaves, checkpoint, memberList };
}

export async function readChain(member: Member): Promise<{ blocks: Block[]; finalHeight: number }> {
  const blocks: Block[] = [];
  for (;;) {
    const page = await member.getJson<ChainPage>(`/chain?from=${blocks.length}&limit=1000`);
    if (!page?.final) throw new Error(`${member.name} does not serve its chain`);
    for (const { index, hash, transactions } of page.blocks) {
      const entries = transactions.flatMap(({ id, data, kind }) =>
        data === null ? [] : [{ id, data, isSigned: kind === 'signed' }],
      );
      blocks.push({ height: index, hash, entries });
    }
    if (blocks.length >= page.length) return { blocks, finalHeight: page.final.height };
  }
}

/** Reads entry bundles as c2sp.org/tlog-tiles defines them. Returns fewer than `size` leaves if a bundle is missing. */
async function readLeaves(member: Member, size: number): Promise<Buffer[]> {
  const leaves: Buffer[] = [];
  for (let tile = 0; tile * TILE_WIDTH < size; tile++) {
    const width = size - tile * TILE_WIDTH;
    const path = pathOf(tile) + (width < TILE_WIDTH ? `.p/${width}` : '');
    let bundle = await member.get(`/log/tile/entries/${path}`);
    if (bundle === undefined) break;
    while (bundle.length > 0) {
      const end = 2 + bundle.readUInt16BE(0);
      leaves.push(bundle.subarray(2, end));
      bundle = bundle.subarray(end);
    }
  }
  return leaves;
}

/** Returns groups of three digits, such as `x001/234` for 1,234. */
function pathOf(tile: number, prefix = ''): string {
  const group = prefix + String(tile % 1000).padStart(3, '0');
  return tile < 1000 ? group : `${pathOf(Math.floor(tile / 1000), 'x')}/${group}`;
}
