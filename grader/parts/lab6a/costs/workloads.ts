import { retention } from '#grader/costs/retention/retention';
import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { MemoryTransaction } from '#grader/parts/lab6a/tests/memory-transaction';
import { PEOPLE } from '#grader/parts/lab6a/tests/sample-table';
import { MeteredStore } from '#grader/parts/scenarios/meters/metered-store';
import type { NodeCode } from '#harness/scenario/node-code';
import { Decimal } from '#kit/sql/decimal';
import type { StoredRow } from '#kit/sql/row-change';
import type { Row } from '#kit/sql/value';

const ROWS = 'docs/lab6a.md#stored-rows';
const IMAGE = Uint8Array.from({ length: 1_000 }, (_, i) => 7 * i);

function encoding(row: Row): WorkloadDefinition['run'] {
  return async (context) => {
    const { code } = await MeteredStore.start(context, []);
    return { 'bytes written': code.load('#labs/lab6a/row-codec').encodeRow(row).length };
  };
}

function person(code: NodeCode, id: number, city: string): StoredRow {
  const row = [BigInt(id), `${id}@example.org`, city, 10_115n];
  return { handle: code.load('#labs/lab6a/key-codec').encodeColumns(PEOPLE, PEOPLE.primaryKey, row), row };
}

export const workloads: readonly Workload[] = defineWorkloads('lab6a', {
  'small-row': {
    function: 'encodeRow',
    work: 'a row of 6 short values',
    docs: ROWS,
    gain: { unit: 'bytes written', what: 'bytes of a row with 6 short values' },
    run: encoding([42n, 'ada@example.org', 'London', new Decimal(1_999n, 2), 0.5, null]),
  },
  'binary-row': {
    function: 'encodeRow',
    work: 'a row with an image of 1,000 bytes',
    docs: ROWS,
    gain: { unit: 'bytes written', what: 'bytes of a row with a 1 kB image' },
    run: encoding([42n, IMAGE]),
  },
  'text-row': {
    function: 'encodeRow',
    work: 'a row with a text of 1,000 letters',
    docs: ROWS,
    // UTF-16 needs two bytes per letter.
    factors: { 'bytes written': 2.5 },
    run: encoding([42n, 'a'.repeat(1_000)]),
  },
  kept: retention({ function: 'insertRow', round: 'a row that is inserted, updated and deleted' }, async (context) => {
    const { code } = await MeteredStore.start(context, []);
    const { insertRow, updateRow, deleteRow } = code.load('#labs/lab6a/write-rows');
    const { encodeRow, decodeRow } = code.load('#labs/lab6a/row-codec');
    return {
      code: [code],
      async round(number) {
        const transaction = new MemoryTransaction();
        const [old, next] = [person(code, number, 'London'), person(code, number, 'Paris')];
        await insertRow(transaction, PEOPLE, old);
        await updateRow(transaction, PEOPLE, old, next);
        await deleteRow(transaction, PEOPLE, next);
        decodeRow(encodeRow(next.row));
      },
    };
  }),
});
