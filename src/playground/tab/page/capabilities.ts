// Replaces src/page/model/capabilities.ts.
import type * as original from '../../../page/model/capabilities.js';

export const ARE_NODES_REACHABLE: typeof original.ARE_NODES_REACHABLE = false;
export const IS_SERVED_BY_NODE: typeof original.IS_SERVED_BY_NODE = false;
export const CAN_NODES_FORWARD: typeof original.CAN_NODES_FORWARD = false;
export const IS_CHAIN_KEPT_ON_RELOAD: typeof original.IS_CHAIN_KEPT_ON_RELOAD = false;
export const CAN_NODES_MINE_UNSEEN: typeof original.CAN_NODES_MINE_UNSEEN = false;
export const IS_STORAGE_PRIVATE: typeof original.IS_STORAGE_PRIVATE = false;
