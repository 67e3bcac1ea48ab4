/**
 * Gives a statement all of its effects or none. All effects are published in one version of the schema. What must
 * happen before that version is a preparation, and an `UndoJob` removes it after an error or a crash.
 */
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { type SqlError, isSqlError, sqlError } from '#kit/sql/errors';
import {
  type IndexJob,
  type Schema,
  type SchemaJob,
  type UndoJob,
  findJob,
  indexOf,
  replaceJob,
  withTable,
} from '#kit/sql/schema';
import type { Column, Index } from '#kit/sql/table';
import { stateAfter } from '#labs/lab6b/index-states';
import { type Block, withBlock } from '#sql/catalogue/blocked-tables';
import { changeSchema, untilNoneBehind } from '#sql/catalogue/change-schema';
import { untilLoaded } from '#sql/catalogue/leases';
import { nameChanges } from '#sql/catalogue/name-changes';
import { withJobs } from '#sql/catalogue/schema';
import { lockNameOf } from '#sql/catalogue/tracked-transaction';

import type { DefinitionContext } from './definition-context';

/** What a statement does. */
export interface Plan {
  readonly preparation?: Preparation | undefined;
  /** Returns the newest schema with all effects of the statement. It may add jobs for the work that remains. */
  publish(schema: Schema): Schema;
  /** Writes counters in the transaction that publishes the effects. */
  write?(transaction: ClientTransaction, published: Schema): Promise<void>;
  /** Is called when the statement has taken effect. Default: 0. */
  affectedRows?(): number;
  /** The errors that `IF EXISTS` and `IF NOT EXISTS` have turned into notes. */
  readonly notes?: readonly SqlError[];
}

export interface Preparation {
  /** The ids of the tables that no other statement may change meanwhile. The first one gets the columns and indexes. */
  readonly tables: readonly number[];
  /** New columns. They stay hidden. */
  readonly columns?: readonly Column[];
  /** New indexes. They are built while others write. */
  readonly indexes?: readonly Index[];
  /** Whether the writes of all `tables` must then wait until the statement ends. */
  readonly blocksWrites: boolean;
  /** Reserves the next id for a copy of the table. */
  readonly copyId?: number;
  /** Runs while the writes wait. @param checkOwner throws if the statement has been undone */
  work?(checkOwner: () => void): Promise<void>;
}

/**
 * The plan of a statement that does nothing because of `IF [NOT] EXISTS`.
 * @throws `error`, unless `isSkipped` is true
 */
export function skipOrThrow(error: SqlError, isSkipped: boolean): Plan {
  if (!isSkipped) throw error;
  return { publish: (schema) => schema, notes: [error] };
}

class TablesBusy extends Error implements Block {
  readonly reason = 'another statement is changing the table';

  constructor(readonly isOver: Block['isOver']) {
    super();
  }
}

/**
 * Makes the statement wait, and then plan again, if one of the tables has an unfinished change.
 * @param kinds the kinds of jobs to wait for; by default all
 */
export function requireIdle(schema: Schema, ids: readonly number[], kinds?: readonly SchemaJob['kind'][]): void {
  const isIdle = (newest: Schema): boolean => !hasUnfinishedChange(newest, ids, kinds);
  if (!isIdle(schema)) throw new TablesBusy(isIdle);
}

export function hasUnfinishedChange(
  { jobs }: Schema,
  ids: readonly number[],
  kinds?: readonly SchemaJob['kind'][],
): boolean {
  return jobs.some((job) => {
    const tables = job.kind === 'undo' ? job.tables : [job.tableId];
    return (kinds?.includes(job.kind) ?? true) && tables.some((id) => ids.includes(id));
  });
}

/** @param planFor gets the newest schema. It may be called several times */
export function runPlan(context: DefinitionContext, planFor: (schema: Schema) => Plan): Promise<number> {
  return new PlanRun(context).run(planFor);
}

class PlanRun {
  private plan!: Plan;
  private undo: UndoJob | undefined;
  /** The jobs that the published version has added. */
  private remaining: readonly SchemaJob[] = [];
  /** Whether the first version of the preparation is committed. Only then does the statement own `copyId`. */
  private hasBegun = false;
  private isPublished = false;
  /** The version of the schema on which the plan is based. */
  private plannedVersion = 0;

  constructor(private readonly context: DefinitionContext) {}

  async run(planFor: (schema: Schema) => Plan): Promise<number> {
    const { node, settings } = this.context;
    try {
      await this.begin(planFor);
      if (this.undo !== undefined) {
        this.hasBegun = true;
        await this.prepare(this.plan.preparation!);
        await this.change(
          (schema) => this.published(this.withoutUndo(schema)),
          () => true,
        );
      } else if (!this.isPublished) {
        // `CREATE TABLE IF NOT EXISTS` may have found a table that another server has only just created.
        await node.refresh();
        await untilLoaded(node, this.plannedVersion);
      }
    } catch (error) {
      if (this.isPublished && isSqlError(error, 'ER_LOCK_WAIT_TIMEOUT'))
        throw sqlError('ER_UNKNOWN_ERROR', `The schema has changed, but not all servers use it yet: ${error.message}`);
      if (this.isPublished) throw new OutcomeUnknown('the schema has changed, but not all servers may know it yet');
      await this.rollBack();
      throw error;
    } finally {
      this.setUndo(undefined);
    }
    for (const job of this.remaining) await this.finish(job);
    for (const note of this.plan.notes ?? []) settings.warn(note, 'Note');
    return this.plan.affectedRows?.() ?? 0;
  }

  /** Publishes the statement, or begins its preparation. It waits for other statements that change its tables. */
  private async begin(planFor: (schema: Schema) => Plan): Promise<void> {
    const edit = (schema: Schema): Schema => {
      this.setUndo(undefined);
      this.context.checkLocks(schema);
      this.plannedVersion = schema.version;
      this.plan = planFor(schema);
      const { preparation } = this.plan;
      return preparation === undefined ? this.published(schema) : this.begun(schema, preparation);
    };
    for (;;) {
      try {
        return await this.change(edit, () => this.undo === undefined, true);
      } catch (error) {
        if (!(error instanceof TablesBusy)) throw error;
        await this.context.node.refresh();
        await this.context.untilUnblocked(error);
      }
    }
  }

  private change(edit: (schema: Schema) => Schema, isLast = (): boolean => false, isFirst = false): Promise<void> {
    const { node, interruption, commit } = this.context;
    interruption.throwIfAborted();
    return changeSchema(node, edit, {
      interruption,
      isFirst,
      commit,
      write: async (transaction, edited) => (isLast() ? this.plan.write?.(transaction, edited) : undefined),
      onCommit: () => (this.isPublished = isLast()),
    });
  }

  private setUndo(undo: UndoJob | undefined): void {
    const { suspended } = this.context.upkeep;
    if (this.undo !== undefined) suspended.delete(this.undo);
    if (undo !== undefined) suspended.add(undo);
    this.undo = undo;
  }

  private begun(schema: Schema, { tables, columns = [], indexes = [], blocksWrites, copyId }: Preparation): Schema {
    requireIdle(schema, tables);
    const table = schema.tables.find(({ id }) => id === tables[0])!;
    const undo: UndoJob = {
      ...this.unblocking(tables),
      columns: columns.map((_, i) => table.columns.length + i),
      indexes: indexes.map(({ id }) => id),
      ...(copyId !== undefined && { copyId }),
    };
    this.setUndo(undo);
    const begun = withTable(withJobs(schema, undo), {
      ...table,
      columns: [...table.columns, ...columns.map((column) => ({ ...column, state: 'hidden' as const }))],
      nextIndexId: Math.max(table.nextIndexId, ...undo.indexes.map((id) => id + 1)),
    });
    const nextTableId = copyId === undefined ? schema.nextTableId : copyId + 1;
    return { ...withBlock(begun, tables, blocksWrites && indexes.length === 0), nextTableId };
  }

  private async prepare({ tables, indexes = [], blocksWrites, work }: Preparation): Promise<void> {
    const { node, interruption } = this.context;
    for (const index of indexes) {
      const job: IndexJob = { kind: 'addIndex', owner: node.id, tableId: tables[0]!, indexId: index.id };
      await this.change((schema) => withNewIndex(this.owned(schema), job, index));
      await this.buildIndex(job);
    }
    if (blocksWrites && indexes.length > 0) await this.change((schema) => withBlock(this.owned(schema), tables, true));
    if (work === undefined) return;
    await untilNoneBehind(
      node,
      node.current.tables.filter(({ id }) => tables.includes(id)),
      interruption,
    );
    await work(() => this.owned(node.current));
  }

  private async buildIndex(job: IndexJob): Promise<void> {
    const { node, upkeep, interruption } = this.context;
    await upkeep.run(job, interruption);
    // Another server may have run the job, so we do not know the exact reason.
    if (indexOf(node.current, job)?.index.state !== 'public')
      throw sqlError(
        'ER_UNKNOWN_ERROR',
        'The index was not added: rows have the same values, or another client has dropped the table',
      );
  }

  /** @throws SqlError if another node has taken this one for dead, and undoes the statement */
  private owned(schema: Schema): Schema {
    if (findJob(schema, this.undo!)?.owner === this.context.node.id) return schema;
    throw sqlError(
      'ER_LOCK_WAIT_TIMEOUT',
      'The statement was undone, because this server lost contact with the cluster: repeat it',
    );
  }

  private withoutUndo(schema: Schema): Schema {
    return replaceJob(withBlock(this.owned(schema), this.undo!.tables, false), this.undo!);
  }

  private published(schema: Schema): Schema {
    const published = this.withNamesBlocked(schema, this.plan.publish(schema));
    // The job that ends a block runs first, because others can take long.
    this.remaining = published.jobs
      .filter((job) => !schema.jobs.includes(job))
      .toSorted((left, right) => Number(right.kind === 'undo') - Number(left.kind === 'undo'));
    return published;
  }

  /**
   * If the statement renames or replaces something, this blocks the names (see `name-changes.ts`). It also blocks their
   * tables, so that the block outlasts the transactions that write them under their old names.
   */
  private withNamesBlocked(before: Schema, after: Schema): Schema {
    const { taken, given } = nameChanges(before, after);
    if (taken.length === 0 || given.length === 0) return after;
    const names = new Set([...taken, ...given]);
    const tables = after.tables.filter((table) => names.has(lockNameOf(table))).map(({ id }) => id);
    return withJobs(withBlock(after, tables, true), { ...this.unblocking(tables), names: [...names] });
  }

  /** A job that only ends the block of these tables. Without tables, its `tableId` is 0, which no table has. */
  private unblocking(tables: readonly number[]): UndoJob {
    const { node, upkeep } = this.context;
    const statement = `${node.id}/${upkeep.nextStatement()}`;
    return { kind: 'undo', owner: node.id, tableId: tables[0] ?? 0, statement, tables, columns: [], indexes: [] };
  }

  private async rollBack(): Promise<void> {
    const { node, upkeep } = this.context;
    if (this.undo === undefined) return;
    const { copyId } = this.undo;
    try {
      await upkeep.run(this.undo);
      if (copyId === undefined || !this.hasBegun) return;
      // If another node has undone the statement, this one may have written more rows of the copy afterwards. But the
      // copy must stay if a commit without an answer has published it.
      await node.refresh();
      if (node.current.tables.every(({ id }) => id !== copyId))
        upkeep.runInBackground({ kind: 'deleteTable', owner: node.id, tableId: copyId });
    } catch {
      // The job is still in the schema, and the upkeep runs it when the cluster answers again.
    }
  }

  private async finish(job: SchemaJob): Promise<void> {
    const { node, upkeep } = this.context;
    if (job.kind === 'deleteTable') return upkeep.runInBackground(job);
    try {
      await (job.kind === 'addIndex' ? this.buildIndex(job) : upkeep.run(job));
    } catch (error) {
      if (findJob(node.current, job) === undefined) throw error;
      throw new OutcomeUnknown('the change of the schema is not finished: it continues in the background');
    }
  }
}

/** The schema with the first state of a new index, and with the job that builds it. */
export function withNewIndex(schema: Schema, job: IndexJob, index: Index): Schema {
  const table = schema.tables.find(({ id }) => id === job.tableId)!;
  return withTable(withJobs(schema, job), {
    ...table,
    indexes: [...table.indexes, { ...index, state: stateAfter('absent')! }],
    nextIndexId: Math.max(table.nextIndexId, index.id + 1),
  });
}
