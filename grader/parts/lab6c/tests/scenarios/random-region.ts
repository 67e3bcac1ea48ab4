/** Random transactions in one region, and a model that says what a feed of this region must return. */
import { drawKeys, drawValue, printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { Draws } from '#grader/parts/scenarios/draws';
import { removedValue, rolledBack, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionFeedOptions } from '#kit/changes/region-feed-host';
import type { WriteOperation } from '#kit/engine';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { type Lock, encodeLock } from '#kit/mvcc/lock';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';

import { describeChangeAt } from './compare-changes';
import { type CheckedFeed, FeedRegion, printResolved } from './feed-region';

const STEPS = purpose('changes: transactions of a region');
const STEP_COUNT = 120;
const KEY_COUNT = 6;
const ACTOR_WITH_IDLE_CALLS = 9;
const FEEDS_WITH_IDLE_CALLS = 3;
const TTL_MS = 3_000;
const LONGER_THAN_TTL = composeTimestamp({ physicalMs: 10 * TTL_MS, logical: 0 });

/**
 * The optional features of the feed that a test checks: resolved timestamps, and skipping changes that were copied from
 * another cluster. Students add them one by one.
 */
export interface Subjects {
  /** Whether each resolved timestamp must be the latest one, or only safe, and advance in the end. */
  readonly resolved?: 'latest' | 'advancing';
  readonly copies?: boolean;
}

/** What a transaction does with one key. */
interface Mutation {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly lock: Lock;
  /** Shared by all mutations of a transaction. The outcome is decided when the transaction's first key is unlocked. */
  readonly outcome: { commit?: bigint | 'rolled back' };
}

interface Follower {
  readonly feed: CheckedFeed;
  readonly options: RegionFeedOptions;
  /** The number of committed changes when this feed was last called. */
  seen: number;
  resolved: bigint;
  /** The latest timestamp that one of its calls could have promised. It stays safe if an older lock comes later. */
  safe: bigint;
}

/**
 * Starts feeds at random times, calls them at random times, and compares their results with the model.
 * @param actor selects an independent stream of random choices
 */
export async function followRandomRegion(context: ScenarioContext, actor: number, subjects: Subjects): Promise<void> {
  // Padding takes time, so the regions take turns: some have other keys, and in one the feeds have had many calls.
  const region = await FeedRegion.start(context, [], actor % 4 === 0 ? MANY : 0);
  const idleCalls = actor === ACTOR_WITH_IDLE_CALLS ? padding(context, 'idle calls', MANY) : 0;
  await new RandomRegion(region, new Draws(context, STEPS, actor), subjects, idleCalls).run();
}

class RandomRegion {
  private readonly keys: readonly Uint8Array[];
  private readonly locked: Mutation[] = [];
  private readonly committed: (Change & { readonly isCopy: boolean })[] = [];
  /** Start timestamps of slow clients, which have not sent a prewrite yet. */
  private readonly begun: bigint[] = [];
  /** The changes whose versions garbage collection has deleted. */
  private readonly collected = new Set<Change>();
  private followers: readonly Follower[] = [];
  private readonly haveIdled = new Set<Follower>();

  constructor(
    private readonly region: FeedRegion,
    private readonly draws: Draws,
    private readonly subjects: Subjects,
    private readonly idleCalls: number,
  ) {
    this.keys = drawKeys(draws, KEY_COUNT);
    region.lastTimestamp = LARGE;
  }

  async run(): Promise<void> {
    const { draws, region } = this;
    const [write, unlock, call] = [() => this.write(), () => this.unlock(), () => this.callOne()];
    const steps = [
      write,
      write,
      unlock,
      unlock,
      unlock,
      unlock,
      call,
      call,
      call,
      () => this.disturbLocks(),
      () => this.collectGarbage(),
      async () => this.beginFeed(),
    ];
    for (const _ of draws.steps('steps of region', STEP_COUNT)) {
      if (draws.oneIn(15)) region.lastTimestamp += LONGER_THAN_TTL;
      if (draws.oneIn(8)) this.begun.push(region.allocate());
      await draws.oneOf(steps)();
    }
    while (this.locked.length > 0) await this.unlock();
    const end = region.lastTimestamp;
    for (const follower of this.followers) {
      await this.call(follower);
      if (this.subjects.resolved === 'advancing') await region.expectProgress(follower.feed, follower.resolved, end);
    }
  }

  /** A prewrite, or a commit in one phase. */
  private async write(): Promise<void> {
    const free = this.keys.filter((key) => this.locked.every((mutation) => mutation.key !== key));
    const mutations = this.drawMutations(this.draws.some(free, Math.min(free.length, this.draws.between(1, 3))));
    if (mutations.length === 0) return;
    const values = mutations.flatMap(({ key, value, lock }) =>
      value === undefined ? [] : storedValue(key, value, lock.startTimestamp),
    );
    if (this.draws.oneIn(4)) {
      const commit = this.region.allocate();
      const batch = [...values, ...mutations.map((mutation) => this.commit(mutation, commit))];
      return this.region.apply(...this.draws.shuffled(batch));
    }
    this.locked.push(...mutations);
    await this.region.apply(...this.draws.shuffled([...values, ...mutations.map(lockOf)]));
  }

  private drawMutations(keys: readonly Uint8Array[]): readonly Mutation[] {
    const { draws, region } = this;
    const startTimestamp = (draws.oneIn(2) ? this.begun.shift() : undefined) ?? region.allocate();
    const shared = {
      startTimestamp,
      ttlMs: TTL_MS,
      primary: keys[0] === undefined || draws.oneIn(2) ? bytesOf('a key of another region') : keys[0],
      ...(draws.oneIn(4) && { asyncCommit: { minCommitTimestamp: region.lastTimestamp + 1n, secondaries: [] } }),
      ...(this.subjects.copies === true && draws.oneIn(2) && { origin: draws.oneOf([1, 2, 255]) }),
    };
    const outcome = {};
    return keys.map((key) => {
      const kind = draws.oneOf([WriteKind.Put, WriteKind.Put, WriteKind.Delete, WriteKind.Lock]);
      // A transaction can write the value that the key has already.
      const value =
        kind !== WriteKind.Put ? undefined : draws.oneIn(8) ? drawValue(draws) : bytesOf(`v${draws.below(4)}`);
      return { key, value, lock: { ...shared, kind }, outcome };
    });
  }

  /** Commits or rolls back one key. The other keys of its transaction follow later. */
  private async unlock(): Promise<void> {
    if (this.locked.length === 0) return;
    const mutation = this.locked.splice(this.draws.below(this.locked.length), 1)[0]!;
    const { key, lock, outcome } = mutation;
    outcome.commit ??= this.draws.oneIn(4) ? 'rolled back' : this.region.allocate();
    const records =
      outcome.commit === 'rolled back'
        ? [rolledBack(key, lock.startTimestamp), removedValue(key, lock.startTimestamp)]
        : [this.commit(mutation, outcome.commit)];
    await this.region.apply(...this.draws.shuffled([...records, unlocked(key)]));
  }

  private commit(
    { key, value, lock: { kind, startTimestamp, origin } }: Mutation,
    commitTimestamp: bigint,
  ): WriteOperation {
    if (kind !== WriteKind.Lock)
      this.committed.push({ key, value, startTimestamp, commitTimestamp, isCopy: origin !== undefined });
    const record = encodeWrite({ kind, startTimestamp, ...(origin !== undefined && { origin }) });
    return { type: 'put', cf: 'write', key: versionKey(key, commitTimestamp), value: record };
  }

  /** Operations after which the region has the same locks as before. */
  private async disturbLocks(): Promise<void> {
    const key = this.draws.oneOf(this.keys);
    const mutation = this.locked.find((other) => other.key === key);
    if (mutation === undefined) return this.region.apply(unlocked(key));
    if (this.draws.oneIn(3))
      return this.region.apply(lockOf({ ...mutation, lock: { ...mutation.lock, ttlMs: 2 * TTL_MS } }));
    // Write the rollback record of another transaction that found the key locked. The existing lock stays.
    await this.region.apply(rolledBack(key, this.region.allocate()));
  }

  /** Deletes a version that a newer one has replaced, and that all feeds have passed. Its key may be locked. */
  private async collectGarbage(): Promise<void> {
    const { committed, collected } = this;
    const passed = committed.slice(0, Math.min(...this.followers.map(({ seen }) => seen)));
    const old = passed.find(
      (change) =>
        !collected.has(change) &&
        passed.some(({ key, commitTimestamp }) => key === change.key && commitTimestamp > change.commitTimestamp),
    );
    if (old === undefined) return;
    collected.add(old);
    await this.region.apply(
      { type: 'delete', cf: 'write', key: versionKey(old.key, old.commitTimestamp) },
      removedValue(old.key, old.startTimestamp),
    );
  }

  /** Starts a new feed, possibly after the commit timestamp of a transaction that still holds locks. */
  private beginFeed(): void {
    const { draws, region, committed } = this;
    const commit = committed.length > 0 ? draws.oneOf(committed).commitTimestamp : 0n;
    const from = draws.oneOf([0n, commit, region.lastTimestamp, region.lastTimestamp]);
    const options = { from, skipsCopies: this.subjects.copies === true && draws.oneIn(2) };
    this.followers = [
      ...this.followers.slice(-2),
      { feed: region.feed(options), options, seen: 0, resolved: from, safe: from },
    ];
  }

  private async callOne(): Promise<void> {
    if (this.followers.length === 0) this.beginFeed();
    const follower = this.draws.oneOf(this.followers);
    await this.call(follower);
    if (this.haveIdled.has(follower) || this.haveIdled.size === FEEDS_WITH_IDLE_CALLS) return;
    this.haveIdled.add(follower);
    for (let i = 0; i < this.idleCalls; i++) await this.call(follower);
  }

  private async call(follower: Follower): Promise<void> {
    const { from, skipsCopies } = follower.options;
    const what =
      `A feed from ${printTimestamp(from)}${skipsCopies ? ' that skips copies' : ''} follows random transactions. ` +
      'The report lists their batches.';
    const present = this.region.lastTimestamp;
    const { changes, resolved } = await follower.feed.next(what);
    const expected = this.committed
      .slice(follower.seen)
      .filter((change) => !this.collected.has(change))
      .filter(({ commitTimestamp, isCopy }) => commitTimestamp > from && !(isCopy && skipsCopies));
    const property = this.subjects.copies === true ? 'copies' : 'changes of a region';
    follower.feed.checkChanges(expected, { changes, resolved }, property, what, describeWithStart);
    if (this.subjects.resolved !== undefined) this.checkResolved(follower, resolved, present, what);
    follower.seen = this.committed.length;
    follower.resolved = resolved;
  }

  /**
   * Checks the resolved timestamp. It is enough to resolve up to the oldest lock. A feed may go further: see
   * `boundOf`.
   * @param present the last timestamp allocated before the call
   */
  private checkResolved(follower: Follower, found: bigint, present: bigint, what: string): void {
    const { resolved: before, options } = follower;
    const locks = this.locked.map(({ lock }) => lock);
    const bounds = this.locked.flatMap(({ lock, outcome }) => boundOf(lock, outcome.commit, options) ?? []);
    const oldest = minOf([present + 1n, ...locks.map(({ startTimestamp }) => startTimestamp)]);
    const earliest = this.subjects.resolved === 'latest' ? oldest - 1n : before;
    const [min, max] = [earliest, minOf([this.region.lastTimestamp, ...bounds])].map((bound) =>
      bound > before ? bound : before,
    );
    if (max! > follower.safe) follower.safe = max!;
    const expected = printResolved([min!, max!]);
    check(
      min! <= found && found <= max!,
      'resolved timestamp',
      () => {
        const shown = this.locked.map(describeLock).join('') || ' none';
        return (
          `${what} Its resolved timestamp was ${printTimestamp(before)}, and the oracle says ` +
          `${printTimestamp(this.region.lastTimestamp)}. ` +
          `Expected ${expected}, found ${printTimestamp(found)}. ` +
          `The locks of the region:${shown}`
        );
      },
      () => ({
        unsafe: found > follower.safe,
        comparison: compareValues(expected, printTimestamp(found), 'resolved'),
      }),
    );
  }
}

/**
 * The latest timestamp that is certainly before the change of a locked key; `undefined` if there will be no change. The
 * record of another key tells the outcome of a transaction, and an async-commit lock has a minimum commit timestamp.
 * A lock of kind `Lock` never becomes a change, nor does a copy that the feed skips.
 */
export function boundOf(
  { kind, origin, asyncCommit, startTimestamp }: Lock,
  commit: Mutation['outcome']['commit'],
  { skipsCopies }: RegionFeedOptions,
): bigint | undefined {
  if (kind === WriteKind.Lock || (skipsCopies && origin !== undefined) || commit === 'rolled back') return undefined;
  if (commit !== undefined) return commit - 1n;
  return asyncCommit === undefined ? startTimestamp : asyncCommit.minCommitTimestamp - 1n;
}

function lockOf({ key, lock }: Mutation): WriteOperation {
  return { type: 'put', cf: 'lock', key: lockKey(key), value: encodeLock(lock) };
}

export function minOf(timestamps: readonly bigint[]): bigint {
  return timestamps.reduce((min, timestamp) => (timestamp < min ? timestamp : min));
}

function describeWithStart(change: Change): string {
  return `${describeChangeAt(change)}, with the start timestamp ${printTimestamp(change.startTimestamp)}`;
}

function describeLock({ key, lock }: Mutation): string {
  const transaction =
    'transaction ' +
    `${printTimestamp(lock.startTimestamp)}${lock.asyncCommit === undefined ? '' : ' with async commit'}`;
  return (
    `\n  ${printDistinctly(key)}: ${transaction}, kind ${WriteKind[lock.kind]}, primary key ` +
    `${printDistinctly(lock.primary)}`
  );
}
