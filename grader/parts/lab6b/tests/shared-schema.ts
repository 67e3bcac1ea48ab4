import { indented } from '#grader/parts/scenarios/describe';
import { frozen } from '#harness/simulation/own-data';
import { check } from '#harness/scenario/check';
import { handleOfId, numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { SqlError } from '#kit/sql/errors';
import { rowKey } from '#kit/sql/keys';
import { type IndexJob, type Schema, type SchemaJob, replaceJob, withIndexState } from '#kit/sql/schema';
import type { BackfillBatch, SchemaHost } from '#kit/sql/schema-host';
import type { Table } from '#kit/sql/table';
import { contains } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';
import { quantity } from '#kit/quantity';

import { INDEX, checkStep, hasTable, isUnread, jobsIn, stateAfterStep, stateIn } from './job-rules';
import type { SchemaPadding } from './padded-schema';

/** An upper bound for the host calls that any job needs. */
const CALLS_MAX = 200;
const SHOWN = 12;

/** An event that the test injects during one of the node's host calls. */
export interface Disturbance {
  readonly what: string;
  /** The number of the host call during which the event happens. */
  readonly at: number;
  readonly happen: (schema: SharedSchema, call: keyof SchemaHost | keyof BackfillBatch) => void;
}

/** Why the index cannot be built. */
export interface BackfillFailure {
  readonly code: number;
  readonly in: 'addEntries' | 'commit';
}

/**
 * The initial schema. Besides the job's own table, index and job entry, it has other tables, indexes and jobs, also of
 * other nodes. These are listed before and after the job's own, and some have the same ids.
 */
function firstSchema(job: IndexJob, isUnique: boolean): Schema {
  const { tableId, indexId } = INDEX;
  const tableOf = (id: number, ...indexes: Table['indexes']): Table => ({
    ...numbersTable(2, indexes),
    id,
    name: `t${id}`,
    nextIndexId: 4,
  });
  const own = valueIndex(job.kind === 'addIndex' ? 'delete-only' : 'public', { id: indexId, isUnique });
  const tables = [
    tableOf(tableId - 1, valueIndex('write-only', { id: indexId })),
    tableOf(tableId, valueIndex('backfill', { id: indexId - 1 }), own, valueIndex('write-only', { id: indexId + 1 })),
    tableOf(tableId + 1, valueIndex('delete-only', { id: indexId })),
  ];
  const jobs: readonly SchemaJob[] = [
    { kind: 'addIndex', owner: 'b', tableId: tableId - 1, indexId },
    { kind: 'addIndex', owner: INDEX.owner, tableId, indexId: indexId - 1 },
    { ...job },
    { kind: 'dropIndex', owner: 'b', tableId, indexId: indexId + 1 },
    { kind: 'dropColumn', owner: 'b', tableId, column: 2 },
    { kind: 'dropIndex', owner: INDEX.owner, tableId: tableId + 1, indexId },
  ];
  return frozen({
    version: 2,
    databases: ['test'],
    tables,
    nextTableId: tableId + 2,
    jobs,
    rowFormat: 'rows of lab6a',
  });
}

/** A schema in memory, and the host of a node that works on a job. Each change of the schema is checked. */
export class SharedSchema {
  private schema: Schema;
  private readonly history: string[] = [];
  private progress = { isFilled: false, isEmptied: false, isImpossible: false };
  private calls = 0;
  /** The injected error. It is cleared once `runIndexJob` has rejected with it. */
  pendingError: unknown;

  constructor(
    job: IndexJob,
    private readonly padding: SchemaPadding,
    private readonly notes: SubjectNotes,
    private readonly disturbance: Disturbance | undefined,
    private readonly failure?: BackfillFailure,
  ) {
    this.schema = firstSchema(job, failure?.code === 1062);
  }

  /** Whether the node made enough calls to reach the disturbance. */
  get isDisturbed(): boolean {
    return this.disturbance !== undefined && this.calls >= this.disturbance.at;
  }

  get current(): Schema {
    return this.schema;
  }

  /** The node begins another attempt at its job, with a new limit for its calls. */
  forgetCalls(): void {
    this.calls = 0;
  }

  note(sentence: string): void {
    this.history.push(sentence);
    this.notes.tell(() => sentence);
  }

  /** Applies a valid schema change by another node, without checking it. */
  replace(edit: (schema: Schema) => Schema): void {
    this.schema = frozen({ ...edit(this.schema), version: this.schema.version + 1 });
  }

  /**
   * Lets another node do the next step of the job.
   * @returns whether there was a step to do
   */
  advance(): boolean {
    const [kind] = jobsIn(this.schema);
    if (kind === undefined) return false;
    const job: IndexJob = { ...INDEX, kind };
    const old = stateIn(this.schema);
    const next = stateAfterStep(kind, old);
    const isDone = next === 'public' || old === 'absent';
    if (isDone) this.progress = { ...this.progress, isFilled: true, isEmptied: true };
    const adopted: IndexJob = { ...job, owner: 'b' };
    this.replace((schema) => replaceJob(withIndexState(schema, job, next), job, isDone ? undefined : adopted));
    return true;
  }

  describe(problem: string): string {
    const hidden = this.history.length - SHOWN;
    const lines = [...(hidden > 0 ? [`… ${hidden} more`] : []), ...this.history.slice(-SHOWN)];
    return `${problem}\nWhat has happened:\n${indented(lines.join('\n'))}`;
  }

  private async call(name: keyof SchemaHost | keyof BackfillBatch): Promise<void> {
    await Promise.resolve();
    check(++this.calls < CALLS_MAX, 'steps of a job', () =>
      this.describe(`After ${CALLS_MAX} calls of its host, runIndexJob has not returned.`),
    );
    if (this.calls !== this.disturbance?.at) return;
    const { what, happen } = this.disturbance;
    try {
      happen(this, name);
    } catch (error) {
      this.pendingError = error;
      throw error;
    } finally {
      this.note(`${what}: ${this.shown()}`);
    }
  }

  private shown(): string {
    const jobs = jobsIn(this.schema).map((kind) => `job ${kind}`);
    return `${hasTable(this.schema) ? `index ${stateIn(this.schema)}` : 'no table'}, ${jobs.join(', ') || 'no job'}`;
  }

  get host(): SchemaHost {
    return {
      id: INDEX.owner,
      liveNodes: async () => [...this.padding.nodes, 'a', 'b'],
      readSchema: async () => {
        await this.call('readSchema');
        this.note(`readSchema returns: ${this.shown()}`);
        return this.padding.add(this.schema);
      },
      changeSchema: (edit) => this.change(edit),
      beginBatch: async (table) => {
        await this.call('beginBatch');
        this.checkIds('beginBatch', table.id);
        if (!hasTable(this.schema)) throw new Unavailable('the definition of the table has changed');
        return this.batch();
      },
      deleteEntries: async (table, index) => {
        await this.call('deleteEntries');
        this.checkIds('deleteEntries', table.id, index.id);
        const state = stateIn(this.schema);
        this.note(`deleteEntries is called in this state: ${this.shown()}`);
        check(
          isUnread(state),
          'steps of a job',
          () =>
            this.describe(
              `The entries of the index were deleted when it was ${state}. Other nodes may still read them.`,
            ),
          () => ({ unsafe: state === 'public' }),
        );
        this.progress = { ...this.progress, isEmptied: state === 'absent' };
      },
    };
  }

  private checkIds(call: string, tableId: number, indexId?: number): void {
    check(
      tableId === INDEX.tableId && (indexId ?? INDEX.indexId) === INDEX.indexId,
      'steps of a job',
      () =>
        this.describe(
          `The job is about index ${INDEX.indexId} of table ${INDEX.tableId}. ` +
            `${call} was called for ${indexId === undefined ? '' : `index ${indexId} of `}table ${tableId}.`,
        ),
      () => ({ unsafe: call === 'deleteEntries' }),
    );
  }

  private async change(edit: (schema: Schema) => Schema): Promise<void> {
    await this.call('changeSchema');
    // Call `edit` once and discard its result. The real server also calls it again if some node is not ready for the
    // change, or if another change came first.
    edit(this.padding.add(this.schema));
    await this.call('changeSchema');
    const edited = this.padding.edit(this.schema, edit);
    if (edited === this.schema) return this.note('changeSchema changes nothing');
    const [before, after] = [this.schema, frozen({ ...edited, version: this.schema.version + 1 })];
    this.schema = after;
    this.note(`changeSchema stores: ${this.shown()}`);
    checkStep(before, after, this.progress, (problem) => this.describe(problem));
    // The change has taken effect, and now waits for the other nodes.
    await this.call('changeSchema');
  }

  private batch(): BackfillBatch {
    const isInTime = stateIn(this.schema) === 'backfill';
    const row = { key: rowKey({ id: INDEX.tableId }, handleOfId(1)), value: new Uint8Array(0) };
    let rows = 0;
    // As in the server, calls run one at a time, and all calls after an error reject with that error.
    let previous: Promise<unknown> = Promise.resolve();
    const inTurn = <Result>(name: keyof BackfillBatch, work: () => Result): Promise<Result> => {
      const result = previous.then(() => this.call(name)).then(work);
      previous = result;
      return result;
    };
    return {
      scan: (range) => inTurn('scan', () => (contains(range, row.key) ? [row] : [])),
      addEntries: (index, added) =>
        inTurn('addEntries', () => {
          this.checkIds('addEntries', INDEX.tableId, index.id);
          if (added.length > 0) this.failIn('addEntries');
          rows += added.length;
        }),
      commit: () =>
        inTurn('commit', () => {
          if (rows > 0) this.failIn('commit');
          this.note(`the backfill commits a batch with ${quantity(rows, 'row')}`);
          if (isInTime && rows > 0) this.progress = { ...this.progress, isFilled: true };
          return true;
        }),
    };
  }

  private failIn(call: 'addEntries' | 'commit'): void {
    if (this.failure?.in !== call) return;
    this.note(`the batch's ${call} throws the SqlError ${this.failure.code}`);
    this.progress = { ...this.progress, isImpossible: true };
    throw new SqlError(this.failure.code, 'HY000', 'the index cannot be built');
  }
}
