import { Module } from '@nestjs/common';
import { StorageModule } from '../base/storage/storage.module.js';
import { ChainModule } from './chain/chain.module.js';
import { MempoolModule } from './mempool/mempool.module.js';
import { MinerPeersBridge } from './miner-peers-bridge.js';
import { MinerModule } from './miner/miner.module.js';
import { PeersModule } from './peers/peers.module.js';

const modules = [StorageModule, ChainModule, MempoolModule, MinerModule, PeersModule];

/** A complete proof-of-work blockchain. README.md in this folder says how to read it. */
@Module({ imports: modules, providers: [MinerPeersBridge], exports: modules })
export class CoreModule {}
