import { equalValues } from '#harness/checkers/difference';
import type { RegionFeed } from '#labs/lab6c/region-feed';
import { compareValues } from '#harness/checkers/compare';
import { check, checkRefused } from '#harness/scenario/check';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import { tracedCall } from '#harness/scenario/traced-calls';
import { expectedRefusal } from '#harness/simulation/refused-calls';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { ModuleName, Modules } from '#harness/simulation/modules';
import { copyBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges, RegionFeedHost, RegionFeedOptions } from '#kit/changes/region-feed-host';
import type { Engine, WriteBatch } from '#kit/engine';
import type { Runtime } from '#kit/runtime';
import { batchItems } from '#kit/store/describe-record';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';
import { returns } from '#harness/trace/facts';
import { withSubject } from '#harness/verdict/subject';

import { type ExpectedChange, checkChanges, describeChangeAt, listBriefly, versionOf } from './compare-changes';
import { CountedReader } from './counted-reader';
import { hasWrongChanges } from './feed-harm';
import { RegionPadding } from './region-padding';

interface RegionService {
  readonly code: ModuleScope;
  readonly engine: Engine;
  readonly runtime: Runtime;
}

export const MINUTE = composeTimestamp({ physicalMs: 60_000, logical: 0 });

export interface Expected {
  /** In any order. */
  readonly changes: readonly ExpectedChange[];
  readonly property?: Property;
  /** A sentence for the failure message that explains the expected result. */
  readonly why: string;
}

/**
 * The point inside the host's `read()` between taking the applied batches and opening a reader. A batch that is applied
 * at this point is visible to the reader, but is returned only by the next `read()`.
 */
const BEFORE_READER = 'after read() has taken its batches, and before it has opened the reader';

const ANSWERS = [
  'after the first answer of the host',
  'after the second answer of the host',
  'after the third answer of the host',
] as const;

/** A point during a call of `next` at which the test can run an action. */
export type Moment = (typeof ANSWERS)[number] | typeof BEFORE_READER;

/**
 * An injected fault: either a call to the host that fails with `error`, or a number n, which makes the n-th access
 * through a reader fail.
 */
export type HostFault = { readonly call: HostCall; readonly error: Error } | number;

type HostCall = 'timestamp()' | 'read()';

/**
 * A fake region without Raft. The test decides which batches it applies, and when. Timestamps are small numbers, unless
 * the test sets `lastTimestamp`. In a seed with padding, the region also has the keys of `RegionPadding`.
 */
export class FeedRegion {
  lastTimestamp = 100n;
  /** Reports show all feeds of the region in one lane with this name. Each region of a case needs its own. */
  laneName = 'feed';
  /** A fault to inject once, during the next call of a feed. */
  fault: HostFault | undefined;
  private planned: { readonly moment: Moment; readonly work: () => Promise<void> } | undefined;
  private answers = 0;
  private notes: SubjectNotes | undefined;
  private readonly log: WriteBatch[] = [];

  private constructor(
    private readonly context: ScenarioContext,
    private readonly store: SimulatedNode<RegionService>,
    private readonly others: RegionPadding | undefined,
  ) {}

  /** @param otherKeysMax 0 for a case that has its own padding */
  static async start(context: ScenarioContext, records: WriteBatch = [], otherKeysMax = MANY): Promise<FeedRegion> {
    const store = context.store(async ({ engine, runtime }, code): Promise<RegionService> => {
      await engine.open();
      return { code, engine, runtime };
    });
    await store.start();
    const count = padding(context, 'other keys of the region', otherKeysMax);
    const region = new FeedRegion(context, store, count === 0 ? undefined : new RegionPadding(count));
    if (records.length > 0) await region.applyAll([records]);
    return region;
  }

  get data(): SimulatedNode<RegionService>['disk']['tree'] {
    return this.store.disk.tree;
  }

  load<Name extends ModuleName>(name: Name): Modules[Name] {
    return this.store.service!.code.load(name);
  }

  /** The region applies a batch. */
  apply(...batch: WriteBatch): Promise<void> {
    return this.applyAll([batch]);
  }

  /** The region applies these batches. To save time, they reach its engine in one write. */
  async applyAll(batches: readonly WriteBatch[]): Promise<void> {
    const operations = batches.flat();
    this.context.simulation.note(this.store.actor, 'call', () => ({
      what: `the region applies \`${
        listBriefly(
          batchItems(operations).map(({ text }) => text),
          '; ',
        ) || 'nothing'
      }\``,
      isSentence: true,
    }));
    await this.store.service!.engine.write(operations, { sync: true });
    for (const batch of this.others?.apply(batches, this.lastTimestamp) ?? batches) this.log.push(batch);
  }

  allocate(): bigint {
    return ++this.lastTimestamp;
  }

  /** Schedules `work` to run once, at the given point of the feed's next call. */
  plan(moment: Moment, work: () => Promise<void>): void {
    this.planned = { moment, work };
    this.answers = 0;
  }

  /** Runs the work scheduled by `plan` now, if the feed's call never reached the planned point. */
  async endPlan(): Promise<void> {
    const { planned } = this;
    this.planned = undefined;
    await planned?.work();
  }

  /**
   * Creates the solution's feed for this region.
   * @param neighbour the region whose module instances the feed uses, as if both regions were on one store
   */
  feed(options: Partial<RegionFeedOptions> = {}, neighbour: FeedRegion = this): CheckedFeed {
    const { RegionFeed: Feed } = neighbour.load('#labs/lab6c/region-feed');
    const readers: CountedReader[] = [];
    const all = { from: 0n, skipsCopies: false, ...options };
    const feed = new Feed(this.host(readers), { ...all });
    const filter = this.others?.filter(all);
    this.notes?.tell(() => 'the test opens another feed of the region');
    this.notes ??= new SubjectNotes(this.context.simulation, this.store.actor, this.laneName);
    return new CheckedFeed(
      filter ? { next: async () => filter(await feed.next()) } : feed,
      readers,
      this.notes,
      options.from,
    );
  }

  /** Calls a feed of this region, which has no locks. It must promise a new timestamp of the host. */
  expectPresent(feed: CheckedFeed, why: string): Promise<void> {
    return feed.expectResolved(this.lastTimestamp + 1n, why, () => this.lastTimestamp);
  }

  /**
   * Expects that a feed of this region, which has no locks, promises `timestamp` soon. Only the test `oldest-lock`
   * demands that at once.
   * @param resolved the result of the feed's last call
   */
  async expectProgress(feed: CheckedFeed, resolved: bigint, timestamp: bigint): Promise<void> {
    for (let minutes = 0; resolved < timestamp && minutes < 2; minutes++) {
      this.lastTimestamp += MINUTE;
      ({ resolved } = await feed.next());
    }
    const why = `The last transaction had ended by ${printTimestamp(timestamp)}, and no lock is left.`;
    checkResolved(resolved, [timestamp, this.lastTimestamp], why);
  }

  private host(readers: CountedReader[]): RegionFeedHost {
    const { runtime, engine } = this.store.service!;
    let taken: number | undefined;
    return {
      // Make getting a timestamp slower than a read. A solution that starts both concurrently then gets a timestamp
      // that is later than its read, which exposes the mistake.
      timestamp: async () => {
        await runtime.sleep(5);
        this.failIf('timestamp()');
        const timestamp = this.allocate();
        await this.answered();
        return timestamp;
      },
      read: async () => {
        await runtime.sleep(1);
        this.failIf('read()');
        const applied = taken === undefined ? [] : this.log.slice(taken);
        taken = this.log.length;
        if (this.planned?.moment === BEFORE_READER) await this.endPlan();
        const reader = new CountedReader(engine.snapshot(), typeof this.fault === 'number' ? this.fault : 0);
        if (typeof this.fault === 'number') this.fault = undefined;
        readers.push(reader);
        const padded = this.others?.reader(reader) ?? reader;
        await this.answered();
        return { reader: padded, applied: this.others?.backlog(applied) ?? applied };
      },
    };
  }

  private failIf(call: HostCall): void {
    const { fault } = this;
    if (typeof fault !== 'object' || fault.call !== call) return;
    this.fault = undefined;
    throw fault.error;
  }

  private async answered(): Promise<void> {
    const moment = ANSWERS[this.answers++];
    if (moment !== undefined && this.planned?.moment === moment) await this.endPlan();
  }
}

/** Wraps the solution's feed, and checks the invariants that hold for every call. */
export class CheckedFeed {
  /** Copies of the values that earlier calls have returned, by `versionOf`. */
  private readonly known = new Map<string, readonly Change['value'][]>();
  private resolved = 0n;

  constructor(
    private readonly feed: Pick<RegionFeed, 'next'>,
    readonly readers: readonly CountedReader[],
    private readonly notes: SubjectNotes,
    private readonly from = 0n,
  ) {}

  /**
   * @param why a sentence for the failure message that says what happened before the call
   * @returns the resolved timestamp, and the changes that no earlier call has returned
   */
  async next(why?: string): Promise<RegionChanges> {
    const before = this.resolved;
    const found = await this.call();
    this.checkClosed('The call next() has ended.');
    const valuesOf = (change: Change): readonly Change['value'][] => this.known.get(versionOf(change)) ?? [];
    const changes = found.changes.filter((change) => !valuesOf(change).some((each) => equalValues(each, change.value)));
    const late = changes.filter(({ commitTimestamp }) => commitTimestamp <= before);
    check(
      late.length === 0,
      'resolved timestamp',
      () =>
        `${why === undefined ? '' : `${why}\n`}An earlier call returned the resolved timestamp ` +
        `${printTimestamp(before)}: it promised that no other change up to this timestamp follows. ` +
        `Now next() returned ${describeChangeAt(late[0]!)}.`,
      () => ({ unsafe: late.some(({ commitTimestamp }) => commitTimestamp > this.from) }),
    );
    check(
      found.resolved >= before,
      'resolved timestamp',
      () =>
        `The resolved timestamp was ${printTimestamp(before)}. ` +
        `Expected that it never decreases, found ${printTimestamp(found.resolved)}.`,
    );
    for (const change of changes)
      this.known.set(versionOf(change), [...valuesOf(change), change.value && copyBytes(change.value)]);
    this.resolved = found.resolved;
    return { changes, resolved: found.resolved };
  }

  private call(): Promise<RegionChanges> {
    const texts = { call: () => 'next()', result: (found: RegionChanges) => returns(describeFound(found)) };
    return tracedCall<Promise<RegionChanges>>(this.notes, texts as never, () => this.feed.next());
  }

  private checkClosed(what: string): void {
    check(
      this.readers.every(({ isClosed }) => isClosed),
      'closed readers',
      () => `${what} Expected that the feed has closed each reader that it got from read(), found one open.`,
    );
  }

  /**
   * Expects the next call to fail.
   * @param why a sentence that describes the injected fault
   * @param hasStruck is asked after the call. If the call has not reached the fault, it may succeed
   */
  async expectError(why: string, hasStruck = (): boolean => true): Promise<void> {
    const call = this.call();
    await call.catch(() => undefined);
    if (!hasStruck()) return void (await call);
    await checkRefused('DiskError', 'errors of the host', `${why} The feed must pass the error on. next()`, () => call);
    this.checkClosed(`${why} The call next() has ended with this error.`);
  }

  /**
   * Expects the next call to reject with the same `error` as the host.
   * @param why a sentence that describes the injected fault
   */
  async expectSameError(error: Error, why: string): Promise<void> {
    const found = await this.call().then(
      () => undefined,
      (thrown: unknown) => thrown as Error,
    );
    if (found?.name === 'NotImplemented' || found?.name === 'ForbiddenCall') throw found;
    check(
      found === error,
      'errors of the host',
      () =>
        `${why} Expected that next() rejects with this error, found ` +
        `${found === undefined ? 'no error' : `another one: ${String(found)}`}.`,
    );
    expectedRefusal(error);
    this.checkClosed(`${why} The call next() has ended with this error.`);
  }

  async expectNext({ changes, property = 'changes of a region', why }: Expected): Promise<bigint> {
    const found = await this.next(why);
    this.checkChanges(changes, found, property, why);
    return found.resolved;
  }

  /** Compares a result of `next` with the changes that it must have. See `checkChanges`. */
  checkChanges<Wanted extends ExpectedChange>(
    expected: readonly Wanted[],
    found: RegionChanges,
    property: Property,
    why: string,
    print?: (change: Wanted | Change) => string,
  ): void {
    withSubject(
      () => ({ unsafe: hasWrongChanges(expected, found, this.from) }),
      () => checkChanges(expected, found.changes, property, why, print),
    );
  }

  /**
   * Calls `next` and expects a resolved timestamp. `expected - 1` is accepted too, because it delays no change.
   * @param latest returns the greatest safe timestamp after the call, if a feed can know a later one than `expected`
   */
  async expectResolved(expected: bigint, why: string, latest = (): bigint => expected): Promise<void> {
    const { resolved } = await this.next(why);
    const max = latest();
    checkResolved(resolved, [expected - 1n, max > expected ? max : expected], why, resolved > max);
  }
}

/** The earliest and the latest resolved timestamp that a call may return. */
export type ResolvedRange = readonly [min: bigint, max: bigint];

/** @param why sentences for the failure message that explain the range */
function checkResolved(found: bigint, allowed: ResolvedRange, why: string, unsafe = found > allowed[1]): void {
  const [min, max] = allowed;
  check(
    min <= found && found <= max,
    'resolved timestamp',
    () =>
      `${why} Expected the resolved timestamp ${printResolved(allowed)}, found ${printTimestamp(found)}.` +
      (found < min ? ' That is safe, but it delays the whole feed.' : ''),
    () => ({ unsafe, comparison: compareValues(printResolved(allowed), printTimestamp(found), 'resolved') }),
  );
}

export function printResolved([min, max]: ResolvedRange): string {
  return min === max ? printTimestamp(min) : `${printTimestamp(min)} to ${printTimestamp(max)}`;
}

function describeFound({
  changes,
  resolved,
}: {
  readonly changes: readonly Change[];
  readonly resolved: bigint;
}): string {
  return `${listBriefly(changes.map(describeChangeAt)) || 'no changes'}; resolved ${printTimestamp(resolved)}`;
}
