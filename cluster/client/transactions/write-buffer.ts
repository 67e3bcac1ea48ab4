import { compareBytes, copyBytes, keyId } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import { type Mutation, Op } from '#kit/wire/kvrpc';

/** Buffers the writes of a transaction in the client until it commits. It keeps the last write of each key. */
export class WriteBuffer {
  /** By `keyId`. */
  private readonly mutations = new Map<string, Mutation>();
  /**
   * The undo log: for each write since the first savepoint, the mutation that it replaced. `undefined` if there is no
   * savepoint.
   */
  private replaced: { readonly id: string; readonly mutation: Mutation | undefined }[] | undefined;
  /** The ids of the puts and deletes. Some may have been undone since. */
  private readonly written = new SortedIds();

  /** Copies the bytes: the caller may use its arrays again before the commit. */
  set({ op, key, value }: Mutation): void {
    const id = keyId(key);
    const mutation = this.mutations.get(id);
    this.replaced?.push({ id, mutation });
    if (op !== Op.Lock && (mutation?.op ?? Op.Lock) === Op.Lock) this.written.add(id);
    this.mutations.set(id, { op, key: copyBytes(key), value: copyBytes(value) });
  }

  /** Creates a savepoint. Its value is the current length of the undo log. */
  savepoint(): number {
    this.replaced ??= [];
    return this.replaced.length;
  }

  /** Undoes the writes after a savepoint, the last one first. */
  rollbackTo(savepoint: number): void {
    for (const { id, mutation } of this.replaced?.splice(savepoint).reverse() ?? []) {
      if (mutation === undefined) this.mutations.delete(id);
      else this.mutations.set(id, mutation);
    }
  }

  releaseSavepoints(): void {
    this.replaced = undefined;
  }

  /**
   * The buffered put or delete of `key`; `undefined` if the key was not written, or only locked. The caller must not
   * modify the bytes.
   */
  get(key: Uint8Array): Mutation | undefined {
    const mutation = this.mutations.get(keyId(key));
    return mutation?.op === Op.Lock ? undefined : mutation;
  }

  get isEmpty(): boolean {
    return this.mutations.size === 0;
  }

  has(key: Uint8Array): boolean {
    return this.mutations.has(keyId(key));
  }

  /** The `keyId` of each written or locked key. */
  keyIds(): string[] {
    return [...this.mutations.keys()];
  }

  /** Whether the transaction has written a key of the range. */
  hasIn(range: KeyRange): boolean {
    return this.writtenIn(range).next().done !== true;
  }

  /** The puts and deletes in the range, in no particular order. One that was undone and repeated can occur twice. */
  private *writtenIn({ start, end }: KeyRange): Generator<Mutation> {
    for (const id of this.written.between(start ? keyId(start) : '', end && keyId(end))) {
      const mutation = this.mutations.get(id);
      if (mutation !== undefined && mutation.op !== Op.Lock) yield mutation;
    }
  }

  /** All mutations, in ascending order of keys. */
  all(): Mutation[] {
    return [...this.mutations.keys()].sort().map((id) => this.mutations.get(id)!);
  }

  /**
   * The entries of a range as the transaction sees them.
   * @param stored the entries of the range on the stores, in ascending order
   */
  overlay(stored: readonly KeyValue[], range: KeyRange): KeyValue[] {
    const own = [...new Set(this.writtenIn(range))];
    if (own.length === 0) return [...stored];
    const others = stored.filter(({ key }) => this.get(key) === undefined);
    const written = own
      .filter(({ op }) => op === Op.Put)
      .map(({ key, value }) => ({ key: copyBytes(key), value: copyBytes(value) }));
    return [...others, ...written].sort((left, right) => compareBytes(left.key, right.key));
  }
}

/**
 * Finds the ids in a range without looking at all of them, so that a transaction can alternate many writes and scans.
 * As in an LSM tree, it keeps a few sorted runs, and merges those of similar length. Only a search sorts.
 */
class SortedIds {
  private readonly runs: string[][] = [];
  private added: string[] = [];

  add(id: string): void {
    this.added.push(id);
  }

  /** @param end exclusive; `undefined` for no end */
  *between(start: string, end: string | undefined): Generator<string> {
    if (this.added.length > 0) this.sortAdded();
    for (const run of this.runs) {
      let [low, high] = [0, run.length];
      while (low < high) {
        const middle = (low + high) >>> 1;
        if (run[middle]! < start) low = middle + 1;
        else high = middle;
      }
      for (; low < run.length && (end === undefined || run[low]! < end); low++) yield run[low]!;
    }
  }

  private sortAdded(): void {
    let run = this.added;
    this.added = [];
    while ((this.runs.at(-1)?.length ?? Infinity) <= 2 * run.length) run = this.runs.pop()!.concat(run);
    this.runs.push(run.sort());
  }
}
