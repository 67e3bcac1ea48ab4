/**
 * Goal: a job is correct whatever happens between two of its steps. Method: one node runs a job on an in-memory schema.
 * One of its calls is disturbed: another node works on the job, a client drops the index or the table, or the call
 * fails. Each call is disturbed in turn, and every schema change is checked.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { f1 } from '#grader/parts/scenarios/references';
import { SENTENCE_MAX } from '#harness/report/story/story';
import { check } from '#harness/scenario/check';
import { numbersTable } from '#harness/scenario/sql/numbers-table';
import { RunFailed, shorten } from '#harness/verdict/verdict';
import { TypeKVError } from '#kit/errors';
import { SqlError } from '#kit/sql/errors';
import { type IndexJob, replaceJob, withIndexState, withTable } from '#kit/sql/schema';
import { Unavailable } from '#kit/unavailable';

import { INDEX, jobsIn, stateIn } from './job-rules';
import { OUTAGES, failForLong } from './long-failures';
import { SchemaPadding } from './padded-schema';
import { jobsAtOnce, jobsInTurn } from './several-jobs';
import { type BackfillFailure, type Disturbance, SharedSchema } from './shared-schema';

const REMOVAL: IndexJob = { ...INDEX, kind: 'dropIndex' };

function finish(schema: SharedSchema): void {
  while (schema.advance());
}

/**
 * Lets another node finish the job. If the index is then public, that node starts to drop it, and stops when the index
 * is back in the state that it had before this call.
 */
function dropAfterwards(schema: SharedSchema): void {
  const state = stateIn(schema.current);
  finish(schema);
  if (stateIn(schema.current) !== 'public') return;
  schema.replace((old) => ({ ...old, jobs: [...old.jobs, REMOVAL] }));
  while (stateIn(schema.current) !== state && schema.advance());
}

function giveUp(schema: SharedSchema): void {
  if (stateIn(schema.current) === 'backfill') schema.replace((old) => replaceJob(old, INDEX, REMOVAL));
}

/** Changes the schema as `DROP TABLE` does. */
function dropTable(schema: SharedSchema): void {
  schema.replace((old) => ({
    ...old,
    tables: old.tables.filter(({ id }) => id !== INDEX.tableId),
    jobs: [...old.jobs, { kind: 'deleteTable', owner: 'b', tableId: INDEX.tableId }],
  }));
}

/** Changes another index, so that the table gets a new version while the job's index is unchanged. */
function changeOtherIndex(schema: SharedSchema): void {
  const other = { ...INDEX, indexId: INDEX.indexId - 1 };
  schema.replace((old) => replaceJob(withIndexState(old, other, 'public'), other));
}

function failOtherwise(): never {
  throw new TypeKVError('Stopped', 'the client is closed');
}

function fail(): never {
  throw new Unavailable('the cluster does not answer');
}

/** Rejects a schema change, as the server does if another node uses an old definition for too long. */
function refuseChange(_: SharedSchema, call: string): void {
  if (call === 'changeSchema') throw new SqlError(1205, 'HY000', 'another server still uses the table');
}

const DISTURBANCES: readonly Omit<Disturbance, 'at'>[] = [
  { what: 'the call fails with Unavailable', happen: fail },
  { what: 'the call fails with a TypeKVError', happen: failOtherwise },
  { what: 'if the call is changeSchema, it fails with the SqlError 1205', happen: refuseChange },
  { what: 'another node does the next step', happen: (schema) => void schema.advance() },
  { what: 'another node finishes the job', happen: finish },
  { what: 'another node finishes the job, and a client drops the index', happen: dropAfterwards },
  { what: 'another node finds that the index cannot be built', happen: giveUp },
  { what: 'a client drops the table', happen: dropTable },
  { what: 'another index of the table becomes public', happen: changeOtherIndex },
  {
    what: 'a client creates another table',
    happen: (schema) =>
      schema.replace((old) => withTable(old, { ...numbersTable(old.version + 1), id: 9, name: 'other' })),
  },
];

const FAILURES: readonly BackfillFailure[] = [
  { code: 1062, in: 'addEntries' },
  { code: 1205, in: 'commit' },
];

export const jobSteps = gradedTest('lab6b', 'job-steps', {
  title:
    'Each step of a job fits the newest schema, also if another node has worked on the job, or a client has ' +
    'dropped the index or the table',
  points: 8,
  seeds: 1,
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'jobs',
  async run(context) {
    const padding = new SchemaPadding(context, 'b');
    for (const job of [INDEX, REMOVAL])
      await context.part(async (part) => void (await complete(await loadCode(part), padding, job)));
    for (const disturbance of DISTURBANCES)
      for (const job of [INDEX, REMOVAL])
        await context.part(async (part) => disturbEachCall(await loadCode(part), padding, job, disturbance));
    for (const failure of FAILURES)
      await context.part(async (part) => {
        const code = await loadCode(part);
        await expectFailure(code, padding, failure);
        for (const disturbance of DISTURBANCES) await disturbEachCall(code, padding, INDEX, disturbance, failure);
      });
    for (const jobs of [jobsInTurn, jobsAtOnce]) await context.part(async (part) => jobs(await loadCode(part)));
    for (const outage of OUTAGES) await context.part((part) => failForLong(part, outage));
    for (const job of [INDEX, REMOVAL])
      await context.part(async (part) => overtakeEachCall(await loadCode(part), padding, job));
  },
});

async function disturbEachCall(
  code: ScriptedCode,
  padding: SchemaPadding,
  job: IndexJob,
  disturbance: Omit<Disturbance, 'at'>,
  failure?: BackfillFailure,
): Promise<void> {
  // A large schema takes time. A step has four calls, so every third call still includes each of the four.
  const stride = padding.isEmpty ? 1 : 3;
  for (let at = 1, isOver = false; !isOver; at += stride) {
    const schema = await complete(code.fresh(), padding, job, { ...disturbance, at }, failure);
    isOver = !schema.isDisturbed;
  }
}

/** After two steps of another node, a step that is repeated blindly sets an earlier state again. */
async function overtakeEachCall(code: ScriptedCode, padding: SchemaPadding, job: IndexJob): Promise<void> {
  const happen = (schema: SharedSchema): void => void (schema.advance() && schema.advance());
  for (let at = 1, isOver = false; !isOver; at++) {
    const schema = await complete(code.fresh(), padding, job, { what: 'another node does two steps', happen, at });
    isOver = !schema.isDisturbed;
  }
}

async function complete(
  code: ScriptedCode,
  padding: SchemaPadding,
  job: IndexJob,
  disturbance?: Disturbance,
  failure?: BackfillFailure,
): Promise<SharedSchema> {
  const schema = new SharedSchema(job, padding, code.subject('job'), disturbance, failure);
  await work(code, schema, job);
  // Run the jobs that are left in the schema, as a real node would.
  for (const kind of jobsIn(schema.current)) await work(code, schema, { ...INDEX, kind });
  return schema;
}

/** Runs a job as a node does: after an error, it retries as long as the schema still has the job. */
async function work(code: ScriptedCode, schema: SharedSchema, job: IndexJob, attempts = 3): Promise<void> {
  const error = await errorOf(code, schema, job);
  const { pendingError } = schema;
  schema.pendingError = undefined;
  if (error !== undefined && error !== pendingError && !['SqlError', 'Unavailable'].includes(error.name)) throw error;
  check(pendingError === undefined || error === pendingError, 'steps of a job', () =>
    schema.describe(
      `A call of the host has failed: ${String(pendingError)}. Expected that runIndexJob rejects with this error.`,
    ),
  );
  const isLeft = jobsIn(schema.current).includes(job.kind);
  if (error !== undefined && isLeft && attempts > 1) return work(code, schema, job, attempts - 1);
  check(!isLeft, 'steps of a job', () =>
    schema.describe(`runIndexJob has returned, and the schema still has the job ${job.kind}.`),
  );
}

async function errorOf(code: ScriptedCode, schema: SharedSchema, job: IndexJob): Promise<Error | undefined> {
  schema.note(`runIndexJob is called for the job ${job.kind}`);
  const { runIndexJob } = code.load('#labs/lab6b/index-jobs');
  try {
    return void (await runIndexJob(schema.host, job));
  } catch (error) {
    // The verdict of a check is no result of the solution.
    if (!RunFailed.is(error)) schema.note(`runIndexJob rejects with \`${shorten(String(error), SENTENCE_MAX)}\``);
    return error as Error;
  }
}

async function expectFailure(code: ScriptedCode, padding: SchemaPadding, failure: BackfillFailure): Promise<void> {
  const schema = new SharedSchema(INDEX, padding, code.subject('job'), undefined, failure);
  const error = await errorOf(code, schema, INDEX);
  check(
    (error as { code?: number } | undefined)?.code === failure.code,
    'unique indexes',
    () =>
      schema.describe(
        `The index cannot be built. Expected that runIndexJob drops it, and rejects with the SqlError ${failure.code}.`,
      ),
    () => ({ unsafe: error === undefined }),
  );
  check(stateIn(schema.current) === 'absent' && jobsIn(schema.current).length === 0, 'unique indexes', () =>
    schema.describe(
      'The index cannot be built. Expected that it is dropped before runIndexJob rejects, and that no job is left.',
    ),
  );
}
