/**
 * Request and response types of the REST API. They are defined by the schemas next to the node's controllers. No other
 * file of the client imports them from the node directly.
 */
export type {
  BlockView,
  ChainPage,
  HeaderPage,
  NetworkView,
  Pace,
  StoredBlock,
  TransactionView,
} from '../node/core/chain/rest/chain-schemas.js';
export type { Forks, TreeBlock } from '../node/core/chain/rest/fork-schemas.js';
export type { EntryEvent, FeedEvent, PeerEvent, TipEvent } from '../node/api/events/event-schemas.js';
export type { HistoryPage, HistoryRow } from '../log/node/history/history-schemas.js';
export type {
  AuthorPage,
  MempoolPage,
  Acknowledgement,
  ListAcknowledgement,
  TransactionStatus,
} from '../node/core/mempool/rest/mempool-schemas.js';
export type {
  HistoryProof,
  HistoryProofInput,
  PendingHistoryProof,
} from '../log/node/members/history-proofs/history-proof-schemas.js';
export type { Authors } from '../log/node/api/authors/authors-schemas.js';
export type { ActivityItem, ActivityPage, WalletOutput, WalletView } from '../node/api/coins/coin-schemas.js';
export type { LogHealth, Members } from '../log/node/members/members-schemas.js';
export type { EntrySafety, MinedBlocks } from '../node/core/miner/rest/miner-schemas.js';
export type { Health, Status } from '../node/api/ops/status-schemas.js';
export type { BanView, Bans, LiftedBans, PeerLink, Peers, SyncView } from '../node/core/peers/rest/peers-schemas.js';
export type { AnchorView, Anchors } from '../log/node/work-proofs/anchors/anchor-schemas.js';
export type { ProofQuery } from '../node/work-proofs/proof-schemas.js';
export type { Witnesses } from '../log/node/work-proofs/witness/witness-schemas.js';
export type { ClassEnd, ClassSettings, ClassView, GuestChange } from '../playground/class/in-node/class-schemas.js';
export type { Cheat, CheatKind, CheatRequest, CheatVerdict } from '../playground/cheats/in-node/cheat-schemas.js';
export type { RecordedMessage, RecordedMessages } from '../playground/messages/in-node/message-schemas.js';
export type {
  AddedNode,
  AddInput,
  CombinedEvent,
  LabView,
  LimitInput,
  LinkInput,
  ListedNode,
  ListedNodes,
  MiningMode,
  MiningRequest,
  MissedNode,
  NewChainInput,
  PartitionInput,
  ProcessInput,
  RemoveInput,
  ShapeInput,
  ShapeView,
  SharesInput,
} from '../playground/lab/in-node/lab-schemas.js';
