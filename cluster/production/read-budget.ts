/**
 * Bounds the values that requests in progress have read. A get of 20 bytes can have an answer of megabytes, and its
 * size is known only after the read. So the store counts each value when it arrives, and refuses the request if there
 * is no room for it. A request that reads little is never refused.
 */
import { AnswerTooLarge, type Caller, type ReadMeter } from '#cluster/services/caller';
import { EMPTY_BYTES } from '#kit/bytes';
import type { EngineIterator, KeyValue } from '#kit/engine';
import { crc32c } from '#kit/engines/level-files/crc32c';
import { MAX_BATCH_BYTES } from '#kit/limits';
import type { StorageReader } from '#kit/storage';
import { Unavailable } from '#kit/unavailable';

import { RequestBudget } from './request-budget';

const READ_BYTES_MAX = 64 * 1024 * 1024;

/** A request can read this much without counting. Admission control limits the number of such requests. */
const SMALL_READ_BYTES = 2 * 1024;

/** A scan that has read this much ends, because no message can carry its answer. */
const SCAN_BYTES_MAX = MAX_BATCH_BYTES + 1024 * 1024;

/** The number of gets that can be at the engine, and the same for iterators. Their values are not counted yet. */
const ENGINE_READS_MAX = 8;

const LARGE_KEYS_MAX = 65_536;

/** No client sees this error. One instance saves the cost of a stack trace for each refusal. */
const NO_ROOM = new Unavailable('the store has no room for the answer');

export class ReadBudget {
  readonly bytes = new RequestBudget(READ_BYTES_MAX);
  /** Gets have their own slots, so that they do not wait for scans which read from the disk. */
  readonly gets = new Slots();
  readonly iterators = new Slots();
  /**
   * The checksums of keys at which a large value was read and dropped. While there is no room, the retries are refused
   * without that work. A wrong entry is harmless: it only refuses a request while the store is overloaded.
   */
  readonly largeKeys = new Set<number>();

  /**
   * @param canAskForLess whether the request is a scan with a limit above 1
   * @returns the caller for the handler of the request
   */
  begin(regionId: number, caller: Caller | undefined, canAskForLess: boolean): MeteredRead {
    return new MeteredRead(this, regionId, caller, canAskForLess);
  }
}

/** One request that reads. Call `release` at its end. */
export class MeteredRead implements Caller, ReadMeter {
  /** Whether the request was stopped because the store had no room. */
  isRefused = false;
  private stoppedBy: Error | undefined;
  private readBytes = 0;
  private countedBytes = 0;
  /** Whether the request was counted once. Then the backlog of its client no longer stops it. */
  private hasBegun = false;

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
      get: (cf, key) => this.read(this.budget.gets, key, () => reader.get(cf, key), valueBytes),
      iterator: (cf, range) => this.watchEntries(reader.iterator(cf, range), range?.start ?? EMPTY_BYTES),
      close: () => reader.close(),
    };
  }

  release(): void {
    if (this.countedBytes > 0) this.budget.bytes.release(this.regionId, this.countedBytes);
    this.setCounted(0);
    this.readBytes = 0;
  }

  throwIfStopped(): void {
    if (this.stoppedBy !== undefined) throw this.stoppedBy;
  }

  private watchEntries(entries: EngineIterator, start: Uint8Array): EngineIterator {
    return {
      next: () => this.read(this.budget.iterators, start, () => entries.next(), entryBytes),
      close: () => entries.close(),
    };
  }

  private async read<Found>(
    slots: Slots,
    key: Uint8Array,
    read: () => Promise<Found>,
    sizeOf: (found: Found) => number,
  ): Promise<Found> {
    if (!slots.tryAcquire()) await slots.wait();
    try {
      this.throwIfStopped();
      const { largeKeys } = this.budget;
      if (largeKeys.size > 0 && !this.hasRoom && largeKeys.has(crc32c(key))) this.refuse(key);
      const found = await read();
      this.count(key, sizeOf(found));
      return found;
    } finally {
      slots.release();
    }
  }

  private get hasRoom(): boolean {
    if (!this.hasBegun && this.caller?.backlog?.isLong === true) return false;
    return this.budget.bytes.hasRoom(this.regionId, this.countedBytes);
  }

  private count(key: Uint8Array, bytes: number): void {
    this.throwIfStopped();
    this.readBytes += bytes;
    if (this.readBytes <= SMALL_READ_BYTES) return;
    if (this.canAskForLess && this.readBytes > SCAN_BYTES_MAX) this.stop(new AnswerTooLarge(MAX_BATCH_BYTES));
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
    const { largeKeys } = this.budget;
    if (largeKeys.size === LARGE_KEYS_MAX) largeKeys.clear();
    if (largeKey !== undefined) largeKeys.add(crc32c(largeKey));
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

function valueBytes(value: Uint8Array | undefined): number {
  return value?.length ?? 0;
}

function entryBytes(entry: KeyValue | undefined): number {
  return entry === undefined ? 0 : entry.key.length + entry.value.length;
}

/** A semaphore. It serves first come, first served. */
class Slots {
  private free = ENGINE_READS_MAX;
  /** A queue of two stacks: `shift` would move all waiters each time. */
  private arrived: (() => void)[] = [];
  private next: (() => void)[] = [];

  tryAcquire(): boolean {
    if (this.free === 0) return false;
    this.free--;
    return true;
  }

  /** Completes when another read has passed on its slot. */
  wait(): Promise<void> {
    return new Promise((resolve) => this.arrived.push(resolve));
  }

  release(): void {
    if (this.next.length === 0) [this.next, this.arrived] = [this.arrived.reverse(), this.next];
    const wake = this.next.pop();
    if (wake === undefined) this.free++;
    else wake();
  }
}
