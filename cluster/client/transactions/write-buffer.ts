import { compareBytes, copyBytes, toHex } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import { contains } from '#kit/store/key-range';
import { type Mutation, Op } from '#kit/wire/kvrpc';

/** Buffers the writes of a transaction in the client until it commits. It keeps the last write of each key. */
export class WriteBuffer {
  /** Keyed by the key in hexadecimal digits. */
  private readonly mutations = new Map<string, Mutation>();
  /**
   * The undo log: for each write since the first savepoint, the mutation that it replaced. `undefined` if there is no
   * savepoint.
   */
  private replaced: { readonly id: string; readonly mutation: Mutation | undefined }[] | undefined;

  /** Copies the bytes: the caller may use its arrays again before the commit. */
  set({ op, key, value }: Mutation): void {
    const id = toHex(key);
    this.replaced?.push({ id, mutation: this.mutations.get(id) });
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
    const mutation = this.mutations.get(toHex(key));
    return mutation?.op === Op.Lock ? undefined : mutation;
  }

  get isEmpty(): boolean {
    return this.mutations.size === 0;
  }

  has(key: Uint8Array): boolean {
    return this.mutations.has(toHex(key));
  }

  /** Whether the transaction has written a key of the range. */
  hasIn(range: KeyRange): boolean {
    for (const { op, key } of this.mutations.values()) if (op !== Op.Lock && contains(range, key)) return true;
    return false;
  }

  /** All mutations, in ascending order of keys. */
  all(): Mutation[] {
    return [...this.mutations.values()].sort((left, right) => compareBytes(left.key, right.key));
  }

  /**
   * The entries of a range as the transaction sees them.
   * @param stored the entries of the range on the stores
   */
  overlay(stored: readonly KeyValue[], range: KeyRange): KeyValue[] {
    const own = [...this.mutations.values()].filter(({ op, key }) => op !== Op.Lock && contains(range, key));
    const others = stored.filter(({ key }) => this.get(key) === undefined);
    const written = own
      .filter(({ op }) => op === Op.Put)
      .map(({ key, value }) => ({ key: copyBytes(key), value: copyBytes(value) }));
    return [...others, ...written].sort((left, right) => compareBytes(left.key, right.key));
  }
}
