// Part lab2c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2c`. `npx typekv docs lab2c` opens the lesson.
/**
 * Part 2c: the command that compacts the log. It is replicated, so all peers of
 * a region discard the same entries.
 */

import type { WriteOperation } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { StorePeer } from '#kit/store/store-peer';
import type { AdminResponse, CompactLogRequest } from '#kit/wire/raft-command';

/**
 * Applies a CompactLog command: discards the entries up to and including
 * `compactIndex`, whose term is `compactTerm`. They leave the disk through
 * `batch`, and memory through `peer.raft.compact`. `peer.applyState` records
 * the truncation; the caller writes it at the end of the batch.
 *
 * A command changes nothing if it has no entry left to discard, or if it would
 * discard an entry that is not applied. The batch does not grow with the number
 * of entries that were discarded before.
 *
 * @returns the response for the client, in every case
 */
export function applyCompactLog(
  peer: StorePeer,
  { compactIndex, compactTerm }: CompactLogRequest,
  batch: WriteOperation[],
): AdminResponse {
  throw new NotImplemented('lab2c: applyCompactLog');
}
