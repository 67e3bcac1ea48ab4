// Part lab2b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2b`. `npx typekv docs lab2b` opens the lesson.
/**
 * Part 2b: applies committed entries to the data, and answers the clients that
 * wait for them.
 *
 * `decodeCommand`, `success` and `refusal` come from `#kit/store/command`,
 * `putApplyState` from `#kit/store/records`, and `staleCommand` from
 * `#kit/store/region-errors`.
 */

import type { Engine } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { StorePeer } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';

/**
 * The entries to apply to one peer: in ascending order of index, without gaps,
 * from `applyState.appliedIndex + 1` on.
 */
export interface Committed {
  readonly peer: StorePeer;
  readonly entries: readonly Entry[];
}

/**
 * Applies the committed entries of all peers, in their order, with one write
 * that is not synced. After a crash at any moment, the data of each peer are
 * the result of exactly the entries up to its stored applied index.
 *
 * A command for which `peer.checkApply` returns an error has no effect, but
 * counts as applied. An admin command is applied by `peer.applyAdmin`; the
 * `afterWrite` of its result runs after the write and before the command's
 * answer.
 *
 * These entries can decide the outcome of waiting proposals. Each such proposal
 * leaves `peer.proposals`, and is answered once, in the order of the entries,
 * as soon as a new reader would see their effects:
 *
 * - with success, or the error of `checkApply`, if its own entry was applied;
 * - with `StaleCommand`, if its entry can never be applied;
 * - with `outcomeUnknown`, if its index was skipped, which only a snapshot
 *   does.
 *
 * The answer to a read has a reader of its own, which sees the effects of all
 * earlier entries.
 *
 * @throws TypeKVError `DiskError` if the engine's write fails; nothing is
 *   answered then
 */
export async function applyCommitted(
  engine: Engine,
  work: readonly Committed[],
): Promise<void> {
  throw new NotImplemented('lab2b: applyCommitted');
}
