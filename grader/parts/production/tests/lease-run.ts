/**
 * Scripted failures of a leader that has a lease. Its clock is as slow as allowed, and those of the others are as fast.
 * The promises are so long that an election and a write fit into a lease. In each step, a reader stays with the old
 * leader while a writer writes through the others.
 */
import type { CoveragePoint } from '#cluster/coverage';
import { productionConfig, raftFeatures } from '#cluster/profiles';
import { type Order, OrderClient, splitOf, transferOf } from '#grader/parts/scenarios/regions/region-orders';
import { startRegions } from '#grader/parts/scenarios/regions/simulate-regions';
import type { ScenarioContext } from '#harness/scenario/context';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf } from '#kit/bytes';
import type { RaftStatus } from '#kit/raft/state';
import { peerOnStore } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type ChangePeerRequest } from '#kit/wire/raft-command';

import { Counter } from './counter';

export const LEASE_COVERAGE: readonly CoveragePoint[] = [
  'a read was answered under a lease',
  'a lease was revoked',
  'a vote waited for the end of a promise',
];

const PROMISE_MS = 600;
/** The drift that the manual allows: 10 %. */
const DRIFT_PPM = 100_000;
/** After this time, each lease and each promise has ended. */
const EXPIRED_MS = 700;
/** The delay of late messages. It is half of a lease. */
const LATE_MS = 300;
/** A delay that keeps an entry uncommitted until the script has acted. */
const SHORT_MS = 40;
/** With this factor, a sync outlasts most of a lease. */
const STUCK_DISK_FACTOR = 1_500;
const STEP_MS_MAX = 30_000;
/** The old leader is elected again within its lease only in about one of four tries. */
const LEAD_AGAIN_TRIES = 5;

/** The store that leads at the beginning of each step. */
const OLD = 1;
const FOLLOWERS = [2, 3];
const SPARE = 4;
const OTHERS = [...FOLLOWERS, SPARE];

/** Both keys of the counters are in the right half. */
const SPLIT_KEY = bytesOf('m');

export async function runLeases(context: ScenarioContext): Promise<void> {
  if (!context.hasPart('lab5b')) return;
  const parts = { preVote: context.hasPart('lab5a'), jointConsensus: context.hasPart('lab5c') };
  const raft = raftFeatures('trust-clocks', { changesRegions: true, readsWithoutLog: true, ...parts });
  const withoutLeases = new Set<number>();
  const group = await startRegions(context, {
    stores: SPARE,
    configOf: (id) => ({ readsWithLease: !withoutLeases.has(id) }),
    config: { ...productionConfig(raft), promiseMs: PROMISE_MS, hibernateTicks: 2 },
    storage: { tableBytes: 1_000_000 },
  });
  for (const { id, clock } of group.stores) clock.set(0, id === OLD ? -DRIFT_PPM : DRIFT_PPM);
  const steps = new LeaseSteps(context, group, withoutLeases);
  const run = (what: string, step: () => Promise<void>): Promise<void> =>
    context.within(STEP_MS_MAX, `A write succeeds after ${what}`, steps.run(step));
  await run('the leader is cut off', () => steps.cutOff(FOLLOWERS));
  for (const id of FOLLOWERS) await run(`only store ${id} has promised`, () => steps.cutOff([id]));
  await run('the leader is paused', () => steps.pause());
  await run('a follower has promised and restarted', () => steps.restartFollower(true));
  await run('a follower has promised and restarted without leases', () => steps.restartFollower(false));
  await run('the leader of a follower without leases is cut off', () => steps.cutOff([2]));
  steps.restart(2, true);
  steps.restart(OLD, false);
  await run('a leader without leases is cut off', () => steps.cutOff(FOLLOWERS));
  steps.restart(OLD, true);
  await run('the answers to a round were late', () => steps.answerLate());
  await run('a transfer of which the old leader hears late', () => steps.transfer());
  await run('the leader of a hibernating region is cut off', () => steps.hibernate());
  for (let i = 0; parts.preVote && i < LEAD_AGAIN_TRIES; i++)
    await run('the leader has lost its term', () => steps.leadAgain());
  await run('a split that the leader applies late', () => steps.split());
  if (parts.jointConsensus) await run('a move that the leader applies late', () => steps.move());
}

class LeaseSteps {
  private readonly counter: Counter;
  /** Its writes only keep a disk busy. */
  private readonly filler: Counter;
  private readonly orders: OrderClient;
  private readonly old: KvStore;
  /** The functions that end the faults of the current step. */
  private readonly ends: (() => void)[] = [];

  constructor(
    private readonly context: ScenarioContext,
    private readonly group: StoreGroup,
    private readonly withoutLeases: Set<number>,
  ) {
    this.old = this.store(OLD);
    this.counter = new Counter(context, group, bytesOf('x'));
    this.filler = new Counter(context, group, bytesOf('y'));
    this.orders = new OrderClient(context, group);
  }

  /** Runs a step from a state in which the old leader leads, and has no lease. */
  async run(step: () => Promise<void>): Promise<void> {
    const { group, counter } = this;
    const leads = (): boolean => group.leader(this.region.id) === this.old;
    do {
      await this.orders.until(leads, this.region.id, (region) => transferOf(region, peerOnStore(region, OLD)!));
      await counter.increment();
      await this.sleep(EXPIRED_MS);
    } while (!leads());
    await step();
    await counter.stopReading();
    for (const end of this.ends.splice(0)) end();
    await this.sleep(EXPIRED_MS);
  }

  async cutOff(promising: readonly number[]): Promise<void> {
    await this.takeLease(promising);
    this.isolate();
    await this.writeThroughOthers();
  }

  async pause(): Promise<void> {
    await this.takeLease(FOLLOWERS);
    this.isolate();
    this.old.pause();
    await this.writeThroughOthers();
    this.old.resume();
  }

  async restartFollower(hasLeases: boolean): Promise<void> {
    await this.takeLease([2]);
    this.isolate();
    this.restart(2, hasLeases);
    await this.writeThroughOthers();
  }

  /** Restarts a store at once, as with another `--raft`. */
  restart(id: number, hasLeases: boolean): void {
    if (hasLeases) this.withoutLeases.delete(id);
    else this.withoutLeases.add(id);
    this.store(id).crash();
    this.store(id).restart();
  }

  /** The round ends long after the followers have promised. */
  async answerLate(): Promise<void> {
    this.delay(FOLLOWERS, OLD, LATE_MS);
    this.counter.startReading(this.old);
    await this.sleep(SHORT_MS);
    for (const id of FOLLOWERS) this.cut(OLD, id);
    await this.writeThroughOthers();
  }

  async transfer(): Promise<void> {
    const { region } = this;
    await this.takeLease([2]);
    this.delay([3], OLD, LATE_MS);
    await this.orders.send(this.old, region, transferOf(region, peerOnStore(region, 3)!));
    await this.sleep(SHORT_MS);
    this.delay([2], OLD, LATE_MS);
    await this.until(() => this.status(3)?.role === 'leader', 2 * EXPIRED_MS);
    await this.counter.increment();
  }

  async hibernate(): Promise<void> {
    await this.counter.read(this.old);
    await this.until(() => this.old.service!.assembled.optimizations.hibernation!.isIdle, EXPIRED_MS);
    this.isolate();
    this.counter.startReading(this.old);
    await this.writeThroughOthers();
  }

  /**
   * Within one lease, the old leader votes for store 3, gets an entry from it, and is elected again. It does not know
   * that the entry is committed. Store 2 has promised, and only grants pre-votes.
   */
  async leadAgain(): Promise<void> {
    await this.takeLease([2]);
    const reachFollower = this.cut(OLD, 2);
    this.disconnect(OLD, FOLLOWERS);
    const hasStarted = (): boolean =>
      this.status(3)!.role === 'leader' && this.status(OLD)!.applied === this.status(3)!.lastIndex;
    if (!(await this.until(hasStarted, LATE_MS))) return;

    const { lastIndex } = this.status(OLD)!;
    const hurry = this.delay([OLD, 2], 3, SHORT_MS);
    const written = this.counter.increment();
    await this.until(() => this.status(OLD)!.lastIndex > lastIndex, LATE_MS);
    const reconnect = this.cut(3, OLD);
    hurry();
    await written;

    reachFollower();
    this.cut(3, 2);
    this.disconnect(3, [2]);
    await this.sleep(SHORT_MS / 4);
    this.disconnect(3, [OLD]);
    await this.until(() => this.status(OLD)!.role === 'candidate', LATE_MS);
    this.delay(FOLLOWERS, OLD, SHORT_MS);
    reconnect();
    await this.sleep(3 * SHORT_MS);
  }

  /** The followers elect a leader for the right half, while the old leader still has the whole region. */
  async split(): Promise<void> {
    const order = splitOf(this.region, SPLIT_KEY, () => this.group.allocateId());
    const { newRegionId } = order.request.split!;
    await this.commitWithStuckDisk(order);
    await this.until(() => FOLLOWERS.every((id) => this.status(id, newRegionId) !== undefined), EXPIRED_MS);
    this.store(3).notify(({ store, assembled }) => {
      const peer = store.peer(newRegionId);
      if (peer !== undefined) assembled.optimizations.failover?.leaderIsSilent(peer);
    });
    this.isolate();
    await this.writeThroughOthers();
  }

  /** The spare store replaces the old leader as a voter. */
  async move(): Promise<void> {
    const spare = { id: this.group.allocateId(), storeId: SPARE };
    const addition = changeOf({ changeType: ConfChangeType.AddLearnerNode, peer: spare });
    const isAdded = (): boolean => peerOnStore(this.region, SPARE) !== undefined;
    await this.orders.until(isAdded, this.region.id, () => addition);
    await this.sleep(2 * EXPIRED_MS);
    await this.commitWithStuckDisk(
      changeOf(
        { changeType: ConfChangeType.AddNode, peer: spare },
        { changeType: ConfChangeType.AddLearnerNode, peer: peerOnStore(this.region, OLD)! },
      ),
    );
    await this.sleep(LATE_MS);
    this.isolate();
    await this.writeThroughOthers();
  }

  /**
   * Takes a lease, and sends the order. When its entry is committed, the leader's disk is stuck in a later write. So
   * the leader cannot apply the entry, but its heartbeats tell the followers to.
   */
  private async commitWithStuckDisk(order: Order): Promise<void> {
    await this.takeLease(FOLLOWERS);
    const hurry = this.delay(OTHERS, OLD, SHORT_MS);
    void this.orders.send(this.old, this.region, order);
    await this.sleep(SHORT_MS / 2);
    const recover = this.context.startFault({ kind: 'slow disk', store: OLD, factor: STUCK_DISK_FACTOR });
    await this.filler.tryIncrement(this.old, SHORT_MS);
    recover();
    hurry();
  }

  /** Starts the reader. Only these followers get the round of its first read. */
  private async takeLease(promising: readonly number[]): Promise<void> {
    const deaf = FOLLOWERS.filter((id) => !promising.includes(id));
    const ends = deaf.map((to) => this.context.startFault({ kind: 'cut', from: OLD, to }));
    await this.counter.read(this.old);
    for (const end of ends) end();
    this.counter.startReading(this.old);
  }

  private async writeThroughOthers(): Promise<void> {
    this.disconnect(OLD, OTHERS);
    await this.counter.increment(this.old);
  }

  private isolate(): void {
    this.ends.push(this.context.startFault({ kind: 'partition', side: [OLD], from: OTHERS }));
  }

  /** Tells these stores that their connection to `lost` has closed. */
  private disconnect(lost: number, stores: readonly number[]): void {
    for (const id of stores) this.store(id).notify(({ assembled }) => assembled.disconnected(lost));
  }

  private cut(from: number, to: number): () => void {
    return this.untilEndOfStep([this.context.startFault({ kind: 'cut', from, to })]);
  }

  private delay(senders: readonly number[], to: number, extraMs: number): () => void {
    return this.untilEndOfStep(senders.map((from) => this.context.startFault({ kind: 'delay', from, to, extraMs })));
  }

  /** @returns a function that ends the faults earlier */
  private untilEndOfStep(ends: (() => void)[]): () => void {
    const end = (): void => ends.splice(0).forEach((endFault) => endFault());
    this.ends.push(end);
    return end;
  }

  /** Waits for a situation that a correct solution need not reach. @returns whether it was reached */
  private async until(isReached: () => boolean, limitMs: number): Promise<boolean> {
    for (let ms = 0; ms < limitMs && !isReached(); ms++) await this.sleep(1);
    return isReached();
  }

  private sleep(milliseconds: number): Promise<void> {
    return this.context.simulation.sleep(milliseconds);
  }

  private get region(): Region {
    return this.group.regionOf(this.counter.key);
  }

  private store(id: number): KvStore {
    return this.group.stores[id - 1]!;
  }

  private status(storeId: number, regionId = this.region.id): RaftStatus | undefined {
    return this.store(storeId).service?.store.peer(regionId)?.status();
  }
}

function changeOf(...changes: ChangePeerRequest[]): Order {
  return {
    text: `change the roles of peers ${changes.map(({ peer }) => peer!.id).join(' and ')}`,
    request: { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { changes } },
  };
}
