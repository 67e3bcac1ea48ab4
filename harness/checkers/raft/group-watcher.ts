import type { RaftState } from '#kit/raft/state';
import { withSubject } from '#harness/verdict/subject';
import type { DurableLogs } from '#harness/checkers/raft/durable-log';
import { raftInvariants } from '#harness/checkers/raft/invariants';
import { type NodeView, isUnchanged, viewNode } from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor } from '#harness/checkers/raft/raft-invariant';
import type { Entry, Message } from '#kit/wire/raft';

/** A node to check after the event, unless it has crashed by then. */
export interface Watched {
  readonly state: Readonly<RaftState>;
  readonly incarnation: number;
  readonly isAlive: () => boolean;
}

/** Checks all invariants of Raft on each node, after each event that may have changed the node. */
export class GroupWatcher {
  private readonly invariants: readonly RaftInvariant[];
  private readonly views = new Map<number, NodeView>();
  /** The nodes to check after this event. They are keyed by id, because one event may touch a node more than once. */
  private readonly touched = new Map<number, Watched>();

  /** @param more the test's additional invariants, and observers that report coverage */
  constructor(
    durable: DurableLogs,
    more: readonly RaftInvariant[],
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {
    this.invariants = [...raftInvariants(durable, actorOf), ...more];
  }

  touch(touched: Watched): void {
    this.touched.set(touched.state.config.id, touched);
  }

  /** Checks the nodes that this event has touched. Changes of a node that crashed in this event are ignored. */
  checkTouched(): void {
    for (const watched of this.touched.values()) this.check(watched);
    this.touched.clear();
  }

  /** See `RaftInvariant.sendsEntries`. */
  sendsEntries(state: Readonly<RaftState>, entries: readonly Entry[]): void {
    for (const invariant of this.invariants) invariant.sendsEntries?.(state, entries);
  }

  /** See `RaftInvariant.grantsVote`. */
  grantsVote(response: Message): void {
    for (const invariant of this.invariants) invariant.grantsVote?.(response);
  }

  /** Checks one node immediately, even in the middle of an event. */
  check({ state, incarnation, isAlive }: Watched): void {
    if (isAlive()) this.view(state, incarnation);
  }

  private view(state: Readonly<RaftState>, incarnation: number): void {
    const change = viewNode(state, incarnation, this.views.get(state.config.id));
    this.views.set(state.config.id, change.after);
    if (isUnchanged(change)) return;
    withSubject(
      () => ({ actors: [this.actorOf(state.config.id)] }),
      () => {
        for (const invariant of this.invariants) invariant.check(change);
      },
    );
  }
}
