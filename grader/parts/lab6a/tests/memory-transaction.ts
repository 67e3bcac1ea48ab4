import { compareBytes, copyBytes, equalBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { SqlTransaction } from '#kit/sql/transaction';
import { contains } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';

/**
 * Each read is answered this many microtask steps earlier than the previous read, so concurrent reads finish in reverse
 * order. With many reads, this holds for each group of ten.
 */
const STEPS_BETWEEN_ANSWERS = 4;
const FIRST_ANSWER_STEPS = 40;

/** An in-memory transaction on a few keys, without concurrent writers. */
export class MemoryTransaction implements SqlTransaction {
  private readonly data = new Map<string, KeyValue>();
  /** The result of `entries`, until the next write. */
  private sorted: readonly KeyValue[] | undefined;
  /** The keys of all writes since `forget`, in their order. */
  readonly written: Uint8Array[] = [];
  /** The error of the read that fails. */
  readonly failure = new Unavailable('the store does not answer');
  /** The number of reads until the injected failure. */
  private readsLeft = Infinity;

  /** @param neighbours the keys of other tables, which are visible to reads */
  constructor(readonly neighbours: readonly KeyValue[] = []) {}

  /** All entries that were written, in ascending order of keys. */
  get entries(): readonly KeyValue[] {
    return (this.sorted ??= [...this.data.values()].sort((left, right) => compareBytes(left.key, right.key)));
  }

  /** The number of reads since the last call of `forget`. */
  private reads = 0;

  forget(): void {
    this.written.length = 0;
    this.reads = 0;
  }

  /** Makes the `read`-th read from now on fail, as if its store did not answer. With 0, no read fails. */
  failAt(read: number): void {
    this.readsLeft = read === 0 ? Infinity : read;
  }

  /** Whether the failure that `failAt` scheduled has happened. */
  get hasFailed(): boolean {
    return this.readsLeft <= 0;
  }

  /** Delays a read, as a real store would. Concurrent reads are answered in reverse order. */
  private async answered(): Promise<void> {
    const steps = FIRST_ANSWER_STEPS - ((STEPS_BETWEEN_ANSWERS * this.reads++) % FIRST_ANSWER_STEPS);
    for (let step = 0; step < steps; step++) await Promise.resolve();
    if (--this.readsLeft === 0) throw this.failure;
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const asked = toHex(key);
    await this.answered();
    const found = this.data.get(asked) ?? this.neighbours.find((neighbour) => equalBytes(neighbour.key, key));
    return found && copyBytes(found.value);
  }

  async scan(range: Parameters<SqlTransaction['scan']>[0]): Promise<readonly KeyValue[]> {
    await this.answered();
    const all = [...this.entries, ...this.neighbours].sort((left, right) => compareBytes(left.key, right.key));
    return all.filter(({ key }) => contains(range, key)).slice(0, range.limit);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.written.push(copyBytes(key));
    this.sorted = undefined;
    this.data.set(toHex(key), { key: copyBytes(key), value: copyBytes(value) });
  }

  delete(key: Uint8Array): void {
    this.written.push(copyBytes(key));
    this.sorted = undefined;
    this.data.delete(toHex(key));
  }

  lock(): void {
    // Nothing to do, because there are no concurrent transactions.
  }
}
