import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardKeys } from '#grader/scenarios/awkward-data';
import { loadCode } from '#grader/scenarios/raft/scripted-node';
import { f1 } from '#grader/suites/references';
import { handleOfId } from '#harness/scenario/sql/numbers-table';
import { concatBytes } from '#kit/bytes';

import { BackfilledTable } from './backfilled-table';

/** Around the size of a batch, and none. */
const SIZES = [0, 1, 255, 256, 257, 512, 700];

function range(length: number): readonly number[] {
  return Array.from({ length }, (_, id) => id);
}

/** Handles that begin with any bytes. All have the same length, because no handle of a table is a prefix of another one. */
function awkwardHandles(): (id: number) => Uint8Array {
  const keys = awkwardKeys();
  const length = Math.max(...keys.map((key) => key.length));
  return (id) => {
    const key = keys[id % keys.length]!;
    return concatBytes(key, new Uint8Array(length - key.length), handleOfId(id));
  };
}

export const backfilledRows = gradedTest('lab6b', 'backfilled-rows', {
  title: 'A backfill writes the entries of all rows, in transactions of at most 256 rows',
  points: 6,
  seeds: 1,
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'backfill',
  async run(context) {
    for (const size of SIZES)
      await context.part(async () => {
        const table = new BackfilledTable(await loadCode(context));
        table.insertOld(range(size));
        await table.backfill();
      });
    await context.part(async () => {
      const table = new BackfilledTable(await loadCode(context), awkwardHandles());
      table.insertOld(range(300));
      await table.backfill();
    });
  },
});

export const rowsThatChange = gradedTest('lab6b', 'rows-that-change', {
  title:
    'If other transactions write rows during a backfill, the index has the entries of the new rows and no others, also if one row is written all the time',
  points: 9,
  seeds: 1,
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'backfill',
  async run(context) {
    for (const change of [updated, deleted, inserted, busy, repeatedConflicts])
      await context.part(async () => change(new BackfilledTable(await loadCode(context))));
  },
});

/** Changes a row of each batch once, the first time that it would be committed. */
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

/** New rows before and after the position of the backfill. They have their entries already. */
async function inserted(table: BackfilledTable): Promise<void> {
  table.insertOld(range(600).map((id) => 2 * id));
  let next = 1;
  table.meanwhile = () => {
    for (const id of [next, 1200 - next]) table.write(id, 99);
    next += 2;
  };
  await table.backfill();
}

/** A transaction with one row is fast enough. */
async function busy(table: BackfilledTable): Promise<void> {
  const id = 300;
  table.insertOld(range(600));
  table.meanwhile = (ids) => {
    if (ids.includes(id) && ids.length > 1) table.write(id, 99);
  };
  await table.backfill();
}

/** Even a batch with one row can fail several times. */
async function repeatedConflicts(table: BackfilledTable): Promise<void> {
  const id = 0;
  let conflicts = 0;
  table.insertOld(range(20));
  table.meanwhile = (ids) => {
    if (ids.includes(id) && conflicts < 12) table.write(id, 100 + conflicts++);
  };
  await table.backfill();
}
