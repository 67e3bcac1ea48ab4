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
 * (`peer.raft.ready()`), and completes when all the work of these readies is
 * done. The store calls this function again only after it has completed.
 *
 * The rules are in "Group commit" and "Durability":
 * `npx typekv docs lab2b#group-commit`.
 *
 * @param peers every peer with pending work, in ascending order of region ids
 * @throws TypeKVError `DiskError` if a write of the engine fails
 */
export async function handleReadies(
  engine: Engine,
  peers: readonly StorePeer[],
): Promise<void> {
  throw new NotImplemented('lab2b: handleReadies');
}
