import type { Operation } from './history';

/** The result of `step` if the operation cannot have this output in this state. */
export const ILLEGAL: unique symbol = Symbol('illegal');

/**
 * The sequential specification of an object: the behavior of its operations if they are executed one after another. A
 * concurrent history is compared with it.
 *
 * All methods are pure. States are values: `step` never changes its argument.
 */
export interface SequentialModel<State, Input, Output> {
  readonly name: string;

  initial(): State;

  /**
   * The state after the operation, or `ILLEGAL` if it cannot return `output`. If the output is undefined, every result
   * is legal.
   */
  step(state: State, input: Input, output: Output | undefined): State | typeof ILLEGAL;

  /** A key for a state. Two states have the same key if and only if no operation distinguishes them. */
  fingerprint(state: State): string;

  /**
   * A key for an operation. Two operations may have the same key only if `step` treats them alike in every state. The
   * search treats operations with the same key as interchangeable (one equivalence class).
   */
  identify(input: Input, output: Output | undefined): string;

  /**
   * Whether the operation changes no state in which it is legal: a read, or a compare-and-set that is known to have
   * failed.
   */
  isReadOnly(input: Input, output: Output | undefined): boolean;

  /**
   * The independent part of the object that the operation uses, such as its key. Partitions are checked separately.
   * Default: one partition.
   */
  partition?(input: Input): string;

  /**
   * For each operation of one partition, the locations that it reads and writes. The search uses this for pruning;
   * without it, the search is slower.
   */
  effects?(operations: readonly Operation<Input, Output>[]): readonly (readonly Effect[])[];

  /** The value that `state` has at a location. A model must define this if and only if it defines `effects`. */
  valueAt?(state: State, location: string): string;

  /** Describes an operation for reports: `get(k1) → "a"`, or `put(k1, "b") → ?` if the outcome is unknown. */
  describe(input: Input, output: Output | undefined): string;
}

/**
 * How an operation reads or writes one location, such as a key. An operation touches no location that its effects do
 * not name. If it both reads and writes, like a successful compare-and-set, the reads come first.
 */
export type Effect =
  /** A read: the operation is legal only if the location contains this value. */
  | { readonly kind: 'read'; readonly location: string; readonly value: string }
  /** A write: the operation replaces the location's value with this one. */
  | { readonly kind: 'write'; readonly location: string; readonly value: string }
  /**
   * Appends `value` to the current value. In a location with appends, all values have this form: the empty string if
   * absent, else `=` and the text. Appending `a` to an absent or to an empty value leaves `=a`.
   */
  | { readonly kind: 'append'; readonly location: string; readonly value: string }
  /** Any other dependency on the location. Afterwards the location has its previous value, or one of `mayLeave`. */
  | { readonly kind: 'other'; readonly location: string; readonly mayLeave: readonly string[] };
