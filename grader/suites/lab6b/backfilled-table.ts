import { check } from '#harness/scenario/check';
import type { ScriptedCode } from '#grader/scenarios/raft/scripted-node';
import { neighbouringTables } from '#grader/scenarios/sql/neighbouring-tables';
import { type NumberRow, handleOfId, numberRow, numbersTable, storedRow, valueIndex } from '#harness/scenario/sql/numbers-table';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { compareBytes, concatBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix, rowKey, rowPrefix } from '#kit/sql/keys';
import type { BackfillBatch, SchemaHost } from '#kit/sql/schema-host';
import { contains, rangeOfPrefix } from '#kit/store/key-range';
import type * as RowCodec from '#labs/lab6a/row-codec';
import type * as BackfillIndex from '#labs/lab6b/backfill-index';
import type * as ReadRow from '#sql/rows/read-row';

const INDEX = valueIndex('backfill');
const TABLE = numbersTable(4, [INDEX]);

const ROWS = rangeOfPrefix(rowPrefix(TABLE));

/** So many batches without a commit mean that a backfill never ends. */
const FAILED_MAX = 100;

/**
 * A table in memory whose index is backfilled. The test decides what other transactions write meanwhile. They maintain the index.
 * The store also has other tables, and another index of this table.
 */
export class BackfilledTable {
  private readonly rows = new Map<number, NumberRow>();
  /** The value of `v` in the entry of each row. */
  private readonly entries = new Map<number, number | null>();
  /** Counts all writes of rows. Its value at the last write of each row. */
  private writes = 0;
  private readonly writtenAt = new Map<number, number>();
  private failed = 0;
  private readonly notes: SubjectNotes;
  /** Is called before the commit of a batch, with the ids of its rows. */
  meanwhile: (ids: readonly number[]) => void = () => undefined;

  /** @param handleOf the handle of the row with an id */
  constructor(
    private readonly code: ScriptedCode,
    private readonly handleOf = handleOfId,
  ) {
    this.notes = code.subject('backfill');
  }

  /** Rows that are older than the index. */
  insertOld(ids: readonly number[]): void {
    for (const id of ids) this.rows.set(id, { id, v: id % 7, written: 0 });
  }

  /** Another transaction writes a row, with its entry. @param v `undefined` deletes the row */
  write(id: number, v: number | undefined): void {
    this.notes.call(() => `another transaction ${v === undefined ? `deletes row ${id}` : `writes row ${id} with v = ${v}`}`);
    this.writtenAt.set(id, ++this.writes);
    if (v === undefined) {
      this.rows.delete(id);
      this.entries.delete(id);
    } else {
      this.rows.set(id, { id, v, written: this.writes });
      this.entries.set(id, v);
    }
  }

  /** Runs the backfill of the solution. Then each row must have its entry, and each entry its row. */
  async backfill(): Promise<void> {
    const { backfillIndex } = this.code.load<typeof BackfillIndex>('#labs/lab6b/backfill-index');
    const host: Partial<SchemaHost> = { beginBatch: async () => this.begin() };
    await backfillIndex(host as SchemaHost, TABLE, INDEX);
    for (const [id, { v }] of this.rows) {
      const found = this.entries.get(id);
      const shown = found === undefined ? 'no entry' : `an entry with v = ${found}`;
      check(
        found === v,
        'backfill',
        () => `After the backfill of ${this.rows.size} rows, row ${id} has v = ${v}. The index has ${shown} of it.`,
      );
    }
    const orphan = [...this.entries.keys()].find((id) => !this.rows.has(id));
    check(
      orphan === undefined,
      'backfill',
      () => `After the backfill, the index has an entry of row ${orphan}, which was deleted meanwhile.`,
    );
  }

  private begin(): BackfillBatch {
    const [beganAt, snapshot] = [this.writes, this.storedKeys()];
    const { readStoredRow } = this.code.load<typeof ReadRow>('#sql/rows/read-row');
    const added: NumberRow[] = [];
    return {
      scan: async ({ start, end, limit }) => {
        const inRange = snapshot.filter(({ key }) => compareBytes(key, start) >= 0 && (end === undefined || compareBytes(key, end) < 0));
        const found = inRange.slice(0, limit);
        this.notes.call(() => `a batch reads ${found.length} keys, at most ${limit}`);
        return found;
      },
      addEntries: async (_, rows) => {
        checkOwnRows(rows);
        added.push(...rows.map((entry) => numberRow(readStoredRow(TABLE, entry))));
      },
      commit: async () => this.commit(added, beganAt),
    };
  }

  private storedKeys(): readonly KeyValue[] {
    const handle = this.handleOf(0);
    const otherEntry = { key: concatBytes(indexPrefix(TABLE, { id: INDEX.id + 1 }), handle), value: handle };
    return [...this.encodedRows(), otherEntry, ...neighbouringTables(TABLE)].sort((left, right) => compareBytes(left.key, right.key));
  }

  private encodedRows(): readonly KeyValue[] {
    const { encodeRow } = this.code.load<typeof RowCodec>('#labs/lab6a/row-codec');
    return [...this.rows.values()].map((row) => ({ key: rowKey(TABLE, this.handleOf(row.id)), value: encodeRow(storedRow(row).row) }));
  }

  private commit(added: readonly NumberRow[], beganAt: number): boolean {
    const { BATCH_ROWS_MAX } = this.code.load<typeof BackfillIndex>('#labs/lab6b/backfill-index');
    check(
      added.length <= BATCH_ROWS_MAX,
      'backfill',
      () => `A batch writes the entries of ${added.length} rows. Expected at most ${BATCH_ROWS_MAX}.`,
    );
    const ids = added.map(({ id }) => id);
    this.meanwhile(ids);
    const isCommitted = ids.every((id) => (this.writtenAt.get(id) ?? 0) <= beganAt);
    this.notes.result(() => `the batch of ${ids.length} rows from ${ids[0]} on is ${isCommitted ? '' : 'not '}committed`);
    if (isCommitted) for (const { id, v } of added) this.entries.set(id, v);
    this.failed = isCommitted ? 0 : this.failed + 1;
    check(
      this.failed < FAILED_MAX,
      'backfill',
      () =>
        `${FAILED_MAX} batches in a row were not committed, because other transactions write one row all the time. The last batch has ${ids.length} rows.`,
    );
    return isCommitted;
  }
}

function checkOwnRows(rows: readonly KeyValue[]): void {
  const foreign = rows.find(({ key }) => !contains(ROWS, key));
  check(
    foreign === undefined,
    'backfill',
    () =>
      `addEntries got the key 0x${toHex(foreign!.key)}, which belongs to another table or to an index. ` +
      `Expected only rows of the table: their keys begin with 0x${toHex(rowPrefix(TABLE))}. Check both bounds of the scan.`,
  );
}
