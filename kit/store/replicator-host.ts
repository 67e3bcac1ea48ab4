import type { Ready } from '#kit/raft/ready';
import type { Entry, Message } from '#kit/wire/raft';

import type { PeerRaft } from './store-peer';

/**
 * The services that a store provides to its `Replicator` (part lab5d): its Raft node, the commands of its clients, a
 * disk, the links to the other stores, and a state machine. Every object belongs to this store only, and lives until
 * its next crash.
 */
export interface ReplicatorHost {
  /**
   * The Raft node of this store. The host passes ticks and messages to it. The replicator may call `advance` before it
   * has finished the work of a `Ready`. The next `Ready` contains only new work, so the replicator must track the
   * unfinished work itself.
   */
  readonly raft: Pick<PeerRaft, 'hasReady' | 'ready' | 'advance' | 'status'>;

  /**
   * The number of commands that have arrived and were not proposed yet. Always 0 if this store is not the leader,
   * because the host then redirects clients to the leader.
   */
  waiting(): number;

  /** The number of commands that this store has proposed and not answered yet. */
  pending(): number;

  /** The upper limit for `pending`: the store has no memory for more commands. */
  readonly maxPending: number;

  /** Proposes the oldest waiting commands, at most `count`, as one entry. Does nothing if none waits. */
  propose(count: number): void;

  /**
   * Writes entries and a hard state to the log on disk, with one sync. They replace everything from the first entry's
   * index on. Completes when they survive a crash. Never rejects: if the disk fails, the store crashes. A second call
   * waits for the first one.
   */
  persist(changes: Pick<Ready, 'entries' | 'hardState'>): Promise<void>;

  /** Sends a message to the store `message.to`. Does not wait; the message can be lost. */
  send(message: Message): void;

  /**
   * Applies committed entries to the state machine, in the order of their indexes and each once, and answers the
   * clients whose commands they have. Completes when that is done. A second call waits for the first one. The state
   * machine is in memory: after a restart, Raft gives all entries again.
   */
  apply(entries: readonly Entry[]): Promise<void>;

  /** Completes after `milliseconds`, which may be a fraction. */
  sleep(milliseconds: number): Promise<void>;
}
