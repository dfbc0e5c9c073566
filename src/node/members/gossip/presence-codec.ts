import { Buffer } from 'node:buffer';
import { decodeListStatus, encodeListStatus } from '../../../consensus/vote.js';
import { MemberState as WireState } from '../../core/peers/generated/minichain/v1/peer.js';
import { WireError } from '../../core/peers/protocol/messages.js';
import type { KeyId } from '../../core/peers/protocol/node-key.js';
import { checkCount } from '../../core/peers/protocol/wire.js';
import type { MemberState } from '../proposer/presence.js';

const MAX_STATE_BYTES = 1_024;
/** The release is shown to operators, so other characters are dropped. */
const NOT_IN_RELEASE = /[^\w.+-]/g;
const MAX_RELEASE_CHARS = 32;

export function encodeState(state: MemberState, node: KeyId): Buffer {
  const { clockMs, fileFingerprint = '' } = state;
  const fields = {
    ...state,
    node,
    clockMs: BigInt(Math.max(0, clockMs)),
    list: encodeListStatus(state),
    fileFingerprint,
    hasBacklog: state.hasUncertifiedBranch,
  };
  return Buffer.from(WireState.encode(fields).finish());
}

/** @throws WireError */
export function decodeState(bytes: Uint8Array): { readonly state: MemberState; readonly node: KeyId } {
  checkCount(bytes.length, MAX_STATE_BYTES, 'bytes of a presence message');
  const { node, clockMs, list, fileFingerprint, release, hasBacklog, ...rest } = decodeFields(bytes);
  const status = decodeListStatus(list);
  if (status === undefined) throw new WireError('malformed-message', 'a presence message without a list');
  const state = {
    ...rest,
    ...status,
    clockMs: Math.min(Number(clockMs), Number.MAX_SAFE_INTEGER),
    fileFingerprint,
    hasUncertifiedBranch: hasBacklog,
    release: release.replaceAll(NOT_IN_RELEASE, '').slice(0, MAX_RELEASE_CHARS),
  };
  return { state, node };
}

function decodeFields(bytes: Uint8Array): WireState {
  try {
    return WireState.decode(bytes);
  } catch (error) {
    throw new WireError('malformed-message', `not a MemberState: ${(error as Error).message}`);
  }
}
