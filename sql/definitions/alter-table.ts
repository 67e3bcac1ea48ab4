/**
 * Plans `ALTER TABLE`: compares the old definition with the new one, and chooses the cheapest way between them. The
 * rows stay where they are if they are valid under both definitions. Otherwise the table is copied.
 */
import { type Schema, type SchemaJob, withTable } from '#kit/sql/schema';
import { type Check, type Index, type Table, autoIncrementColumn } from '#kit/sql/table';
import { stateBefore } from '#labs/lab6b/index-states';
import { raiseCounter, skipIdsBelow } from '#sql/catalogue/auto-id-allocator';
import { findTable, isSameValue, withJobs } from '#sql/catalogue/schema';
import type { ExpressionNode } from '#sql/parser/ast';
import type { AlterTableNode } from '#sql/parser/definition-nodes';
import { parseCondition } from '#sql/parser/parse';
import { checkForeignKeys, checkTable, publicIdsOf, withEntryFormat } from '#sql/table-definition/define-table';

import { type AlterWork, checkMethod } from './alter-method';
import { alteredTable } from './altered-table';
import { canKeepStoredValues } from './column-changes';
import type { DefinitionContext } from './definition-context';
import { type Constraints, TableCopy, validateTable } from './existing-rows';
import { Notes, alreadyExists, baseTableNamed, databaseNamed, isTaken } from './names';
import {
  checkKeptForeignKeys,
  relatedTableIds,
  resolvesDanglingForeignKeys,
  withRenamedReferences,
} from './related-tables';
import { type Plan, requireIdle, runPlan, withNewIndex } from './run-plan';
import { withRowsDeleted } from './tables';

export async function alterTable(context: DefinitionContext, node: AlterTableNode): Promise<number> {
  const { ids, databaseOf } = context;
  const tableIn = (schema: Schema): Table => baseTableNamed(schema, databaseOf(node.table), node.table.name);
  const next = node.changes.flatMap((change) => (change.kind === 'autoIncrement' ? [change.next] : [])).at(-1);
  if (next !== undefined) await context.node.refresh();
  const counter =
    next === undefined ? undefined : { next, isLower: next < (await ids.peek(tableIn(context.node.current))) };
  return runPlan(context, (schema) => new TableAlteration(context, schema, tableIn(schema), node, counter).plan());
}

/** `AUTO_INCREMENT = next`. Nodes have reserved higher ids if it `isLower`: only a new table id makes them forget. */
interface Counter {
  readonly next: bigint;
  readonly isLower: boolean;
}

class TableAlteration {
  private readonly counter: Counter | undefined;
  private readonly next: Table;
  private readonly isRebuild: boolean;
  private readonly notes = new Notes();
  /** The ids of the table, and of its parents and children before and after the change. */
  private readonly family: readonly number[];

  constructor(
    private readonly context: DefinitionContext,
    private readonly schema: Schema,
    private readonly old: Table,
    private readonly node: AlterTableNode,
    counter: Counter | undefined,
  ) {
    const { changes } = node;
    requireIdle(schema, relatedTableIds(schema, old));
    const to = changes.flatMap((change) => (change.kind === 'rename' ? [change.to] : [])).at(-1);
    const place = to === undefined ? old : { database: databaseNamed(schema, context.databaseOf(to)), name: to.name };
    this.next = alteredTable(old, { changes, place, nowMs: context.nowMs, notes: this.notes });
    this.isRebuild = changes.some(({ kind }) => kind === 'rebuild');
    this.counter = autoIncrementColumn(this.next) === undefined ? undefined : counter;
    this.family = [...new Set([...relatedTableIds(schema, old), ...relatedTableIds(schema, this.next)])];
    requireIdle(schema, this.family);
    checkKeptForeignKeys(schema, old, this.next);
    checkTable(this.next);
    this.withDefinition(schema, this.next);
  }

  plan(): Plan {
    checkMethod(this.node, this.work());
    return { ...(this.needsCopy() ? this.byCopy() : this.inPlace()), notes: this.notes.errors };
  }

  private work(): AlterWork {
    const { old, next } = this;
    if (this.needsCopy()) return 'copy';
    const { checksForeignKeys, checksConstraints } = this.context.settings;
    const { foreignKeys, checks } = this.newConstraints();
    if (checksForeignKeys && foreignKeys.length > 0) return 'foreignKey';
    if (checksConstraints && checks.length > 0) return 'check';
    const [before, after] = [old, next].map(({ indexes }) => indexes.map(({ id }) => id));
    return isSameValue(before, after) ? 'definition' : 'index';
  }

  private needsCopy(): boolean {
    const { old, next } = this;
    const isKept = (id: number): boolean => id < old.columns.length && next.order.includes(id);
    const changesValues = next.order.some((id) => {
      const [from, to] = [old.columns[id], next.columns[id]!];
      if (to.isAutoIncrement && !from?.isAutoIncrement) return true;
      return from !== undefined && (!canKeepStoredValues(from.type, to.type) || (from.isNullable && !to.isNullable));
    });
    // Writers give no value to a hidden column, so they could not maintain an index on it.
    const indexesHidden = [...old.indexes, ...next.indexes].some(({ columns }) => !columns.every(isKept));
    const changesEntries = next.indexes.some(({ id, prefixLengths }) =>
      old.indexes.some((index) => index.id === id && !isSameValue(index.prefixLengths, prefixLengths)),
    );
    return (
      this.isRebuild ||
      changesValues ||
      indexesHidden ||
      changesEntries ||
      !isSameValue(old.primaryKey, next.primaryKey) ||
      this.counter?.isLower === true
    );
  }

  /** Puts the table into a schema, which may be newer than that of the plan. @throws SqlError if it does not fit */
  private withDefinition(schema: Schema, table: Table): Schema {
    const { old, context } = this;
    const { database, name } = table;
    databaseNamed(schema, database);
    if (isTaken(schema, database, name) && findTable(schema, database, name)?.id !== old.id) throw alreadyExists(name);
    const following = withRenamedReferences(schema, old, table);
    const changed = withTable(
      table.id === old.id ? following : withRowsDeleted(following, old, context.node.id),
      table,
    );
    const mayLackParents = !context.settings.checksForeignKeys || this.newConstraints().foreignKeys.length === 0;
    checkForeignKeys(changed, table, { mayLackParents });
    return changed;
  }

  private newConstraints(): Constraints {
    const { old, next } = this;
    const oldConditions = new Set(old.checks?.map((check) => conditionByIds(old, check)));
    return {
      // A foreign key that stays keeps its list of columns, also if names change.
      foreignKeys: (next.foreignKeys ?? []).filter(
        (key) => !old.foreignKeys?.some(({ columns }) => columns === key.columns),
      ),
      checks: (next.checks ?? []).filter((check) => !oldConditions.has(conditionByIds(next, check))),
    };
  }

  private byCopy(): Plan {
    const { context, schema, old, next } = this;
    const columns = next.columns.map(({ original: _, ...column }) =>
      column.state === 'public' ? column : { ...column, state: 'dropped' as const },
    );
    const indexes = next.indexes.map((index) => withEntryFormat(next, index));
    const table = { ...next, id: schema.nextTableId, firstId: old.firstId ?? old.id, columns, indexes };
    const copy = new TableCopy(context, old, { ...next, id: table.id, indexes }, this.counter?.next);
    const work = async (checkOwner: () => void): Promise<void> => {
      await copy.run(checkOwner);
      const constraints = { ...this.newConstraints(), checks: table.checks ?? [] };
      await validateTable(context, this.withDefinition(schema, table), table, constraints);
    };
    return {
      preparation: { tables: this.family, blocksWrites: true, copyId: table.id, work },
      publish: (newest) => this.withDefinition(newest, table),
      write: (transaction) => raiseCounter(transaction, table, copy.nextId),
      affectedRows: () => (this.countsRows() ? copy.rows : 0),
    };
  }

  /** MariaDB reports the rows of a copy as affected only if it has converted or checked them, or dropped their key. */
  private countsRows(): boolean {
    const { old, next } = this;
    const { foreignKeys, checks } = this.newConstraints();
    const converts = old.order.some((id) => {
      const [from, to] = [old.columns[id]!, next.columns[id]!];
      return !canKeepStoredValues(from.type, to.type) || (to.isAutoIncrement && !from.isAutoIncrement);
    });
    return (
      converts || foreignKeys.length + checks.length > 0 || (old.primaryKey.length > 0 && next.primaryKey.length === 0)
    );
  }

  private inPlace(): Plan {
    const { context, schema, old, next, counter } = this;
    const columns = next.columns.slice(old.columns.length);
    const indexes = next.indexes.filter(({ id }) => id >= old.nextIndexId);
    const sole = counter === undefined ? this.soleStep(indexes) : undefined;
    if (sole !== undefined) return { publish: () => sole };
    const constraints = this.newConstraints();
    const blocksWrites =
      constraints.foreignKeys.length + constraints.checks.length > 0 ||
      resolvesDanglingForeignKeys(schema, this.withDefinition(schema, next), old.id);
    let checked = 0;
    const work = async (): Promise<void> => {
      checked = await validateTable(context, this.withDefinition(schema, next), next, constraints);
    };
    const preparation = { tables: this.family, columns, indexes, blocksWrites, ...(blocksWrites && { work }) };
    return {
      preparation: blocksWrites || columns.length + indexes.length > 0 ? preparation : undefined,
      publish: (newest) => this.withRemovals(newest),
      affectedRows: () => checked,
      write: async (transaction) => (counter === undefined ? undefined : skipIdsBelow(transaction, next, counter.next)),
    };
  }

  /**
   * If the statement changes nothing, or only adds one index or column, it needs no undo: one job does all of it.
   */
  private soleStep([index]: readonly Index[]): Schema | undefined {
    const { schema, old, next } = this;
    if (isSameValue(old, next)) return schema;
    const job = { owner: this.context.node.id, tableId: old.id };
    if (index && isSameValue({ ...old, indexes: [...old.indexes, index], nextIndexId: index.id + 1 }, next))
      return withNewIndex(schema, { kind: 'addIndex', ...job, indexId: index.id }, index);
    const id = old.columns.length;
    const column = next.columns[id];
    const others = {
      ...next,
      columns: next.columns.filter((_, i) => i !== id),
      order: next.order.filter((other) => other !== id),
    };
    if (column === undefined || !isSameValue(old, others)) return undefined;
    const after = next.order[next.order.indexOf(id) - 1] ?? -1;
    const hidden = { ...old, columns: [...old.columns, { ...column, state: 'hidden' as const }] };
    return withJobs(withTable(schema, hidden), { kind: 'addColumn', ...job, column: id, after });
  }

  /** Publishes the new definition. Dropped indexes and columns take their first step, and jobs take the others. */
  private withRemovals(schema: Schema): Schema {
    const { old, next } = this;
    const job = { owner: this.context.node.id, tableId: old.id };
    const dropped = old.indexes.filter(({ id }) => !next.indexes.some((index) => index.id === id));
    const leaving = dropped.flatMap((index) => {
      const state = stateBefore('public');
      return state === 'absent' ? [] : [{ ...index, state }];
    });
    const jobs: SchemaJob[] = [
      ...dropped.map(({ id }) => ({ kind: 'dropIndex', ...job, indexId: id }) as const),
      ...old.order
        .filter((id) => !next.order.includes(id))
        .map((column) => ({ kind: 'dropColumn', ...job, column }) as const),
    ];
    return withJobs(this.withDefinition(schema, { ...next, indexes: [...next.indexes, ...leaving] }), ...jobs);
  }
}

/** The syntax tree of a check's condition as text, with the ids of its columns in place of their names. */
function conditionByIds({ columns }: Table, check: Check): string {
  return JSON.stringify(parseCondition(check), (_, value: unknown) => {
    if (typeof value === 'bigint') return `${value}n`;
    const node = value as ExpressionNode | null | undefined;
    return node?.kind === 'column' ? { column: publicIdsOf(columns).get(node.name.toLowerCase()) } : value;
  });
}
