/**
 * Shows a solution more records than the disk has. The disk keeps only the records of the case, so that its checks and
 * messages need not know the padding. Padding is read without an event of the simulation, which makes it cheap.
 */
import { PeekedReader } from '#harness/simulation/disk/peek';
import { check } from '#harness/scenario/check';
import type { Simulation } from '#harness/simulation/simulation';
import type { Property } from '#harness/verdict/property';
import { compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { EngineIterator, EngineSnapshot, IteratorRange, KeyValue, WriteBatch } from '#kit/engine';
import { MemTree, type MemTreeCursor } from '#kit/engines/mem-tree';
import { describeKey } from '#kit/store/describe-record';

import { handOut } from './large-values';

/** Entries in ascending order. Each is computed when it is read, so a solution that seeks past them pays nothing. */
export interface EntryRun {
  readonly cf: string;
  readonly first: Uint8Array;
  readonly last: Uint8Array;
  readonly length: number;
  keyAt(position: number): Uint8Array;
  readonly valueAt: (position: number) => Uint8Array;
  /** All keys, if they exist already. A search then need not compute any. */
  readonly keys?: readonly Uint8Array[];
}

/** The runs of puts that have different keys. Building them is much faster than building a tree. */
export function runsOfPuts(puts: WriteBatch): EntryRun[] {
  return [...Map.groupBy(puts, ({ cf }) => cf)].map(([cf, ofFamily]) => {
    const entries = (ofFamily as KeyValue[]).sort((left, right) => compareBytes(left.key, right.key));
    const keys = entries.map(({ key }) => key);
    const keyAt = (i: number): Uint8Array => copyBytes(keys[i]!);
    const valueAt = (i: number): Uint8Array => handOut(entries[i]!.value);
    return { cf, keys, keyAt, valueAt, length: keys.length, first: keys[0]!, last: keys.at(-1)! };
  });
}

/** The three sources of a padded reader. No key is in two of them. */
export interface PaddedData {
  readonly disk: MemTree;
  readonly otherKeys?: MemTree;
  readonly runs: readonly EntryRun[];
}

/** So many reads of padding share one event. The limit of events then still ends an endless search. */
const READS_PER_EVENT = 32;

/** @param snapshot has the content `data.disk` */
export function paddedReader(simulation: Simulation, snapshot: EngineSnapshot, data: PaddedData): EngineSnapshot {
  let [reads, isClosed] = [0, false];
  const answer = <Result>(result: Result): Promise<Result> =>
    ++reads % READS_PER_EVENT === 0 ? simulation.sleep(0).then(() => result) : Promise.resolve(result);

  const iterator = (cf: string, range: IteratorRange = {}): EngineIterator => {
    const ofDisk = openOnDisk(snapshot, data, cf, range);
    const cursors = [data.disk.cursor(cf, range), ...cursorsOf(data.runs, cf, range)];
    if (data.otherKeys !== undefined) cursors.push(data.otherKeys.cursor(cf, range));
    const heads = cursors.map((cursor) => cursor.next());
    const direction = range.isDescending === true ? -1 : 1;
    let isOpen = true;
    return Object.freeze<EngineIterator>({
      next() {
        // The disk has the errors for a closed iterator.
        if (isClosed || !isOpen) return ofDisk.next();
        const source = firstOf(heads, direction);
        if (source < 0) return answer(undefined);
        const entry = heads[source];
        heads[source] = cursors[source]!.next();
        return source === 0 ? ofDisk.next() : answer(entry);
      },
      close() {
        isOpen = false;
        ofDisk.close();
      },
    });
  };

  return Object.freeze<EngineSnapshot>({
    get(cf, key) {
      if (isClosed || data.disk.shared(cf, key) !== undefined) return snapshot.get(cf, key);
      return answer(data.otherKeys?.get(cf, key) ?? valueIn(data.runs, cf, key));
    },
    iterator,
    close() {
      isClosed = true;
      snapshot.close();
    },
  });
}

/** A contract peeks at the data by opening an iterator, and must see what the solution sees. */
function openOnDisk(snapshot: EngineSnapshot, data: PaddedData, cf: string, range: IteratorRange): EngineIterator {
  try {
    return snapshot.iterator(cf, range);
  } catch (thrown) {
    throw thrown instanceof PeekedReader ? new PeekedReader(wholeTree(data), thrown.range) : thrown;
  }
}

const WHOLE_TREES = new WeakMap<PaddedData, MemTree>();

export function wholeTree(data: PaddedData): MemTree {
  const putsOf = (cf: string): WriteBatch => {
    const entries = [data.disk.cursor(cf), ...cursorsOf(data.runs, cf, {})].flatMap(entriesOf);
    return entries.map((entry) => ({ type: 'put', cf, ...entry }));
  };
  const tree = WHOLE_TREES.get(data) ?? (data.otherKeys ?? MemTree.empty()).apply(DATA_COLUMN_FAMILIES.flatMap(putsOf));
  WHOLE_TREES.set(data, tree);
  return tree;
}

export function entriesOf(cursor: MemTreeCursor): KeyValue[] {
  const entries: KeyValue[] = [];
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) entries.push(entry);
  return entries;
}

/** The position of the entry that comes first, or -1 if there is none. */
function firstOf(heads: readonly (KeyValue | undefined)[], direction: number): number {
  let first = -1;
  for (let i = 0; i < heads.length; i++) {
    const head = heads[i];
    if (head !== undefined && (first < 0 || direction * compareBytes(head.key, heads[first]!.key) < 0)) first = i;
  }
  return first;
}

/** A request may read these entries, but they belong to other transactions. */
export function checkUnchanged(runs: readonly EntryRun[], batch: WriteBatch, property: Property): void {
  const changed = batch.find(({ cf, key }) => valueIn(runs, cf, key) !== undefined);
  check(
    changed === undefined,
    property,
    () => `A request changed ${describeKey(changed!.cf, changed!.key)}, which belongs to another transaction.`,
  );
}

export function valueIn(runs: readonly EntryRun[], cf: string, key: Uint8Array): Uint8Array | undefined {
  for (const run of runs) {
    const position = run.cf === cf ? positionIn(run, key) : run.length;
    if (position < run.length && equalBytes(position === 0 ? run.first : keyIn(run, position), key))
      return run.valueAt(position);
  }
  return undefined;
}

export function cursorsOf(runs: readonly EntryRun[], cf: string, range: IteratorRange): MemTreeCursor[] {
  const cursors: MemTreeCursor[] = [];
  for (const run of runs) {
    if (run.cf !== cf) continue;
    let from = range.start === undefined ? 0 : positionIn(run, range.start);
    let to = range.end === undefined ? run.length : positionIn(run, range.end);
    const isDescending = range.isDescending === true;
    const next = (): KeyValue | undefined => {
      if (from >= to) return undefined;
      const position = isDescending ? --to : from++;
      return { key: run.keyAt(position), value: run.valueAt(position) };
    };
    if (from < to) cursors.push({ next });
  }
  return cursors;
}

function keyIn(run: EntryRun, position: number): Uint8Array {
  return run.keys?.[position] ?? run.keyAt(position);
}

/** The number of entries before `key`. */
function positionIn(run: EntryRun, key: Uint8Array): number {
  if (compareBytes(key, run.first) <= 0) return 0;
  if (compareBytes(key, run.last) > 0) return run.length;
  let [low, high] = [0, run.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareBytes(keyIn(run, middle), key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
