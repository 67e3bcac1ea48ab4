import type { HeldValues } from '#sql/limits/held-values';
import type { PlanningBudget } from '#sql/limits/planning-budget';
import type { Pausable } from '#sql/limits/sliced-evaluation';
import type { AggregateNode, QueryNode, WindowNode } from '#sql/parser/ast';
import type { SqlType } from '#sql/values/sql-type';
import type { SqlError } from '#kit/sql/errors';
import type { Row, Value } from '#kit/sql/value';

import type { Expression } from './expression';
import type { ColumnReference, Scope, ScopeColumn } from './scope';

/** The state of the session that expressions can read. */
export interface SessionContext {
  readonly database: string;
  readonly user: string;
  readonly connectionId: number;
  readonly lastInsertId: bigint;
  readonly rowCount: bigint;
  readonly heldValues: HeldValues;
  /** Both are missing outside of a statement. */
  readonly planning?: PlanningBudget<Expression> | undefined;
  readonly interruption?: Pausable;
  /** The result of `FOUND_ROWS()`. Missing: 0. */
  readonly foundRows?: bigint;
  /** When the statement began, in milliseconds since 1970. */
  readonly startedAtMs: number;
  /** Whether the statement writes in strict mode. Then a warning, such as that of a division by zero, is an error. */
  readonly isStrict?: boolean;
  /**
   * In a write: for which operands a value that is no number, date or time is an error, if one is expected. See
   * `invalid-values.ts`.
   */
  readonly rejectsInvalid?: 'all' | 'constants' | undefined;
  /** Missing where an expression must not have effects: at a store, and in a default or a check. */
  readonly effects?: SessionEffects;
  /** @returns `undefined` if there is no such variable */
  variable(name: string, isSystem: boolean, isGlobal?: boolean): Value | undefined;
  /** The type with which a user variable was set. Missing: the type follows from the value. */
  variableType?(name: string): SqlType | undefined;
  hasMode?(mode: 'ERROR_FOR_DIVISION_BY_ZERO' | 'TIME_ROUND_FRACTIONAL'): boolean;
  warn?(warning: Pick<SqlError, 'code' | 'message'>): void;
}

/** The effects of expressions on their session. The asynchronous ones throw if the statement is killed. */
export interface SessionEffects {
  /** `LAST_INSERT_ID(id)` */
  setLastInsertId(id: bigint): void;
  /** Sets what `FOUND_ROWS()` returns after this statement. */
  setFoundRows(count: number): void;
  readonly variables: AssignedVariables;
  sleep(ms: number): Promise<void>;
  /** @returns whether the session has got the named lock in time. `timeoutMs` can be `Infinity` */
  getLock(name: string, timeoutMs: number): Promise<boolean>;
  /** @returns `false` if another session has the lock, `undefined` if no session has it */
  releaseLock(name: string): Promise<boolean | undefined>;
  /** @returns how many locks were released. A lock counts as often as the session has got it */
  releaseAllLocks(): Promise<number>;
  /** @returns the connection id of the session that has the lock */
  lockHolder(name: string): Promise<number | undefined>;
}

/** The user variables, for a statement that assigns to them with `:=`. */
export interface AssignedVariables {
  get(name: string): { readonly value: Value; readonly type: SqlType };
  set(name: string, typed: { readonly value: Value; readonly type: SqlType }): void;
  /** The type that the variable has in all rows of the statement. */
  typeToRead(name: string): SqlType;
  /** Tells the session of an assignment while it is compiled. The session may then plan the statement again. */
  declareAssignment(name: string, type: SqlType): void;
}

/** A query inside an expression, ready to run. */
export interface PlannedSubquery {
  readonly columns: readonly Pick<ScopeColumn, 'name' | 'type'>[];
  readonly scope: Scope;
  /**
   * @param maxRows the maximum number of rows that the caller needs
   * @returns `keep`: counts memory that the caller needs besides the rows. It throws at the statement's limit
   */
  run(maxRows: number): Promise<{ readonly rows: readonly Row[]; readonly keep: (bytes: number) => void }>;
}

/** The context in which an expression is compiled. It resolves names and parameters. */
export interface CompileContext {
  readonly scope: Scope;
  readonly session: SessionContext;
  readonly parameters: readonly Expression[];
  planQuery(query: QueryNode, around: Scope): PlannedSubquery;
  /** Is told of an expression that may read the session or the clock while it is compiled, or may keep state. */
  readonly noteVolatile?: () => void;
  /** Compiles a call of an aggregate function. Missing if the clause does not allow aggregates. */
  readonly aggregate?: (node: AggregateNode) => Expression;
  /** Compiles a call of a window function. Missing if the clause does not allow them. */
  readonly window?: (node: WindowNode) => Expression;
  /** Resolves a name by the select list, as in `ORDER BY`. If it returns nothing, the name is looked up in `scope`. */
  readonly alias?: (reference: ColumnReference) => Expression | undefined;
  /** Resolves `VALUES(column)` in `ON DUPLICATE KEY UPDATE` to the value that the statement tried to insert. */
  readonly newValue?: (column: string, table?: string) => Expression;
  /** Resolves `DEFAULT(column)`. */
  readonly defaultValue?: (column: string) => Expression;
  /** The name of the clause, for error messages. */
  readonly place?: string;
}
