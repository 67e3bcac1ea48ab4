/**
 * Goal: a node carries no state over from one job to another. Method: one host runs the jobs of several indexes in
 * several tables, first in sequence and then concurrently. The indexes of different tables have equal ids.
 */
import { indented } from '#grader/parts/scenarios/describe';
import type { ScriptedCode } from '#grader/parts/scenarios/raft/scripted-node';
import { frozen } from '#harness/simulation/own-data';
import { check } from '#harness/scenario/check';
import { handleOfId, numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import type { DescribeSubject } from '#harness/verdict/subject';
import { compareBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { SqlError } from '#kit/sql/errors';
import { rowKey } from '#kit/sql/keys';
import { type IndexJob, type Schema, findJob, indexOf } from '#kit/sql/schema';
import type { BackfillBatch, SchemaHost } from '#kit/sql/schema-host';
import type { IndexState } from '#kit/sql/table';
import { contains } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';

import { isStep } from './job-rules';

/**
 * Table ids that collide if a solution keeps only their lowest byte, adds them to an index id, or concatenates them
 * with an index id (1|11 and 11|1).
 */
const TABLE_IDS = [1, 11, 257];
const INDEX_IDS = [1, 11, 257];
const JOBS = TABLE_IDS.flatMap((tableId) =>
  INDEX_IDS.map((indexId): IndexJob => frozen({ kind: 'addIndex', owner: 'a', tableId, indexId })),
);

/** The first table needs two batches. */
const rowCountOf = (tableId: number): number => (tableId === TABLE_IDS[0] ? 260 : 3);

/** An upper bound for the batches and schema changes that all jobs need together. */
const CALLS_MAX = 5_000;
const SHOWN = 12;

const nameOf = ({ tableId, indexId }: Pick<IndexJob, 'tableId' | 'indexId'>): string =>
  `index ${indexId} of table ${tableId}`;

/** A schema and entries in memory, with one host for all jobs. */
class SeveralJobs {
  private schema: Schema = frozen({
    version: 2,
    databases: ['test'],
    tables: TABLE_IDS.map((id) => ({
      ...numbersTable(2),
      id,
      name: `t${id}`,
      indexes: INDEX_IDS.map((indexId) => ({
        ...valueIndex('delete-only', { id: indexId, isUnique: indexId > 1 }),
        name: `i${indexId}`,
      })),
      nextIndexId: 258,
    })),
    nextTableId: 258,
    jobs: JOBS,
  });
  private readonly rows: readonly KeyValue[] = TABLE_IDS.flatMap((id) =>
    Array.from({ length: rowCountOf(id) }, (_, row) => ({
      key: rowKey({ id }, handleOfId(row)),
      value: new Uint8Array(0),
    })),
  ).sort((left, right) => compareBytes(left.key, right.key));
  /** The keys of the rows that have an entry, by the name of the index. */
  private readonly entries = new Map(JOBS.map((job) => [nameOf(job), new Set<string>()]));
  private readonly history: string[] = [];
  private calls = 0;
  /** The error to inject into a backfill. It is thrown by the next batch that adds entries to a non-empty index. */
  private failure: Error | undefined;
  private hasFailed = false;

  private readonly host: SchemaHost = {
    id: 'a',
    liveNodes: async () => ['a'],
    readSchema: async () => this.schema,
    changeSchema: async (edit) => {
      await this.call();
      this.change(edit(this.schema));
    },
    beginBatch: async ({ id }) => {
      await this.call();
      return this.batch(id);
    },
    deleteEntries: async (table, index) => {
      await this.call();
      this.entries.get(nameOf({ tableId: table.id, indexId: index.id }))?.clear();
    },
  };

  constructor(private readonly code: ScriptedCode) {}

  /** Runs a job to its end, and checks the state and the entries of its index. */
  async complete(job: IndexJob): Promise<void> {
    await this.run(job);
    this.expectDone(job);
  }

  private expectDone(job: IndexJob): void {
    const [state, count] = job.kind === 'addIndex' ? ['public', rowCountOf(job.tableId)] : ['absent', 0];
    const found = { state: stateOf(this.schema, job), count: this.entries.get(nameOf(job))!.size };
    this.expect(
      found.state === state && found.count === count,
      `After the job ${job.kind}, expected that ${nameOf(job)} is ${state}, ` +
        `with ${quantity(count, 'entry', 'entries')}. ` +
        `It is ${found.state}, with ${quantity(found.count, 'entry', 'entries')}.`,
      () => ({ unsafe: found.state === 'public' && found.count < rowCountOf(job.tableId) }),
    );
    this.expect(findJob(this.schema, job) === undefined, `The schema still has the job for ${nameOf(job)}.`);
  }

  /** Runs a job whose backfill fails after its first batch. After an `SqlError`, the index must be dropped. */
  async interrupt(job: IndexJob, failure: Error): Promise<void> {
    this.failure = failure;
    this.hasFailed = false;
    let isRejected = false;
    await this.run(job).catch((error: unknown) => {
      const isSameCode = error instanceof SqlError && failure instanceof SqlError && error.code === failure.code;
      if (error !== failure && !isSameCode) throw error;
      isRejected = true;
      this.history.push(`runIndexJob rejects: ${String(error as Error)}`);
    });
    this.failure = undefined;
    if (!this.hasFailed) return;
    this.expect(isRejected, `A later batch has failed: ${String(failure)}. Expected that runIndexJob rejects with it.`);
    if (failure instanceof SqlError) this.expectDone({ ...job, kind: 'dropIndex' });
  }

  /** Adds the job that `DROP INDEX` adds. */
  drop(job: IndexJob): IndexJob {
    const removal: IndexJob = frozen({ ...job, kind: 'dropIndex' });
    this.schema = frozen({ ...this.schema, version: this.schema.version + 1, jobs: [...this.schema.jobs, removal] });
    return removal;
  }

  private async run(job: IndexJob): Promise<void> {
    this.history.push(`runIndexJob is called for the job ${job.kind} of ${nameOf(job)}`);
    await this.code.load('#labs/lab6b/index-jobs').runIndexJob(this.host, job);
  }

  private async call(): Promise<void> {
    await Promise.resolve();
    this.expect(++this.calls < CALLS_MAX, `After ${CALLS_MAX} calls of the host, the jobs are not done.`);
  }

  private change(edited: Schema): void {
    if (edited === this.schema) return;
    for (const job of JOBS) {
      const [from, to] = [stateOf(this.schema, job), stateOf(edited, job)];
      if (from === to) continue;
      this.history.push(`changeSchema: ${nameOf(job)} becomes ${to}`);
      this.expect(
        isStep('addIndex', from, to) || isStep('dropIndex', from, to),
        `One step has changed ${nameOf(job)} from ${from} to ${to}. Expected a neighbouring state.`,
      );
    }
    this.schema = frozen({ ...edited, version: this.schema.version + 1 });
  }

  private batch(tableId: number): BackfillBatch {
    const added: (readonly [entries: Set<string>, key: string])[] = [];
    let failure: Error | undefined;
    return {
      scan: async (range) => this.rows.filter(({ key }) => contains(range, key)).slice(0, range.limit),
      addEntries: async (index, rows) => {
        const entries = this.entries.get(nameOf({ tableId, indexId: index.id }))!;
        if (entries.size > 0 && rows.length > 0) failure ??= this.failure;
        this.hasFailed ||= failure !== undefined;
        if (failure !== undefined) throw failure;
        for (const { key } of rows) added.push([entries, toHex(key)]);
      },
      commit: async () => {
        if (failure !== undefined) throw failure;
        for (const [entries, key] of added) entries.add(key);
        this.history.push(`commit: a batch of table ${tableId}, with ${quantity(added.length, 'row')}`);
        return true;
      },
    };
  }

  private expect(condition: boolean, problem: string, about?: DescribeSubject): void {
    check(
      condition,
      'steps of a job',
      () =>
        `${problem} One node runs several jobs, and indexes of different tables have the same id.\n` +
        `What has happened last:\n${indented(this.history.slice(-SHOWN).join('\n'))}`,
      about,
    );
  }
}

function stateOf(schema: Schema, job: IndexJob): IndexState | 'absent' {
  return indexOf(schema, job)?.index.state ?? 'absent';
}

/** One backfill is interrupted and continues after all other jobs. Two other indexes cannot be built. */
export async function jobsInTurn(code: ScriptedCode): Promise<void> {
  const node = new SeveralJobs(code);
  const [interrupted, impossible, others] = [JOBS[0]!, JOBS.slice(1, 3), JOBS.slice(3)];
  await node.interrupt(interrupted, new Unavailable('the cluster does not answer'));
  for (const job of impossible) await node.interrupt(job, new SqlError(1062, '23000', 'two rows have the same values'));
  for (const job of [...others, interrupted]) await node.complete(job);
  for (const job of [...others, interrupted]) await node.complete(node.drop(job));
}

/** Several clients of one node add indexes at the same time. Each drops its index afterwards. */
export async function jobsAtOnce(code: ScriptedCode): Promise<void> {
  const node = new SeveralJobs(code);
  await Promise.all(
    JOBS.map(async (job) => {
      await node.complete(job);
      await node.complete(node.drop(job));
    }),
  );
}
