/**
 * Goal: jobs of several nodes do not disturb each other. Method: a second table of the cluster gets three indexes at
 * the same time. One of them cannot be built, and has the same id as the index of the first table.
 */
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { numbersTable, storedRow } from '#harness/scenario/sql/numbers-table';
import { TableTransaction } from '#harness/scenario/sql/table-transaction';
import { toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { SqlError } from '#kit/sql/errors';
import { indexPrefix, rowKey } from '#kit/sql/keys';
import { type IndexJob, withTable } from '#kit/sql/schema';
import type { Index, Table } from '#kit/sql/table';
import { rangeOfPrefix } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';

import type { SqlRun } from './scenarios/sql-run';

const ROWS = [1, null, 1, null].map((v, id) => storedRow({ id, v, written: id % 2 === 0 ? id : 0 }));

/** Two rows have v = 1, so the second index cannot be built. The third one can: its equal rows have a NULL. */
const INDEXES: readonly Index[] = [
  { id: 1, name: 'by_v', columns: [1], isUnique: false, state: 'delete-only' },
  { id: 2, name: 'unique_v', columns: [1], isUnique: true, state: 'delete-only' },
  { id: 3, name: 'unique_written_and_v', columns: [2, 1], isUnique: true, state: 'delete-only' },
];
const IMPOSSIBLE = INDEXES[1]!;

const TABLE: Table = { ...numbersTable(0, INDEXES), id: 257, name: 'second' };

const DONE_WITHIN_MS = 60_000;

export async function indexSecondTable(context: ScenarioContext, run: SqlRun): Promise<void> {
  const services = run.cluster.nodes.map(({ service }) => service!);
  const { host, code, schema } = services[0]!;
  const { encodeRow } = code.load('#labs/lab6a/row-codec');
  await run.cluster.write(run.cluster.nodes[0]!, async ({ transaction }) => {
    for (const { handle, row } of ROWS) transaction.put(rowKey(TABLE, handle), encodeRow(row));
  });
  const owners = INDEXES.map((_, i) => services[i % services.length]!);
  const jobs = INDEXES.map(({ id }, i): IndexJob => ({
    kind: 'addIndex',
    owner: owners[i]!.schema.id,
    tableId: TABLE.id,
    indexId: id,
  }));
  await host.changeSchema((old) => ({ ...withTable(old, TABLE), jobs: [...old.jobs, ...jobs] }));
  await Promise.all(
    jobs.map((job, i) =>
      // If another job interrupts this one, its node continues it in the background.
      owners[i]!.upkeep.run(job).catch((error: unknown) => {
        if (!(error instanceof SqlError || error instanceof Unavailable)) throw error;
      }),
    ),
  );
  await waitUntil(context, 'The jobs of a second table end', () => schema.current.jobs.length === 0, DONE_WITHIN_MS);
  for (const index of INDEXES) await checkEntries(run, index);
  await run.check();
}

async function checkEntries({ cluster }: SqlRun, index: Index): Promise<void> {
  const service = cluster.nodes[0]!.service!;
  const { entryOf } = service.code.load('#labs/lab6a/index-entries');
  const reader = await TableTransaction.begin(service);
  const entries = await reader.transaction.scan({ ...rangeOfPrefix(indexPrefix(TABLE, index)), limit: 100 });
  reader.rollback();
  const table = service.schema.current.tables.find(({ id }) => id === TABLE.id);
  const state = table?.indexes.find(({ id }) => id === index.id)?.state ?? 'absent';
  const found = describe(state, entries);
  const all = ROWS.map((row) => entryOf(TABLE, index, row));
  const expected = index === IMPOSSIBLE ? describe('absent', []) : describe('public', all);
  check(
    found === expected,
    'unique indexes',
    () =>
      `Two nodes add three indexes to a second table at the same time. Only ${IMPOSSIBLE.name} cannot be built.\n` +
      `Expected that ${index.name} is ${expected}.\nFound that it is ${found}.`,
    () => ({ unsafe: state === 'public' }),
  );
}

function describe(state: string, entries: readonly KeyValue[]): string {
  const keys = entries.map(({ key }) => `0x${toHex(key)}`).sort();
  return `${state}, with ${keys.length === 0 ? 'no entries' : `the entries ${keys.join(', ')}`}`;
}
