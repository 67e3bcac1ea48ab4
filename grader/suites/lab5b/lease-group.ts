import { ELECTION_TICKS } from '#grader/scenarios/raft/scripted-group';
import type { ScriptedMember } from '#grader/scenarios/raft/scripted-member';
import type { ScenarioContext } from '#harness/scenario/context';

import { ReadGroup, type ReadGroupOptions, startMembers } from './read-group';

export const TICK_MS = 10;
export const MAX_DRIFT = 0.1;

/** On the clock of the node that gives it. */
export const PROMISE_MS = (ELECTION_TICKS - 1) * TICK_MS;
/** The longest safe lease, on the leader's clock: a little more than 73 ms. */
export const LEASE_MS_MAX = (PROMISE_MS / (1 + MAX_DRIFT)) * (1 - MAX_DRIFT);
/** A shorter lease is safe, too. The page allows a margin of one tick. */
export const LEASE_MS_MIN = LEASE_MS_MAX - TICK_MS;

export interface LeaseOptions extends ReadGroupOptions {
  /** What the clock of a node counts in one real millisecond. Default: 1. */
  readonly rateOf?: (id: number) => number;
}

/** The clock of a node, in milliseconds. It survives restarts. */
interface Clock {
  ms: number;
  readonly rate: number;
  /** When the node ticks next. */
  nextTickMs: number;
}

/** A group whose leaders have leases. The test lets time pass. */
export class LeaseGroup extends ReadGroup {
  private constructor(
    context: ScenarioContext,
    members: readonly ScriptedMember[],
    private readonly clocks: ReadonlyMap<number, Clock>,
  ) {
    super(context, members);
  }

  static override async start(
    context: ScenarioContext,
    { rateOf = () => 1, configOf, ...options }: LeaseOptions,
  ): Promise<LeaseGroup> {
    const clocks = new Map<number, Clock>();
    for (let id = 1; id <= options.size; id++)
      clocks.set(id, { ms: 1000 * id, rate: rateOf(id), nextTickMs: Infinity });
    const leaseOf = (id: number) => ({ now: () => clocks.get(id)!.ms, tickMs: TICK_MS, maxDrift: MAX_DRIFT });
    const members = await startMembers(context, {
      ...options,
      configOf: (id) => ({ lease: leaseOf(id), ...configOf?.(id) }),
    });
    return new LeaseGroup(context, members, clocks);
  }

  /** Node 1 leads, and has no lease yet. No node has promised anything. */
  static override async led(context: ScenarioContext, options: LeaseOptions): Promise<LeaseGroup> {
    const group = await LeaseGroup.start(context, options);
    group.wait(2 * PROMISE_MS);
    await group.lead();
    group.wait(2 * PROMISE_MS);
    return group;
  }

  /** Lets time pass on all clocks. No node ticks. */
  wait(realMs: number): void {
    for (const clock of this.clocks.values()) clock.ms += realMs * clock.rate;
  }

  /** Time passes, and one node ticks. Its clock is right. */
  passTicks(id: number, ticks: number): void {
    for (let i = 0; i < ticks; i++) {
      this.wait(TICK_MS);
      this.tick(id);
    }
  }

  /** The leader has a lease, which began now. All others have promised to vote for nobody else. */
  async extendLease(name: string): Promise<void> {
    this.read(1, name);
    await this.settle();
    this.expectAnswered([name], 'confirmed reads', 'Node 1 leads, and all messages have arrived');
  }

  /**
   * Lets time pass, in which nodes tick by their clocks, and all messages are delivered. The first tick comes at once.
   * @param each called after each real millisecond. True: stop
   */
  async pass(realMs: number, ids: readonly number[], each: (ms: number) => boolean | void): Promise<void> {
    for (const id of ids) this.clocks.get(id)!.nextTickMs = this.clocks.get(id)!.ms;
    for (let ms = 0; ms <= realMs; ms++) {
      for (const id of ids) this.tickIfDue(id);
      await this.settle();
      if (each(ms) === true) return;
      this.wait(1);
    }
  }

  private tickIfDue(id: number): void {
    const clock = this.clocks.get(id)!;
    if (clock.ms < clock.nextTickMs) return;
    clock.nextTickMs += TICK_MS;
    this.tick(id);
  }
}
