import { unsupported } from '#kit/sql/errors';
import { collectRows } from '#sql/executor/plan-node';
import type { CompileContext, PlannedSubquery } from '#sql/expressions/compile-context';
import { compile } from '#sql/expressions/compile';
import type { Expression } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import type { ExpressionNode, LimitNode, QueryNode, TableName } from '#sql/parser/ast';
import { toInteger } from '#sql/values/convert';

import type { PlannedQuery, Planner, PlannerEnvironment } from './planner';
import { planSelect } from './plan-select';
import { planUnion } from './plan-union';

/** Plans the queries of one statement. */
export class QueryPlanner implements Planner {
  /** Whether this planner has planned a subquery inside an expression. */
  hasSubqueries = false;

  constructor(readonly environment: PlannerEnvironment) {}

  databaseOf({ database }: TableName): string {
    return database ?? this.environment.session.database;
  }

  virtualTable(table: TableName): PlannedQuery | undefined {
    return this.environment.virtualTable(this.databaseOf(table), table.name);
  }

  /** @param around the scope of the enclosing query, if this is a subquery in an expression */
  plan(query: QueryNode, around?: Scope): PlannedQuery {
    return this.planIn(query, around).query;
  }

  private planIn(query: QueryNode, around: Scope | undefined): { readonly query: PlannedQuery; readonly scope: Scope } {
    if (query.kind === 'select') return planSelect(this, query, around);
    return { query: planUnion(this, query), scope: new Scope([], around) };
  }

  context(scope: Scope, place?: string): CompileContext {
    const { session, parameters } = this.environment;
    return {
      scope,
      session,
      parameters,
      planQuery: (query, around) => this.subquery(query, around),
      ...(place !== undefined && { place }),
    };
  }

  private subquery(query: QueryNode, around: Scope): PlannedSubquery {
    this.hasSubqueries = true;
    const { query: planned, scope } = this.planIn(query, around);
    const rows = (maxRows: number): ReturnType<PlannedSubquery['rows']> =>
      collectRows(planned.node, this.environment.execution(), maxRows);
    return { columns: planned.columns, scope, rows };
  }

  /** Splits a condition at its top-level `AND`s, and compiles each part. */
  conditions(node: ExpressionNode | undefined, scope: Scope, place: string): readonly Expression[] {
    if (node === undefined) return [];
    if (node.kind === 'logical' && node.operator === 'AND')
      return [...this.conditions(node.left, scope, place), ...this.conditions(node.right, scope, place)];
    return [compile(node, this.context(scope, place))];
  }

  /** @returns `undefined` if there is no limit */
  limitOf(node: LimitNode | undefined): { readonly count: number; readonly offset: number } | undefined {
    if (node === undefined) return undefined;
    return { count: this.count(node.count), offset: node.offset === undefined ? 0 : this.count(node.offset) };
  }

  private count(node: ExpressionNode): number {
    const expression = compile(node, this.context(new Scope([]), 'limit clause'));
    if (!expression.isConstant) throw unsupported('LIMIT with anything but a number');
    const value = expression.evaluate([]);
    const count = value === null ? 0n : toInteger(value, expression.type);
    if (count < 0n) throw unsupported('a negative LIMIT');
    return Number(count);
  }
}
