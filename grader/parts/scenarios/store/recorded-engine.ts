import type { Engine, EngineIterator, EngineSnapshot, WriteBatch, WriteOptions } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, entryKey, raftStateKey } from '#kit/store/layout';
import { toHex } from '#kit/bytes';
import { callerOfInterface, currentStack } from '#harness/simulation/caller';
import { describeThrown } from '#harness/simulation/failure-from';
import { ownBatch } from '#harness/simulation/own-data';
import { type PrintedFrame, stackFramesIn } from '#harness/trace/stack-frame';
import type { Diagnosis } from '#harness/verdict/cause';

export interface RecordedWrite {
  readonly batch: WriteBatch;
  readonly sync: boolean;
}

/** A stack takes long to format, so a failure looks at only this many open readers. */
const STACKS_MAX = 50;

/** An engine that records its writes and can fail them. */
export class RecordedEngine implements Engine {
  readonly writes: RecordedWrite[] = [];
  /** The last write that an injected error has struck. */
  lastFailed: RecordedWrite | undefined;
  /** Is called when a write has completed. */
  onWritten: () => void = () => undefined;
  /** Is called when a write fails with an injected error. */
  onFailed: (write: RecordedWrite, error: Error) => void = () => undefined;
  /** The open readers, each with an error that has the stack that opened it. */
  private readonly readers = new Map<EngineSnapshot, Error>();
  private failing: { readonly error: Error; readonly which: (write: RecordedWrite) => boolean } | undefined;
  private restricted: Engine | undefined;

  constructor(private readonly engine: Engine) {}

  open(): Promise<void> {
    return this.engine.open();
  }

  close(): Promise<void> {
    return this.engine.close();
  }

  async write(batch: WriteBatch, { sync }: WriteOptions): Promise<void> {
    const write = { batch: ownBatch(batch), sync };
    this.writes.push(write);
    await this.engine.write(write.batch, { sync });
    // Inject the error after the write has taken effect. The caller cannot know whether it has.
    if (this.failing?.which(write) === true) {
      this.lastFailed = write;
      this.onFailed(write, this.failing.error);
      throw this.failing.error;
    }
    this.onWritten();
  }

  snapshot(): EngineSnapshot {
    const reader = this.engine.snapshot();
    this.readers.set(reader, new Error('to see the stack'));
    const close = (): void => {
      this.readers.delete(reader);
      reader.close();
    };
    const iterator: EngineSnapshot['iterator'] = (cf, range) => iteratorView(reader.iterator(cf, range));
    return Object.freeze<EngineSnapshot>({ get: (cf, key) => reader.get(cf, key), iterator, close });
  }

  /** The number of readers that were opened and are not closed yet. */
  get openReaders(): number {
    return this.readers.size;
  }

  /** Describes the open readers and the call sites that opened them. */
  describeOpenReaders(): string {
    const callers = new Set(
      this.readers
        .values()
        .take(STACKS_MAX)
        .map((error) => callerOfInterface(stackOf(error))),
    );
    callers.delete('');
    return callers.size === 0
      ? `${this.readers.size}`
      : `${this.readers.size}, opened by ${[...callers].join(' and ')}`;
  }

  /** The diagnosis of a failure about the open readers. */
  leak(): Diagnosis {
    const [error] = this.readers.values();
    return { cause: { kind: 'open reader' }, stack: error && stackOf(error) };
  }

  /** Returns the one object that is passed to the solution. It exposes only the methods of `Engine`. */
  view(): Engine {
    return (this.restricted ??= Object.freeze<Engine>({
      open: () => this.open(),
      close: () => this.close(),
      write: (batch, options) => this.write(batch, options),
      snapshot: () => this.snapshot(),
    }));
  }

  /** From now on every write that `which` selects fails. */
  fail(error: Error, which: (write: RecordedWrite) => boolean): void {
    this.failing = { error, which };
  }
}

/** `callerOfInterface` finds the folder of TypeKV by the first frame of `currentStack`, so that frame comes first. */
function stackOf(error: Error): PrintedFrame[] {
  return [...currentStack().slice(0, 1), ...stackFramesIn(describeThrown(error).replaceAll('\\', '/'))];
}

/** Wraps an iterator so that it exposes only the methods of `EngineIterator`. */
function iteratorView(iterator: EngineIterator): EngineIterator {
  return Object.freeze<EngineIterator>({ next: () => iterator.next(), close: () => iterator.close() });
}

/** Whether a batch changes data of clients. */
export function changesData({ batch }: RecordedWrite): boolean {
  return batch.some(({ cf }) => cf !== RAFT_COLUMN_FAMILY);
}

/** An upper bound for the length of a log in these tests. */
const ENTRIES_MAX = 32;

/** Whether a batch changes the hard state or the log of one of these regions. */
export function changesLog({ batch }: RecordedWrite, regionIds: readonly number[]): boolean {
  const keys = new Set<string>();
  for (const regionId of regionIds) {
    keys.add(toHex(raftStateKey(regionId)));
    for (let index = 1; index <= ENTRIES_MAX; index++) keys.add(toHex(entryKey(regionId, index)));
  }
  return batch.some(({ cf, key }) => cf === RAFT_COLUMN_FAMILY && keys.has(toHex(key)));
}
