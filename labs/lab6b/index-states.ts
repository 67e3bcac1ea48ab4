// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/**
 * Part 6b: the states of an index while it is added or dropped. The nodes learn
 * of a change at different times. The states are chosen so that nodes in
 * neighboring states can write the same rows: Rae et al., Online, Asynchronous
 * Schema Change in F1 (2013), section 3.
 */

import type { KeyValue } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { RowChange } from '#kit/sql/row-change';
import type { Index, IndexState, Table } from '#kit/sql/table';

/**
 * Returns the next state of an index that is being added; `undefined` after the
 * last one. A missing index is `absent`.
 */
export function stateAfter(
  state: IndexState | 'absent',
): IndexState | undefined {
  throw new NotImplemented('lab6b: stateAfter');
}

/**
 * Returns the next state of an index that is being dropped. An index can be
 * dropped before it is public, for example because two rows have the same
 * values in a unique index.
 */
export function stateBefore(state: IndexState): IndexState | 'absent' {
  throw new NotImplemented('lab6b: stateBefore');
}

/** What a node does with an index when it writes a row. */
export interface EntryChange {
  /**
   * The entry to delete, if there is one. Deleting an entry that does not exist
   * is allowed.
   */
  readonly deleted?: KeyValue;
  /** The entry to write, if there is one. */
  readonly added?: KeyValue;
}

/**
 * Returns the entries that a node deletes and writes in an index that is not
 * public, when it writes a row. That depends on `index.state`. Keep in mind
 * that other nodes may be one state ahead or behind. Compute entries with your
 * `entryOf` from `#labs/lab6a/index-entries`.
 *
 * @param change the row before and after the write. An insert has no `old`, and
 *   a delete has no `next`
 */
export function entryChange(
  table: Table,
  index: Index,
  { old, next }: RowChange,
): EntryChange {
  throw new NotImplemented('lab6b: entryChange');
}
