/**
 * Bounds the values that requests in progress have read. A get of 20 bytes can have an answer of megabytes, and its
 * size is known only after the read. So the store counts each value when it arrives, and refuses the request if there
 * is no room for it. A request that reads little is never refused.
 */
import { cover } from '#cluster/coverage';
import { AnswerTooLarge, type Caller, type ReadMeter } from '#cluster/services/caller';
import { EMPTY_BYTES } from '#kit/bytes';
import { crc32c } from '#kit/codec/crc32c';
import type { EngineIterator, KeyValue } from '#kit/engine';
import { MAX_BATCH_BYTES } from '#kit/limits';
import type { StorageReader } from '#kit/storage';
import { Unavailable } from '#kit/unavailable';

import { RequestBudget } from './request-budget';
import { Semaphore } from './semaphore';

const READ_BYTES_MAX = 64 * 1024 * 1024;

/** A request can read this much without counting. Admission control limits the number of such requests. */
const SMALL_READ_BYTES = 2 * 1024;

/** A scan that has read this much ends, because no message can carry its answer. */
export const SCAN_BYTES_MAX = MAX_BATCH_BYTES + 1024 * 1024;

/** The number of gets that can be at the engine, and the same for iterators. Their values are not counted yet. */
const ENGINE_READS_MAX = 8;
const ENTRIES_PER_TURN = 256;

const LARGE_KEYS_MAX = 65_536;

/** No client sees this error. One instance saves the cost of a stack trace for each refusal. */
const NO_ROOM = new Unavailable('the store has no room for the answer');

export interface ReadLimits {
  /** The bytes that the requests in progress have read. */
  readonly readBytes?: number;
  /** The gets at the engine, and the same for iterators. */
  readonly engineReads?: number;
  /** The bytes that one scan may read. */
  readonly scanBytes?: number;
  /** The keys with large values that the store remembers. */
  readonly largeKeys?: number;
}

export class ReadBudget {
  readonly bytes: RequestBudget;
  /** Gets have their own slots, so that they do not wait for scans which read from the disk. */
  readonly gets: Semaphore;
  readonly iterators: Semaphore;
  /**
   * The checksums of keys at which a large value was read and dropped. While there is no room, the retries are refused
   * without that work. A wrong entry is harmless: it only refuses a request while the store is overloaded.
   */
  readonly largeKeys = new Set<number>();
  readonly largeKeysMax: number;
  readonly scanBytesMax: number;

  constructor({ readBytes = READ_BYTES_MAX, engineReads = ENGINE_READS_MAX, scanBytes, largeKeys }: ReadLimits = {}) {
    this.largeKeysMax = largeKeys ?? LARGE_KEYS_MAX;
    this.scanBytesMax = scanBytes ?? SCAN_BYTES_MAX;
    this.bytes = new RequestBudget(readBytes);
    this.gets = new Semaphore(engineReads, 'a get waited for the engine');
    this.iterators = new Semaphore(engineReads, 'a scan waited for the engine');
  }

  /**
   * @param canAskForLess whether the request is a scan with a limit above 1
   * @returns the caller for the handler of the request
   */
  begin(regionId: number, caller: Caller | undefined, canAskForLess: boolean): MeteredRead {
    return new MeteredRead(this, regionId, caller, canAskForLess);
  }
}

/** One request that reads. Call `end` at its end. */
export class MeteredRead implements Caller, ReadMeter {
  /** Whether the request was stopped because the store had no room. */
  isRefused = false;
  private stoppedBy: Error | undefined;
  private readBytes = 0;
  private countedBytes = 0;
  /** Whether the request was counted once. Then the backlog of its client no longer stops it. */
  private hasBegun = false;
  /** Completes when the request has a slot for its iterators. They share it, so they cannot wait for each other. */
  private turn: Promise<void> | undefined;
  private entriesOfTurn = 0;
  /** A read that a handler has not awaited can outlive its request. It must take nothing, because nobody frees it. */
  private hasEnded = false;

  constructor(
    private readonly budget: ReadBudget,
    private readonly regionId: number,
    private readonly caller: Caller | undefined,
    private readonly canAskForLess: boolean,
  ) {}

  get hasLeft(): boolean {
    return this.caller?.hasLeft === true;
  }

  onLeave(listener: () => void): () => void {
    return this.caller?.onLeave(listener) ?? (() => undefined);
  }

  get meter(): ReadMeter {
    return this;
  }

  watch(reader: StorageReader): StorageReader {
    return {
      get: (cf, key) => this.get(reader, cf, key),
      iterator: (cf, range) => this.watchEntries(reader.iterator(cf, range), range?.start ?? EMPTY_BYTES),
      close: () => reader.close(),
    };
  }

  release(): void {
    if (this.countedBytes > 0) this.budget.bytes.release(this.regionId, this.countedBytes);
    this.setCounted(0);
    this.endTurn();
    this.readBytes = 0;
  }

  end(): void {
    this.hasEnded = true;
    this.release();
  }

  throwIfStopped(): void {
    if (this.stoppedBy !== undefined) throw this.stoppedBy;
  }

  private async get(reader: StorageReader, cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    const { gets } = this.budget;
    if (!gets.tryAcquire()) await gets.wait();
    try {
      this.checkBeforeRead(key);
      const value = await reader.get(cf, key);
      this.count(key, value?.length ?? 0);
      return value;
    } finally {
      gets.release();
    }
  }

  /** Most entries come from the buffer of the iterator. So a turn at the engine lasts for many of them. */
  private watchEntries(entries: EngineIterator, start: Uint8Array): EngineIterator {
    const counted = (entry: KeyValue | undefined): KeyValue | undefined => {
      this.count(start, entry === undefined ? 0 : entry.key.length + entry.value.length);
      if (entry !== undefined && this.entriesOfTurn === 1) cover('a scan used up its turn at the engine');
      if (entry === undefined || --this.entriesOfTurn === 0) this.endTurn();
      return entry;
    };
    const next = (): Promise<KeyValue | undefined> => {
      if (this.hasEnded) return entries.next();
      if (this.turn === undefined || this.entriesOfTurn <= 0) return this.beginTurn(start).then(next);
      return entries.next().then(counted);
    };
    const close = (): void => {
      this.endTurn();
      entries.close();
    };
    return { next, close };
  }

  private async beginTurn(start: Uint8Array): Promise<void> {
    const { iterators } = this.budget;
    await (this.turn ??= iterators.tryAcquire() ? Promise.resolve() : iterators.wait());
    this.entriesOfTurn = ENTRIES_PER_TURN;
    this.checkBeforeRead(start);
  }

  private endTurn(): void {
    // The request may end while it still waits for its slot.
    void this.turn?.then(() => this.budget.iterators.release());
    this.turn = undefined;
    this.entriesOfTurn = 0;
  }

  private checkBeforeRead(key: Uint8Array): void {
    this.throwIfStopped();
    const { largeKeys } = this.budget;
    if (largeKeys.size === 0 || this.hasRoom || !largeKeys.has(crc32c(key))) return;
    cover('a store refused a large value without reading it');
    this.refuse(key);
  }

  private get hasRoom(): boolean {
    if (!this.hasBegun && this.caller?.backlog?.isLong === true) return false;
    return this.budget.bytes.hasRoom(this.regionId, this.countedBytes);
  }

  private count(key: Uint8Array, bytes: number): void {
    this.throwIfStopped();
    this.readBytes += bytes;
    if (this.readBytes <= SMALL_READ_BYTES || this.hasEnded) return;
    if (this.canAskForLess && this.readBytes > this.budget.scanBytesMax) {
      cover('a scan read more than an answer can hold');
      this.stop(new AnswerTooLarge(MAX_BATCH_BYTES));
    }
    if (!this.hasRoom) this.refuse(bytes > SMALL_READ_BYTES ? key : undefined);
    this.budget.bytes.acquire(this.regionId, this.readBytes - this.countedBytes);
    this.setCounted(this.readBytes);
    this.hasBegun = true;
  }

  private setCounted(bytes: number): void {
    const backlog = this.caller?.backlog;
    if (backlog !== undefined) backlog.readBytes += bytes - this.countedBytes;
    this.countedBytes = bytes;
  }

  private refuse(largeKey: Uint8Array | undefined): never {
    const { largeKeys, largeKeysMax } = this.budget;
    if (largeKeys.size === largeKeysMax) {
      cover('a store forgot its keys with large values');
      largeKeys.clear();
    }
    if (largeKey !== undefined) largeKeys.add(crc32c(largeKey));
    cover('a store had no room for an answer');
    this.isRefused = true;
    this.stop(NO_ROOM);
  }

  /** The bytes are released at once. So if several scans fill the budget together, the last of them continues. */
  private stop(error: Error): never {
    this.release();
    this.stoppedBy = error;
    throw error;
  }
}
