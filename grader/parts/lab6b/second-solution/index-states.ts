// The states of an index that is added or dropped, and what a writer does in each.
import { equalBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { RowChange } from '#kit/sql/row-change';
import type { Index, IndexState, Table } from '#kit/sql/table';
import { entryOf } from '#labs/lab6a/index-entries';

const AFTER = {
  absent: 'delete-only',
  'delete-only': 'write-only',
  'write-only': 'backfill',
  backfill: 'public',
  public: undefined,
} as const;

const BEFORE = {
  public: 'write-only',
  backfill: 'write-only',
  'write-only': 'delete-only',
  'delete-only': 'absent',
} as const;

export function stateAfter(state: IndexState | 'absent'): IndexState | undefined {
  return AFTER[state];
}

export function stateBefore(state: IndexState): IndexState | 'absent' {
  return BEFORE[state];
}

export interface EntryChange {
  readonly deleted?: KeyValue;
  readonly added?: KeyValue;
}

// Choice: an entry that stays the same is not left alone. It is deleted in `delete-only`, and written again in the
// other states.
export function entryChange(table: Table, index: Index, { old, next }: RowChange): EntryChange {
  const deleted = old && entryOf(table, index, old);
  const added = next && index.state !== 'delete-only' ? entryOf(table, index, next) : undefined;
  const isSame = deleted && added && equalBytes(deleted.key, added.key) && equalBytes(deleted.value, added.value);
  return isSame ? { added } : { deleted, added };
}
