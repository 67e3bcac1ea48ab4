/** Each result of an `edit` is judged against the schema that it got, with the rules of the test `job-steps`. */
import type { Call, Clause, Contracts, Effect } from '#grader/diagnosis/contracts/contract';
import { PassedErrors } from '#grader/diagnosis/contracts/passed-errors';
import { equalValues } from '#harness/checkers/difference';
import { SqlError } from '#kit/sql/errors';
import { type IndexJob, type Schema, type SchemaJob, findJob, replaceJob } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';
import type * as IndexJobs from '#labs/lab6b/index-jobs';

import {
  type Progress,
  type WrongStep,
  findWrongStep,
  hasTable,
  isUnread,
  jobsIn,
  listJobs,
  printFields,
  stateIn,
} from '../tests/job-rules';
import { HostUsers } from './host-users';

const STEP_CLAUSES: Readonly<Record<WrongStep['rule'], Clause>> = {
  others: {
    broken: 'changed a part of the schema that does not belong to its job',
    hint: 'From which schema do you make the new one? Which fields tell your job and your index from the others?',
  },
  version: {
    broken: 'changed the state of the index, but not the version of its table',
    hint: 'What does `nodesBehind` compare before the next step? From which schema do you make the new one?',
  },
  state: {
    broken: 'took a step that does not fit the schema that `edit` got',
    hint: 'Another node can work on the job after you have read the schema. What does `edit` check before its step?',
  },
  backfill: {
    broken: 'made the index public without a backfill in the state `backfill`',
    hint: 'In which state do all nodes write the entries of new rows? Has a backfill of this index run since then?',
  },
  'public job': {
    broken: 'made the index public, but left its job in the schema',
    hint: 'A client can drop a public index at once. Which jobs does the schema have then?',
  },
  'new job': {
    broken: 'added a job without a reason',
    hint: 'Which errors mean that the index cannot be built? What if another node has finished the job meanwhile?',
  },
  'early end': {
    broken: 'removed the job before the index was public or absent',
    hint: 'If your node dies after this change, how does another node know that work is left?',
  },
  entries: {
    broken: 'removed the job before it had deleted the entries of the absent index',
    hint: 'Until when can an old transaction add an entry? Who deletes it if your node dies after this change?',
  },
};

const DELETES_OWN_ENTRIES: Clause = {
  broken: 'deleted the entries of another index',
  hint: 'Which argument of `deleteEntries` is the table, and which is the index?',
};

const DELETES_WHEN_ABSENT: Clause = {
  broken: 'deleted the entries before it had seen that the index is absent',
  hint: 'What do the other nodes do with the index in this state, and in the one before it?',
};

const FINISHES_JOB: Clause = {
  broken: 'returned although the schema still had its job',
  hint: 'In which cases does your loop end? Who removes the job in each of them, also if the table is gone?',
};

const DROPS_IMPOSSIBLE: Clause = {
  broken: 'rejected with the error of the backfill before it had dropped the index',
  hint: 'Which errors mean that the index cannot be built? What does the client find if it tries again at once?',
};

const REPORTS_IMPOSSIBLE: Clause = {
  broken: 'dropped an index that cannot be built, but did not reject',
  hint: 'What does the client of `CREATE INDEX` conclude if this function returns?',
};

const TAKES_ONLY_FROM_DEAD: Clause = {
  broken: 'took a job that did not belong to a node that it had just found dead',
  hint: 'Is the owner in `liveNodes` now? Does the job still have that owner in the schema that `edit` gets?',
};

const CHANGES_ONLY_OWNER: Clause = {
  broken: 'changed more in the schema than the owner of its job',
  hint:
    'The caller runs just this job. Which fields tell it from the others? ' +
    'From which schema do you make the new one?',
};

const RETURNS_STORED_JOB: Clause = {
  broken: 'returned a result that does not match the stored schema',
  hint: '`edit` can be called several times, and `changeSchema` can fail. Which call of `edit` has taken effect?',
};

const TAKES_JOB: Clause = {
  broken: 'did not take the job of a dead node',
  hint: 'A job can be of any kind. What are the only reasons not to take it?',
};

/** After an error, the next call for the same index need not repeat what is done. */
const newUnfinished = (): Map<string, Progress> => new Map();
const [runners, adopters] = [new HostUsers(), new HostUsers()];

export const INDEX_JOBS: Contracts<typeof IndexJobs> = {
  runIndexJob(call, host, job) {
    const [unfinished, name] = [call.memory(newUnfinished), `${job.tableId} ${job.indexId}`];
    if (!runners.begin(call, host, name)) return;
    const observed = new ObservedJob(call, job, unfinished.get(name));
    unfinished.delete(name);
    call.onThrow((error) => error !== observed.failure && unfinished.set(name, observed.progress));
    observed.watch(host);
  },
  adoptJob(call, host, job) {
    if (adopters.begin(call, host, printFields(job))) checkAdoption(call, host, job);
  },
};

interface SchemaListeners {
  /** Runs after each call of `edit`. */
  onEdit(before: Schema, after: Schema, change: Effect): void;
  /** Gets the schema that the node has read, or the result of the `edit` that has taken effect, with its argument. */
  onSchema(schema: Schema, before: Schema): void;
}

function watchSchema(call: Call, host: SchemaHost, listeners: SchemaListeners): void {
  call.watch(host, 'readSchema', (effect) => effect.onReturn((schema) => listeners.onSchema(schema, schema)));
  call.watch(host, 'changeSchema', (change, edit) => {
    let last: [after: Schema, before: Schema] | undefined;
    const listen = (effect: Effect<Schema>, before: Schema): void =>
      effect.onReturn((after) => {
        last = [after, before];
        if (after !== before) listeners.onEdit(before, after, change);
      });
    change.replaceArgument(edit, call.standIn({ edit }, { edit: listen }).edit);
    change.onReturn(() => last && listeners.onSchema(...last));
  });
}

class ObservedJob {
  private readonly errors: PassedErrors;
  /** The newest schema that the function has seen. */
  private schema: Schema | undefined;
  /** The `SqlError` of the backfill. */
  failure: SqlError | undefined;
  /** Whether this call has begun to drop the index. */
  private hasGivenUp = false;

  constructor(
    private readonly call: Call,
    private readonly job: IndexJob,
    public progress: Progress = { isFilled: false, isEmptied: false, isImpossible: false },
  ) {
    this.errors = new PassedErrors(call);
  }

  watch(host: SchemaHost): void {
    const { call, job, errors } = this;
    call.given(() => `It got the job ${job.kind} for index ${job.indexId} of table ${job.tableId}.`);
    watchSchema(call, host, {
      onEdit: (before, after, change) => this.checkEdit(before, after, change),
      onSchema: (schema, before) => {
        this.schema = schema;
        this.hasGivenUp ||= !jobsIn(before, job).includes('dropIndex') && jobsIn(schema, job).includes('dropIndex');
      },
    });
    for (const method of ['readSchema', 'changeSchema', 'deleteEntries'] as const)
      call.watch(host, method, (effect: Effect) => errors.follow(effect));
    call.watch(host, 'deleteEntries', (effect, table, index) => this.checkDeletion(effect, table.id, index.id));
    call.watch(host, 'beginBatch', (begin) => {
      if (this.state === 'backfill') this.progress = { ...this.progress, isFilled: true };
      this.followBackfill(begin);
      begin.onReturn((batch) => {
        for (const method of ['scan', 'addEntries', 'commit'] as const)
          call.watch(batch, method, (effect: Effect) => this.followBackfill(effect));
      });
    });
    call.onReturn(() => {
      this.checkNoJob(FINISHES_JOB, job.kind);
      call.check(!this.hasGivenUp || !this.failure, REPORTS_IMPOSSIBLE, () => ({
        ending: [`rejects with ${this.failure}`, 'returns'],
      }));
    });
    call.onThrow((error) => {
      // If the table is gone, the next call can remove the job.
      if (error !== this.failure || (this.schema && !hasTable(this.schema, job))) return;
      this.checkNoJob(DROPS_IMPOSSIBLE, this.hasGivenUp ? 'dropIndex' : 'addIndex');
    });
  }

  private get state(): ReturnType<typeof stateIn> | undefined {
    return this.schema && stateIn(this.schema, this.job);
  }

  private followBackfill(effect: Effect): void {
    this.errors.follow(effect, (error) => !(error instanceof SqlError));
    effect.onThrow((error) => {
      if (!(error instanceof SqlError)) return;
      this.failure = error;
      this.progress = { ...this.progress, isImpossible: true };
    });
  }

  private checkEdit(before: Schema, edited: Schema, change: Effect): void {
    const { call, job, progress } = this;
    const after = { ...edited, version: before.version + 1 };
    const wrong = findWrongStep({ job, before, after, progress });
    if (wrong === undefined) return;
    const [from, jobs] = [stateIn(before, job), jobsIn(before, job)];
    call.given(() => `In the schema that \`edit\` got, the index was ${from}, with ${listJobs(jobs)}.`);
    call.check(false, STEP_CLAUSES[wrong.rule], () => wrong.values, change);
  }

  private checkDeletion(effect: Effect, tableId: number, indexId: number): void {
    const { call, job, state } = this;
    call.expect(DELETES_OWN_ENTRIES, { table: [job.tableId, tableId], index: [job.indexId, indexId] }, effect);
    const holds = state !== undefined && isUnread(state);
    call.check(holds, DELETES_WHEN_ABSENT, () => ({ state: ['absent', state ?? 'not read yet'] }), effect);
    effect.onReturn(() => (this.progress = { ...this.progress, isEmptied: state === 'absent' }));
  }

  private checkNoJob(clause: Clause, kind: IndexJob['kind']): void {
    const isLeft = this.schema === undefined || jobsIn(this.schema, this.job).includes(kind);
    this.call.check(!isLeft, clause, () => ({ job: ['none', `${kind}, and the index is ${this.state ?? 'unknown'}`] }));
  }
}

function checkAdoption(call: Call<SchemaJob | undefined>, host: SchemaHost, job: SchemaJob): void {
  const own = { ...job, owner: host.id };
  const ownerIn = (schema: Schema): string | undefined => findJob(schema, job)?.owner;
  let isAlive: boolean | undefined;
  let [hasTried, isTaken] = [false, false];
  /** Whether the function has found a reason not to take the job, apart from a living owner. */
  let hasReason = job.owner === host.id;
  call.given(() => `It runs on ${host.id}, and got the job ${job.kind} of ${job.owner}.`);
  call.watch(host, 'liveNodes', (effect) => effect.onReturn((nodes) => (isAlive = nodes.includes(job.owner))));
  call.watch(host, 'changeSchema', (effect) => effect.onThrow(() => (hasReason = true)));
  watchSchema(call, host, {
    onEdit(before, after, change) {
      const changesOwner = ownerIn(before) !== ownerIn(after);
      hasTried ||= changesOwner;
      const owner = isAlive === undefined ? 'not looked up in `liveNodes`' : 'alive';
      const found = ownerIn(before) === job.owner ? `${job.owner}, ${owner}` : (ownerIn(before) ?? 'the job is gone');
      const mayTake = isAlive === false && ownerIn(before) === job.owner;
      call.check(
        !changesOwner || mayTake,
        TAKES_ONLY_FROM_DEAD,
        () => ({ owner: [`${job.owner}, dead`, found] }),
        change,
      );
      const [expected, yours] = [changesOwner ? replaceJob(before, job, own) : before, after].map(comparable);
      const fields = Object.keys({ ...expected, ...yours }).filter(
        (name) => !equalValues(expected![name], yours![name]),
      );
      call.expect(CHANGES_ONLY_OWNER, { 'fields with other changes': [[], fields] }, change);
    },
    onSchema(schema, before) {
      isTaken ||= hasTried && ownerIn(schema) === host.id;
      hasReason ||= ownerIn(before) !== job.owner;
    },
  });
  call.onReturn((yours) => {
    call.expect(RETURNS_STORED_JOB, { result: [isTaken ? own : undefined, yours] });
    call.check(isTaken || hasReason || isAlive === true, TAKES_JOB, () => ({ result: [own, yours] }));
  });
}

/** The host sets the version, and the order of the jobs has no meaning. */
function comparable(schema: Schema): Readonly<Record<string, unknown>> {
  return { ...schema, version: 0, jobs: schema.jobs.map(printFields).sort() };
}
