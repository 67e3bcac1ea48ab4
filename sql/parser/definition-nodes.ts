/**
 * The syntax tree of statements that change the schema. A `collation` is the name of a supported collation. The parser
 * derives it from `CHARACTER SET` and `COLLATE`; it is missing if the statement has neither.
 */
import type { ColumnType } from '#kit/sql/column-type';
import type { ReferentialAction } from '#kit/sql/table';

import type { ExpressionNode, QueryNode, TableName, WriteNode } from './ast';
import type { SessionNode } from './session-nodes';

export type { ShowNode } from './parse-show';
export type { SessionNode, SetNode } from './session-nodes';

export interface ColumnNode {
  readonly name: string;
  readonly type: ColumnType;
  /** `CHAR(3) BINARY`: the column has a binary collation of the table's character set. */
  readonly hasBinaryCollation?: boolean;
  readonly isNullable: boolean;
  readonly default?: ExpressionNode;
  readonly updatesToNow: boolean;
  readonly isAutoIncrement: boolean;
  readonly comment?: string;
  readonly check?: CheckNode;
}

export interface IndexNode {
  readonly name?: string;
  readonly kind: 'primary' | 'unique' | 'plain';
  readonly columns: readonly string[];
  /** For each column: the length of its prefix, or 0. Missing if no column has one. */
  readonly prefixLengths?: readonly number[];
  readonly comment?: string;
}

export interface ForeignKeyNode {
  readonly name?: string;
  readonly columns: readonly string[];
  /** Without a database, the parent is in the database of the child. */
  readonly parent: TableName;
  readonly parentColumns: readonly string[];
  readonly onDelete: ReferentialAction;
  readonly onUpdate: ReferentialAction;
}

export interface CheckNode {
  readonly name?: string;
  readonly condition: ExpressionNode;
  /** The condition as SQL, without comments. */
  readonly text: string;
}

export interface CreateTableNode {
  readonly kind: 'createTable';
  readonly table: TableName;
  readonly ifNotExists: boolean;
  readonly columns: readonly ColumnNode[];
  readonly indexes: readonly IndexNode[];
  readonly foreignKeys: readonly ForeignKeyNode[];
  /** The checks of the table. A column has its own. */
  readonly checks: readonly CheckNode[];
  readonly collation?: string;
  readonly comment?: string;
  readonly autoIncrement?: bigint;
  /** The table to copy in `CREATE TABLE … LIKE …`. */
  readonly like?: TableName;
}

/** The position of a column: `{}` for `FIRST`, `{ after }` for `AFTER`, and `undefined` for last, or as before. */
export type ColumnPlace = { readonly after?: string } | undefined;

/** A column in `ALTER TABLE`, with the keys that its definition has, as in `a INT UNIQUE REFERENCES b (id)`. */
export interface PlacedColumn {
  readonly column: ColumnNode;
  readonly indexes: readonly IndexNode[];
  readonly foreignKeys: readonly ForeignKeyNode[];
  readonly place: ColumnPlace;
}

export type TableChange =
  | (PlacedColumn & { readonly kind: 'addColumn'; readonly ifNotExists: boolean })
  | (PlacedColumn & { readonly kind: 'modifyColumn'; readonly from: string; readonly ifExists: boolean })
  | { readonly kind: 'dropColumn'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'renameColumn'; readonly from: string; readonly to: string }
  | { readonly kind: 'setDefault'; readonly name: string; readonly value?: ExpressionNode }
  /** The index can be the primary key. */
  | { readonly kind: 'addIndex'; readonly index: IndexNode; readonly ifNotExists: boolean }
  | { readonly kind: 'dropIndex'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'dropPrimaryKey' }
  | { readonly kind: 'renameIndex'; readonly from: string; readonly to: string }
  | { readonly kind: 'addForeignKey'; readonly foreignKey: ForeignKeyNode; readonly ifNotExists: boolean }
  | { readonly kind: 'dropForeignKey'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'addCheck'; readonly check: CheckNode; readonly ifNotExists: boolean }
  | { readonly kind: 'dropCheck'; readonly name: string; readonly ifExists: boolean }
  /** Drops the check, the foreign key or the unique index of this name. */
  | { readonly kind: 'dropConstraint'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'rename'; readonly to: TableName }
  | { readonly kind: 'autoIncrement'; readonly next: bigint }
  | { readonly kind: 'comment'; readonly comment: string }
  /** Sets the collation of columns that are added later. */
  | { readonly kind: 'collation'; readonly collation: string }
  /** `CONVERT TO CHARACTER SET`: sets the collation of the table and of all its text columns. */
  | { readonly kind: 'convert'; readonly collation: string }
  /** `FORCE`: copies the table, which builds its indexes again from its rows. */
  | { readonly kind: 'rebuild' }
  /** A clause of the list in `ignored.ts`. */
  | { readonly kind: 'nothing' };

/** The most work and the strongest lock that a statement allows. The server may need less. */
export interface AlterMethod {
  algorithm?: 'DEFAULT' | 'INSTANT' | 'NOCOPY' | 'INPLACE' | 'COPY';
  lock?: 'DEFAULT' | 'NONE' | 'SHARED' | 'EXCLUSIVE';
}

export interface AlterTableNode extends Readonly<AlterMethod> {
  readonly kind: 'alterTable';
  readonly table: TableName;
  readonly changes: readonly TableChange[];
}

export interface CreateViewNode {
  readonly kind: 'createView';
  readonly view: TableName;
  /** `alter` replaces a view that must exist. */
  readonly mode: 'create' | 'ifNotExists' | 'orReplace' | 'alter';
  readonly columns?: readonly string[];
  readonly query: QueryNode;
  /** The query as SQL, without comments. */
  readonly text: string;
  /** The collation of the query's text literals. Missing: `utf8mb4_0900_bin`. */
  readonly collation?: string;
}

export type DefinitionNode =
  | CreateTableNode
  | AlterTableNode
  | { readonly kind: 'dropTable'; readonly tables: readonly TableName[]; readonly ifExists: boolean }
  /** Renames tables and views, one after the other. */
  | { readonly kind: 'renameTables'; readonly renames: readonly { readonly from: TableName; readonly to: TableName }[] }
  | { readonly kind: 'truncate'; readonly table: TableName }
  | CreateViewNode
  | { readonly kind: 'dropView'; readonly views: readonly TableName[]; readonly ifExists: boolean }
  | {
      readonly kind: 'createDatabase';
      readonly name: string;
      readonly ifNotExists: boolean;
      readonly collation?: string;
      readonly comment?: string;
    }
  /** Without a name, it changes the current database. */
  | { readonly kind: 'alterDatabase'; readonly name?: string; readonly collation?: string; readonly comment?: string }
  | { readonly kind: 'dropDatabase'; readonly name: string; readonly ifExists: boolean };

const DEFINITIONS: Readonly<Record<DefinitionNode['kind'], true>> = {
  createTable: true,
  alterTable: true,
  dropTable: true,
  renameTables: true,
  truncate: true,
  createView: true,
  dropView: true,
  createDatabase: true,
  alterDatabase: true,
  dropDatabase: true,
};

export function isDefinition(node: { readonly kind: string }): node is DefinitionNode {
  return node.kind in DEFINITIONS;
}

export type StatementNode = QueryNode | WriteNode | DefinitionNode | SessionNode;

export interface ParsedStatement {
  readonly node: StatementNode;
  readonly parameters: number;
  /** An estimate of the memory of the tree and of its text. */
  readonly bytes: number;
}
