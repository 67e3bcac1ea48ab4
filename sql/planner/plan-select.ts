import { SqlError, unknownColumn } from '#kit/sql/errors';
import { LockRows } from '#sql/executor/lock-rows';
import { planGroups } from '#sql/executor/grouped-scan';
import type { PlanNode } from '#sql/executor/plan-node';
import { Project } from '#sql/executor/project';
import { Distinct, Filter, Limit } from '#sql/executor/simple-steps';
import { Sort } from '#sql/executor/sort';
import { type Aggregate, makeAggregate } from '#sql/expressions/aggregates';
import { apply } from '#sql/expressions/apply';
import type { CompileContext } from '#sql/expressions/compile-context';
import { compile } from '#sql/expressions/compile';
import type { Expression } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import type { AggregateNode, ExpressionNode, OrderNode, OutputNode, SelectNode } from '#sql/parser/ast';

import { type BuiltSources, SourceBuilder } from './build-sources';
import { extremeOf } from './extreme';
import { planSources } from './plan-joins';
import type { PlannedQuery, Planner, ResultColumn } from './planner';

interface Output extends ResultColumn {
  readonly expression: Expression;
  /** The syntax node of the output. Missing for a column that `*` expands to. */
  readonly node?: ExpressionNode;
  readonly alias?: string;
}

const NO_SOURCES: Omit<BuiltSources, 'scope'> = { tree: undefined as never, sources: [], width: 0, shown: [] };

/** Plans one `SELECT`. */
export function planSelect(
  planner: Planner,
  node: SelectNode,
  around: Scope | undefined,
): { readonly query: PlannedQuery; readonly scope: Scope } {
  const built: BuiltSources = node.from
    ? new SourceBuilder(planner, planner.environment.schema, around).build(node.from)
    : { ...NO_SOURCES, scope: new Scope([], around) };
  const query = new SelectPlanner(planner, node, built).plan();
  return { query, scope: built.scope };
}

class SelectPlanner {
  private readonly aggregates: Aggregate[] = [];
  private readonly context: CompileContext;

  constructor(
    private readonly planner: Planner,
    private readonly node: SelectNode,
    private readonly built: BuiltSources,
  ) {
    this.context = { ...planner.context(built.scope), aggregate: (aggregate) => this.aggregate(aggregate) };
  }

  plan(): PlannedQuery {
    const { node, planner, built } = this;
    const { scope, width } = built;
    const { session } = planner.environment;
    const where = planner.conditions(node.where, scope, 'where clause');
    const inConditions = scope.takeUsedSlots();
    const outputs = node.output.flatMap((output) => this.output(output));
    const groupBy = node.groupBy.map((expression) => this.shown(this.groupKey(expression, outputs)));
    const having =
      node.having && compile(node.having, { ...this.context, alias: aliasIn(outputs), place: 'having clause' });
    const order = node.order.map((each) => this.orderKey(each, outputs));
    const limit = planner.limitOf(node.limit);
    const isGrouped = groupBy.length > 0 || this.aggregates.length > 0;

    const columns = order.flatMap(({ expression: { slot }, isDescending }) =>
      slot === undefined ? [] : { slot, isDescending },
    );
    const wanted = !isGrouped && order.length > 0 && columns.length === order.length ? columns : undefined;
    const maxRows = limit === undefined ? Infinity : limit.count + limit.offset;
    const inResult = new Set([
      ...scope.takeUsedSlots(),
      ...(node.locks ? lockedHandles(built, 0).map(({ from }) => from) : []),
    ]);
    const extreme = groupBy.length === 0 && !node.locks ? extremeOf(this.aggregates, inResult) : undefined;
    const sources = planSources(node.from && built.tree, [...where, ...(extreme?.conditions(session) ?? [])], {
      width,
      usedSlots: new Set([...inConditions, ...inResult]),
      resultSlots: inResult,
      isOrdered: order.length > 0 || extreme !== undefined,
      ...(wanted && { order: wanted }),
      ...(extreme && { order: [extreme.order], limit: 1 }),
      ...(limit && !node.isDistinct && !isGrouped && { limit: maxRows }),
    });

    let found: PlanNode = extreme && sources.isSorted ? new Limit(sources.node, 0, 1) : sources.node;
    if (node.locks && isGrouped) found = new LockRows(found, lockedHandles(built, 0));
    if (isGrouped) found = planGroups(found, { keys: groupBy, aggregates: this.aggregates }, width);
    if (having !== undefined) found = new Filter(found, [having], { step: 'having' });
    const shown = outputs.map(({ expression }) => (node.isDistinct ? this.shown(expression) : expression));
    const expressions = [...shown, ...order.map(({ expression }) => expression)];
    const handles = node.locks && !isGrouped ? lockedHandles(built, expressions.length) : [];
    found = new Project(found, [...expressions, ...handles.map(({ from }) => handleAt(from))]);
    if (node.isDistinct) found = new Distinct(found, outputs.length);
    if (order.length > 0 && !sources.isSorted) {
      const keys = order.map(({ expression, isDescending }, i) => ({
        slot: outputs.length + i,
        type: expression.type,
        isDescending,
      }));
      found = new Sort(found, keys, maxRows);
    }
    if (limit !== undefined) found = new Limit(found, limit.offset, limit.count);
    if (handles.length > 0) found = new LockRows(found, handles);
    return {
      columns: outputs.map(({ name, type, table }) => ({ name, type, ...(table !== undefined && { table }) })),
      node: found,
    };
  }

  private shown(expression: Expression): Expression {
    return apply({ kind: 'shown' }, [expression], this.planner.environment.session);
  }

  /** Compiles an aggregate call. In a grouped row, its result follows the columns of the tables. */
  private aggregate(node: AggregateNode): Expression {
    const inside = this.planner.context(this.built.scope);
    const operands = node.arguments.map((argument) => compile(argument, inside));
    const order = node.order.map(({ expression, isDescending }) => ({
      expression: compile(expression, inside),
      isDescending,
    }));
    const aggregate = makeAggregate(node, operands, order);
    const slot = this.built.width + this.aggregates.length;
    this.aggregates.push(aggregate);
    return { type: aggregate.type, evaluate: (row) => row[slot]!, uses: 0, isConstant: false, subqueries: [] };
  }

  private output(output: OutputNode): readonly Output[] {
    if (output.kind === 'expression') {
      const { expression: node, alias, text } = output;
      const expression = compile(node, this.context);
      const table =
        node.kind === 'column'
          ? this.built.shown.find(({ column }) => column.slot === expression.slot)?.source.alias
          : undefined;
      return [
        {
          name: alias ?? text,
          type: expression.type,
          expression,
          node,
          ...(alias !== undefined && { alias }),
          ...(table !== undefined && { table }),
        },
      ];
    }
    const { shown } = this.built;
    const columns =
      output.table === undefined
        ? shown
        : this.built.sources
            .filter(({ alias }) => alias.toLowerCase() === output.table!.toLowerCase())
            .flatMap((source) => source.columns.map((column) => ({ source, column })));
    if (output.table !== undefined && columns.length === 0)
      throw new SqlError(1051, '42S02', `Unknown table '${output.table}'`);
    if (columns.length === 0) throw new SqlError(1096, 'HY000', 'No tables used');
    return columns.map(({ source, column: { name, type } }) => {
      const expression = this.built.scope.column({ name, table: source.alias });
      return { name, type, expression, table: source.alias };
    });
  }

  /**
   * Compiles a key of `GROUP BY`: a position, an alias, or an expression. A column takes precedence over an alias with
   * the same name.
   */
  private groupKey(node: ExpressionNode, outputs: readonly Output[]): Expression {
    const position = positionIn(node, outputs, 'group statement');
    if (position !== undefined) return position.expression;
    const isColumn = node.kind === 'column' && this.built.scope.find(node) !== undefined;
    const alias = isColumn ? {} : { alias: aliasIn(outputs) };
    return compile(node, { ...this.planner.context(this.built.scope, 'group statement'), ...alias });
  }

  /** Compiles a key of `ORDER BY`. An alias takes precedence over a column with the same name. */
  private orderKey(
    { expression: node, isDescending }: OrderNode,
    outputs: readonly Output[],
  ): { expression: Expression; isDescending: boolean } {
    const position = positionIn(node, outputs, 'order clause');
    const expression =
      position?.expression ?? compile(node, { ...this.context, alias: aliasIn(outputs), place: 'order clause' });
    return { expression, isDescending };
  }
}

function positionIn(node: ExpressionNode, outputs: readonly Output[], place: string): Output | undefined {
  if (node.kind !== 'literal' || typeof node.value !== 'bigint') return undefined;
  const found = outputs[Number(node.value) - 1];
  if (found === undefined) throw unknownColumn(String(node.value), place);
  return found;
}

function aliasIn(outputs: readonly Output[]): (name: string) => Expression | undefined {
  return (name) => outputs.find(({ alias }) => alias?.toLowerCase() === name.toLowerCase())?.expression;
}

/**
 * For each table whose rows `FOR UPDATE` locks, tells where to find a row's handle (its encoded primary key). `from` is
 * the handle's position in the scanned rows. `slot` is its position in the projected rows.
 * @param behind the number of values that precede the handles in the projected rows. If it is 0, `slot` equals `from`
 */
function lockedHandles(
  { sources }: BuiltSources,
  behind: number,
): readonly { table: NonNullable<BuiltSources['sources'][0]['table']>; from: number; slot: number }[] {
  const tables = sources.flatMap(({ table, offset }) =>
    table === undefined ? [] : [{ table, from: offset + table.columns.length }],
  );
  return tables.map(({ table, from }, i) => ({ table, from, slot: behind === 0 ? from : behind + i }));
}

function handleAt(slot: number): Expression {
  return { type: { kind: 'binary' }, evaluate: (row) => row[slot]!, uses: 0, isConstant: false, subqueries: [] };
}
