import { printBytes } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { describeMvccKey, describeMvccOperation, describeMvccRecord } from '#kit/mvcc/describe-mvcc';
import { printEnds } from '#kit/print-ends';
import type { HardState } from '#kit/wire/raft';

import { describeCommand } from './describe-command';
import { RAFT_COLUMN_FAMILY, type RecordKey, parseRecordKey } from './layout';
import { decodeApplyState, decodeEntry, decodeRaftState, decodeRegion } from './records';

/**
 * Describes a batch for people: `put hard state term 3 vote 2 commit 7, last entry 6@3; delete entries 7 to 9`.
 * Consecutive entries that are deleted are one item.
 */
export function describeBatch(batch: WriteBatch): string {
  return (
    batchItems(batch)
      .map(({ text }) => text)
      .join('; ') || 'nothing (an empty batch)'
  );
}

/** The items of `describeBatch`, each with its first operation, and the number of operations that it describes. */
export function batchItems(batch: WriteBatch): { operation: WriteOperation; count: number; text: string }[] {
  const items = [];
  for (let i = 0; i < batch.length; i++) {
    const [operation, end] = [batch[i]!, lastOfDeletedEntries(batch, i)];
    items.push({
      operation,
      count: end - i + 1,
      text: end === i ? describeOperation(operation) : describeDeletedEntries(operation, batch[end]!),
    });
    i = end;
  }
  return items;
}

/**
 * Finds the end of a run of operations, starting at `first`, that delete consecutive entries of one region. Returns the
 * position of the last one.
 */
function lastOfDeletedEntries(batch: WriteBatch, first: number): number {
  let last = first;
  let before = deletedEntry(batch[first]!);
  while (before !== undefined) {
    const next = batch[last + 1] && deletedEntry(batch[last + 1]!);
    if (next?.regionId !== before.regionId || next?.index !== before.index! + 1) break;
    before = next;
    last++;
  }
  return last;
}

function deletedEntry({ type, cf, key }: WriteOperation): RecordKey | undefined {
  const record = type === 'delete' && cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
  return record?.kind === 'entry' ? record : undefined;
}

function describeDeletedEntries(first: WriteOperation, last: WriteOperation): string {
  const record = deletedEntry(first)!;
  return `delete ${regionPrefix(record)}entries ${record.index} to ${deletedEntry(last)!.index}`;
}

function describeOperation(operation: WriteOperation): string {
  const { cf, key } = operation;
  const ofTransaction = describeMvccOperation(operation);
  if (ofTransaction !== undefined) return ofTransaction;
  if (operation.type === 'delete') return `delete ${describeKey(cf, key)}`;
  return `put ${describeRecord(cf, key, operation.value)}`;
}

/**
 * Describes a record of any column family for people: `applied 3`, `write of "a" at 7: put by transaction 5`, or
 * `default/"a"="1"` for data of raw requests.
 */
export function describeRecord(cf: string, key: Uint8Array, value: Uint8Array): string {
  const record = cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
  if (record === undefined) return describeMvccRecord(cf, key, value) ?? `${cf}/${printEnds(key)}=${printBytes(value)}`;
  try {
    return `${regionPrefix(record)}${describeValue(record, value)}`;
  } catch {
    return `${describeKey(cf, key)}=${printBytes(value)}, which cannot be decoded`;
  }
}

/** Describes the key of a record: `entry 6`, `the apply state`. */
export function describeKey(cf: string, key: Uint8Array): string {
  const record = cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
  if (record === undefined) return describeMvccKey(cf, key) ?? `${cf}/${printEnds(key)}`;
  return `${regionPrefix(record)}${record.kind}${record.kind === 'entry' ? ` ${record.index}` : ''}`;
}

/** The prefix that names a record's region. It is empty for region 1, which is the only region in most runs. */
function regionPrefix({ regionId }: RecordKey): string {
  return regionId === undefined || regionId === 1 ? '' : `region ${regionId}: `;
}

function describeValue({ kind }: RecordKey, value: Uint8Array): string {
  switch (kind) {
    case 'entry': {
      const { index, term, data } = decodeEntry(value);
      return `entry ${index}@${term}: ${describeCommand(data)}`;
    }
    case 'raft state': {
      const { hardState, lastIndex, lastTerm } = decodeRaftState(value);
      return `${describeHardState(hardState)}, last entry ${lastIndex}@${lastTerm}`;
    }
    case 'apply state': {
      const { appliedIndex, truncatedIndex, truncatedTerm } = decodeApplyState(value);
      return `applied ${appliedIndex}${truncatedIndex === 0 ? '' : `, truncated ${truncatedIndex}@${truncatedTerm}`}`;
    }
    case 'region': {
      const { id, peers } = decodeRegion(value);
      const places = peers.map(({ id: peer, storeId }) => `${peer} on store ${storeId}`).join(', ') || 'none';
      return `region ${id} with peers ${places}`;
    }
    case 'store identity':
      return 'store identity';
  }
}

function describeHardState({ term, vote, commit }: HardState): string {
  return `hard state term ${term} vote ${vote} commit ${commit}`;
}
