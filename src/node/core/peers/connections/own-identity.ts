import { Inject, Injectable, Optional } from '@nestjs/common';
import { VERSION } from '../../../../common/version.js';
import { NODE_CONFIG, RANDOM } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { Random } from '../../../base/common/random.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { ChainService } from '../../chain/chain.service.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import { advertise } from '../protocol/address.js';
import { FEATURE_NAMES, type Feature } from '../protocol/features.js';
import type { SelfIdentity } from '../protocol/hello.js';
import { GIVEN_KEY, openNodeKey, type NodeKey } from '../protocol/node-key.js';
import { PEERS_LOG } from '../reports/peers-log.js';

@Injectable()
export class OwnIdentity implements SelfIdentity {
  readonly nodeId: string;
  readonly key: NodeKey;
  readonly instanceNonce: bigint;
  readonly advertisedAddress: string;
  readonly userAgent = `minichain/${VERSION}`;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(RANDOM) random: Random,
    @Optional() @Inject(GIVEN_KEY) givenKey: NodeKey | undefined,
    @Inject(PEERS_LOG) log: Logger,
    private readonly extension: ExtensionSlot,
    // Makes Nest wait until the data directory is locked and its chain is loaded. Only then may a key be created in it.
    _chain: ChainService,
  ) {
    const { advertisedAddress, dataDir, nodeId, p2pHost, p2pPort } = config.node;
    this.nodeId = nodeId;
    this.key = givenKey ?? openNodeKey(dataDir, random, log);
    this.instanceNonce = Buffer.from(random.bytes(8)).readBigUInt64LE();
    this.advertisedAddress = advertisedAddress ?? advertise(p2pHost, p2pPort);
  }

  get features(): Feature[] {
    return [...FEATURE_NAMES, ...this.extension.current.features];
  }
}
