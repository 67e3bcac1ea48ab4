/**
 * Other keys of a region, which do not change what a case expects. They exist only in memory, so they add no events to
 * the trace. A feed finds them in its readers and among the applied batches, and the case never sees them.
 */
import { committed, lockedBy, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { check } from '#harness/scenario/check';
import { MANY, among } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, compareBytes, equalBytes, keyId } from '#kit/bytes';
import type { RegionChanges, RegionFeedOptions } from '#kit/changes/region-feed-host';
import type { EngineIterator, EngineSnapshot, KeyValue, WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree, type MemTreeCursor } from '#kit/engines/mem-tree';
import { decodeVersionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { quantity } from '#kit/quantity';
import { printTimestamp } from '#kit/timestamp';

import { valueToExceedBatch } from './source-history';

/** The other keys begin with these bytes, also after their encoding. They sort before the keys "a" to "z". */
const PREFIX = bytesOf('!other');
const VALUE = valueToExceedBatch(MANY);

/** Each round writes all other keys, so only the first transactions, locks and backlogs of a region get padding. */
const ROUNDS_MAX = { commits: 2, locks: 3, backlogs: 8 };

function isOther(key: Uint8Array | undefined): boolean {
  return key !== undefined && PREFIX.every((byte, i) => key[i] === byte);
}

export class RegionPadding {
  private readonly keys: readonly Uint8Array[];
  private tree = MemTree.empty();
  private readonly rounds = { locks: 0, backlogs: 0 };
  /** The origin of each transaction that has written the other keys, by its commit timestamp. */
  private readonly commits = new Map<bigint, number | undefined>();
  /** The start timestamp of each lock of the case. */
  private readonly ownLocks = new Map<string, bigint>();
  /** The start timestamp of the locks of the other keys, while they are locked. */
  private lockedAt: bigint | undefined;
  private passingLocks: readonly WriteBatch[] | undefined;

  constructor(count: number) {
    this.keys = Array.from({ length: count }, (_, i) => Uint8Array.of(...PREFIX, i >> 8, i));
  }

  /** Returns the batches of the case, and before them those that change the other keys at the same moment. */
  apply(batches: readonly WriteBatch[], lastTimestamp: bigint): WriteBatch[] {
    const operations = batches.flat();
    const others = [this.commitWith(operations), this.lockWith(operations, lastTimestamp)];
    this.tree = this.tree.apply(others.flat());
    return [...others.filter((batch) => batch.length > 0), ...batches];
  }

  /** The last transaction that commits in these operations has also written all other keys. */
  private commitWith(operations: readonly WriteOperation[]): WriteBatch {
    if (this.commits.size === ROUNDS_MAX.commits) return [];
    for (const operation of operations.toReversed()) {
      if (operation.cf !== 'write' || operation.type !== 'put') continue;
      const { kind, startTimestamp: start, origin } = decodeWrite(operation.value);
      const commit = decodeVersionKey(operation.key).timestamp;
      if (![WriteKind.Put, WriteKind.Delete].includes(kind) || this.commits.has(commit)) continue;
      this.commits.set(commit, origin);
      const values = kind === WriteKind.Put ? this.keys.map((key) => storedValue(key, VALUE, start)) : [];
      return [...values, ...this.keys.map((key) => committed(key, kind, start, commit, origin))];
    }
    return [];
  }

  /** The other keys are locked only while the case has a lock that is at least as old, so they hold nothing back. */
  private lockWith(operations: readonly WriteOperation[], lastTimestamp: bigint): WriteBatch {
    for (const operation of operations.filter(({ cf }) => cf === 'lock')) {
      if (operation.type === 'delete') this.ownLocks.delete(keyId(operation.key));
      else this.ownLocks.set(keyId(operation.key), decodeLock(operation.value).startTimestamp);
    }
    const { lockedAt, keys } = this;
    if (lockedAt !== undefined && this.ownLocks.values().some((start) => start <= lockedAt)) return [];
    const released = lockedAt === undefined ? [] : keys.map(unlocked);
    this.lockedAt = undefined;
    if (this.ownLocks.size === 0 || this.rounds.locks++ >= ROUNDS_MAX.locks) return released;
    const newest = this.ownLocks.values().reduce((max, start) => (start > max ? start : max));
    const start = newest < lastTimestamp ? newest + 1n : newest;
    this.lockedAt = start;
    return [...released, ...keys.map((key) => lockedBy(key, start, { kind: WriteKind.Delete }))];
  }

  /** Puts the applied batches among others, in which a slow client locks further keys and releases them again. */
  backlog(applied: readonly WriteBatch[]): readonly WriteBatch[] {
    if (applied.length === 0 || this.rounds.backlogs++ >= ROUNDS_MAX.backlogs) return applied;
    this.passingLocks ??= this.keys
      .slice(0, Math.ceil(this.keys.length / 2))
      .map((key) => Uint8Array.of(...key, 0))
      .flatMap((key) => [[lockedBy(key, 1n, { kind: WriteKind.Delete })], [unlocked(key)]]);
    return among(applied, this.passingLocks, this.rounds.backlogs % 2 === 0 ? 'around' : 'before');
  }

  /** Adds the other keys to a reader. Reading them never fails. */
  reader(own: EngineSnapshot): EngineSnapshot {
    const { tree } = this;
    return {
      get: async (cf, key) => (isOther(key) ? tree.get(cf, key) : own.get(cf, key)),
      iterator(cf, range = {}) {
        const others = tree.cursor(cf, range);
        if (isOther(range.start) && isOther(range.end))
          return { next: async () => others.next(), close: () => undefined };
        return merged(own.iterator(cf, range), others, range.isDescending === true ? -1 : 1);
      },
      close: () => own.close(),
    };
  }

  /** Returns a function for the results of one feed. It checks the changes of the other keys, and removes them. */
  filter({ from, skipsCopies }: RegionFeedOptions): (found: RegionChanges) => RegionChanges {
    const returned = new Map<bigint, Set<string>>();
    return ({ changes, resolved }) => {
      for (const { key, value, commitTimestamp } of changes)
        if (isOther(key) && (value === undefined || equalBytes(value, VALUE)))
          returned.set(commitTimestamp, (returned.get(commitTimestamp) ?? new Set<string>()).add(keyId(key)));
      for (const [commit, origin] of this.commits) {
        if (commit <= from || commit > resolved || (skipsCopies && origin !== undefined)) continue;
        const count = returned.get(commit)?.size ?? 0;
        check(
          count === this.keys.length,
          'changes of a region',
          () =>
            `The transaction that committed at ${printTimestamp(commit)} has also written ` +
            `${quantity(this.keys.length, 'other key')}. next() returned the resolved timestamp ` +
            `${printTimestamp(resolved)}, so expected all these changes and their values by now, found ${count}.`,
          alwaysUnsafe,
        );
      }
      return { changes: changes.filter(({ key }) => !isOther(key)), resolved };
    };
  }
}

/** @param direction -1 if the keys descend */
function merged(own: EngineIterator, others: MemTreeCursor, direction: 1 | -1): EngineIterator {
  let other = others.next();
  let ahead: { readonly entry: KeyValue | undefined } | undefined;
  return {
    async next() {
      ahead ??= { entry: await own.next() };
      const [{ entry }, first] = [ahead, other];
      if (first !== undefined && (entry === undefined || direction * compareBytes(first.key, entry.key) < 0)) {
        other = others.next();
        return first;
      }
      ahead = undefined;
      return entry;
    },
    close: () => own.close(),
  };
}
