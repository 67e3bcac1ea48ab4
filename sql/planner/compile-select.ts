import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { WindowFunction } from '#sql/executor/ranking';
import { type Aggregate, type OrderedBy, makeAggregate } from '#sql/expressions/aggregates';
import { splitConjuncts } from '#sql/expressions/apply';
import type { CompileContext } from '#sql/expressions/compile-context';
import { compile, misplacedWindow } from '#sql/expressions/compile';
import type { Expression } from '#sql/expressions/expression';
import { type ColumnReference, type Scope, ambiguousColumn } from '#sql/expressions/scope';
import type { AggregateNode, ExpressionNode, SelectNode, WindowNode } from '#sql/parser/ast';
import { INTEGER } from '#sql/values/sql-type';

import type { BuiltSources } from './build-sources';
import type { Planner } from './planner';
import { type Output, OutputNames, outputsOf, positionIn, withoutRepeats } from './select-list';
import { withZeroDateTests } from './zero-dates';

/** Each window function is one more step of the plan, and all steps are on the stack at once. MySQL allows 127. */
const WINDOWS_MAX = 500;
/** Each use of an alias computes its expression again, so a short statement can stand for a very long one. */
const REPEATED_CHARACTERS_MAX = 4_000_000;

/** The clauses of a `SELECT`, with their names resolved. */
export interface CompiledSelect {
  readonly node: SelectNode;
  readonly built: BuiltSources;
  readonly where: readonly Expression[];
  readonly outputs: readonly Output[];
  readonly groupBy: readonly Expression[];
  readonly aggregates: readonly Aggregate[];
  readonly isGrouped: boolean;
  readonly windows: readonly WindowFunction[];
  readonly having: readonly Expression[];
  readonly order: readonly OrderedBy[];
  readonly limit: ReturnType<Planner['limitOf']>;
  /** The positions of the columns that `ON` and `WHERE` use. */
  readonly conditionSlots: ReadonlySet<number>;
  /** The positions of the columns that the other clauses use. */
  readonly resultSlots: ReadonlySet<number>;
}

interface NamedOutput extends Output {
  readonly hasAggregate: boolean;
  readonly hasWindow: boolean;
  /** The length of the expression's text. */
  readonly length: number;
}

/** The expressions of a list that are plain columns, by their positions in the rows of the query. */
type ColumnsBySlot = ReadonlyMap<number, Expression>;

/**
 * Resolves the names of a `SELECT` by the rules of MySQL. A name can mean a column of a table, or of the select list.
 * The table comes first, except for a key of `ORDER BY` that is only a name, and for a name in `HAVING` that is outside
 * of aggregates.
 */
export class SelectCompiler {
  private readonly scope: Scope;
  private readonly aggregates: Aggregate[] = [];
  private readonly windows: WindowFunction[] = [];
  private readonly outputs: NamedOutput[] = [];
  private readonly names = new OutputNames(this.outputs);
  private readonly usedOutputs = new Set<NamedOutput>();
  private selectedColumns: ColumnsBySlot = new Map();
  private repeatedCharacters = 0;
  /** False while an expression is compiled that is computed before the window functions. */
  private allowsWindows = true;

  constructor(
    private readonly planner: Planner,
    private readonly node: SelectNode,
    private readonly built: BuiltSources,
  ) {
    this.scope = built.scope;
  }

  compile(): CompiledSelect {
    const { node, planner, built, scope, outputs, aggregates, windows } = this;
    const where = planner.conditions(node.where, scope, 'where clause');
    const conditionSlots = scope.takeUsedSlots();
    scope.alias = (name) => this.checked(this.names.find(name, 'field list'));
    scope.aggregate = (aggregate) => this.aggregate(aggregate);
    const context = { ...planner.context(scope), window: (call: WindowNode) => this.window(call) };
    for (const output of node.output) {
      const [before, windowsBefore] = [aggregates.length, windows.length];
      const length = output.kind === 'all' ? 0 : output.text.length;
      for (const found of outputsOf(planner, built, output, context))
        outputs.push({
          ...found,
          length,
          hasAggregate: aggregates.length > before,
          hasWindow: windows.length > windowsBefore,
        });
    }
    this.selectedColumns = bySlot(outputs.map(({ expression }) => expression));
    const groupBy = this.withoutAggregates(() => [...new Set(node.groupBy.map((key) => this.groupKey(key)))]);
    const having = this.withoutWindows(() => (node.having ? this.having(node.having, groupBy) : []));
    const order = withoutRepeats(node.order.map((key) => ({ ...key, expression: this.orderKey(key.expression) })));
    const isGrouped = groupBy.length > 0 || aggregates.length > 0;
    const [limit, resultSlots] = [planner.limitOf(node.limit), scope.takeUsedSlots()];
    const clauses = { where, outputs, groupBy, having, order, limit };
    return { node, built, aggregates, isGrouped, windows, conditionSlots, resultSlots, ...clauses };
  }

  /** Compiles an aggregate call. In a grouped row, its result follows the columns of the tables. */
  private aggregate(node: AggregateNode): Expression {
    const aggregate = this.withoutAggregates(() => {
      const inside = this.columnsFirst('field list');
      const operands = node.arguments.map((argument) => compile(argument, inside));
      const order = node.order.map(({ expression, isDescending }) => ({
        expression: positionIn(expression, operands, 'order clause') ?? compile(expression, inside),
        isDescending,
      }));
      return makeAggregate(node, operands, withoutRepeats(order), this.planner.environment.session);
    });
    const slot = this.built.width + this.aggregates.length;
    this.aggregates.push(aggregate);
    return { type: aggregate.type, evaluate: (row) => row[slot]!, uses: 0, isConstant: false, subqueries: [] };
  }

  private withoutAggregates<Result>(work: () => Result): Result {
    const { aggregate } = this.scope;
    this.scope.aggregate = undefined;
    const result = this.withoutWindows(work);
    this.scope.aggregate = aggregate;
    return result;
  }

  /** Compiles a call of a window function. In a row, its result follows those of the aggregates. */
  private window({ name, partition, order }: WindowNode): Expression {
    if (!this.allowsWindows) throw misplacedWindow();
    const { built, aggregates, windows } = this;
    if (windows.length === WINDOWS_MAX) throw unsupported(`more than ${WINDOWS_MAX} window functions in a SELECT`);
    const key = (node: ExpressionNode): Expression => this.withoutWindows(() => this.key(node, 'order clause'));
    const position = windows.length;
    windows.push({
      name,
      partition: partition.map(key),
      order: order.map(({ expression, isDescending }) => ({ expression: key(expression), isDescending })),
    });
    const evaluate: Expression['evaluate'] = (row) => row[built.width + aggregates.length + position]!;
    return { type: INTEGER, evaluate, uses: 0, isConstant: false, subqueries: [] };
  }

  private withoutWindows<Result>(work: () => Result): Result {
    const { allowsWindows } = this;
    this.allowsWindows = false;
    const result = work();
    this.allowsWindows = allowsWindows;
    return result;
  }

  /** The expression of a column of the select list, for another clause that refers to it. */
  private checked(output: NamedOutput | undefined): Expression | undefined {
    if (output?.hasWindow === true && !this.allowsWindows) throw misplacedWindow();
    if (output !== undefined) this.countUse(output);
    return output?.expression;
  }

  private countUse(output: NamedOutput): void {
    if (this.usedOutputs.has(output)) this.repeatedCharacters += output.length;
    this.usedOutputs.add(output);
    if (this.repeatedCharacters > REPEATED_CHARACTERS_MAX)
      throw unsupported(`repeated aliases that stand for more than ${REPEATED_CHARACTERS_MAX} characters`);
  }

  /** A context in which a name means a column of the select list only if no table has such a column. */
  private columnsFirst(place: string): CompileContext {
    const alias = ({ name, table }: ColumnReference): Expression | undefined =>
      table !== undefined || this.scope.matches({ name }).length > 0 ? undefined : this.selected(name, place);
    return { ...this.planner.context(this.scope, place), alias, window: (call) => this.window(call) };
  }

  private selected(name: string, place: string): Expression | undefined {
    const found = this.names.find(name, place);
    if (found?.hasAggregate === true && this.scope.aggregate === undefined) throw cannotGroup(found);
    return this.checked(found);
  }

  /** Compiles a key of `GROUP BY` or of a window. If it is only an ambiguous name, the select list decides. */
  private key(node: ExpressionNode, place: string): Expression {
    const isAmbiguous = node.kind === 'column' && this.scope.matches(node).length > 1;
    return (isAmbiguous ? this.selected(node.name, place) : undefined) ?? compile(node, this.columnsFirst(place));
  }

  private groupKey(node: ExpressionNode): Expression {
    // A name that is ambiguous in the select list is an error, even if only one table has it.
    if (node.kind === 'column') this.outputNamed(node, 'group statement');
    const position = positionIn(node, this.outputs, 'group statement');
    if (position?.hasAggregate === true) throw cannotGroup(position);
    return this.checked(position) ?? this.key(node, 'group statement');
  }

  /**
   * Outside of aggregates, `HAVING` does not see the tables. A name means a grouped column, an item of the select list,
   * a selected column that has another alias, or a column of an enclosing query, in this order.
   */
  private having(node: ExpressionNode, groupBy: readonly Expression[]): readonly Expression[] {
    const place = 'having clause';
    const grouped = bySlot(groupBy);
    const alias = (reference: ColumnReference): Expression => {
      const output = this.outputNamed(reference, place);
      const found = this.columnIn(grouped, reference, place) ?? this.checked(output);
      return found ?? this.columnIn(this.selectedColumns, reference, place) ?? this.scope.outerColumn(reference, place);
    };
    const context = { ...this.planner.context(this.scope, place), alias };
    return splitConjuncts(compile(withZeroDateTests(node, context), context), context.session);
  }

  private orderKey(node: ExpressionNode): Expression {
    const place = 'order clause';
    const output = node.kind === 'column' ? this.outputNamed(node, place) : positionIn(node, this.outputs, place);
    return output?.expression ?? compile(node, this.columnsFirst(place));
  }

  /** @throws SqlError ER_NON_UNIQ_ERROR if two selected columns have the name, even if both have other aliases */
  private outputNamed(reference: ColumnReference, place: string): NamedOutput | undefined {
    const output = reference.table === undefined ? this.names.find(reference.name, place) : undefined;
    if (output === undefined) this.columnIn(this.selectedColumns, reference, place);
    return output;
  }

  private columnIn(columns: ColumnsBySlot, reference: ColumnReference, place: string): Expression | undefined {
    const found = this.scope.allMatches(reference).flatMap(({ column }) => columns.get(column.slot) ?? []);
    if (found.length > 1) throw ambiguousColumn(reference.name, place);
    return found[0];
  }
}

function bySlot(expressions: readonly Expression[]): ColumnsBySlot {
  return new Map(expressions.flatMap((column) => (column.slot === undefined ? [] : [[column.slot, column]])));
}

function cannotGroup({ column }: Output): SqlError {
  return sqlError('ER_WRONG_GROUP_FIELD', `Can't group on '${column.name}'`);
}
