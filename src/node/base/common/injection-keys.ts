/** Keys of the injected values, most of which come from environment.ts. Services are injected by class. */
export const CLOCK = Symbol('Clock');
export const RANDOM = Symbol('Random');
export const LOGGER = Symbol('Logger');
export const LOG_OUTPUT = Symbol('LogOutput');
export const REGISTRY = Symbol('Registry');
export const NODE_CONFIG = Symbol('NodeConfig');
export const CONSENSUS_PARAMS = Symbol('ConsensusParams');
export const DATABASE = Symbol('Database');
export const GIVEN_DATABASE = Symbol('NodeOverrides.database');
export const TREE_SIZES_KEY = Symbol('TreeSizes');
export const LOADING_REPORT = Symbol('LoadingReport');
