import { checkCommit, checkPair } from '#harness/exploration/check-pair';
import { type PathStep, printStep, stepsOf } from '#harness/exploration/exploration-path';
import { LocalHistories, type LocalState } from '#harness/exploration/local-histories';
import { type GroupState, GroupStates } from '#harness/exploration/group-states';
import type { GroupCode, Input } from '#harness/exploration/local-run';
import { MessageTable } from '#harness/exploration/message-table';
import { RunFailed } from '#harness/verdict/verdict';

/** The limits of an exploration. Deliveries are bounded only by `inputs`; a message that is never delivered is lost. */
export interface RaftBounds {
  /** The maximum total number of inputs, over all nodes. */
  readonly inputs: number;
  readonly campaigns: number;
  readonly proposals: number;
  /** The maximum number of membership changes (`GroupCode.changes`) that are proposed. Default: 0. */
  readonly changes?: number;
  readonly heartbeats: number;
  readonly restarts: number;
  /** The maximum number of duplicate deliveries. */
  readonly duplicates: number;
  /** The exploration stops after this number of states. */
  readonly states: number;
}

export interface RaftExploration {
  /** The number of distinct states of the group. */
  readonly states: number;
  /** The number of distinct states of single nodes. */
  readonly localStates: number;
  /** Whether all states within the other bounds were explored. */
  readonly complete: boolean;
  /** Coverage: the number of states with a leader, and of states in which a node has a committed entry. */
  readonly led: number;
  readonly committed: number;
  /** The first property that was violated, and a shortest path to it. */
  readonly failure: { readonly error: RunFailed; readonly path: readonly PathStep[] } | undefined;
}

export interface ExploreRaftOptions {
  readonly group: GroupCode;
  /**
   * Whether the exploration starts with the first node already elected as leader of term 1. Some messages of that
   * election are then still in flight.
   */
  readonly led?: boolean;
  readonly bounds: RaftBounds;
  /** The only path to follow, with each step as `printStep` names it. Default: all paths are explored. */
  readonly onlyPath?: readonly string[] | undefined;
  /** Called once per 4096 states, so that watchdogs see progress. */
  readonly pause?: () => Promise<void>;
}

const STATES_PER_PAUSE = 4096;

/** The exploration also stops after this number of local states (states of single nodes). */
const LOCAL_STATES_MAX = 2 ** 17;

/**
 * Explores all behaviors of three Raft nodes within bounds: every order of deliveries, losses and duplicates, election
 * timeouts, proposals, heartbeats and restarts at any time. The search is breadth-first, so a failure has a shortest
 * path.
 *
 * A state of the group is the history of inputs of each node. The messages in flight follow from it.
 */
export async function exploreRaft(options: ExploreRaftOptions): Promise<RaftExploration> {
  const search = new RaftSearch(options);
  for (let pauses = 1; search.step();) {
    if (search.done < pauses * STATES_PER_PAUSE) continue;
    pauses++;
    await options.pause?.();
  }
  return search.result();
}

class RaftSearch {
  private readonly locals: LocalHistories;
  private readonly messages = new MessageTable();
  private readonly bounds: RaftBounds;
  private readonly onlyPath: readonly string[] | undefined;
  private readonly states = new GroupStates();
  /**
   * The pairs of local states that were already checked. For each state id, the set has the higher ids that it was
   * paired with.
   */
  private readonly compared: (Set<number> | undefined)[] = [];
  /** The node states on the path that leads to the start of the search, if the search starts with an elected leader. */
  private readonly prefix: LocalState[] = [];
  private failure: RaftExploration['failure'];
  /** The first violation that was found, even if the solution has caught it. */
  private error: RunFailed | undefined;
  private led = 0;
  private committed = 0;
  private hitLimit = false;
  done = 0;

  constructor({ group, led = false, bounds, onlyPath }: ExploreRaftOptions) {
    this.bounds = bounds;
    this.onlyPath = onlyPath;
    this.locals = new LocalHistories(group, this.messages, onlyPath !== undefined);
    const first = group.members.map((node) => this.locals.first(node));
    const [one, two, three] = led ? this.elected(first) : first;
    this.add([one!.id, two!.id, three!.id], -1);
  }

  /** Makes the first node leader, by delivering only the messages that its election needs. */
  private elected(first: readonly LocalState[]): readonly LocalState[] {
    const group = [...first];
    const take = (i: number, input: Input): void =>
      void this.prefix.push((group[i] = this.locals.after(group[i]!, input)));
    take(0, { kind: 'campaign' });
    for (let i = 1; group[0]!.view.role !== 'leader' && i < group.length; i++) {
      for (const message of this.deliverableTo(group, i)) take(i, { kind: 'deliver', message });
      for (const message of this.deliverableTo(group, 0)) take(0, { kind: 'deliver', message });
    }
    return group;
  }

  /** Expands the next state. @returns whether there was one */
  step(): boolean {
    if (this.done === this.states.size || this.failure !== undefined || this.hitLimit) return false;
    const stopHearing = RunFailed.onMade((failure) => (this.error ??= failure));
    try {
      const group = this.states.get(this.done).map((id) => this.locals.get(id));
      const used = this.count(group);
      if (used.inputs < this.bounds.inputs) for (let i = 0; i < group.length; i++) this.expand(group, i, used);
    } finally {
      stopHearing();
    }
    this.done++;
    return true;
  }

  private count(group: readonly LocalState[]): Required<RaftBounds> {
    const used = {
      inputs: 0,
      campaigns: 0,
      proposals: 0,
      changes: 0,
      heartbeats: 0,
      restarts: 0,
      duplicates: 0,
      states: 0,
    };
    for (const { inputs, received } of group) {
      used.campaigns += inputs.campaign;
      used.proposals += inputs.propose;
      used.changes += inputs.change;
      used.heartbeats += inputs.heartbeat;
      used.restarts += inputs.restart;
      used.inputs +=
        inputs.deliver + inputs.campaign + inputs.propose + inputs.change + inputs.heartbeat + inputs.restart;
      if (this.bounds.duplicates > 0) used.duplicates += this.excess(received, group);
    }
    return used;
  }

  private excess(received: LocalState['received'], group: readonly LocalState[]): number {
    let excess = 0;
    for (const [message, times] of received) excess += Math.max(0, times - sentBy(group, message));
    return excess;
  }

  private expand(group: readonly LocalState[], i: number, used: Required<RaftBounds>): void {
    const { bounds } = this;
    const node = group[i]!;
    const leads = node.view.role === 'leader';
    this.expandDeliveries(group, i, used);
    if (!leads && used.campaigns < bounds.campaigns) this.follow(group, i, { kind: 'campaign' });
    if (leads && used.proposals < bounds.proposals) this.follow(group, i, { kind: 'propose' });
    if (leads && used.changes < (bounds.changes ?? 0)) this.follow(group, i, { kind: 'change' });
    if (leads && used.heartbeats < bounds.heartbeats) this.follow(group, i, { kind: 'heartbeat' });
    if (used.restarts < bounds.restarts) this.follow(group, i, { kind: 'restart' });
  }

  private expandDeliveries(group: readonly LocalState[], i: number, used: RaftBounds): void {
    const mayDuplicate = used.duplicates < this.bounds.duplicates;
    for (const message of this.deliverableTo(group, i, mayDuplicate))
      this.follow(group, i, { kind: 'deliver', message });
  }

  /** The messages that may be delivered to the `i`-th node. */
  private deliverableTo(group: readonly LocalState[], i: number, mayDuplicate = false): number[] {
    const { node, received } = group[i]!;
    const deliverable: number[] = [];
    for (const { sent, node: sender } of group) {
      if (sender === node) continue;
      for (const [message, times] of sent) {
        if (this.messages.receiver(message) !== node) continue;
        if (mayDuplicate || (received.get(message) ?? 0) < times) deliverable.push(message);
      }
    }
    return deliverable;
  }

  /**
   * Gives `input` to the `i`-th node, checks the invariants, and adds the resulting state of the group to the search.
   */
  private follow(group: readonly LocalState[], i: number, input: Input): void {
    if (this.failure !== undefined || this.hitLimit || !this.mayFollow(group, i, input)) return;
    let next: LocalState | undefined;
    try {
      next = this.locals.after(group[i]!, input);
      checkCommit(group, group[i]!, next);
      const ids: [number, number, number] = [group[0]!.id, group[1]!.id, group[2]!.id];
      ids[i] = next.id;
      if (this.add(ids, this.done)) for (let j = 0; j < group.length; j++) if (j !== i) this.compare(next, group[j]!);
    } catch (error) {
      if (!RunFailed.is(error)) throw error;
    }
    if (this.error === undefined) return;
    // If the node violated an invariant while handling the input, it has no next state. The last step then repeats the
    // previous state.
    const last = next ?? { ...group[i]!, parent: group[i], input, justSent: [] };
    this.failure = { error: this.error, path: stepsOf([...this.pathTo(this.done), last], this.messages) };
  }

  private mayFollow(group: readonly LocalState[], i: number, input: Input): boolean {
    if (this.onlyPath === undefined) return true;
    const message = input.kind === 'deliver' ? this.messages.copy(input.message) : undefined;
    return printStep({ node: group[i]!.node, kind: input.kind, message }) === this.onlyPath[this.count(group).inputs];
  }

  /**
   * Checks the invariants on two local states. The same pair occurs in many states of the group, but is checked only
   * once.
   */
  private compare(one: LocalState, other: LocalState): void {
    const later = (this.compared[Math.min(one.id, other.id)] ??= new Set());
    const { size } = later;
    if (later.add(Math.max(one.id, other.id)).size > size) checkPair(one, other);
  }

  /** @returns whether the state is new */
  private add(ids: GroupState, from: number): boolean {
    if (this.states.has(ids)) return false;
    if (this.states.size >= this.bounds.states || this.locals.size > LOCAL_STATES_MAX) {
      this.hitLimit = true;
      return false;
    }
    this.states.add(ids, from);
    let [isLed, hasCommitted] = [false, false];
    for (const id of ids) {
      const { role, commit } = this.locals.get(id).view;
      isLed ||= role === 'leader';
      hasCommitted ||= commit > 0;
    }
    if (isLed) this.led++;
    if (hasCommitted) this.committed++;
    return true;
  }

  /** The local states on the path to a state, in order. */
  private pathTo(state: number): LocalState[] {
    const path: LocalState[] = [];
    let current = state;
    while (this.states.beforeOf(current) >= 0) {
      const previous = this.states.beforeOf(current);
      // Each step changes the state of exactly one node.
      const idsBefore = this.states.get(previous);
      const changedId = this.states.get(current).find((id, i) => id !== idsBefore[i])!;
      path.push(this.locals.get(changedId));
      current = previous;
    }
    return [...this.prefix, ...path.reverse()];
  }

  result(): RaftExploration {
    const { led, committed, failure } = this;
    return {
      states: this.states.size,
      localStates: this.locals.size,
      complete: failure === undefined && !this.hitLimit,
      led,
      committed,
      failure,
    };
  }
}

function sentBy(group: readonly LocalState[], message: number): number {
  return group.reduce((total, { sent }) => total + (sent.get(message) ?? 0), 0);
}
