/**
 * The operations on data, for `kv`, `kv txn` and `kv shell`. Each calls the method with the same name in the client
 * library, so the commands do what a program does after `connect()`.
 */
import type { ByteNotation } from '#operations/byte-notation';
import { CHUNK_CHARACTERS } from '#operations/data-output';
import type { KeyValue } from '#kit/engine';
import type { ScanOptions } from '#server/connect/data';
import type { RawOperations } from '#server/connect/raw-data';

/** The result of an operation. A command and the shell print it in different ways. */
export type OperationResult =
  | { readonly kind: 'written' }
  | { readonly kind: 'value'; readonly key: Uint8Array; readonly value: Uint8Array | undefined }
  | { readonly kind: 'entries'; readonly entries: AsyncIterable<KeyValue> };

/** The description of an operation, for its help and for the check of its arguments. */
export interface OperationSyntax {
  readonly words: string;
  /** The minimum and maximum number of words after the name. */
  readonly wordsMin: number;
  readonly wordsMax: number;
  readonly help: string;
  /** A write is never retried, and if it gets no answer, its outcome is unknown. */
  readonly isWrite?: boolean;
}

export interface DataOperation extends OperationSyntax {
  /** Whether it has the options `--prefix` and `--limit`. */
  readonly takesScanOptions?: boolean;
  readonly run: (data: RawOperations, words: readonly Uint8Array[], options: ScanOptions) => Promise<OperationResult>;
}

const WRITTEN: OperationResult = { kind: 'written' };

/** The type requires one entry for each public method of `RawData`. */
export const DATA_OPERATIONS: Readonly<Record<keyof RawOperations, DataOperation>> = {
  get: {
    words: '<key>',
    wordsMin: 1,
    wordsMax: 1,
    help: 'print the value of a key',
    run: async (data, [key]) => ({ kind: 'value', key: key!, value: await data.get(key!) }),
  },
  put: {
    words: '<key> <value>',
    wordsMin: 2,
    wordsMax: 2,
    help: 'write a value',
    isWrite: true,
    run: (data, [key, value]) => data.put(key!, value!).then(() => WRITTEN),
  },
  delete: {
    words: '<key>',
    wordsMin: 1,
    wordsMax: 1,
    help: 'delete a key; deleting a missing key succeeds',
    isWrite: true,
    run: (data, [key]) => data.delete(key!).then(() => WRITTEN),
  },
  scan: {
    words: '[start] [end]',
    wordsMin: 0,
    wordsMax: 2,
    help: 'print entries in the order of their keys',
    takesScanOptions: true,
    run: async (data, [start, end], options) => ({
      kind: 'entries',
      entries: data.scan({ ...options, ...(start && { start }), ...(end && { end }) }),
    }),
  },
};

export function formatRow({ key, value }: KeyValue, notation: ByteNotation): string {
  return `${notation.showInRow(key)}\t${notation.showInRow(value)}\n`;
}

/** Formats entries in chunks of whole rows. If the scan fails, it first yields the rows before the failure. */
export async function* formatRows(entries: AsyncIterable<KeyValue>, notation: ByteNotation): AsyncGenerator<string> {
  let rows = '';
  try {
    for await (const entry of entries) {
      rows += formatRow(entry, notation);
      if (rows.length < CHUNK_CHARACTERS) continue;
      yield rows;
      rows = '';
    }
  } catch (error) {
    yield rows;
    throw error;
  }
  yield rows;
}
