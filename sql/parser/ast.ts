/** Statements as the parser reads them. Names are as written; nothing is looked up yet. */
import type { SqlType } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

export interface TableName {
  readonly database?: string;
  readonly name: string;
}

export type BinaryOperator =
  | '+'
  | '-'
  | '*'
  | '/'
  | 'DIV'
  | '%'
  | '<<'
  | '>>'
  | '&'
  | '|'
  | '^'
  | '='
  | '<=>'
  | '<>'
  | '<'
  | '<='
  | '>'
  | '>=';

export type ExpressionNode =
  | { readonly kind: 'literal'; readonly value: Value; readonly type: SqlType }
  | { readonly kind: 'parameter'; readonly index: number }
  | { readonly kind: 'column'; readonly name: string; readonly table?: string; readonly database?: string }
  | {
      readonly kind: 'variable';
      readonly name: string;
      readonly isSystem: boolean;
      readonly isGlobal?: boolean;
      /** Whether the statement assigns to the variable, so that its value can change from row to row. */
      readonly isAssigned?: boolean;
      /** The value in `@name := value`. */
      readonly assigned?: ExpressionNode;
    }
  | {
      readonly kind: 'binary';
      readonly operator: BinaryOperator;
      readonly left: ExpressionNode;
      readonly right: ExpressionNode;
    }
  | {
      readonly kind: 'logical';
      readonly operator: 'AND' | 'OR' | 'XOR';
      readonly left: ExpressionNode;
      readonly right: ExpressionNode;
    }
  | { readonly kind: 'unary'; readonly operator: '-' | '~' | 'NOT'; readonly operand: ExpressionNode }
  | { readonly kind: 'is'; readonly operand: ExpressionNode; readonly what: 'NULL' | 'TRUE' | 'FALSE' }
  | {
      readonly kind: 'between';
      readonly operand: ExpressionNode;
      readonly low: ExpressionNode;
      readonly high: ExpressionNode;
    }
  | { readonly kind: 'collate'; readonly operand: ExpressionNode; readonly collation: string }
  | { readonly kind: 'in'; readonly operand: ExpressionNode; readonly list: readonly ExpressionNode[] }
  | { readonly kind: 'inQuery'; readonly operand: ExpressionNode; readonly query: QueryNode }
  | {
      readonly kind: 'like';
      readonly operand: ExpressionNode;
      readonly pattern: ExpressionNode;
      readonly escape: string;
    }
  | { readonly kind: 'regexp'; readonly operand: ExpressionNode; readonly pattern: ExpressionNode }
  /** With an `operand`, each `when` is a value to compare it with. Otherwise, each is a condition. */
  | {
      readonly kind: 'case';
      readonly operand?: ExpressionNode;
      readonly branches: readonly CaseBranch[];
      readonly otherwise?: ExpressionNode;
    }
  | { readonly kind: 'cast'; readonly operand: ExpressionNode; readonly type: SqlType; readonly length?: number }
  | {
      readonly kind: 'call';
      readonly name: string;
      readonly arguments: readonly ExpressionNode[];
      /** The collation of the literals around the call. Missing: `utf8mb4_0900_bin`. */
      readonly collation?: string | undefined;
    }
  | { readonly kind: 'aggregate'; readonly aggregate: AggregateNode }
  | WindowNode
  | { readonly kind: 'row'; readonly items: readonly ExpressionNode[] }
  | { readonly kind: 'subquery'; readonly query: QueryNode }
  | { readonly kind: 'exists'; readonly query: QueryNode }
  | { readonly kind: 'values'; readonly column: string; readonly table?: string }
  | { readonly kind: 'default'; readonly column?: string };

export interface CaseBranch {
  readonly when: ExpressionNode;
  readonly then: ExpressionNode;
}

export interface AggregateNode {
  readonly name: string;
  readonly isDistinct: boolean;
  /** The arguments. Empty for `COUNT(*)`. */
  readonly arguments: readonly ExpressionNode[];
  /** The `ORDER BY` inside `GROUP_CONCAT`. */
  readonly order: readonly OrderNode[];
  readonly separator: string;
}

export interface WindowNode {
  readonly kind: 'window';
  readonly name: 'ROW_NUMBER' | 'RANK' | 'DENSE_RANK';
  readonly partition: readonly ExpressionNode[];
  readonly order: readonly OrderNode[];
}

export interface OrderNode {
  readonly expression: ExpressionNode;
  readonly isDescending: boolean;
}

/** Where a node is in the text of its statement. */
export interface Span {
  readonly at: number;
  readonly end: number;
}

export type OutputNode =
  | { readonly kind: 'all'; readonly table?: string; readonly database?: string; readonly span?: Span }
  /** `text` is the expression as written. It is the name of the output column if there is no alias. */
  | {
      readonly kind: 'expression';
      readonly expression: ExpressionNode;
      readonly alias?: string;
      readonly text: string;
      /** Whether the expression ends with a name in backquotes. */
      readonly isQuoted?: boolean;
    };

export type SourceNode =
  | {
      readonly kind: 'table';
      readonly table: TableName;
      readonly alias: string;
      readonly span?: Span;
    }
  | {
      readonly kind: 'derived';
      readonly query: QueryNode;
      readonly alias: string;
      readonly columns?: readonly string[];
      /**
       * The outer names that the query can use. Default: those of the queries around its `SELECT`. With `LATERAL`, also
       * the tables before it. A table of `WITH` sees none.
       */
      readonly sees?: 'tables before' | 'nothing';
    }
  | {
      readonly kind: 'join';
      readonly isOuter: boolean;
      readonly left: SourceNode;
      readonly right: SourceNode;
      readonly on?: ExpressionNode;
      readonly using?: readonly string[];
      /** Whether a `RIGHT JOIN` was rewritten as a `LEFT JOIN` by swapping its sides. */
      readonly isSwapped?: boolean;
    };

export interface LimitNode {
  readonly count: ExpressionNode;
  readonly offset?: ExpressionNode;
}

export interface SelectNode {
  readonly kind: 'select';
  readonly isDistinct: boolean;
  readonly output: readonly OutputNode[];
  readonly from?: SourceNode;
  readonly where?: ExpressionNode;
  readonly groupBy: readonly ExpressionNode[];
  readonly having?: ExpressionNode;
  readonly order: readonly OrderNode[];
  readonly limit?: LimitNode;
  readonly locks: boolean;
  readonly maxExecutionMs?: number;
  /** `SQL_CALC_FOUND_ROWS` */
  readonly countsRows?: boolean;
  readonly isInParentheses?: boolean;
}

export interface UnionNode {
  readonly kind: 'union';
  readonly left: QueryNode;
  readonly right: QueryNode;
  readonly isAll: boolean;
  readonly order: readonly OrderNode[];
  readonly limit?: LimitNode;
  /** `SQL_CALC_FOUND_ROWS` in the first operand. */
  readonly countsRows?: boolean;
  readonly isInParentheses?: boolean;
}

export type QueryNode = SelectNode | UnionNode;

export interface Assignment {
  readonly column: string;
  readonly table?: string;
  readonly database?: string;
  readonly value: ExpressionNode;
}

export interface InsertNode {
  readonly kind: 'insert';
  /** Those of `INSERT … SET`, as written. `columns` and `rows` have their content. */
  readonly assignments?: readonly Assignment[];
  readonly table: TableName;
  readonly columns?: readonly string[];
  readonly rows?: readonly (readonly ExpressionNode[])[];
  readonly query?: QueryNode;
  readonly isReplace: boolean;
  readonly ignoresDuplicates: boolean;
  readonly onDuplicate: readonly Assignment[];
}

export interface UpdateNode {
  readonly kind: 'update';
  readonly source: SourceNode;
  readonly assignments: readonly Assignment[];
  readonly where?: ExpressionNode;
  readonly order: readonly OrderNode[];
  readonly limit?: LimitNode;
}

export interface DeleteNode {
  readonly kind: 'delete';
  /** The aliases of the tables whose rows are deleted. */
  readonly targets: readonly TableName[];
  readonly source: SourceNode;
  readonly where?: ExpressionNode;
  readonly order: readonly OrderNode[];
  readonly limit?: LimitNode;
}

export type WriteNode = InsertNode | UpdateNode | DeleteNode;
