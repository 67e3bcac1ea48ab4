/** The syntax tree of statements that control the session. */
import type { ExpressionNode, QueryNode, TableName, WriteNode } from './ast';
import type { ShowNode } from './parse-show';

export interface VariableAssignment {
  readonly name: string;
  /** `next` is the scope of `@@name`: the next transaction for its characteristics, and else the session. */
  readonly scope: 'user' | 'session' | 'next' | 'global';
  /** Missing: `DEFAULT`. */
  readonly value?: ExpressionNode;
}

/** `SET NAMES`, or `SET CHARACTER SET`, which gives literals the collation of the database. */
export interface NamesAssignment {
  readonly scope: 'names' | 'characterSet';
  /** Missing: `DEFAULT`. */
  readonly characterSet?: string;
  readonly collation?: string;
}

export interface SetNode {
  readonly kind: 'set';
  readonly assignments: readonly (VariableAssignment | NamesAssignment)[];
}

export interface LockTablesNode {
  readonly kind: 'lockTables';
  readonly tables: readonly { readonly table: TableName; readonly mode: 'read' | 'write' }[];
}

export type SessionNode =
  | { readonly kind: 'begin'; readonly isReadOnly?: boolean; readonly fixesSnapshot?: boolean }
  /** `chains`: `AND CHAIN`, which begins the next transaction with the same characteristics. */
  | { readonly kind: 'commit' | 'rollback'; readonly chains: boolean }
  | { readonly kind: 'savepoint' | 'rollbackTo' | 'release'; readonly name: string }
  | { readonly kind: 'use'; readonly database: string }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'explain'; readonly statement: QueryNode | WriteNode }
  | { readonly kind: 'do'; readonly expressions: readonly ExpressionNode[] }
  | { readonly kind: 'kill'; readonly target: 'query' | 'connection'; readonly id: ExpressionNode }
  | { readonly kind: 'unlockTables' }
  | LockTablesNode
  | SetNode
  | ShowNode;
