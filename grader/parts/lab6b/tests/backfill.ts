import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardKeys } from '#grader/parts/scenarios/awkward-data';
import { Draws } from '#grader/parts/scenarios/draws';
import { f1 } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, above, padding } from '#harness/scenario/padding';
import { handleOfId } from '#harness/scenario/sql/numbers-table';
import { purpose } from '#harness/simulation/choices/choices';
import { concatBytes } from '#kit/bytes';
import { encodeBytes } from '#kit/codec/memcomparable';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { SqlError } from '#kit/sql/errors';

import { BackfilledTable } from './backfilled-table';

/** Table sizes: empty, and around multiples of the batch size. */
const SIZES = [0, 1, 255, 256, 257, 512, 700];

const WRITES = purpose('sql: writes during a backfill');

/** The numbers of consecutive conflicts to inject. Together they are below 100, at which the server gives up. */
const CONFLICTS = 60;
const MORE_CONFLICTS_MAX = 39;

/** Each busy row takes five batches. */
const BUSY_ROWS_MAX = 550;

/** With so many blocks of 64 bytes in each row, 256 rows exceed the largest batch that a store accepts. */
const ROW_BLOCKS_MAX = above(MAX_BATCH_BYTES / 256 / 64);

function wideRowBytes(context: ScenarioContext): number {
  return 64 * padding(context, 'blocks of 64 bytes in each row', ROW_BLOCKS_MAX);
}

function range(length: number): readonly number[] {
  return Array.from({ length }, (_, id) => id);
}

/** Handles of different lengths that begin with any bytes. As in a real table, no handle is a prefix of another one. */
function awkwardHandles(): (id: number) => Uint8Array {
  const keys = [...awkwardKeys(), new Uint8Array(40).fill(0xff)];
  return (id) => concatBytes(encodeBytes(keys[id % keys.length]!), handleOfId(id), new Uint8Array(id % 3).fill(0xff));
}

export const backfilledRows = gradedTest('lab6b', 'backfilled-rows', {
  title: 'A backfill writes the entries of all rows, in transactions of at most 256 rows',
  points: 6,
  seeds: 2,
  settings: [PADDING],
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'backfill',
  async run(context) {
    for (const size of SIZES)
      await context.part(async () => {
        const table = await BackfilledTable.start(context);
        table.insertOld(range(size));
        await table.backfill();
      });
    await context.part(async () => {
      const table = await BackfilledTable.start(context, awkwardHandles());
      table.insertOld(range(300));
      await table.backfill();
    });
  },
});

export const rowsThatChange = gradedTest('lab6b', 'rows-that-change', {
  title:
    'If other transactions write rows during a backfill, the index has the entries of the new rows and no ' +
    'others, also if one row is written all the time',
  points: 9,
  seeds: 2,
  settings: [PADDING],
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'backfill',
  async run(context) {
    for (const change of [
      updated,
      deleted,
      inserted,
      busy,
      repeatedConflicts,
      busyNeighbours,
      deletedBatch,
      lateConflict,
    ])
      await context.part(async () => change(await BackfilledTable.start(context), context));
    for (const [i, size] of [3, 40, 300, 1_200].entries())
      await context.part(async () => {
        const table = await BackfilledTable.start(context, awkwardHandles());
        table.imageBytes = () => wideRowBytes(context);
        await drawnWrites(table, size, new Draws(context, WRITES, i));
      });
    await context.part(async () => wideRows(await BackfilledTable.start(context), context));
    await context.part(async () => lateError(await BackfilledTable.start(context)));
  },
});

/** Changes one row of each batch just before the batch's first attempt to commit. */
async function changeOnce(table: BackfilledTable, v: number | undefined): Promise<void> {
  const changed = new Set<number>();
  table.insertOld(range(600));
  table.meanwhile = (ids) => {
    const id = ids[ids.length >> 1];
    if (id === undefined || changed.size === 5 || changed.has(id)) return;
    changed.add(id);
    table.write(id, v);
  };
  await table.backfill();
}

const updated = (table: BackfilledTable): Promise<void> => changeOnce(table, 99);
const deleted = (table: BackfilledTable): Promise<void> => changeOnce(table, undefined);

/** Inserts rows before and after the backfill's position. These rows already have their index entries. */
async function inserted(table: BackfilledTable): Promise<void> {
  table.insertOld(range(600).map((id) => 2 * id));
  let next = 1;
  table.meanwhile = () => {
    for (const id of [next, 1200 - next]) table.write(id, 99);
    next += 2;
  };
  await table.backfill();
}

/** Two rows are so busy that each conflicts with every batch that contains it, unless the batch has only this row. */
async function busy(table: BackfilledTable): Promise<void> {
  const size = 600;
  table.insertOld(range(size));
  table.meanwhile = (ids) => {
    for (const id of [300, size - 2]) if (ids.includes(id) && ids.length > 1) table.write(id, 99);
  };
  await table.backfill();
}

/**
 * A batch must be retried even if it has only one row and conflicts many times. The conflicting transactions write that
 * row, but change neither its indexed column `v` nor its index entry.
 */
async function repeatedConflicts(table: BackfilledTable, context: ScenarioContext): Promise<void> {
  const id = 0;
  let left = CONFLICTS + padding(context, 'more conflicts', MORE_CONFLICTS_MAX);
  table.insertOld(range(20));
  table.meanwhile = (ids) => {
    if (ids.includes(id) && left-- > 0) table.touch(id);
  };
  await table.backfill();
}

/**
 * Each of at least 40 rows causes four conflicts. The total exceeds the limit on consecutive conflicts, so the
 * backfill must reset its count after each commit.
 */
async function busyNeighbours(table: BackfilledTable, context: ScenarioContext): Promise<void> {
  const conflicts = new Map<number, number>();
  table.insertOld(range(40 + padding(context, 'more busy rows', BUSY_ROWS_MAX)));
  table.meanwhile = ([id]) => {
    if (id === undefined || conflicts.get(id) === 4) return;
    conflicts.set(id, (conflicts.get(id) ?? 0) + 1);
    table.touch(id);
  };
  await table.backfill();
}

/**
 * A solution may limit the bytes of a batch, but must still reach each row. The rows of the first batch are wide, one
 * later row has up to a megabyte, and a row changes meanwhile.
 */
async function wideRows(table: BackfilledTable, context: ScenarioContext): Promise<void> {
  const usual = wideRowBytes(context);
  const widest = 64 * padding(context, 'blocks of 64 bytes in row 280');
  table.imageBytes = (id) => {
    if (id === 280) return widest;
    return id < 256 ? usual : 0;
  };
  table.insertOld(range(300));
  let isChanged = false;
  table.meanwhile = (ids) => {
    if (isChanged || !ids.includes(100)) return;
    isChanged = true;
    table.write(100, 99);
  };
  await table.backfill();
}

/** Other transactions delete all rows of the first batch before it commits, so its retry must begin with other rows. */
async function deletedBatch(table: BackfilledTable): Promise<void> {
  table.insertOld(range(300));
  table.meanwhile = (ids) => {
    if (ids.includes(0)) for (const id of ids) table.write(id, undefined);
  };
  await table.backfill();
}

/**
 * Only the batch with the last row conflicts. Before its retry, many rows are inserted after it, so the batch size can
 * grow again.
 */
async function lateConflict(table: BackfilledTable): Promise<void> {
  const id = 300;
  let isDone = false;
  table.insertOld(range(id + 1));
  table.meanwhile = (ids) => {
    if (isDone || !ids.includes(id)) return;
    isDone = true;
    table.touch(id);
    for (const more of range(900)) table.write(id + 1 + more, 99);
  };
  await table.backfill();
}

/** The commit of the last row finds a duplicate in a unique index. The backfill must not hide this error. */
async function lateError(table: BackfilledTable): Promise<void> {
  const duplicate = new SqlError(1062, '23000', 'two rows have the same values');
  table.insertOld(range(300));
  table.meanwhile = (ids) => {
    if (ids.includes(299)) throw duplicate;
  };
  // Without the error, `backfill` fails because the last row has no entry.
  await table.backfill().catch((error: unknown) => {
    if (!(error instanceof SqlError)) throw error;
  });
}

/** Other transactions write during batches and between them, also the row at which the backfill continues. */
async function drawnWrites(table: BackfilledTable, size: number, draws: Draws): Promise<void> {
  let writes = 0;
  const write = (id: number): void => {
    if (++writes <= 12) table.write(id, draws.oneIn(3) ? undefined : 100 + writes);
  };
  table.insertOld(range(size));
  table.meanwhile = (ids) => {
    if (ids.length > 0 && draws.oneIn(2)) write(draws.oneOf([ids[0]!, ids.at(-1)!, draws.oneOf(ids)]));
  };
  table.betweenBatches = (id) => {
    if (draws.oneIn(2)) write(id);
  };
  await table.backfill();
}
