/**
 * Part 6b: the states of an index while it is added or dropped. The nodes learn of a change at
 * different times. The states are chosen so that nodes in neighboring states can write the same
 * rows: Rae et al., Online, Asynchronous Schema Change in F1 (2013), section 3.
 */
import { equalBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { RowChange } from '#kit/sql/row-change';
import type { Index, IndexState, Table } from '#kit/sql/table';
import { entryOf } from '#labs/lab6a/index-entries';

/**
 * Returns the next state of an index that is being added; `undefined` after the last one. A missing
 * index is `absent`.
 */
export function stateAfter(state: IndexState | 'absent'): IndexState | undefined {
  switch (state) {
    case 'absent':
      return 'delete-only';
    case 'delete-only':
      return 'write-only';
    case 'write-only':
      return 'backfill';
    case 'backfill':
      return 'public';
    case 'public':
      return undefined;
  }
}

/**
 * Returns the next state of an index that is being dropped. An index can be dropped before it is
 * public, for example because two rows have the same values in a unique index.
 */
export function stateBefore(state: IndexState): IndexState | 'absent' {
  switch (state) {
    case 'public':
    case 'backfill':
      return 'write-only';
    case 'write-only':
      return 'delete-only';
    case 'delete-only':
      return 'absent';
  }
}

/** What a node does with an index when it writes a row. */
export interface EntryChange {
  /** The entry to delete, if there is one. Deleting an entry that does not exist is allowed. */
  readonly deleted?: KeyValue;
  /** The entry to write, if there is one. */
  readonly added?: KeyValue;
}

/**
 * Returns the entries that a node deletes and writes in an index that is not public, when it writes
 * a row. That depends on `index.state`. Keep in mind that other nodes may be one state ahead or
 * behind. Compute entries with your `entryOf` from `#labs/lab6a/index-entries`.
 *
 * @param change the row before and after the write. An insert has no `old`, and a delete has no
 *   `next`
 *
 * @hint
 * Delete the entry of the old row in every state. Write the entry of the new row unless the state
 * is `delete-only`.
 */
export function entryChange(table: Table, index: Index, { old, next }: RowChange): EntryChange {
  const deleted = old && entryOf(table, index, old);
  if (next === undefined || index.state === 'delete-only') return { ...(deleted && { deleted }) };
  const added = entryOf(table, index, next);
  // An older row may have no entry yet, so an entry that stays the same is written, too.
  const isSame = deleted !== undefined && equalBytes(deleted.key, added.key);
  return { ...(deleted && !isSame && { deleted }), added };
}
