import type { Index } from './table';
import type { Row } from './value';

/** A row and its handle. */
export interface StoredRow {
  /** Identifies the row in its table: the encoded primary key, or the number of a row without one. */
  readonly handle: Uint8Array;
  readonly row: Row;
}

/** Inserts a row (`old` is missing), updates it, or deletes it (`next` is missing). */
export interface RowChange {
  /** The row as the transaction sees it. */
  readonly old?: StoredRow;
  /** The row after the change. If an update changes the primary key, the row gets another handle. */
  readonly next?: StoredRow;
}

/** Another row that has the same primary key, or the same values in a unique index. */
export interface RowConflict {
  readonly handle: Uint8Array;
  /** The violated unique index; `undefined` for the primary key. */
  readonly index: Index | undefined;
}
