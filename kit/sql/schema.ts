import type { Index, IndexState, StoredSql, Table } from './table';

/** A schema change of several steps, which one node carries out. If that node dies, another node continues it. */
export interface Job {
  /** The id of the node that carries out the job. */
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
  /** The id of the column after which the new column is placed. -1 places it first. If missing, it is placed last. */
  readonly after?: number;
}

/** Deletes the data of a table that is no longer in the schema. */
export interface TableJob extends Job {
  readonly kind: 'deleteTable';
}

/**
 * Removes what a statement of several steps has prepared. The last step of the statement deletes this job, so it runs
 * only if the statement fails or its node dies.
 */
export interface UndoJob extends Job {
  readonly kind: 'undo';
  /** Identifies the statement in the cluster. */
  readonly statement: string;
  /** The ids of the tables that no other statement may change meanwhile. The statement may block their writes. */
  readonly tables: readonly number[];
  /** The ids of the new columns and indexes of the table `tableId`. */
  readonly columns: readonly number[];
  readonly indexes: readonly number[];
  /** The id under which the statement copies the table. */
  readonly copyId?: number;
  /** The names that no statement may use until this job is done, as `database.table` in lower case. */
  readonly names?: readonly string[];
}

export type SchemaJob = IndexJob | ColumnJob | TableJob | UndoJob;

/** A stored query. */
export interface View extends StoredSql {
  readonly database: string;
  readonly name: string;
  readonly columns: readonly string[];
  /** The query, as SQL. */
  readonly query: string;
}

/** A lock of `LOCK TABLES`. */
export interface TableLock {
  /** `database.table`, in lower case. */
  readonly table: string;
  readonly mode: 'read' | 'write';
  /** The id of the node, and of its connection that holds the lock. */
  readonly node: string;
  readonly connection: number;
}

/** All definitions of a cluster. Every change makes a new version. */
export interface Schema {
  readonly version: number;
  readonly databases: readonly string[];
  readonly tables: readonly Table[];
  readonly views?: readonly View[];
  /** The collation of new tables, by the lower-case name of each database. No entry: `utf8mb4_0900_bin`. */
  readonly collations?: Readonly<Record<string, string>>;
  /** The comments of databases, by their lower-case names. */
  readonly comments?: Readonly<Record<string, string>>;
  readonly locks?: readonly TableLock[];
  /** The last `WRITE` lock of each table, even if it was released, with the version of the schema that added it. */
  readonly lastWriteLocks?: readonly (TableLock & { readonly version: number })[];
  readonly nextTableId: number;
  readonly jobs: readonly SchemaJob[];
  /**
   * A fingerprint of the tables' row encoding, which differs between solutions of lab6a. If missing, the rows have the
   * encoding of the reference solution.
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

/** The index that a job changes, with its table; `undefined` if either does not exist. */
export function indexOf(
  { tables }: Schema,
  job: IndexJob,
): { readonly table: Table; readonly index: Index } | undefined {
  const table = tables.find(({ id }) => id === job.tableId);
  const index = table?.indexes.find(({ id }) => id === job.indexId);
  return table && index && { table, index };
}

/** Returns the schema with the job's index in another state. The state `absent` removes the index. */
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

/** The current version of a job in the schema, possibly with another owner; `undefined` if the job is done. */
export function findJob({ jobs }: Pick<Schema, 'jobs'>, job: SchemaJob): SchemaJob | undefined {
  return jobs.find((other) => isSameJob(other, job));
}

/** Returns the schema with `job` replaced by `other`, or with `job` removed if `other` is missing. */
export function replaceJob(schema: Schema, job: SchemaJob, other?: SchemaJob): Schema {
  return { ...schema, jobs: schema.jobs.flatMap((old) => (isSameJob(old, job) ? (other ?? []) : old)) };
}
