import type { BoundedRange } from '#cluster/client/transactions/snapshot-reads';
import { compareBytes } from '#kit/bytes';
import { nextUserKey } from '#kit/mvcc/keys';
import type { Row } from '#kit/sql/value';

import { type Execution, type PlanLine, type PlanNode, type RowReader, withLookupCache } from './plan-node';

/**
 * `FOR UPDATE` also relies on the rows that it does not find. So this step protects all keys and ranges that its input
 * reads, much like InnoDB's next-key locks: the commit fails if another transaction has written into them.
 */
export class ProtectReads implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine = { step: 'protect ranges' };

  constructor(private readonly input: PlanNode) {
    this.inputs = [input];
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    // The cache must be behind the protection, because an unprotected subquery may have filled it.
    yield* this.input.rows(withProtectedReads(withLookupCache(execution)));
  }
}

/** The context in which all reads are protected. Its cache of lookups, if it has one, must still be empty. */
export function withProtectedReads(execution: Execution): Execution {
  return { ...execution, transaction: protecting(execution.transaction) };
}

/** Protects only as much of a range as a request has read, so a query with a limit leaves the rest to others. */
function protecting(reader: RowReader): RowReader {
  return {
    batchGet(keys) {
      for (const key of keys) reader.protect({ start: key, end: nextUserKey(key) });
      return reader.batchGet(keys);
    },
    async scanPage(range) {
      const page = await reader.scanPage(range);
      reader.protect({ start: range.start, end: page.next ?? range.end });
      return page;
    },
    async scanPageBack(range) {
      const page = await reader.scanPageBack(range);
      reader.protect({ start: page.next ?? range.start, end: range.end });
      return page;
    },
    async compute(computation) {
      const part = await reader.compute(computation);
      for (const range of computation.ranges) reader.protect(withoutRest(range, part.rest, computation.isDescending));
      return part;
    },
    lock: (key) => reader.lock(key),
    protect: (range) => reader.protect(range),
    byRegion: (ranges) => reader.byRegion(ranges),
    hasWritten: (ranges) => reader.hasWritten(ranges),
  };
}

/** The part of a range that a scan has passed, which can be empty. `rest` is what the scan still has to read. */
function withoutRest({ start, end }: BoundedRange, rest: readonly BoundedRange[], isDescending = false): BoundedRange {
  if (rest.length === 0) return { start, end };
  if (isDescending) {
    const reached = rest.at(-1)!.end;
    return { start: compareBytes(reached, start) > 0 ? reached : start, end };
  }
  const reached = rest[0]!.start;
  return { start, end: compareBytes(reached, end) < 0 ? reached : end };
}
