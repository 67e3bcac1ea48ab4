import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING_MAX, padding } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import { neighbouringTables } from '#grader/parts/scenarios/sql/neighbouring-tables';
import {
  type NumberRow,
  handleOfId,
  numberRow,
  numbersTable,
  storedRow,
  valueIndex,
} from '#harness/scenario/sql/numbers-table';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, compareBytes, concatBytes, equalBytes, keyId, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { indexPrefix, rowKey, rowPrefix } from '#kit/sql/keys';
import type { Schema } from '#kit/sql/schema';
import type { BackfillBatch, SchemaHost } from '#kit/sql/schema-host';
import type { Column } from '#kit/sql/table';
import { contains, rangeOfPrefix } from '#kit/store/key-range';

const INDEX = valueIndex('backfill', { id: 2 });
const NUMBERS = numbersTable(4, [valueIndex('public'), INDEX, valueIndex('backfill', { id: 3 })]);
/** Only wide rows have a value in this column. */
const IMAGE: Column = { name: 'image', type: { name: 'longblob' }, isNullable: true, state: 'public' };
const TABLE = frozen({
  ...NUMBERS,
  id: 255,
  columns: [...NUMBERS.columns, IMAGE],
  order: [...NUMBERS.order, NUMBERS.columns.length],
});
const SCHEMA: Schema = frozen({
  version: TABLE.version,
  databases: ['test'],
  tables: [TABLE],
  nextTableId: TABLE.id + 2,
  jobs: [{ kind: 'addIndex', owner: 'a', tableId: TABLE.id, indexId: INDEX.id }],
});

const ROWS = rangeOfPrefix(rowPrefix(TABLE));

/** The other rows come in full batches, so the batches of the reference begin at the same rows as without them. */
const BLOCK_ROWS = 256;

/** The number of conflicts in a row that the server allows. At the next one, it gives up. */
export const FAILED_MAX = 100;

/** After this many committed batches without a new row, the backfill counts as stuck. */
export const REPEATED_MAX = 100;

/** All runs share the keys of the other rows. A solution gets only copies of them. */
const otherKeys: Uint8Array[] = [];

/**
 * A table in memory whose index is backfilled. The test decides what other transactions write meanwhile. They maintain
 * the index. The store also has other tables, and other indexes of this table. In a seed with padding, other rows come
 * before those of the case. Nobody writes them, and the callbacks are not told of them.
 */
export class BackfilledTable {
  private readonly rows = new Map<number, NumberRow>();
  /** The value of `v` in the entry of each row. */
  private readonly entries = new Map<number, number | null>();
  /** A counter of all row writes. `writtenAt` stores the counter's value at each row's last write. */
  private writes = 0;
  private readonly writtenAt = new Map<number, number>();
  private failed = 0;
  private repeated = 0;
  private readonly filled = new Set<number>();
  private openBatches = 0;
  /** The sorted keys of the store. They are computed again after a write. */
  private snapshot: readonly KeyValue[] | undefined;
  private readonly encoded = new Map<NumberRow, KeyValue>();
  /** Wide rows with the same `v` and width share one stored value, because a plain row codec is slow. */
  private readonly wideValues = new Map<string, Uint8Array>();
  /** A shared value does not have the id of its row, so these rows are found by their keys. */
  private readonly wideRows = new Map<string, NumberRow>();
  private readonly notes: SubjectNotes;
  /** Is called before the commit of a batch, with the ids of its rows. */
  meanwhile: (ids: readonly number[]) => void = () => undefined;
  /** Is called before a batch begins, with the id of the row that was read last. */
  betweenBatches: (id: number) => void = () => undefined;
  /** The number of bytes in the image of the row with an id, until a transaction writes the row. */
  imageBytes: (id: number) => number = () => 0;
  private lastRead: readonly KeyValue[] = [];

  private readonly otherRows: readonly KeyValue[];
  /** The positions of the other rows that have an entry. */
  private readonly otherEntries = new Set<number>();

  private constructor(
    private readonly code: ScriptedCode,
    private readonly handleOf: (id: number) => Uint8Array,
    otherCount: number,
  ) {
    this.notes = code.subject('backfill');
    const value =
      otherCount === 0
        ? EMPTY_BYTES
        : code.load('#labs/lab6a/row-codec').encodeRow(storedRow({ id: 0, v: 0, written: 0 }).row);
    while (otherKeys.length < otherCount) otherKeys.push(rowKey(TABLE, handleOfId(otherKeys.length)));
    this.otherRows = otherKeys.slice(0, otherCount).map((key) => ({ key, value }));
  }

  /** @param handleOf the handle of the row with an id */
  static async start(context: ScenarioContext, handleOf = handleOfId): Promise<BackfilledTable> {
    const count = BLOCK_ROWS * padding(context, 'blocks of 256 earlier rows', Math.floor(PADDING_MAX / BLOCK_ROWS));
    const behindOthers = (id: number): Uint8Array => concatBytes(Uint8Array.of(0xff), handleOf(id));
    return new BackfilledTable(await loadCode(context), count === 0 ? handleOf : behindOthers, count);
  }

  /** The position of an other row, which is its handle; `undefined` for a row of the case. */
  private otherPosition({ key }: KeyValue): number | undefined {
    const first = key[ROWS.start!.length]!;
    return this.otherRows.length === 0 || first === 0xff ? undefined : (first << 8) | key.at(-1)!;
  }

  /** Inserts rows that predate the index, and so have no index entries. */
  insertOld(ids: readonly number[]): void {
    for (const id of ids) this.rows.set(id, { id, v: id % 8 === 7 ? null : id % 8, written: 0 });
  }

  /**
   * Simulates another transaction that writes a row and its index entry.
   * @param v the new value; `undefined` deletes the row
   */
  write(id: number, v: number | undefined): void {
    this.notes.tell(
      () => `another transaction ${v === undefined ? `deletes row ${id}` : `writes row ${id} with v = ${v}`}`,
    );
    this.writtenAt.set(id, ++this.writes);
    this.snapshot = undefined;
    if (v === undefined) {
      this.rows.delete(id);
      this.entries.delete(id);
    } else {
      this.rows.set(id, { id, v, written: this.writes });
      this.entries.set(id, v);
    }
  }

  /** Another transaction writes a row, and its `v` stays the same. So it need not write the entry. */
  touch(id: number): void {
    this.notes.tell(() => `another transaction writes row ${id}, and leaves v and the entry as they are`);
    this.writtenAt.set(id, ++this.writes);
  }

  /** Runs the backfill of the solution. Then each row must have its entry, and each entry its row. */
  async backfill(): Promise<void> {
    const { backfillIndex } = this.code.load('#labs/lab6b/backfill-index');
    const host: Partial<SchemaHost> = {
      id: 'a',
      readSchema: async () => SCHEMA,
      beginBatch: async () => this.begin(),
    };
    await backfillIndex(host as SchemaHost, TABLE, INDEX);
    this.notes.tell(() => 'the backfill returns');
    check(
      this.openBatches === 0,
      'backfill',
      () =>
        'backfillIndex has returned, and one of its batches is still open. ' +
        'Expected that each batch ends with commit, also one without rows. ' +
        'The next change of the table waits for an open batch.',
      () => ({ unsafe: [...this.rows].some(([id, { v }]) => this.entries.get(id) !== v) }),
    );
    for (const [id, { v }] of this.rows) {
      const found = this.entries.get(id);
      const shown = found === undefined ? 'no entry' : `an entry with v = ${found}`;
      check(
        found === v,
        'backfill',
        () =>
          `After the backfill of ${quantity(this.rows.size, 'row')}, row ${id} has v = ${v}. ` +
          `The index has ${shown} of it.`,
        () => ({ unsafe: true, comparison: compareValues(`an entry with v = ${v}`, shown, `row ${id}`) }),
      );
    }
    const [count, filled] = [this.otherRows.length, this.otherEntries.size];
    const message = (): string =>
      `The table begins with ${count} other rows. Expected an entry of each, found ${filled}.`;
    check(filled === count, 'backfill', message, alwaysUnsafe);
    const orphan = [...this.entries.keys()].find((id) => !this.rows.has(id));
    check(
      orphan === undefined,
      'backfill',
      () => `After the backfill, the index has an entry of row ${orphan}, which was deleted meanwhile.`,
      () => ({ unsafe: true, comparison: compareValues('no entry', 'an entry', `row ${orphan}`) }),
    );
  }

  private begin(): BackfillBatch {
    const last = this.lastRead.findLast(({ key }) => contains(ROWS, key));
    if (last !== undefined && this.otherPosition(last) === undefined) this.betweenBatches(this.decode(last).id);
    const [beganAt, snapshot] = [this.writes, (this.snapshot ??= this.storedKeys())];
    const added: NumberRow[] = [];
    const others: number[] = [];
    let isOver = false;
    const checkOpen = (call: string): void =>
      check(
        !isOver,
        'backfill',
        () =>
          `${call} of a batch was called after its commit, or was not awaited. Expected a new batch after each commit.`,
      );
    this.openBatches++;
    return {
      scan: async ({ start, end, limit }) => {
        checkOpen('scan');
        const first = countBefore(snapshot, start);
        const last = end === undefined ? snapshot.length : countBefore(snapshot, end);
        this.lastRead = snapshot.slice(first, Math.min(last, first + limit));
        const found = this.lastRead.map(({ key, value }) => ({ key: key.slice(), value }));
        this.notes.tell(() => `a batch asks for at most ${quantity(limit, 'row')}, and gets ${found.length}`);
        return found;
      },
      addEntries: async (index, rows) => {
        checkOwnRows(rows);
        check(
          index.id === INDEX.id,
          'backfill',
          () => `backfillIndex got the index ${INDEX.id}, and called addEntries for the index ${index.id}.`,
        );
        await Promise.resolve();
        checkOpen('addEntries');
        for (const entry of rows) {
          const position = this.otherPosition(entry);
          if (position === undefined) added.push(this.decode(entry));
          else others.push(position);
        }
      },
      commit: async () => {
        checkOpen('commit');
        isOver = true;
        this.openBatches--;
        return this.commit(added, others, beganAt);
      },
    };
  }

  private decode(entry: KeyValue): NumberRow {
    const wide = this.wideRows.get(keyId(entry.key));
    if (wide !== undefined && equalBytes(this.encoded.get(wide)!.value, entry.value)) return wide;
    return numberRow(this.code.load('#sql/rows/read-row').readStoredRow(TABLE, entry));
  }

  private storedKeys(): readonly KeyValue[] {
    const handle = this.handleOf(0);
    const otherEntry = { key: concatBytes(indexPrefix(TABLE, { id: 1 }), handle), value: handle };
    const sorted = [...this.encodedRows(), otherEntry, ...neighbouringTables(TABLE)].sort((left, right) =>
      compareBytes(left.key, right.key),
    );
    const first = countBefore(sorted, ROWS.start!);
    return sorted.slice(0, first).concat(this.otherRows, sorted.slice(first));
  }

  private encodedRows(): readonly KeyValue[] {
    return [...this.rows.values()].map((row) => {
      if (!this.encoded.has(row)) this.encoded.set(row, this.encode(row));
      return this.encoded.get(row)!;
    });
  }

  private encode(row: NumberRow): KeyValue {
    const { encodeRow } = this.code.load('#labs/lab6a/row-codec');
    const [key, length] = [rowKey(TABLE, this.handleOf(row.id)), row.written === 0 ? this.imageBytes(row.id) : 0];
    if (length === 0) return { key, value: encodeRow([...storedRow(row).row, undefined]) };
    this.wideRows.set(keyId(key), row);
    const shape = `${row.v} ${length}`;
    if (!this.wideValues.has(shape))
      this.wideValues.set(shape, encodeRow([...storedRow(row).row, new Uint8Array(length)]));
    return { key, value: this.wideValues.get(shape)! };
  }

  private commit(added: readonly NumberRow[], others: readonly number[], beganAt: number): boolean {
    const { BATCH_ROWS_MAX } = this.code.load('#labs/lab6b/backfill-index');
    const count = added.length + others.length;
    check(
      count <= BATCH_ROWS_MAX,
      'backfill',
      () => `A batch writes the entries of ${quantity(count, 'row')}. Expected at most ${BATCH_ROWS_MAX}.`,
    );
    const ids = added.map(({ id }) => id);
    const known = this.otherEntries.size;
    const fillOthers = (): void => others.forEach((position) => this.otherEntries.add(position));
    if (ids.length === 0 && others.length > 0) {
      fillOthers();
      if (this.otherEntries.size === known) this.checkProgress(ids);
      return true;
    }
    this.meanwhile(ids);
    const isCommitted = ids.every((id) => (this.writtenAt.get(id) ?? 0) <= beganAt);
    this.notes.tell(
      () => `the batch of ${quantity(ids.length, 'row')} from ${ids[0]} on is ${isCommitted ? '' : 'not '}committed`,
    );
    if (isCommitted) for (const { id, v } of added) this.entries.set(id, v);
    this.failed = isCommitted ? 0 : this.failed + 1;
    check(
      this.failed <= FAILED_MAX,
      'backfill',
      () =>
        `More than ${FAILED_MAX} batches in a row were not committed, because other transactions write one row all ` +
        `the time. The last batch has ${quantity(ids.length, 'row')}.`,
    );
    if (isCommitted) fillOthers();
    if (isCommitted) this.checkProgress(ids);
    return isCommitted;
  }

  private checkProgress(ids: readonly number[]): void {
    this.repeated = ids.every((id) => this.filled.has(id)) ? this.repeated + 1 : 0;
    for (const id of ids) this.filled.add(id);
    check(
      this.repeated < REPEATED_MAX,
      'backfill',
      () =>
        `${REPEATED_MAX} batches in a row were committed without a new row. ` +
        'Expected that each batch begins behind the last row of the one before.',
    );
  }
}

/** A binary search, because a solution may read a large table one row at a time. */
function countBefore(sorted: readonly KeyValue[], key: Uint8Array): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareBytes(sorted[middle]!.key, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function checkOwnRows(rows: readonly KeyValue[]): void {
  const foreign = rows.find(({ key }) => !contains(ROWS, key));
  check(
    foreign === undefined,
    'backfill',
    () =>
      `addEntries got the key 0x${toHex(foreign!.key)}, which belongs to another table or to an index. ` +
      `Expected only rows of the table: their keys begin with 0x${toHex(rowPrefix(TABLE))}. ` +
      'Check both bounds of the scan.',
    alwaysUnsafe,
  );
}
