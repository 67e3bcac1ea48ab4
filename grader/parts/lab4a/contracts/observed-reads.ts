/** Observes how one call uses the reader of its transaction. */
import { blame } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Effect, Ending } from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import { type PeekedReader, peekReader } from '#harness/simulation/disk/peek';
import type { EngineIterator, IteratorRange, KeyValue } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { StorageReader } from '#kit/storage';
import { intersection } from '#kit/store/key-range';

const CLOSES_ITERATORS: Clause = {
  broken: 'left an iterator open',
  hint: 'Follow each path on which the function returns or throws. Does every path close the iterator?',
  detail: 'open handles',
};

const KEEPS_READER: Clause = {
  broken: "closed the transaction's reader, which must stay open",
  hint: 'Who has opened this reader, and who needs it after this call?',
};

const READS_BEFORE_CLOSING: Clause = {
  broken: 'closed an iterator or a reader, and then tried to read from it',
  hint: 'When does a `finally` block run if the function returns a promise without awaiting it?',
};

interface Snapshot {
  readonly reader: StorageReader;
  data: PeekedReader | undefined;
  /** `data`, as it was when the disk failed a read. */
  unread?: PeekedReader | undefined;
  /** What its failed reads have thrown. */
  readonly errors: Set<unknown>;
  readonly inFlight: Set<Effect>;
}

/** The snapshot behind each reader, and behind each of its stand-ins. */
const snapshots = new WeakMap<StorageReader, Snapshot>();

export interface ReadEntry extends KeyValue {
  readonly cf: string;
}

export class ObservedReads {
  /** The error of a read that the disk has failed. */
  diskError: TypeKVError | undefined;
  /** The stored entries that the iterators of this call have returned. */
  readonly entries: ReadEntry[] = [];
  private closing: Effect | undefined;
  /** The error of a read from an iterator that this call had closed, and the call that closed it. */
  private lateRead: { readonly error: unknown; readonly closing: Effect } | undefined;
  private readonly snapshot: Snapshot;
  /** The calls that have opened the iterators that are still open, with their column families. */
  private readonly open = new Map<Effect, string>();

  /** @param receiver the call that gets `transaction` as an argument */
  constructor(
    private readonly call: Call,
    receiver: Ending<unknown>,
    transaction: MvccTransaction,
  ) {
    const { reader } = transaction;
    this.snapshot = snapshots.get(reader) ?? {
      reader,
      data: peekReader(reader),
      errors: new Set(),
      inFlight: new Set(),
    };
    const standIn = call.standIn(this.snapshot.reader, {
      get: (effect) => this.observeRead(effect),
      iterator: (effect, cf, range) => {
        effect.onThrow((error) => this.failed(error));
        effect.replaceResult((iterator) => this.opened(effect, iterator, cf, range));
      },
      close: (effect) => (this.closing = effect),
    });
    snapshots.set(reader, this.snapshot).set(standIn, this.snapshot);
    const handler: ProxyHandler<MvccTransaction> = {
      get: (_, name) => (name === 'reader' ? standIn : Reflect.get(transaction, name)),
      set: (_, name, value) => Reflect.set(transaction, name, value),
    };
    receiver.replaceArgument(transaction, new Proxy({ ...transaction }, handler));
  }

  /**
   * The data behind the reader. It is `undefined` if the reader is not simulated, if a read has failed, or if an
   * iterator has hidden entries, as those of a store do to limit the work of a request.
   */
  get data(): PeekedReader | undefined {
    return this.snapshot.data;
  }

  /** The data behind the reader if the disk has failed one of its reads, in whichever call. */
  get unreadData(): PeekedReader | undefined {
    return this.snapshot.unread;
  }

  /** The number of the snapshot's reads that have not ended, in whichever call. */
  get readsInFlight(): number {
    return this.snapshot.inFlight.size;
  }

  /** Whether a read of the snapshot has thrown `error`, in whichever call. */
  hasThrown(error: unknown): boolean {
    return this.snapshot.errors.has(error);
  }

  /** Checks that the call does not end with `error` because it has closed something too early. */
  checkThrown(error: unknown, given: () => string): void {
    if (!(error instanceof TypeKVError && error.code === 'ReaderClosed')) return;
    const effect = this.lateRead?.error === error ? this.lateRead.closing : this.closing;
    const values = { ending: ['returns', 'throws ReaderClosed'] } as const;
    if (effect) blame(this.call, { clause: READS_BEFORE_CLOSING, given: given(), values, effect });
  }

  checkIteratorsClosed(given: () => string): void {
    for (const [effect, cf] of this.open)
      blame(this.call, {
        clause: CLOSES_ITERATORS,
        given: `${given()} It opened an iterator of the column family \`${cf}\`.`,
        values: { 'open iterators': [0, this.open.size] },
        effect,
      });
  }

  checkReaderOpen(given: () => string): void {
    const effect = this.closing;
    if (effect)
      blame(this.call, { clause: KEEPS_READER, given: given(), values: { reader: ['open', 'closed'] }, effect });
  }

  private opened(opening: Effect, iterator: EngineIterator, cf: string, range: IteratorRange = {}): EngineIterator {
    const stored = this.data?.tree.cursor(cf, { ...range, ...intersection(range, this.data.range) });
    let closing: Effect | undefined;
    this.open.set(opening, cf);
    return this.call.standIn(iterator, {
      next: (effect) => {
        this.observeRead(effect);
        effect.onThrow((error) => {
          if (closing) this.lateRead = { error, closing };
        });
        effect.onReturn((entry) => {
          const expected = stored?.next();
          if (!equalValues(entry?.key, expected?.key)) this.snapshot.data = undefined;
          if (expected !== undefined) this.entries.push({ ...expected, cf });
        });
      },
      close: (effect) => {
        closing = effect;
        this.open.delete(opening);
      },
    });
  }

  private observeRead(effect: Effect): void {
    const { inFlight } = this.snapshot;
    inFlight.add(effect);
    effect.onReturn(() => inFlight.delete(effect));
    effect.onThrow((error) => {
      inFlight.delete(effect);
      this.failed(error);
    });
  }

  private failed(error: unknown): void {
    if (error instanceof TypeKVError && error.code === 'DiskError') {
      this.diskError = error;
      this.snapshot.unread ??= this.snapshot.data;
    }
    this.snapshot.data = undefined;
    this.snapshot.errors.add(error);
  }
}

/**
 * For a function that gets a transaction: checks how it leaves the reader, and then its result, if the data is known.
 * @param given says what the function got
 */
export function checkReads<Result>(
  call: Call<Result>,
  transaction: MvccTransaction,
  given: () => string,
  checkResult: (result: Result, data: PeekedReader) => void,
): ObservedReads {
  const reads = new ObservedReads(call, call, transaction);
  call.onReturn((result) => {
    if (reads.data !== undefined) checkResult(result, reads.data);
    reads.checkIteratorsClosed(given);
    reads.checkReaderOpen(given);
  });
  call.onThrow((error) => reads.checkThrown(error, given));
  return reads;
}
