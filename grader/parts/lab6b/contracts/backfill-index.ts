/** The contract knows the table only from the scans of the solution. Together, they must cover all of its rows. */
import type { Call, Clause, Contracts, Effect } from '#grader/diagnosis/contracts/contract';
import { PassedErrors } from '#grader/diagnosis/contracts/passed-errors';
import { printKey } from '#grader/parts/lab6a/tests/print-values';
import { compareBytes, copyBytes, keyId } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import { rowPrefix } from '#kit/sql/keys';
import type { BackfillBatch, SchemaHost } from '#kit/sql/schema-host';
import type { Index, Table } from '#kit/sql/table';
import { contains, rangeOfPrefix } from '#kit/store/key-range';
import type * as BackfillIndex from '#labs/lab6b/backfill-index';

import { FAILED_MAX, REPEATED_MAX } from '../tests/backfilled-table';
import { HostUsers } from './host-users';

const ROWS_MAX: typeof BackfillIndex.BATCH_ROWS_MAX = 256;

const FILLS_OWN_INDEX: Clause = {
  broken: 'added entries to another index',
  hint: 'A table can have several indexes. Which one is this call about?',
};

const ADDS_ONLY_ROWS: Clause = {
  broken: 'took a key for a row that belongs to an index or to another table',
  hint: 'Which keys come before and after the rows of this table? Where does your scan begin, and where does it end?',
};

const ADDS_CURRENT_ROWS: Clause = {
  broken: 'added the entries of rows that another batch had read',
  hint: 'A batch conflicts only with the writes after its own start. What can have happened to these rows before that?',
};

const LIMITS_BATCH: Clause = {
  broken: 'put more than `BATCH_ROWS_MAX` rows into a batch',
  hint: 'Which values can the size of your batches take, also after it has shrunk and grown again?',
};

const SHRINKS_BATCH: Clause = {
  broken: 'did not shrink its batch to one row before the server gave up',
  hint: 'One row is written all the time. How many conflicts does it take until that row has a batch of its own?',
};

const MAKES_PROGRESS: Clause = {
  broken: 'committed batch after batch without a new row',
  hint: 'Where does the next batch begin, and how many rows can it read? How do you notice the end of the table?',
};

const ENDS_BATCHES: Clause = {
  broken: 'returned before it had called `commit` of a batch',
  hint: 'The next change of the table waits for an open batch. Does every path through your loop end its batch?',
};

const COMMITS_ROWS: Clause = {
  broken: 'returned although no committed batch had a row that it had read',
  hint: 'What has a batch written if `commit` returns false? Does each row of a scan reach `addEntries`?',
};

const READS_ALL_ROWS: Clause = {
  broken: 'returned although it had not read all keys of the table',
  hint: 'Handles can have any bytes. Where does each scan begin and end? What proves that a batch was the last one?',
};

interface Scan {
  readonly start: Uint8Array;
  /** The scan has returned all keys before this one; `undefined` if it has reached the end of the store. */
  readonly end: Uint8Array | undefined;
  readonly keys: readonly Uint8Array[];
  readonly effect: Effect;
}

interface Coverage {
  readonly scans: Scan[];
  /** The `keyId` of each row that a committed batch had. */
  readonly filled: Set<string>;
}

/** After an error, the next call for the same index may continue the work. */
const newUnfinished = (): Map<string, Coverage> => new Map();
const users = new HostUsers();

export const BACKFILL_INDEX: Contracts<typeof BackfillIndex> = {
  backfillIndex(call, host, table, index) {
    const [unfinished, name] = [call.memory(newUnfinished), `${table.id} ${index.id}`];
    const coverage = unfinished.get(name) ?? { scans: [], filled: new Set<string>() };
    unfinished.set(name, coverage);
    call.onReturn(() => unfinished.delete(name));
    if (users.begin(call, host, name)) new ObservedBackfill(call, table, index, coverage).watch(host);
  },
};

class ObservedBackfill {
  private readonly rows: KeyRange;
  private readonly errors: PassedErrors;
  /** The call of `beginBatch` of each open batch. */
  private readonly open = new Set<Effect>();
  /** The numbers of batches in a row that have failed, or were committed without a new row. */
  private conflicts = 0;
  private repeats = 0;
  private isNeeded = true;

  constructor(
    private readonly call: Call,
    private readonly table: Table,
    private readonly index: Index,
    private readonly coverage: Coverage,
  ) {
    this.rows = rangeOfPrefix(rowPrefix(table));
    this.errors = new PassedErrors(call);
  }

  watch(host: SchemaHost): void {
    const { call, table, index } = this;
    call.watch(host, 'beginBatch', (effect) => {
      this.errors.follow(effect);
      effect.onReturn((batch) => this.watchBatch(batch, effect));
    });
    // A backfill may stop when it finds that another node has moved the index to another state.
    call.watch(host, 'readSchema', (effect) =>
      effect.onReturn(({ tables }) => {
        const indexes = tables.find(({ id }) => id === table.id)?.indexes ?? [];
        this.isNeeded &&= indexes.some(({ id, state }) => id === index.id && state === 'backfill');
      }),
    );
    call.onReturn(() => {
      const [left] = this.open;
      call.check(left === undefined, ENDS_BATCHES, () => ({ 'open batches': [0, this.open.size] }), left);
      if (this.isNeeded) this.checkCoverage();
    });
  }

  private watchBatch(batch: BackfillBatch, begin: Effect): void {
    const { call, errors } = this;
    const [read, added] = [new Set<string>(), new Set<string>()];
    this.open.add(begin);
    call.watch(batch, 'scan', (effect, { start, end, limit }) => {
      const from = copyBytes(start);
      errors.follow(effect);
      effect.onReturn((found) => {
        const keys = found.map(({ key }) => copyBytes(key));
        for (const key of keys) read.add(keyId(key));
        // No handle is a prefix of another one, so no row begins with the key of the last row.
        const afterLast = keys.length === 0 ? from : rangeOfPrefix(keys.at(-1)!).end;
        this.coverage.scans.push({ start: from, end: keys.length < limit ? end : afterLast, keys, effect });
      });
    });
    call.watch(batch, 'addEntries', (effect, { id }, rows) => {
      errors.follow(effect);
      call.expect(FILLS_OWN_INDEX, { 'id of the index': [this.index.id, id] }, effect);
      this.checkRows(rows, read, effect);
      for (const { key } of rows) added.add(keyId(key));
      call.check(added.size <= ROWS_MAX, LIMITS_BATCH, () => ({ rows: [`0 to ${ROWS_MAX}`, added.size] }), effect);
    });
    call.watch(batch, 'commit', (effect) => {
      errors.follow(effect);
      this.open.delete(begin);
      this.checkCommit(added, effect);
    });
  }

  private checkRows(rows: readonly KeyValue[], read: ReadonlySet<string>, effect: Effect): void {
    const { call } = this;
    const foreign = rows.find(({ key }) => !contains(this.rows, key));
    const scan = this.coverage.scans.at(-1)?.effect;
    call.check(
      !foreign,
      ADDS_ONLY_ROWS,
      () => ({ key: [`begins with ${printKey(this.rows.start)}`, printKey(foreign!.key)] }),
      scan,
    );
    const stale = rows.filter(({ key }) => !read.has(keyId(key))).length;
    call.expect(ADDS_CURRENT_ROWS, { 'rows of other batches': [0, stale] }, effect);
  }

  /** The test ends the run inside the last `commit` that it allows, so the limits are checked before the call. */
  private checkCommit(added: ReadonlySet<string>, effect: Effect): void {
    const { call } = this;
    const { filled, scans } = this.coverage;
    const scan = scans.at(-1)?.effect;
    const shrinks = this.conflicts < FAILED_MAX || added.size <= 1;
    call.check(shrinks, SHRINKS_BATCH, () => ({ [`rows after ${FAILED_MAX} conflicts`]: [1, added.size] }), scan);
    const repeats = added.isSubsetOf(filled) ? this.repeats + 1 : 0;
    call.check(repeats < REPEATED_MAX, MAKES_PROGRESS, () => ({ batches: [`under ${REPEATED_MAX}`, repeats] }), scan);
    effect.onReturn((isCommitted) => {
      this.conflicts = isCommitted ? 0 : this.conflicts + 1;
      if (!isCommitted) return;
      this.repeats = repeats;
      for (const id of added) filled.add(id);
    });
  }

  /** A row that appears after a scan has its entry already, so even the scan of a failed batch shows where none is. */
  private checkCoverage(): void {
    const { call, rows } = this;
    const { scans, filled } = this.coverage;
    let reached = rows.start!;
    let last: { readonly scan: Scan; readonly unfilled: Uint8Array | undefined } | undefined;
    for (const scan of scans.toSorted((left, right) => compareBytes(left.start, right.start))) {
      if (compareBytes(scan.start, reached) > 0) break;
      const ahead = scan.keys.filter((key) => contains({ ...rows, start: reached }, key));
      const unfilled = ahead.find((key) => !filled.has(keyId(key)));
      const end = unfilled ?? scan.end;
      if (end === undefined || compareBytes(end, rows.end!) >= 0) return;
      if (compareBytes(end, reached) >= 0) [reached, last] = [end, { scan, unfilled }];
    }
    const clause = last?.unfilled === undefined ? READS_ALL_ROWS : COMMITS_ROWS;
    const values = { 'entries are written up to': [printKey(rows.end), printKey(reached)] } as const;
    call.given(() => `The keys of the table's rows go from ${printKey(rows.start)} to ${printKey(rows.end)}.`);
    call.check(false, clause, () => values, last?.scan.effect);
  }
}
