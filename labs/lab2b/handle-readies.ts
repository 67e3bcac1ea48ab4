// Part lab2b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2b`. `npx typekv docs lab2b` opens the lesson.
/**
 * Part 2b: processes the pending work of Raft for all peers of a store
 * together.
 */

import type { Engine } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { StorePeer } from '#kit/store/store-peer';

/**
 * Runs one round: takes one ready from each peer's Raft node
 * (`peer.raft.ready()`), and completes when all its work is done: its snapshot
 * (`peer.installSnapshot`), entries and hard state are stored, its messages are
 * sent, its committed entries are applied, and the node has been told so with
 * `advance`.
 *
 * No message or answer depends on state that a crash could undo. All peers
 * share at most one synced write, and there is none if there is nothing to
 * persist.
 *
 * The store calls this function again only after it has completed. Meanwhile
 * the Raft nodes accept ticks, messages and proposals; the resulting work waits
 * for the next call.
 *
 * @param peers every peer with pending work, in ascending order of region ids
 * @throws TypeKVError `DiskError` if a write of the engine fails. The state of
 *   the disk is then unknown, so nothing is sent or answered after it, and the
 *   store stops
 */
export async function handleReadies(
  engine: Engine,
  peers: readonly StorePeer[],
): Promise<void> {
  throw new NotImplemented('lab2b: handleReadies');
}
