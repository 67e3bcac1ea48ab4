// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/**
 * Part 6b: the states of an index while it is added or dropped. The nodes learn
 * of a change at different times. The states are chosen so that nodes in
 * neighbouring states can write the same rows: Rae et al., Online, Asynchronous
 * Schema Change in F1 (2013), section 3.
 */

import type { KeyValue } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { RowChange } from '#kit/sql/row-change';
import type { Index, IndexState, Table } from '#kit/sql/table';

/**
 * The next state of an index that is added; `undefined` after the last one. A
 * missing index is `absent`.
 */
export function stateAfter(
  state: IndexState | 'absent',
): IndexState | undefined {
  throw new NotImplemented('lab6b: stateAfter');
}

/**
 * The next state of an index that is dropped. An index can also be dropped
 * while it is added, because two rows have the same values in a unique index.
 */
export function stateBefore(state: IndexState): IndexState | 'absent' {
  throw new NotImplemented('lab6b: stateBefore');
}

/** What a node does with an index when it writes a row. */
export interface EntryChange {
  /**
   * The entry to delete; missing: none. Deleting an entry that does not exist
   * is allowed.
   */
  readonly deleted?: KeyValue;
  /** The entry to write; missing: none. */
  readonly added?: KeyValue;
}

/**
 * What a node does with an index that is not public when it writes a row. The
 * state of the index decides. Other nodes may be one state ahead or behind.
 *
 * @param change a new row, another version of a row, or a deleted row
 */
export function entryChange(
  table: Table,
  index: Index,
  { old, next }: RowChange,
): EntryChange {
  throw new NotImplemented('lab6b: entryChange');
}
