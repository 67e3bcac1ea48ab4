/** Checks the reader that `StandaloneStorage.reader` returns, for as long as its caller uses it. */
import { type Breach, blame } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Effect } from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import { compareBytes, copyBytes } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { IteratorRange, KeyValue } from '#kit/engine';
import type { MemTree, MemTreeCursor } from '#kit/engines/mem-tree';
import type { ErrorCode } from '#kit/errors';
import { printEnds } from '#kit/print-ends';
import type { StorageIterator, StorageReader } from '#kit/storage';

import { type Slot, describeBatch, hasCode, isFamily, showError, showSlot } from './operations';
import type { StorageWrite, StoredData } from './stored-data';

const IS_SNAPSHOT: Clause = {
  broken: 'returned a reader that does not show the data as they were when the reader was opened',
  hint: 'When does the reader get its snapshot? Does it change a key, a range or a result, or share a buffer?',
};

const REFUSES_READS: Clause = {
  broken: 'returned a reader that does not refuse an invalid call with the right error',
  hint: 'What must a reader and its iterators do after `close`, and for an unknown column family?',
};

const ACCEPTS_READS: Clause = {
  broken: 'returned a reader that refuses a valid call',
  hint: 'This reader is open, and the column family exists. What else makes it refuse a call?',
};

const STORES_BATCH: Clause = {
  broken: 'did not store exactly the changes of its batch',
  hint: 'Does each operation reach the engine, unchanged and in order? Does the engine get any other operation?',
};

const COPIES_BUFFERS: Clause = {
  broken: "used the batch's buffers after the caller had changed those buffers",
  hint: 'How soon may the caller change its buffers? Who has copied them by then?',
};

const REFUSED_CHANGES_NOTHING: Clause = {
  broken: 'changed a key although it refused the batch',
  hint: 'What has reached the engine by the time that the invalid operation is noticed?',
};

const SHOWS_ONLY_DURABLE: Clause = {
  broken: 'made a change visible to a reader before the change was durable',
  hint: 'A client has read the new value, and then the store crashes. What will the same client read afterwards?',
};

export interface ReaderOrigin {
  readonly data: StoredData;
  /** `undefined` if the content of the disk is unknown. Then no value is checked. */
  readonly disk: SimulatedDisk | undefined;
  /** Whether the reader is a snapshot of the engine itself, opened by this call. Such a reader is right. */
  readonly isOfEngine: boolean;
  isStopped(): boolean;
}

export class CheckedReader {
  isClosed = false;
  // These are from the moment when the reader was opened.
  private readonly expected: MemTree;
  private readonly unknown: MemTree;
  private readonly writeCount: number;
  private readonly onDisk: MemTree | undefined;
  private readonly durable: MemTree | undefined;

  constructor(
    private readonly call: Call,
    private readonly origin: ReaderOrigin,
  ) {
    this.expected = origin.data.completed;
    this.unknown = origin.data.unknown;
    this.writeCount = origin.data.writes.length;
    this.onDisk = origin.disk?.tree;
    this.durable = origin.disk?.durableTree;
  }

  standInFor(reader: StorageReader, onClosed: () => void): StorageReader {
    return this.call.standIn(reader, {
      get: (effect, cf, key) => {
        if (!this.expectAccepted(effect, cf)) return;
        const slot = { cf, key: copyBytes(key) };
        effect.onReturn((value) => this.checkValue(slot, value));
      },
      iterator: (effect, cf, range = {}) => {
        if (!this.expectAccepted(effect, cf)) return;
        const stored = this.expected.cursor(cf, range);
        effect.replaceResult((iterator) => this.iteratorFor(iterator, cf, range, stored));
      },
      close: (effect) => {
        this.isClosed = true;
        effect.onReturn(onClosed);
      },
    });
  }

  /** Checks the ending of a call. Returns whether the call is valid. */
  private expectAccepted(effect: Effect, cf: string): boolean {
    const { call, origin } = this;
    const codes: ErrorCode[] = [
      ...(this.isClosed ? (['ReaderClosed'] as const) : []),
      ...(isFamily(cf) ? [] : (['UnknownColumnFamily'] as const)),
    ];
    const report = (clause: Clause, yours: string): void => {
      const given = `The ${this.isClosed ? 'closed' : 'open'} reader got a call for the column family "${cf}".`;
      const expected = codes.length === 0 ? 'a result' : `the error ${codes[0]}`;
      if (!origin.isStopped()) blame(call, { clause, given, values: { [effect.method]: [expected, yours] } });
    };
    effect.onReturn(() => codes.length > 0 && report(REFUSES_READS, 'a result'));
    effect.onThrow((error) => {
      if (codes.length > 0 && !hasCode(error, codes)) report(REFUSES_READS, showError(error));
      const isRefusal = hasCode(error, ['ReaderClosed', 'UnknownColumnFamily', 'KeyTooLarge']);
      if (codes.length === 0 && isRefusal && !this.isClosed) report(ACCEPTS_READS, showError(error));
    });
    return codes.length === 0;
  }

  private iteratorFor(
    iterator: StorageIterator,
    cf: string,
    range: IteratorRange,
    stored: MemTreeCursor,
  ): StorageIterator {
    const isKnown = ({ key }: KeyValue): boolean => this.unknown.shared(cf, key) === undefined;
    let isClosed = false;
    const checkEntry = (yours: KeyValue | undefined): void => {
      if (yours !== undefined && !isKnown(yours)) return this.checkUnknown({ cf, key: yours.key }, yours.value);
      let expected = stored.next();
      while (expected !== undefined && !isKnown(expected)) expected = stored.next();
      if (equalValues([expected?.key, expected?.value], [yours?.key, yours?.value])) return;
      const order = expected && yours ? compareBytes(expected.key, yours.key) * (range.isDescending ? -1 : 1) : 0;
      const { key } = expected === undefined || order > 0 ? yours! : expected;
      const value = equalValues(key, yours?.key) ? yours?.value : undefined;
      this.checkWrite({ cf, key }, this.expected.shared(cf, key), value);
      const show = (entry: KeyValue | undefined): unknown => entry && { key: entry.key, value: entry.value };
      const given = `An iterator of the reader has the column family \`${cf}\` and ${showRange(range)}.`;
      this.report({ given, values: { 'next entry': [show(expected), show(yours)] } });
    };
    return this.call.standIn(iterator, {
      next: (effect) => {
        if (!isClosed && this.expectAccepted(effect, cf)) effect.onReturn(checkEntry);
      },
      close: () => (isClosed = true),
    });
  }

  private checkValue(slot: Slot, yours: Uint8Array | undefined): void {
    if (this.unknown.shared(slot.cf, slot.key) !== undefined) return this.checkUnknown(slot, yours);
    this.expectValue(slot, this.expected.shared(slot.cf, slot.key), yours);
  }

  /** A key with concurrent writes can have the value of any of them, but not that of a later one. */
  private checkUnknown(slot: Slot, yours: Uint8Array | undefined): void {
    const { data, disk } = this.origin;
    if (yours !== undefined && !data.wasPut(slot, yours, this.writeCount))
      this.expectValue(slot, 'a value that was written before the call', yours);
    const durable = this.durable?.shared(slot.cf, slot.key);
    if (disk?.durableTree === this.durable) this.checkWrite(slot, durable, yours, SHOWS_ONLY_DURABLE);
  }

  private expectValue(slot: Slot, expected: unknown, yours: Uint8Array | undefined): void {
    if (equalValues(expected, yours)) return;
    this.checkWrite(slot, expected, yours);
    this.report({ given: 'The reader has read this key.', values: { [showSlot(slot)]: [expected, yours] } });
  }

  private report(breach: Omit<Breach, 'clause'>): void {
    if (this.onDisk !== undefined) blame(this.call, { clause: IS_SNAPSHOT, ...breach });
  }

  /** Blames `write` if the reader has shown a wrong value that the engine really holds. */
  private checkWrite(slot: Slot, expected: unknown, yours: Uint8Array | undefined, clause?: Clause): void {
    const { onDisk, origin } = this;
    if (onDisk === undefined || equalValues(expected, yours)) return;
    if (!equalValues(onDisk.shared(slot.cf, slot.key), yours)) return;
    const write = origin.data.lastWriteOf(slot);
    if (write === undefined || !(origin.isOfEngine || this.hasPlainLayout(onDisk))) return;
    const given = `${describeBatch(write.batch)} Then a reader read this key.`;
    blame(write.call, { clause: clause ?? clauseFor(write), given, values: { [showSlot(slot)]: [expected, yours] } });
  }

  /** Whether the engine holds entries under the same column families and keys that callers use. */
  private hasPlainLayout(onDisk: MemTree): boolean {
    return COLUMN_FAMILIES.some((cf) => {
      const first = this.expected.cursor(cf).next();
      return first !== undefined && equalValues(onDisk.shared(cf, first.key), first.value);
    });
  }
}

function clauseFor({ mustFail, batch, original }: StorageWrite): Clause {
  if (mustFail) return REFUSED_CHANGES_NOTHING;
  return equalValues(batch, original) ? STORES_BATCH : COPIES_BUFFERS;
}

function showRange({ start, end }: IteratorRange): string {
  return `the range from ${start ? printEnds(start) : 'the start'} to ${end ? printEnds(end) : 'the end'}`;
}
