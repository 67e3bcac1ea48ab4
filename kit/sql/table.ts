import type { ColumnType } from './column-type';

/**
 * A column. Its id is its position in `Table.columns`, and in every row in memory. So rows stay valid when other
 * columns are added or dropped.
 */
export interface Column {
  readonly name: string;
  readonly type: ColumnType;
  readonly isNullable: boolean;
  /** The default value as text; missing: none. `null` stands for NULL. */
  readonly default?: string | null;
  /** `DEFAULT CURRENT_TIMESTAMP` */
  readonly defaultsToNow?: boolean;
  /** With `defaultsToNow`: the digits of a second that the default has, if they are fewer than the column's. */
  readonly defaultDigits?: number;
  /** `ON UPDATE CURRENT_TIMESTAMP` */
  readonly updatesToNow?: boolean;
  readonly isAutoIncrement?: boolean;
  readonly comment?: string;
  /** The value that the column has in rows that were written before the column existed, as text. */
  readonly original?: string | null;
  /**
   * `hidden`: nodes preserve the column's values when they write a row, but no statement sees the column. It is the
   * step between absent and public. `dropped`: the column is gone, and only its position remains reserved.
   */
  readonly state: 'hidden' | 'public' | 'dropped';
}

/**
 * The states of an index while it is added or dropped. A missing index is `absent`.
 *
 * The nodes of a cluster learn of a change at different times. With these steps, every node can write rows as long as
 * no two nodes are more than one step apart: see Rae et al., Online, Asynchronous Schema Change in F1 (2013), section
 * 3.
 */
export type IndexState =
  /** Nodes delete entries, and write none. */
  | 'delete-only'
  /** Nodes write entries and delete them. No statement reads the index. */
  | 'write-only'
  /** As `write-only`; the entries of older rows are being added. */
  | 'backfill'
  /** Statements read the index. */
  | 'public';

export interface Index {
  readonly id: number;
  readonly name: string;
  /** The ids of the columns, in the order of the index. */
  readonly columns: readonly number[];
  readonly isUnique: boolean;
  readonly state: IndexState;
  /** For each column: how many characters or bytes of a value the index has, or 0 for all. Missing: all. */
  readonly prefixLengths?: readonly number[];
  /**
   * Set for a unique prefix index of a text whose characters can have several weights, or none. A lookup needs the
   * first weights, but a duplicate has the same first characters. So each row has two entries: one for lookups, which
   * is not unique, and a second one, which is. If the field is missing, the first weights are unique.
   */
  readonly hasTwoEntries?: boolean;
  readonly comment?: string;
  /** Whether the index was added for a foreign key. It is dropped when another key begins with its columns. */
  readonly isImplicit?: boolean;
}

export type ReferentialAction = 'restrict' | 'no action' | 'cascade' | 'set null';

/** A foreign key. It names its parent, because a dump creates children before their parents. */
export interface ForeignKey {
  readonly name: string;
  /** The ids of the child's columns. The primary key or an index of the child begins with them. */
  readonly columns: readonly number[];
  readonly parent: { readonly database: string; readonly name: string; readonly columns: readonly string[] };
  readonly onDelete: ReferentialAction;
  readonly onUpdate: ReferentialAction;
}

/** What the texts in the SQL of a view or a check mean. It does not depend on the connection that runs the SQL. */
export interface StoredSql {
  /** The collation of text literals. Missing: `utf8mb4_0900_bin`. */
  readonly collation?: string;
  /**
   * Whether a character set brings its default collation, as in `CONVERT(name USING latin1)`. Missing: it brings its
   * binary collation without padding.
   */
  readonly usesDefaultCollations?: boolean;
}

/** A `CHECK` constraint. */
export interface Check extends StoredSql {
  readonly name: string;
  /** The condition, as SQL. */
  readonly condition: string;
  /** The id of the column in whose definition the constraint stands. Missing for a constraint of the table. */
  readonly column?: number;
}

export interface Table {
  readonly id: number;
  readonly database: string;
  readonly name: string;
  /** The version of the schema that changed the table last. */
  readonly version: number;
  readonly columns: readonly Column[];
  /** The ids of the public columns, as `SELECT *` shows them. */
  readonly order: readonly number[];
  /** The ids of the columns of the primary key. If empty, each row is identified by a hidden number. */
  readonly primaryKey: readonly number[];
  readonly primaryKeyComment?: string;
  readonly indexes: readonly Index[];
  readonly nextIndexId: number;
  readonly foreignKeys?: readonly ForeignKey[];
  readonly checks?: readonly Check[];
  /** The collation of new text columns that name none. Missing: `utf8mb4_0900_bin`. */
  readonly collation?: string;
  readonly comment?: string;
  /** If `ALTER TABLE` has copied the table: the id that it had before its first copy. */
  readonly firstId?: number;
  /** Whether writes must wait, because a statement copies or checks the rows of this table or of a related one. */
  readonly isBlocked?: boolean;
}

/** The id of the public column with this name, in any case of letters; `undefined` if there is none. */
export function findColumn(table: Table, name: string): number | undefined {
  const lower = name.toLowerCase();
  return table.order.find((id) => table.columns[id]!.name.toLowerCase() === lower);
}

/** The index with this name, in any case of letters; `undefined` if there is none. */
export function findIndex(table: Table, name: string): Index | undefined {
  return table.indexes.find((index) => index.name.toLowerCase() === name.toLowerCase());
}

/** The position of the column whose values the server generates; `undefined`: there is none. */
export function autoIncrementColumn(table: Table): number | undefined {
  return table.order.find((id) => table.columns[id]!.isAutoIncrement === true);
}
