// Part lab5d: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5d`. `npx typekv docs lab5d` opens the lesson.

import { NotImplemented } from '#kit/errors';
import type { ReplicatorHost } from '#kit/store/replicator-host';

/**
 * Replicates the commands of one store: takes them, gives them to Raft, and
 * does what Raft asks for. How it does that is your design. `ReplicatorHost`
 * says what each call does, and what it waits for.
 *
 * It must keep these rules, whatever happens to the stores and the network:
 *
 * - **Persisted before sent.** A message may leave only when the term, the vote
 *   and the entries that it promises are on disk.
 * - **Committed before applied.** An entry may be applied only when a majority
 *   of the disks has it.
 * - **A commit index is true.** A message may call an entry committed only when
 *   a majority of the disks has it.
 * - **Bounded memory.** `pending()` must never exceed `maxPending`.
 *
 * The tests measure messages, syncs and time per 1,000 commands.
 */
export class Replicator {
  /**
   * The host creates a replicator when the store starts, and a new one after
   * each crash.
   */
  constructor(host: ReplicatorHost) {
    throw new NotImplemented('lab5d: Replicator.constructor');
  }

  /**
   * The host calls this when a command has arrived, and when the Raft node has
   * handled a tick or a message. It must return without waiting.
   */
  wake(): void {
    throw new NotImplemented('lab5d: Replicator.wake');
  }
}
