/** The syntax tree of statements that define tables or control the session. */
import type { ColumnType } from '#kit/sql/column-type';

import type { ExpressionNode, QueryNode, TableName, WriteNode } from './ast';

export interface ColumnNode {
  readonly name: string;
  readonly type: ColumnType;
  readonly isNullable: boolean;
  readonly default?: ExpressionNode;
  readonly updatesToNow: boolean;
  readonly isAutoIncrement: boolean;
  readonly comment?: string;
}

export interface IndexNode {
  readonly name?: string;
  readonly kind: 'primary' | 'unique' | 'plain';
  readonly columns: readonly string[];
}

export interface CreateTableNode {
  readonly kind: 'createTable';
  readonly table: TableName;
  readonly ifNotExists: boolean;
  readonly columns: readonly ColumnNode[];
  readonly indexes: readonly IndexNode[];
  readonly comment?: string;
  readonly autoIncrement?: bigint;
  /** The table to copy in `CREATE TABLE … LIKE …`. */
  readonly like?: TableName;
}

/** The position of a new column: `{}` for `FIRST`, `{ after }` for `AFTER`, and `undefined` for last. */
export type ColumnPlace = { readonly after?: string } | undefined;

export type TableChange =
  | {
      readonly kind: 'addColumn';
      readonly column: ColumnNode;
      readonly indexes: readonly IndexNode[];
      readonly place: ColumnPlace;
    }
  | { readonly kind: 'dropColumn'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'renameColumn'; readonly from: string; readonly to: string }
  | { readonly kind: 'modifyColumn'; readonly from: string; readonly column: ColumnNode }
  | { readonly kind: 'setDefault'; readonly name: string; readonly value?: ExpressionNode }
  | { readonly kind: 'addIndex'; readonly index: IndexNode; readonly ifNotExists: boolean }
  | { readonly kind: 'dropIndex'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'renameIndex'; readonly from: string; readonly to: string }
  | { readonly kind: 'rename'; readonly to: TableName }
  | { readonly kind: 'autoIncrement'; readonly next: bigint }
  /** `DISABLE KEYS` and `ENABLE KEYS`. They are performance hints for MySQL, and have no effect here. */
  | { readonly kind: 'nothing' };

export type DefinitionNode =
  | CreateTableNode
  | { readonly kind: 'alterTable'; readonly table: TableName; readonly changes: readonly TableChange[] }
  | { readonly kind: 'dropTable'; readonly tables: readonly TableName[]; readonly ifExists: boolean }
  | { readonly kind: 'truncate'; readonly table: TableName }
  | { readonly kind: 'createDatabase'; readonly name: string; readonly ifNotExists: boolean }
  | { readonly kind: 'dropDatabase'; readonly name: string; readonly ifExists: boolean };

export interface ShowNode {
  readonly kind: 'show';
  readonly what:
    | 'databases'
    | 'tables'
    | 'columns'
    | 'indexes'
    | 'createTable'
    | 'createDatabase'
    | 'variables'
    | 'nothing'
    | 'engines'
    | 'processes'
    | 'collations'
    | 'tableStatus';
  readonly isFull: boolean;
  readonly table?: TableName;
  readonly database?: string;
  readonly like?: string;
  readonly where?: ExpressionNode;
  /** The column names of the result, for statements that always return no rows. */
  readonly columns?: readonly string[];
}

export interface SetNode {
  readonly kind: 'set';
  readonly assignments: readonly {
    readonly name: string;
    readonly isSystem: boolean;
    readonly value: ExpressionNode;
  }[];
}

export type SessionNode =
  | { readonly kind: 'begin' }
  | { readonly kind: 'commit' }
  | { readonly kind: 'rollback'; readonly savepoint?: string }
  | { readonly kind: 'savepoint'; readonly name: string }
  | { readonly kind: 'release'; readonly name: string }
  | { readonly kind: 'use'; readonly database: string }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'explain'; readonly statement: QueryNode | WriteNode }
  | SetNode
  | ShowNode;

export type StatementNode = QueryNode | WriteNode | DefinitionNode | SessionNode;

export interface ParsedStatement {
  readonly node: StatementNode;
  readonly parameters: number;
}
