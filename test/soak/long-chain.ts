import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { appendBlocks } from '../bench/growth/append-blocks.js';
import { NODES, type Members, type NodeName } from './members.js';

/** Fills the volumes with a network of this many blocks, which is generated in `folder` unless it is already there. */
export async function installChain(members: Members, folder: string, blocks: number): Promise<void> {
  if (!existsSync(folder)) {
    const draft = `${folder}.partial`;
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(draft, { recursive: true });
    await foundNetwork(members, draft);
    appendBlocks(join(draft, 'node.db'), blocks);
    renameSync(draft, folder);
  }
  for (const node of NODES) {
    await copyToVolume(members, node, folder, `members.txt network-name node.db -C ${node} member`);
  }
}

/** Lets the old release found the network, and saves one database and all member folders. */
async function foundNetwork(members: Members, folder: string): Promise<void> {
  // The shipped wrapper founds networks of three members only, so prepare the volumes as it would.
  let list = '';
  for (const node of NODES) {
    list += await members.run(`docker compose run --rm -T ${node} member key ${node.replace('node', 'node-')}`);
  }
  writeFileSync(join(folder, 'members.txt'), list);
  writeFileSync(join(folder, 'network-name'), 'soak\n');
  for (const node of NODES) await copyToVolume(members, node, folder, 'members.txt network-name');
  await members.run('docker compose up -d');
  await members.until('has list version 1', NODES, ({ memberList }) => memberList?.version === 1);
  await members.makeProgress(['node1']);
  await members.until('has a final tip', NODES, ({ final, height }) => final?.height === height);
  await members.run(`docker compose stop && docker compose cp node1:/data/node.db ${shellQuote(folder)}`);
  for (const node of NODES) {
    mkdirSync(join(folder, node));
    await members.run(`docker compose cp ${node}:/data/member ${shellQuote(join(folder, node))}`);
  }
  await members.run('docker compose down --volumes');
}

async function copyToVolume(members: Members, node: NodeName, folder: string, files: string): Promise<void> {
  await members.run(`set -o pipefail
    tar -cf - -C ${shellQuote(folder)} ${files} | docker compose run --rm -T --entrypoint tar ${node} -xf -`);
}
