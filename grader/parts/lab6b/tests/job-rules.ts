import type { Values } from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import { type IndexJob, type Schema, type SchemaJob, indexOf } from '#kit/sql/schema';
import type { IndexState } from '#kit/sql/table';

type State = IndexState | 'absent';

export const INDEX: IndexJob = { kind: 'addIndex', owner: 'a', tableId: 3, indexId: 2 };

const NEXT: Readonly<Record<IndexJob['kind'], Partial<Record<State, State>>>> = {
  addIndex: { 'delete-only': 'write-only', 'write-only': 'backfill', backfill: 'public' },
  dropIndex: { public: 'write-only', backfill: 'write-only', 'write-only': 'delete-only', 'delete-only': 'absent' },
};

/** The state after a correct step of a job. */
export function stateAfterStep(kind: IndexJob['kind'], state: State): State {
  return NEXT[kind][state] ?? state;
}

/** Whether one step of a job may lead from the first state to the second, which is another one. */
export function isStep(kind: IndexJob['kind'], from: State, to: State): boolean {
  // Writers do the same in backfill and in write-only, so an index that nobody has read can skip the second.
  return NEXT[kind][from] === to || (kind === 'dropIndex' && from === 'backfill' && to === 'delete-only');
}

export function stateIn(schema: Schema, job = INDEX): State {
  return indexOf(schema, job)?.index.state ?? 'absent';
}

/** The kinds of the jobs that are about the same index as `job`. */
export function jobsIn({ jobs }: Schema, job = INDEX): readonly IndexJob['kind'][] {
  return jobs.filter((other) => isOfIndex(other, job)).map(({ kind }) => kind);
}

export function isOfIndex(job: SchemaJob, { tableId, indexId }: IndexJob): job is IndexJob {
  return 'indexId' in job && job.tableId === tableId && job.indexId === indexId;
}

export function hasTable({ tables }: Schema, job = INDEX): boolean {
  return tables.some(({ id }) => id === job.tableId);
}

/** Whether `deleteEntries` does no harm yet. It counts only in the state `absent`: see `Progress.isEmptied`. */
export function isUnread(state: State): boolean {
  return state === 'absent' || state === 'delete-only';
}

/** The job's progress that is not recorded in the schema. */
export interface Progress {
  /** Whether the old rows have been backfilled since the index entered the backfill state. */
  readonly isFilled: boolean;
  /** The entries were deleted after the index had become absent. */
  readonly isEmptied: boolean;
  /** The host has thrown an `SqlError`: the index cannot be built. */
  readonly isImpossible: boolean;
}

/**
 * Checks that one step of a job may turn the first schema into the second.
 * @param describe describes the preceding events for the failure message
 */
export function checkStep(
  before: Schema,
  after: Schema,
  progress: Progress,
  describe: (problem: string) => string,
): void {
  const wrong = findWrongStep({ job: INDEX, before, after, progress });
  check(
    wrong === undefined,
    'steps of a job',
    () => describe(wrong!.problem),
    () => ({ unsafe: isHarmfulStep(before, after, progress) }),
  );
}

export interface JobStep {
  readonly job: IndexJob;
  readonly before: Schema;
  readonly after: Schema;
  readonly progress: Progress;
}

export interface WrongStep {
  readonly rule: 'others' | 'version' | 'state' | 'backfill' | 'public job' | 'new job' | 'early end' | 'entries';
  readonly problem: string;
  /** The same in a few words, for a contract. */
  readonly values: Values;
}

/** Returns the first rule that a step breaks. */
export function findWrongStep(step: JobStep): WrongStep | undefined {
  return findSideEffect(step) ?? findWrongState(step) ?? findWrongJobs(step);
}

function findSideEffect({ job, before, after }: JobStep): WrongStep | undefined {
  // A schema can be large, and a step shares most of its parts with the schema before.
  const shared = new Set<object>(before.tables).intersection(new Set(after.tables));
  const lost = differencesOf(othersIn(before, job, shared), othersIn(after, job, shared));
  if (lost.length > 0) {
    const problem =
      `This step has changed what does not belong to its job: ${lost.join(', ')}. ` +
      `The job is about index ${job.indexId} of table ${job.tableId}. ` +
      'Make the new schema from the one that edit gets, not from an older one, and keep all other tables, ' +
      'indexes and jobs.';
    return { rule: 'others', problem, values: { 'other changes': [[], lost] } };
  }
  const to = stateIn(after, job);
  const version = after.tables.find(({ id }) => id === job.tableId)?.version;
  if (stateIn(before, job) !== to && version !== after.version) {
    const problem =
      'The state of the index has changed, and its table does not have the version of the new schema. ' +
      'So nobody waits for other nodes. Use withIndexState.';
    return { rule: 'version', problem, values: { 'version of the table': [after.version, version] } };
  }
  const [old, changed] = [before, after].map((schema) => indexOf(schema, job)?.index);
  if (!old || !changed || printFields({ ...old, state: to }) === printFields(changed)) return undefined;
  const problem =
    `Expected that a step changes only the state of the index ${printFields(old)}, ` + `found ${printFields(changed)}.`;
  return { rule: 'others', problem, values: { index: [{ ...old, state: to }, changed] } };
}

function findWrongState({ job, before, after, progress }: JobStep): WrongStep | undefined {
  const [from, to] = [stateIn(before, job), stateIn(after, job)];
  if (from === to) return undefined;
  const [jobs, left] = [jobsIn(before, job), jobsIn(after, job)];
  // Any job may roll back an index that cannot be built.
  const kinds = [...jobs, ...left, ...(progress.isImpossible && jobs.length > 0 ? (['dropIndex'] as const) : [])];
  if (!kinds.some((kind) => isStep(kind, from, to))) {
    const next = jobs.map((kind) => NEXT[kind][from]).filter((state) => state !== undefined);
    const problem =
      `The index was ${from}, and the schema had ${listJobs(jobs)}. Expected that the index ` +
      `${next.length > 0 ? `becomes ${next.join(' or ')}, or ` : ''}stays ${from}. This step has made it ${to}.`;
    return { rule: 'state', problem, values: { state: [[...next, from].join(' or '), to] } };
  }
  if (to !== 'public' || progress.isFilled) return undefined;
  const problem =
    'The index is public, and nobody has written the entries of older rows since it was in the state backfill.';
  return { rule: 'backfill', problem, values: { state: [from, to] } };
}

function findWrongJobs({ job, before, after, progress }: JobStep): WrongStep | undefined {
  const [jobs, left, to] = [jobsIn(before, job), jobsIn(after, job), stateIn(after, job)];
  if (new Set(left).size < left.length) {
    const problem = `The schema has ${listJobs(left)}. Expected each job only once.`;
    return { rule: 'new job', problem, values: { jobs: [[...new Set(left)], left] } };
  }
  if (to === 'public' && left.includes('addIndex')) {
    const problem =
      'The index is public, and the schema still has the job addIndex. A client can drop the index now: ' +
      'then two jobs change its state in opposite directions. ' +
      'Remove the job in the same change.';
    return { rule: 'public job', problem, values: { jobs: [[], left] } };
  }
  const mayDrop = progress.isImpossible && jobs.length > 0;
  if (!left.every((kind) => jobs.includes(kind) || (kind === 'dropIndex' && mayDrop))) {
    const problem =
      `The schema had ${listJobs(jobs)}. Now it has ${listJobs(left)}. Only an SqlError of the backfill means ` +
      'that the index cannot be built, and only while the schema has the job.';
    return { rule: 'new job', problem, values: { jobs: [jobs, left] } };
  }
  if (jobs.length === 0 || left.length > 0 || to === 'public' || !hasTable(after, job)) return undefined;
  if (to !== 'absent') {
    const problem = `The job was removed when the index was ${to}. So no node continues it.`;
    return { rule: 'early end', problem, values: { jobs: [jobs, left] } };
  }
  if (progress.isEmptied) return undefined;
  const problem =
    'The job was removed, and the entries of the index were not deleted after it had become absent. ' +
    'Entries that are left now stay forever. Before, it is too early ' +
    'to delete them: a transaction that began when the index was write-only can still add one.';
  return { rule: 'entries', problem, values: { jobs: [jobs, left] } };
}

/**
 * Whether a step loses a table or an index that a client has created, or lets queries read an incomplete index. Other
 * wrong steps may only delay a job or leave garbage. If they do more, the simulations show it.
 */
export function isHarmfulStep(before: Schema, after: Schema, { isFilled, isImpossible }: Progress): boolean {
  if (!equalValues(otherDefinitions(before), otherDefinitions(after))) return true;
  const [from, to] = [stateIn(before), stateIn(after)];
  if (from === to) return false;
  if (to === 'public') return !isFilled;
  if (from !== 'public') return false;
  const isDropped = isImpossible || jobsIn(before).includes('dropIndex');
  // A node that is one version behind still reads the index.
  return !isDropped || to === 'delete-only' || to === 'absent';
}

/** Names the tables, and all indexes except that of the job. */
function otherDefinitions({ tables }: Schema): ReadonlySet<string> {
  const names = new Set(tables.flatMap(({ id, indexes }) => [`${id}`, ...indexes.map((index) => `${id} ${index.id}`)]));
  names.delete(`${INDEX.tableId} ${INDEX.indexId}`);
  return names;
}

/**
 * The parts of the schema that no job of this index may change, keyed by a readable name. The order of jobs and fields
 * is ignored.
 */
function othersIn(
  { databases, tables, jobs, nextTableId, rowFormat }: Schema,
  own: IndexJob,
  skipped: ReadonlySet<object>,
): ReadonlyMap<string, string> {
  const others = new Map(
    Object.entries({
      databases: JSON.stringify(databases),
      nextTableId: String(nextTableId),
      rowFormat: String(rowFormat),
    }),
  );
  for (const { indexes, version, ...table } of tables.filter((each) => !skipped.has(each))) {
    const isOwn = table.id === own.tableId;
    others.set(`table ${table.id}`, printFields({ ...table, version: isOwn ? 0 : version }));
    for (const index of indexes)
      if (!isOwn || index.id !== own.indexId) others.set(`index ${index.id} of table ${table.id}`, printFields(index));
  }
  for (const job of jobs) if (!isOfIndex(job, own)) others.set(`the job ${printFields(job)}`, '');
  return others;
}

export function printFields(data: object): string {
  return JSON.stringify(Object.fromEntries(Object.entries(data).sort(([left], [right]) => (left < right ? -1 : 1))));
}

function differencesOf(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));
}

export function listJobs(jobs: readonly IndexJob['kind'][]): string {
  return jobs.length === 0 ? 'no job for it' : `the job ${jobs.join(' and the job ')}`;
}
