/**
 * Goal: a job survives a failure of any length. Method: one kind of call fails in each of many attempts at a job. Then
 * it works again, and the job must end as if nothing had happened.
 */
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { RunFailed } from '#harness/verdict/verdict';
import { quantity } from '#kit/quantity';
import { SqlError } from '#kit/sql/errors';
import type { IndexJob } from '#kit/sql/schema';
import { Unavailable } from '#kit/unavailable';

import { INDEX, jobsIn, stateIn } from './job-rules';
import { SchemaPadding } from './padded-schema';
import { SharedSchema } from './shared-schema';

interface Outage {
  readonly kind: IndexJob['kind'];
  readonly call: 'beginBatch' | 'changeSchema' | 'deleteEntries';
  readonly error: () => Error;
}

const unavailable = (): Error => new Unavailable('the cluster does not answer');

export const OUTAGES: readonly Outage[] = [
  { kind: 'addIndex', call: 'beginBatch', error: unavailable },
  {
    kind: 'addIndex',
    call: 'changeSchema',
    error: () => new SqlError(1205, 'HY000', 'another server still uses the table'),
  },
  { kind: 'dropIndex', call: 'deleteEntries', error: unavailable },
];

export async function failForLong(context: ScenarioContext, { kind, call, error }: Outage): Promise<void> {
  const code = await loadCode(context);
  const { runIndexJob } = code.load('#labs/lab6b/index-jobs');
  const job = { ...INDEX, kind };
  const schema = new SharedSchema(job, new SchemaPadding(context, 'b', 0), code.subject('job'), undefined);
  // As in the server, a node has one host for all of its calls.
  const { host } = schema;
  const working = host[call];
  const failure = error();
  Object.assign(host, { [call]: () => Promise.reject(failure) });
  const attempts = 1 + padding(context, 'more failed attempts');
  for (let attempt = 1; attempt <= attempts; attempt++) {
    const found = await runIndexJob(host, job).catch((thrown: unknown) => thrown);
    if (RunFailed.is(found)) throw found;
    check(found === failure && jobsIn(schema.current).includes(kind), 'steps of a job', () =>
      schema.describe(
        `In ${quantity(attempt, 'call')} of runIndexJob, ${call} has failed: ${String(failure)}. Expected that each ` +
          `rejects with this error, and leaves the job ${kind} in the schema.`,
      ),
    );
    schema.forgetCalls();
  }
  Object.assign(host, { [call]: working });
  await runIndexJob(host, job);
  const expected = kind === 'addIndex' ? 'public' : 'absent';
  check(stateIn(schema.current) === expected && jobsIn(schema.current).length === 0, 'steps of a job', () =>
    schema.describe(
      `${call} has failed in ${quantity(attempts, 'call')} of runIndexJob, and works again. Expected that the next ` +
        `call ends the job ${kind}, and leaves the index ${expected}.`,
    ),
  );
}
