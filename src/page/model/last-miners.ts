import { blocks, home } from './network.js';

interface MinedBlock {
  readonly hash: string;
  readonly height: number;
  readonly miner: string;
}

export function lastMiners(limit: number): MinedBlock[] {
  void blocks.version.value;
  const mined: MinedBlock[] = [];
  for (let at = home.value?.tip?.hash; at !== undefined && mined.length < limit; at = blocks.parentOf(at)) {
    const block = blocks.get(at);
    if (block === undefined || block.run !== undefined || block.height === 0) break;
    mined.push({ hash: block.hash, height: block.height, miner: block.miner });
  }
  return mined;
}
