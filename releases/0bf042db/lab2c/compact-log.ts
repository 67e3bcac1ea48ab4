/** Part 2c: the command that compacts the log. It is replicated, so all peers of a region discard the same entries. */
import type { WriteOperation } from '#kit/engine';
import { deleteEntry } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';
import { AdminCmdType, type AdminResponse, type CompactLogRequest } from '#kit/wire/raft-command';

/**
 * Applies a CompactLog command: discards the entries up to and including `compactIndex`, whose term is `compactTerm`.
 * It adds their deletion to `batch` (`deleteEntry`, from `#kit/store/records`), and removes them from memory with
 * `peer.raft.compact`. It sets the truncated index and term in `peer.applyState`, whose record the caller writes.
 *
 * A command changes nothing if it has no entry left to discard, or if it would discard an entry that is not applied.
 * The batch does not grow with the number of entries that were discarded before.
 *
 * @returns a response of the type `AdminCmdType.CompactLog` (from `#kit/wire/raft-command`), even if nothing has changed
 * @hint
 * Act only if `compactIndex` is above the truncated index and not above the applied index. A command can be proposed
 * twice, or by an earlier leader. The entries on disk begin after the old truncated index.
 */
export function applyCompactLog(peer: StorePeer, { compactIndex, compactTerm }: CompactLogRequest, batch: WriteOperation[]): AdminResponse {
  const { truncatedIndex, appliedIndex } = peer.applyState;
  if (compactIndex > truncatedIndex && compactIndex <= appliedIndex) {
    for (let index = truncatedIndex + 1; index <= compactIndex; index++) batch.push(deleteEntry(peer.regionId, index));
    peer.applyState = { ...peer.applyState, truncatedIndex: compactIndex, truncatedTerm: compactTerm };
    peer.raft.compact(compactIndex);
  }
  return { cmdType: AdminCmdType.CompactLog, compactLog: {} };
}
