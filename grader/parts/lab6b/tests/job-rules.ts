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

export function stateIn(schema: Schema): State {
  return indexOf(schema, INDEX)?.index.state ?? 'absent';
}

export function jobsIn({ jobs }: Schema): readonly IndexJob['kind'][] {
  return jobs.filter(isOwnJob).map(({ kind }) => kind);
}

function isOwnJob(job: SchemaJob): job is IndexJob {
  return 'indexId' in job && job.tableId === INDEX.tableId && job.indexId === INDEX.indexId;
}

export function hasTable({ tables }: Schema): boolean {
  return tables.some(({ id }) => id === INDEX.tableId);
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
  const expect = (condition: boolean, problem: () => string): void =>
    check(
      condition,
      'steps of a job',
      () => describe(problem()),
      () => ({ unsafe: isHarmfulStep(before, after, progress) }),
    );
  const [from, to] = [stateIn(before), stateIn(after)];
  const [jobs, left] = [jobsIn(before), jobsIn(after)];
  const lost = differencesOf(othersIn(before), othersIn(after));
  expect(
    lost.length === 0,
    () =>
      `This step has changed what does not belong to its job: ${lost.join(', ')}. ` +
      `The job is about index ${INDEX.indexId} of table ${INDEX.tableId}. ` +
      'Make the new schema from the one that edit gets, not from an older one, and keep all other tables, ' +
      'indexes and jobs.',
  );
  expect(
    from === to || after.tables.find(({ id }) => id === INDEX.tableId)?.version === after.version,
    () =>
      'The state of the index has changed, and its table does not have the version of the new schema. ' +
      'So nobody waits for other nodes. Use withIndexState.',
  );
  const [old, changed] = [before, after].map((schema) => indexOf(schema, INDEX)?.index);
  expect(
    old === undefined || changed === undefined || printFields({ ...old, state: to }) === printFields(changed),
    () =>
      `Expected that a step changes only the state of the index ${printFields(old!)}, found ${printFields(changed!)}.`,
  );
  expect(new Set(left).size === left.length, () => `The schema has ${listJobs(left)}. Expected each job only once.`);
  // Any job may roll back an index that cannot be built.
  const kinds = [...jobs, ...left, ...(progress.isImpossible && jobs.length > 0 ? (['dropIndex'] as const) : [])];
  expect(from === to || kinds.some((kind) => isStep(kind, from, to)), () => {
    const next = jobs.map((kind) => NEXT[kind][from]).filter((state) => state !== undefined);
    return (
      `The index was ${from}, and the schema had ${listJobs(jobs)}. Expected that the index ` +
      `${next.length > 0 ? `becomes ${next.join(' or ')}, or ` : ''}stays ${from}. This step has made it ${to}.`
    );
  });
  expect(
    from === to || to !== 'public' || progress.isFilled,
    () => 'The index is public, and nobody has written the entries of older rows since it was in the state backfill.',
  );
  expect(
    to !== 'public' || !left.includes('addIndex'),
    () =>
      'The index is public, and the schema still has the job addIndex. A client can drop the index now: ' +
      'then two jobs change its state in opposite directions. ' +
      'Remove the job in the same change.',
  );
  expect(
    left.every((kind) => jobs.includes(kind) || (kind === 'dropIndex' && progress.isImpossible && jobs.length > 0)),
    () =>
      `The schema had ${listJobs(jobs)}. Now it has ${listJobs(left)}. Only an SqlError of the backfill means ` +
      'that the index cannot be built, and only while the schema has the job.',
  );
  if (jobs.length === 0 || left.length > 0 || to === 'public' || !hasTable(after)) return;
  expect(to === 'absent', () => `The job was removed when the index was ${to}. So no node continues it.`);
  expect(
    progress.isEmptied,
    () =>
      'The job was removed, and the entries of the index were not deleted after it had become absent. ' +
      'Entries that are left now stay forever. Before, it is too early ' +
      'to delete them: a transaction that began when the index was write-only can still add one.',
  );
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
function othersIn({ databases, tables, jobs, nextTableId, rowFormat }: Schema): ReadonlyMap<string, string> {
  const others = new Map(
    Object.entries({
      databases: JSON.stringify(databases),
      nextTableId: String(nextTableId),
      rowFormat: String(rowFormat),
    }),
  );
  for (const { indexes, version, ...table } of tables) {
    const isOwn = table.id === INDEX.tableId;
    others.set(`table ${table.id}`, printFields({ ...table, version: isOwn ? 0 : version }));
    for (const index of indexes)
      if (!isOwn || index.id !== INDEX.indexId)
        others.set(`index ${index.id} of table ${table.id}`, printFields(index));
  }
  for (const job of jobs) if (!isOwnJob(job)) others.set(`the job ${printFields(job)}`, '');
  return others;
}

function printFields(data: object): string {
  return JSON.stringify(Object.fromEntries(Object.entries(data).sort(([left], [right]) => (left < right ? -1 : 1))));
}

function differencesOf(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));
}

export function listJobs(jobs: readonly IndexJob['kind'][]): string {
  return jobs.length === 0 ? 'no job for it' : `the job ${jobs.join(' and the job ')}`;
}
