import type { DescribeSubject } from '#harness/verdict/subject';
import type { Property } from '#harness/verdict/property';
import type { NodeChange } from '#harness/checkers/raft/node-view';
import { type RunFailed, violation } from '#harness/verdict/verdict';
import type { RaftState } from '#kit/raft/state';
import type { Entry, Message } from '#kit/wire/raft';

/** One invariant of Raft. It is told how each event changed a node, and keeps whatever history it needs. */
export interface RaftInvariant {
  /** @throws RunFailed if the change violates the invariant */
  check(change: NodeChange): void;
  /**
   * Called when a node sends entries that it may not have persisted (Raft thesis, section 10.2.1). If the node crashes
   * in this event, `check` never sees them. Only hosts that may send before writing call this.
   */
  sendsEntries?(state: Readonly<RaftState>, entries: readonly Entry[]): void;
  /** Called when a node sends a response that grants its vote. Only the host of a simulated Raft group calls this. */
  grantsVote?(response: Message): void;
}

/** The actor that runs the Raft node with this id, as a report names it. */
export type ActorOfNode = (id: number) => string;

export const nodeActor: ActorOfNode = (id) => `node ${id}`;

/**
 * The invariants exist to protect committed entries, so a violation is unsafe unless `about` says otherwise.
 * @param section the place in the Raft paper: `figure 3; section 5.2`
 */
export function violated(property: Property, section: string, message: string, about?: DescribeSubject): RunFailed {
  const references = `Ongaro & Ousterhout (2014), ${section}`;
  return violation(property, message, [], () => ({ unsafe: true, ...about?.(), references }));
}
