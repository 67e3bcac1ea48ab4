/** A contract must not read the region itself, so a feed is compared with what its host has shown it. */
import type { Call, Clause, Contracts, Effect, Values } from '#grader/diagnosis/contracts/contract';
import { PassedErrors } from '#grader/diagnosis/contracts/passed-errors';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { RunFailed } from '#harness/verdict/verdict';
import { copyBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges, RegionRead } from '#kit/changes/region-feed-host';
import type { KeyValue } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import type { StorageIterator } from '#kit/storage';
import { printTimestamp } from '#kit/timestamp';
import type * as RegionFeed from '#labs/lab6c/region-feed';

import { READS_MAX } from '../tests/region-changes';
import { describeChangeAt, versionOf } from '../tests/scenarios/compare-changes';
import { printResolved } from '../tests/scenarios/feed-region';
import { minOf } from '../tests/scenarios/random-region';
import { type SeenRecord, SeenRegion } from './seen-region';

const CLOSES_READERS: Clause = {
  broken: 'ended before it had closed a reader',
  hint: 'Which of your lines still run if a call of the host or of the reader fails?',
};

const SCANS_RECORDS: Clause = {
  broken: 'did not read the column family `write` to its end in its first call',
  hint: 'Where are the changes that were committed before the feed began? How many can there be?',
};

const SCANS_ONCE: Clause = {
  broken: 'read much more in a later call than the applied batches require',
  hint: 'What tells the first call from the others? What can the feed remember instead of reading it again?',
};

const NO_CHANGE_CLAUSES: Readonly<Record<NonNullable<ReturnType<SeenRegion['whyNoChange']>>, Clause>> = {
  kind: {
    broken: 'returned a change without a record of kind `Put` or `Delete`',
    hint: 'Which kinds of records change a key? What does it mean if a batch deletes a record?',
  },
  'too old': {
    broken: 'returned a change that is not after `options.from`',
    hint: 'Which changes does the reader have already? How do you compare the timestamps, and in which calls?',
  },
  copy: {
    broken: 'returned a copy, although `options.skipsCopies` is true',
    hint: 'Which values can the `origin` of a record have? Do all paths through your code look at it?',
  },
};

const RETURNS_RECORD: Clause = {
  broken: 'returned a change that differs from its record and its value',
  hint:
    'Under which timestamp is the value stored, and since when? ' +
    'How do you tell an empty or missing one from a delete?',
};

const RETURNS_CHANGES: Clause = {
  broken: 'left out a change whose record it had got',
  hint:
    'Which of your conditions drops this record? Where do you look for its value? ' +
    'Do you use the batches of each `read`?',
};

const NEVER_DECREASES: Clause = {
  broken: 'returned a resolved timestamp below the previous one, or below `options.from`',
  hint: 'A slow client can write a lock with an old start timestamp. Does that take an earlier promise back?',
};

const SCANS_LOCKS: Clause = {
  broken: 'advanced the resolved timestamp without having read all locks of the region',
  hint: 'Which locks were written before the feed began? Do they ever appear in `applied`?',
};

const WAITS_FOR_LOCKS: Clause = {
  broken: 'promised a timestamp at which a locked key can still be committed',
  hint:
    'Does your feed know this lock? ' +
    'What is the only operation that ends a lock, and how do you tell two keys apart?',
};

const ASKS_ORACLE_FIRST: Clause = {
  broken: 'promised a timestamp that it had not got before it called `read`',
  hint:
    'A transaction can lock a key and get its commit timestamp between your two calls. ' +
    'In which order do you notice it?',
};

const PROMISES_LATEST: Clause = {
  broken: 'returned a resolved timestamp that is safe, but earlier than it could be',
  hint:
    'What holds your promise back? ' +
    'If it is a lock: do you follow each operation on `lock`, in the order of `applied`?',
  detail: 'early resolved timestamps',
};

interface Feed {
  readonly region: SeenRegion;
  /** The column families that an iterator has read to their end. */
  readonly scanned: Set<string>;
  resolved: bigint;
  /** The last answer of the oracle, and the last one before the last call of `read`. */
  timestamp: bigint;
  timestampBeforeRead: bigint;
  calls: number;
  current?: ObservedNext;
}

const feeds = new WeakMap<object, Feed>();

export const REGION_FEED: Contracts<typeof RegionFeed> = {
  RegionFeed: {
    construct(call, host, options) {
      const region = new SeenRegion({ ...options });
      const feed: Feed = {
        region,
        scanned: new Set(),
        resolved: options.from,
        timestamp: 0n,
        timestampBeforeRead: 0n,
        calls: 0,
      };
      const standIn = call.standIn(host, {
        timestamp: (effect) => feed.current?.onTimestamp(effect),
        read: (effect) => feed.current?.onRead(effect),
      });
      call.replaceArgument(host, standIn);
      call.onReturn((instance) => feeds.set(instance, feed));
    },
    next(call) {
      const feed = feeds.get(call.self as object)!;
      feed.current = new ObservedNext(call, feed);
    },
  },
};

class ObservedNext {
  private readonly isFirst: boolean;
  private readonly errors: PassedErrors;
  /** The call of `read` of each open reader. */
  private readonly open = new Set<Effect>();
  private lastRead: Effect | undefined;
  private lastIterator: Effect | undefined;
  private firstTimestamp: bigint | undefined;
  private reads = 0;
  private operations = 0;

  constructor(
    private readonly call: Call<RegionChanges>,
    private readonly feed: Feed,
  ) {
    this.isFirst = ++feed.calls === 1;
    const { from, skipsCopies } = feed.region.options;
    const kind = skipsCopies ? ' that skips copies' : '';
    const what = `This is call ${feed.calls} of a feed from ${printTimestamp(from)}${kind}.`;
    call.given(() => what);
    this.errors = new PassedErrors(call);
    call.onThrow((error) => !RunFailed.is(error) && this.checkClosed());
    call.onReturn(({ changes, resolved }) => {
      this.checkClosed();
      this.checkReads();
      this.checkChanges(changes);
      call.given(() => `${what} ${this.describeLocks()}`);
      this.checkResolved(resolved);
      feed.resolved = resolved;
    });
  }

  onTimestamp(effect: Effect<bigint>): void {
    this.errors.follow(effect);
    effect.onReturn((timestamp) => {
      this.feed.timestamp = timestamp;
      this.firstTimestamp ??= timestamp;
    });
  }

  onRead(effect: Effect<RegionRead>): void {
    const { call, feed } = this;
    feed.timestampBeforeRead = feed.timestamp;
    this.lastRead = effect;
    this.errors.follow(effect);
    effect.onReturn(({ reader, applied }) => {
      const operations = applied.flat();
      this.operations += operations.length;
      for (const operation of operations) feed.region.see(operation);
      this.open.add(effect);
      call.watch(reader, 'close', () => this.open.delete(effect));
      call.watch(reader, 'get', (get, cf, asked) => {
        const key = copyBytes(asked);
        this.errors.follow(get);
        this.reads++;
        if (cf !== 'default') return;
        get.onReturn((value) => feed.region.see(value ? { type: 'put', cf, key, value } : { type: 'delete', cf, key }));
      });
      call.watch(reader, 'iterator', (opened, cf) => this.onIterator(opened, cf));
    });
  }

  private onIterator(opened: Effect<StorageIterator>, cf: string): void {
    const { region, scanned } = this.feed;
    this.lastIterator = opened;
    const next = (effect: Effect<KeyValue | undefined>): void => {
      this.errors.follow(effect);
      effect.onReturn((entry) => {
        if (entry === undefined) return void scanned.add(cf);
        this.reads++;
        // In a later call, the reader can be ahead of the batches, which the feed must follow.
        if (this.isFirst || cf === 'default') region.see({ type: 'put', cf, ...entry });
      });
    };
    opened.replaceResult((iterator) => this.call.standIn(iterator, { next }));
  }

  private checkClosed(): void {
    const [left] = this.open;
    this.call.check(left === undefined, CLOSES_READERS, () => ({ 'open readers': [0, this.open.size] }), left);
  }

  private checkReads(): void {
    const { call, reads, lastIterator } = this;
    if (this.isFirst) return call.expect(SCANS_RECORDS, { 'reached the end': [true, this.feed.scanned.has('write')] });
    const max = READS_MAX * Math.max(1, this.operations);
    call.check(reads <= max, SCANS_ONCE, () => ({ 'records read': [`0 to ${max}`, reads] }), lastIterator);
  }

  private checkChanges(changes: readonly Change[]): void {
    const { call } = this;
    const { region, scanned } = this.feed;
    for (const change of changes) {
      const record = region.recordOf(change);
      const reason = record === undefined ? 'kind' : region.whyNoChange(record);
      region.due.delete(versionOf(change));
      if (reason !== undefined)
        call.check(false, NO_CHANGE_CLAUSES[reason], () => ({ change: ['none', show(change)] }));
      else
        call.check(region.matches(record!, change), RETURNS_RECORD, () => ({
          change: [this.show(record!), show(change)],
        }));
    }
    const isGone = (record: SeenRecord): boolean =>
      region.isCollected(record) ||
      (record.kind === WriteKind.Put && scanned.has('default') && !region.valueOf(record));
    const missing = region.due.values().find((record) => !isGone(record));
    call.check(missing === undefined, RETURNS_CHANGES, () => ({ change: [this.show(missing!), 'none'] }));
    region.due.clear();
  }

  private checkResolved(yours: bigint): void {
    const { call, feed, firstTimestamp } = this;
    const starts = [...feed.region.locks.values()].map(({ startTimestamp }) => startTimestamp);
    const atLeastBefore = (timestamp: bigint): bigint => (timestamp > feed.resolved ? timestamp : feed.resolved);
    // The start of a lock is a timestamp from before the read, too.
    const past = starts.reduce((max, start) => (start > max ? start : max), feed.timestampBeforeRead);
    const max = atLeastBefore(minOf([past, ...feed.region.bounds()]));
    const limits = firstTimestamp === undefined ? starts : [firstTimestamp, ...starts];
    // One less than the limit delays no change.
    const min = limits.length === 0 ? undefined : minOf([max, atLeastBefore(minOf(limits) - 1n)]);
    const allowed = min === undefined ? 'a new timestamp of the oracle' : printResolved([min, max]);
    const values = (): Values => ({ resolved: [allowed, printTimestamp(yours)] });
    call.check(yours >= feed.resolved, NEVER_DECREASES, values);
    call.check(yours <= atLeastBefore(past), ASKS_ORACLE_FIRST, values, this.lastRead);
    call.check(yours <= max, WAITS_FOR_LOCKS, values);
    call.check(yours === feed.resolved || feed.scanned.has('lock'), SCANS_LOCKS, () => ({
      'reached the end': [true, false],
    }));
    call.check(min !== undefined && yours >= min, PROMISES_LATEST, values);
  }

  private describeLocks(): string {
    const { region, resolved, timestamp } = this.feed;
    const starts = [...region.locks.values()].map(({ startTimestamp }) => startTimestamp);
    const locks =
      starts.length === 0
        ? 'It has seen no lock that still exists'
        : `The oldest lock started at ${printTimestamp(minOf(starts))}`;
    const oracle = timestamp === 0n ? 'was not asked' : `said ${printTimestamp(timestamp)}`;
    return `It had promised ${printTimestamp(resolved)}, and the oracle ${oracle}. ${locks}.`;
  }

  private show(record: SeenRecord): string {
    const { region } = this.feed;
    const value = region.valueOf(record);
    if (value !== undefined || record.kind === WriteKind.Delete) return show({ ...record, value });
    if (region.isCollected(record)) return 'none, because the value is gone';
    return `${printDistinctly(record.key)} at ${printTimestamp(record.commitTimestamp)}, with its stored value`;
  }
}

function show(change: Change): string {
  return `${describeChangeAt(change)}, started at ${printTimestamp(change.startTimestamp)}`;
}
