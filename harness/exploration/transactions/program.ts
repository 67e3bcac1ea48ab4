/**
 * A map from keys to values. `null` means that the key does not exist. The map omits keys that were not read or
 * written.
 */
export type Values = Readonly<Record<string, string | null>>;

/**
 * A transaction that reads all keys, and then writes some of them. Its writes depend only on the values that it read.
 */
export interface Program {
  /** Describes the program: `reads both keys and writes "x"`. */
  readonly name: string;
  /** Whether the program reads with scans, instead of one get per key. Default: false. */
  readonly scans?: boolean;
  /** Returns the values to write; `null` deletes a key. */
  readonly writes: (read: Values) => Values;
}

export function printValues(values: Values): string {
  const texts = Object.entries(values).map(([key, value]) => `${key} = ${value === null ? 'nothing' : `"${value}"`}`);
  return texts.join(', ') || 'nothing';
}
