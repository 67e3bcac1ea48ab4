import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import type { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import type { ScenarioContext } from '#harness/scenario/context';

import { allowedDurations } from './durations';
import { ReadGroup, type ReadGroupOptions, startMembers } from './read-group';

export const TICK_MS = 10;
export const MAX_DRIFT = 0.1;

const ALLOWED = allowedDurations({
  electionTicks: ELECTION_TICKS,
  lease: { now: () => 0, tickMs: TICK_MS, maxDrift: MAX_DRIFT },
});
/** How long a follower promises not to vote after a heartbeat, measured on its own clock. */
export const PROMISE_MS = ALLOWED.promiseMs;
/** The longest safe lease, on the leader's clock: a little more than 73 ms. */
export const LEASE_MS_MAX = ALLOWED.leaseMsMax;

export interface LeaseOptions extends ReadGroupOptions {
  /** The speed of a node's clock, relative to real time. Default: 1. */
  readonly rateOf?: (id: number) => number;
}

/** The clock of a node, in milliseconds. It survives restarts. */
interface Clock {
  ms: number;
  readonly rate: number;
  /** When the node ticks next. */
  nextTickMs: number;
}

/** A group whose leaders use leases. The test advances the clocks. */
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

  /** Starts a group in which node 1 leads without a lease, and no follower has an active promise. */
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

  /** Advances time and ticks one node, whose clock has no drift. */
  passTicks(id: number, ticks: number): void {
    for (let i = 0; i < ticks; i++) {
      this.wait(TICK_MS);
      this.tick(id);
    }
  }

  /** Gives the leader a lease that begins now. All followers then have promised not to vote for another node. */
  async extendLease(name: string): Promise<void> {
    this.read(1, name);
    await this.settle();
    this.expectAnswered([name], 'confirmed reads', 'Node 1 leads, and all messages have arrived');
  }

  /**
   * Advances time. Each node ticks by its own clock, starting immediately, and all messages are delivered.
   * @param each is called after each real millisecond, and returns true to stop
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
