// The command that discards the beginning of a log.
import type { WriteOperation } from '#kit/engine';
import { deleteEntry } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';
import { AdminCmdType, type AdminResponse, type CompactLogRequest } from '#kit/wire/raft-command';

export function applyCompactLog(
  peer: StorePeer,
  { compactIndex, compactTerm }: CompactLogRequest,
  batch: WriteOperation[],
): AdminResponse {
  const { appliedIndex, truncatedIndex } = peer.applyState;
  if (truncatedIndex < compactIndex && compactIndex <= appliedIndex) {
    // Choice: the order within a batch is free. The newest entry is deleted first.
    for (let index = compactIndex; index > truncatedIndex; index--) batch.push(deleteEntry(peer.regionId, index));
    peer.applyState = { appliedIndex, truncatedIndex: compactIndex, truncatedTerm: compactTerm };
    peer.raft.compact(compactIndex);
  }
  return { cmdType: AdminCmdType.CompactLog, compactLog: {} };
}
