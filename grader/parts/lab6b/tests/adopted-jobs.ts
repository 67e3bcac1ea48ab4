import { printPlain } from '#harness/checkers/compare';
import { frozen } from '#harness/simulation/own-data';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { type NodeCode, loadPerSubject } from '#harness/scenario/node-code';
import type { Modules } from '#harness/simulation/modules';
import { numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import { type Schema, type SchemaJob, findJob, replaceJob } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';
import { Unavailable } from '#kit/unavailable';

import { SchemaPadding } from './padded-schema';

/** The id of the dead node. It is a prefix of the other nodes' ids, to expose a comparison by prefix. */
const DEAD = 'node 1';
const [FIRST, SECOND, THIRD] = ['node 10', 'node 11', 'node 12'];
/** A node that starts during the test. It is alive from the moment when it owns a job. */
const NEWCOMER = 'node 13';

/** The jobs of the dead node. The third job's index and the tables of the last two jobs are already gone. */
const JOBS: readonly SchemaJob[] = [
  { kind: 'addIndex', owner: DEAD, tableId: 1, indexId: 1 },
  { kind: 'addIndex', owner: DEAD, tableId: 1, indexId: 2 },
  { kind: 'dropIndex', owner: DEAD, tableId: 1, indexId: 3 },
  { kind: 'addColumn', owner: DEAD, tableId: 1, column: 1, after: 0 },
  { kind: 'dropColumn', owner: DEAD, tableId: 1, column: 2 },
  { kind: 'dropColumn', owner: DEAD, tableId: 1, column: 3 },
  { kind: 'deleteTable', owner: DEAD, tableId: 2 },
  { kind: 'addIndex', owner: DEAD, tableId: 2, indexId: 1 },
];

const TABLE = numbersTable(1, [valueIndex('write-only'), valueIndex('backfill', { id: 2 })]);
const SCHEMA: Schema = frozen({ version: 1, databases: ['test'], tables: [TABLE], nextTableId: 3, jobs: JOBS });

type Edit = (schema: Schema) => Schema;

/** Concurrent schema changes after which no node may adopt the job. */
const OBSTACLES: readonly (readonly [what: string, edit: (job: SchemaJob) => Edit])[] = [
  ['its owner comes back and finishes it', (job) => (schema) => replaceJob(schema, job)],
  [`${THIRD} takes it`, (job) => (schema) => replaceJob(schema, job, { ...job, owner: THIRD })],
  [`${NEWCOMER} starts and takes it`, (job) => (schema) => replaceJob(schema, job, { ...job, owner: NEWCOMER })],
  [
    'its owner comes back and replaces it by another job',
    (job) => (schema) =>
      replaceJob(schema, job, job.kind === 'addIndex' ? { ...job, kind: 'dropIndex' } : { ...job, tableId: 9 }),
  ],
];

interface Setup {
  readonly code: NodeCode;
  readonly padding: SchemaPadding;
}

/** An in-memory schema, and nodes that try to adopt its jobs. */
class Adoption {
  /** A concurrent change that happens between the two calls of `edit`. */
  meanwhile: Edit = (schema) => schema;
  /** Whether the lease of the jobs' first owner is valid again. */
  isOwnerBack = false;
  /** As in the server, a node has one host for all of its calls. */
  private readonly hosts = new Map<string, Partial<SchemaHost>>();
  private readonly solution: Modules['#labs/lab6b/index-jobs'];

  constructor(
    private readonly setup: Setup,
    public schema = SCHEMA,
  ) {
    this.solution = loadPerSubject(setup.code, '#labs/lab6b/index-jobs');
  }

  adopt(id: string, job: SchemaJob): Promise<SchemaJob | undefined> {
    const { padding } = this.setup;
    const host: Partial<SchemaHost> = this.hosts.get(id) ?? {
      id,
      readSchema: async () => padding.add(this.schema),
      liveNodes: async () => {
        const hasStarted = this.schema.jobs.some(({ owner }) => owner === NEWCOMER);
        return [
          ...padding.nodes,
          FIRST,
          SECOND,
          THIRD,
          ...(hasStarted ? [NEWCOMER] : []),
          ...(this.isOwnerBack ? [DEAD] : []),
        ];
      },
      // The first attempt conflicts with another change.
      changeSchema: async (edit) => {
        edit(padding.add(frozen(this.schema)));
        await Promise.resolve();
        this.schema = this.meanwhile(this.schema);
        this.schema = padding.edit(frozen(this.schema), edit);
      },
    };
    this.hosts.set(id, host);
    return this.solution.adoptJob(host as SchemaHost, frozen({ ...job }));
  }

  expectSchema(expected: Schema, what: string): void {
    checkSame(summaryOf(this.schema), summaryOf(expected), 'adopted jobs', {
      print: printSummary,
      message: (wanted, found) => `${what} Afterwards, the schema is wrong.\nExpected ${wanted}.\nFound    ${found}.`,
      // Two owners or none only cost time, because each step is safe if two nodes try it.
      about: () => ({ unsafe: expected.databases.some((name) => !this.schema.databases.includes(name)) }),
    });
  }
}

/** Formats a schema for comparison, ignoring the order of its jobs. */
type Summary = Readonly<Record<'databases' | 'states' | 'jobs', readonly string[]>>;

function summaryOf({ databases, tables, jobs }: Schema): Summary {
  const states = tables.flatMap(({ indexes }) => indexes.map(({ state }) => state));
  return { databases, states, jobs: jobs.map(printJob).sort() };
}

function printSummary({ databases, states, jobs }: Summary): string {
  const indexes = `indexes in the states ${printPlain(states)}`;
  return `the databases ${printPlain(databases)}; ${indexes}; the jobs ${printPlain(jobs)}`;
}

function printJob(job: SchemaJob | undefined): string {
  return job === undefined ? 'undefined' : JSON.stringify(job, Object.keys(job).sort());
}

/** Checks that exactly one of two nodes adopts each kind of job, and that none does after a conflicting change. */
export async function checkAdoption(context: ScenarioContext, code: NodeCode): Promise<void> {
  const setup = { code, padding: new SchemaPadding(context, DEAD) };
  for (const job of JOBS) {
    await takenOnce(setup, job);
    await notTaken(setup, job);
    await notStored(setup, job);
  }
  await allTaken(setup);
  await ownerComesAndGoes(setup);
}

/** One node tries to take each job in turn, while the owner's lease expires and is renewed again and again. */
async function ownerComesAndGoes(setup: Setup): Promise<void> {
  const adoption = new Adoption(setup);
  let expected = SCHEMA;
  for (const job of JOBS) {
    adoption.isOwnerBack = !adoption.isOwnerBack;
    if (!adoption.isOwnerBack) expected = replaceJob(expected, job, { ...job, owner: FIRST });
    await adoption.adopt(FIRST, job);
    adoption.expectSchema(
      expected,
      `${DEAD} is paused again and again. ${FIRST} tries to take its job ${printJob(job)}, ` +
        `and liveNodes ${adoption.isOwnerBack ? 'has' : 'does not have'} ${DEAD} now.`,
    );
  }
}

async function allTaken(setup: Setup): Promise<void> {
  const adoption = new Adoption(setup);
  for (const job of JOBS) await adoption.adopt(FIRST, job);
  const jobs = JOBS.map((job) => ({ ...job, owner: FIRST }));
  adoption.expectSchema({ ...SCHEMA, jobs }, `${FIRST} takes all jobs of a dead node, one after the other.`);
}

async function takenOnce(setup: Setup, job: SchemaJob): Promise<void> {
  const adoption = new Adoption(setup);
  const withDatabase: Edit = (schema) => ({ ...schema, databases: ['test', 'other'] });
  adoption.meanwhile = withDatabase;
  const taken = (await Promise.all([FIRST, SECOND].map((id) => adoption.adopt(id, job)))).filter(
    (found) => found !== undefined,
  );
  const stored = findJob(adoption.schema, job);
  const what =
    `${FIRST} and ${SECOND} try to take the job ${printJob(job)} of a dead node at the same time, while a client ` +
    'creates a database.';
  check(
    taken.length === 1 && printJob(taken[0]) === printJob(stored) && [FIRST, SECOND].includes(stored!.owner),
    'adopted jobs',
    () =>
      `${what} Expected that one of them gets it, with itself as the owner. Found: ` +
      `${taken.map(printJob).join(' and ') || 'none gets it'}. ` +
      `In the schema, its owner is ${stored?.owner ?? 'nobody'}.`,
  );
  adoption.expectSchema(withDatabase(replaceJob(SCHEMA, job, stored)), what);
}

async function notTaken(setup: Setup, job: SchemaJob): Promise<void> {
  const expectRefusal = async (adoption: Adoption, given: SchemaJob, expected: Schema, why: string): Promise<void> => {
    const found = await adoption.adopt(FIRST, given);
    const what = `${FIRST} tries to take the job ${printJob(given)}. ${why}`;
    check(found === undefined, 'adopted jobs', () => `${what} Expected undefined, found ${printJob(found)}.`);
    adoption.expectSchema(expected, what);
  };
  const ofLiving = { ...job, owner: THIRD };
  const owned = replaceJob(SCHEMA, job, ofLiving);
  await expectRefusal(new Adoption(setup, owned), ofLiving, owned, 'Its owner is alive.');
  for (const [what, edit] of OBSTACLES) {
    const changed = edit(job)(SCHEMA);
    await expectRefusal(new Adoption(setup, changed), job, changed, `Just before the call, ${what}.`);
    const adoption = new Adoption(setup);
    adoption.meanwhile = edit(job);
    await expectRefusal(adoption, job, changed, `Between two calls of edit, ${what}.`);
  }
}

async function notStored(setup: Setup, job: SchemaJob): Promise<void> {
  const adoption = new Adoption(setup);
  const failure = new Unavailable('the cluster does not answer');
  adoption.meanwhile = () => {
    adoption.meanwhile = (schema) => schema;
    throw failure;
  };
  const found = await adoption.adopt(FIRST, job).catch((error: unknown) => {
    if (error !== failure) throw error;
    return undefined;
  });
  check(
    found === undefined || findJob(adoption.schema, job)?.owner === FIRST,
    'adopted jobs',
    () =>
      `${FIRST} tries to take the job of a dead node. changeSchema calls edit, and then fails with Unavailable. ` +
      `The schema still has the old owner, and adoptJob has returned ${printJob(found)}. Let the error pass.`,
  );
}
