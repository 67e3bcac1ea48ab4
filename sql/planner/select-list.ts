import { sqlError, unknownColumn } from '#kit/sql/errors';
import type { OrderedBy } from '#sql/expressions/aggregates';
import type { CompileContext } from '#sql/expressions/compile-context';
import { compile } from '#sql/expressions/compile';
import { type Expression, counted } from '#sql/expressions/expression';
import { type SourceColumn, ambiguousColumn } from '#sql/expressions/scope';
import type { ExpressionNode, OutputNode } from '#sql/parser/ast';

import type { BuiltSources } from './build-sources';
import type { Planner, ResultColumn } from './planner';
import { findSource, sourceColumns } from './query-source';

/** As in MySQL, a column that is named after its expression has only the start of that text. */
const NAME_LENGTH_MAX = 255;

/** One column of a select list. */
export interface Output {
  readonly column: ResultColumn;
  readonly expression: Expression;
}

/** Compiles one item of a select list. A `*` has several columns. */
export function outputsOf(
  planner: Planner,
  built: BuiltSources,
  output: OutputNode,
  context: CompileContext,
): readonly Output[] {
  if (output.kind === 'all') {
    const columns = columnsOfStar(built, output);
    planner.names?.star(output, columns);
    const { heldValues, planning } = context.session;
    planning?.countExpressions(columns.length);
    return columns.map((found) => ({
      column: resultColumn(found),
      expression: counted(built.scope.read(found), heldValues),
    }));
  }
  const { expression: node, alias, text } = output;
  const expression = compile(node, context);
  const found = node.kind === 'column' ? built.scope.findOwn(node) : undefined;
  const column = found ? resultColumn(found) : { isNotNull: isNeverNull(node) };
  const keeping = built.sources.filter(({ keepsNames }) => keepsNames === true);
  const keepsName = keeping.some((source) => source === found?.source) && (output.isQuoted || keeping.length > 1);
  const name = alias ?? (keepsName ? found!.column.name : found ? text : text.slice(0, NAME_LENGTH_MAX));
  return [{ column: { ...column, name, type: expression.type }, expression }];
}

function columnsOfStar(
  { shown, sources }: BuiltSources,
  { table, database }: Extract<OutputNode, { kind: 'all' }>,
): readonly SourceColumn[] {
  if (table === undefined && shown.length === 0) throw sqlError('ER_NO_TABLES_USED', 'No tables used');
  if (table === undefined) return shown;
  const source = findSource(sources, { name: table, ...(database !== undefined && { database }) });
  if (source === undefined)
    throw sqlError('ER_BAD_TABLE_ERROR', `Unknown table '${database === undefined ? '' : `${database}.`}${table}'`);
  return sourceColumns(source);
}

function resultColumn({ source, column: { name, type, origin, isNotNull = false } }: SourceColumn): ResultColumn {
  return { name, type, table: source.alias, isNotNull, ...(origin && { origin }) };
}

function isNeverNull(node: ExpressionNode): boolean {
  if (node.kind === 'literal') return node.value !== null;
  return node.kind === 'is' || node.kind === 'exists' || (node.kind === 'aggregate' && node.aggregate.name === 'COUNT');
}

/** Resolves a position, as in `ORDER BY 2`. `undefined` if the node is something else. */
export function positionIn<Item>(node: ExpressionNode, items: readonly Item[], place: string): Item | undefined {
  if (node.kind !== 'literal' || typeof node.value !== 'bigint' || node.value < 0n) return undefined;
  const found = items[Number(node.value) - 1];
  if (found === undefined) throw unknownColumn(String(node.value), place);
  return found;
}

/** Drops each sort key that repeats an earlier one, as in `ORDER BY 1, 1`. It has no effect, but would need memory. */
export function withoutRepeats(order: readonly OrderedBy[]): readonly OrderedBy[] {
  const unseen = new Set(order.map(({ expression }) => expression));
  return order.filter(({ expression }) => unseen.delete(expression));
}

/** Finds the columns of a select list by their names. A computed column takes precedence over those of tables. */
export class OutputNames<Item extends Output> {
  private readonly byName = new Map<string, { readonly output: Item; readonly isAmbiguous: boolean }>();
  private indexed = 0;

  /** @param outputs the select list, which can still grow */
  constructor(private readonly outputs: readonly Item[]) {}

  /** @throws SqlError ER_NON_UNIQ_ERROR if two different columns of tables have this name in the select list */
  find(name: string, place: string): Item | undefined {
    while (this.indexed < this.outputs.length) this.add(this.outputs[this.indexed++]!);
    const found = this.byName.get(name.toLowerCase());
    if (found?.isAmbiguous === true) throw ambiguousColumn(name, place);
    return found?.output;
  }

  private add(output: Item): void {
    const name = output.column.name.toLowerCase();
    const earlier = this.byName.get(name)?.output.expression;
    const { slot } = output.expression;
    if (earlier === undefined) this.byName.set(name, { output, isAmbiguous: false });
    else if (earlier.slot !== undefined && earlier.slot !== slot)
      this.byName.set(name, { output, isAmbiguous: slot !== undefined });
  }
}
