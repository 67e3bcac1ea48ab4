import type { Index, IndexState, Table } from './table';

/** A change of several steps that a node works on. If the node dies, another one continues. */
interface Job {
  /** The id of the node. */
  readonly owner: string;
  readonly tableId: number;
}

export interface IndexJob extends Job {
  readonly kind: 'addIndex' | 'dropIndex';
  readonly indexId: number;
}

export interface ColumnJob extends Job {
  readonly kind: 'addColumn' | 'dropColumn';
  readonly column: number;
  /** The column after which a new one is shown; -1: it is the first one; missing: the last one. */
  readonly after?: number;
}

/** Deletes the data of a table that is no longer in the schema. */
export interface TableJob extends Job {
  readonly kind: 'deleteTable';
}

export type SchemaJob = IndexJob | ColumnJob | TableJob;

/** All definitions of a cluster. Every change makes a new version. */
export interface Schema {
  readonly version: number;
  readonly databases: readonly string[];
  readonly tables: readonly Table[];
  readonly nextTableId: number;
  readonly jobs: readonly SchemaJob[];
  /**
   * How the rows of the tables are written, as each solution of lab6a has its own format. Missing: as the reference
   * writes them.
   */
  readonly rowFormat?: string;
}

/** The schema with a changed table. The table gets the version of the new schema. */
export function withTable(schema: Schema, table: Table): Schema {
  const changed = { ...table, version: schema.version + 1 };
  const isNew = schema.tables.every(({ id }) => id !== table.id);
  return {
    ...schema,
    tables: isNew ? [...schema.tables, changed] : schema.tables.map((old) => (old.id === table.id ? changed : old)),
  };
}

/** The index of a job with its table; `undefined`: one of them does not exist. */
export function indexOf(
  { tables }: Schema,
  job: IndexJob,
): { readonly table: Table; readonly index: Index } | undefined {
  const table = tables.find(({ id }) => id === job.tableId);
  const index = table?.indexes.find(({ id }) => id === job.indexId);
  return table && index && { table, index };
}

/** The schema with another state of the index of a job. `absent` removes the index. */
export function withIndexState(schema: Schema, job: IndexJob, state: IndexState | 'absent'): Schema {
  const found = indexOf(schema, job);
  if (found === undefined) return schema;
  const { table, index } = found;
  const indexes = table.indexes.flatMap((other) =>
    other !== index ? other : state === 'absent' ? [] : { ...index, state },
  );
  return withTable(schema, { ...table, indexes });
}

/** Whether two jobs are the same, apart from their owners. */
function isSameJob({ owner: _, ...left }: SchemaJob, { owner: __, ...right }: SchemaJob): boolean {
  return JSON.stringify(left) === JSON.stringify(right);
}

/** The job as the schema has it now, maybe with another owner; `undefined`: it is done. */
export function findJob({ jobs }: Pick<Schema, 'jobs'>, job: SchemaJob): SchemaJob | undefined {
  return jobs.find((other) => isSameJob(other, job));
}

/** The schema with another job in the place of one; without it if there is no other. */
export function replaceJob(schema: Schema, job: SchemaJob, other?: SchemaJob): Schema {
  return { ...schema, jobs: schema.jobs.flatMap((old) => (isSameJob(old, job) ? (other ?? []) : old)) };
}
