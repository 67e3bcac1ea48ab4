/** The syntax tree of statements that control the session. */
import type { ExpressionNode, QueryNode, WriteNode } from './ast';
import type { ShowNode } from './parse-show';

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
