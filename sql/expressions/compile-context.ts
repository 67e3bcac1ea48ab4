import type { AggregateNode, QueryNode } from '#sql/parser/ast';
import type { Row, Value } from '#kit/sql/value';

import type { Expression } from './expression';
import type { Scope, ScopeColumn } from './scope';

/** The state of the session that expressions can read. */
export interface SessionFacts {
  readonly database: string;
  readonly user: string;
  readonly connectionId: number;
  readonly lastInsertId: bigint;
  readonly rowCount: bigint;
  /** When the statement began, in milliseconds since 1970. */
  readonly startedAtMs: number;
  /** @returns `undefined` if there is no such variable */
  variable(name: string, isSystem: boolean): Value | undefined;
}

/** A query inside an expression, ready to run. */
export interface PlannedSubquery {
  readonly columns: readonly Pick<ScopeColumn, 'name' | 'type'>[];
  readonly scope: Scope;
  /** @param maxRows the maximum number of rows that the caller needs */
  rows(maxRows: number): Promise<readonly Row[]>;
}

/** The context in which an expression is compiled. It resolves names and parameters. */
export interface CompileContext {
  readonly scope: Scope;
  readonly session: SessionFacts;
  readonly parameters: readonly Expression[];
  planQuery(query: QueryNode, around: Scope): PlannedSubquery;
  /** Compiles a call of an aggregate function. Missing if the clause does not allow aggregates. */
  readonly aggregate?: (node: AggregateNode) => Expression;
  /**
   * Resolves an alias of the select list, as in `ORDER BY`. An alias takes precedence over a column with the same name.
   */
  readonly alias?: (name: string) => Expression | undefined;
  /** Resolves `VALUES(column)` in `ON DUPLICATE KEY UPDATE` to the value that the statement tried to insert. */
  readonly newValue?: (column: string) => Expression;
  /** The name of the clause, for error messages. */
  readonly place?: string;
}
