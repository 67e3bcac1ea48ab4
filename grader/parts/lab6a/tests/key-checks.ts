import type { decodeKeyValue, encodeKeyValue } from '#labs/lab6a/key-codec';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { compareBytes, concatBytes, equalBytes } from '#kit/bytes';
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import type { Value } from '#kit/sql/value';
import { returns } from '#harness/trace/facts';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { explainRoundTrip, withCheckedResults } from './check-results';
import { copyOfValue } from './copy-values';
import { isSameValue, printKey, printType, printValue } from './print-values';

interface KeyCodec {
  readonly encodeKeyValue: typeof encodeKeyValue;
  readonly decodeKeyValue: typeof decodeKeyValue;
}

/**
 * Bytes to append to the keys of two values before comparing them, in place of a further column or a row handle. They
 * are the worst case: the greatest bytes follow the smaller value, and the smallest follow the greater value.
 */
const AFTER_SMALLER = Uint8Array.of(0xff, 0xff, 0xff);
const AFTER_GREATER = Uint8Array.of(0);

export function withWorstSuffixes(smaller: Uint8Array, greater: Uint8Array): [Uint8Array, Uint8Array] {
  return [concatBytes(smaller, AFTER_SMALLER), concatBytes(greater, AFTER_GREATER)];
}

/** The bytes that surround an encoded value when it is decoded. The last column of a key has nothing after it. */
const BEFORE = Uint8Array.of(0x74, 0, 0xff);
const RESTS = [Uint8Array.of(7, 0, 255), new Uint8Array(0), Uint8Array.of(255, 0), Uint8Array.of(0, 0, 1)];

/** A text of an index has at most 768 characters, so a prefix of this length leaves room for the values of a case. */
const PREFIX_MAX = 700;

/** Encodes values with the solution, and checks the keys. */
export class KeyChecks {
  private constructor(
    private readonly codec: KeyCodec,
    private readonly notes: SubjectNotes,
    private readonly prefixLength: number,
  ) {}

  static async start(context: ScenarioContext): Promise<KeyChecks> {
    const code = await loadCode(context);
    const codec = withCheckedResults({ ...code.load('#labs/lab6a/key-codec') });
    return new KeyChecks(codec, code.subject('keys'), padding(context, 'characters before each value', PREFIX_MAX));
  }

  encode(value: Value, type: ColumnType): Uint8Array {
    this.notes.call(() => `encodeKeyValue(${printValue(value)}, ${printType(type)})`);
    const key = this.codec.encodeKeyValue(copyOfValue(value), type);
    this.notes.result(() => returns(printKey(key)));
    return key;
  }

  /**
   * In a seed with padding, short texts and binary values are checked again after a common prefix.
   * @param values in the order of SQL; no two are equal
   */
  expectAscending(type: ColumnType, values: readonly Value[]): void {
    this.expectKeys(type, values);
    const [kind, count] = [kindOf(type), this.prefixLength];
    if (count === 0 || (kind !== 'text' && kind !== 'binary')) return;
    const longer = values
      .filter((value): value is string | Uint8Array => value !== null && (value as string).length <= 768 - PREFIX_MAX)
      .map((value) =>
        typeof value === 'string'
          ? 'é'.repeat(count) + value
          : concatBytes(new Uint8Array(2 * count).fill(0xe9), value),
      );
    this.expectKeys(kind === 'text' ? { name: 'varchar', length: 768 } : { name: 'varbinary', length: 3_072 }, longer);
  }

  private expectKeys(type: ColumnType, values: readonly Value[]): void {
    const keys = values.map((value) => this.encode(value, type));
    for (let i = 1; i < keys.length; i++) {
      check(
        !equalBytes(keys[i - 1]!, keys[i]!),
        'order of keys',
        () => describeEqual(type, [values[i - 1]!, values[i]!], keys[i]!),
        alwaysUnsafe,
      );
      const [smaller, greater] = withWorstSuffixes(keys[i - 1]!, keys[i]!);
      check(
        compareBytes(smaller, greater) < 0,
        'order of keys',
        () => describeOrder(type, [values[i - 1]!, values[i]!], [smaller, greater]),
        alwaysUnsafe,
      );
    }
    for (const [i, value] of values.entries()) this.expectDecoded(type, value, keys[i]!, RESTS[i % RESTS.length]!);
  }

  private expectDecoded(type: ColumnType, value: Value, key: Uint8Array, rest: Uint8Array): void {
    const given = concatBytes(key, rest);
    // Decode from the middle of a buffer, as with a real key.
    const bytes = concatBytes(BEFORE, given, BEFORE).subarray(BEFORE.length, -BEFORE.length);
    this.notes.call(() => `decodeKeyValue(${printKey(given)}, ${printType(type)})`);
    const found = this.codec.decodeKeyValue(bytes, type);
    this.notes.result(() => returns(`${printValue(found.value)} and the rest ${printKey(found.rest)}`));
    const what = (): string =>
      `The key of ${printValue(value)} in a column ${printType(type)}, with ` +
      `${rest.length > 0 ? printKey(rest) : 'nothing'} behind it, was decoded.`;
    const isSame = isSameValue(found.value, value);
    const why = isSame ? '' : explainRoundTrip(key, () => this.codec.encodeKeyValue(found.value, type));
    check(
      isSame && equalBytes(found.rest, rest),
      'values in keys',
      () =>
        `${what()} The bytes were in the middle of a larger buffer. ` +
        `Expected ${printValue(value)} and the rest ${printKey(rest)}, found ${printValue(found.value)} and the ` +
        `rest ${printKey(found.rest)}.${why}`,
      () => ({
        unsafe: true,
        comparison: [
          ...compareValues(printValue(value), printValue(found.value), 'value'),
          ...compareValues(printKey(rest), printKey(found.rest), 'rest'),
        ],
      }),
    );
    check(
      equalBytes(bytes, given),
      'values in keys',
      () =>
        `${what()} Expected that the bytes stay ${printKey(given)}, found ${printKey(bytes)} afterwards. ` +
        'Change a copy of them.',
    );
  }

  /** Checks that two values which are equal in SQL, but distinct in JavaScript, have the same key. */
  expectEqual(type: ColumnType, left: Value, right: Value): void {
    const keys = [this.encode(left, type), this.encode(right, type)] as const;
    check(
      equalBytes(...keys),
      'order of keys',
      () =>
        `In a column ${printType(type)}, ${printValue(left)} = ${printValue(right)}. ` +
        `Expected the same bytes, found ${printKey(keys[0])} and ${printKey(keys[1])}.`,
      alwaysUnsafe,
    );
  }
}

function describeEqual(type: ColumnType, values: readonly [Value, Value], key: Uint8Array): string {
  const [smaller, greater] = values.map(printValue);
  return (
    `In a column ${printType(type)}, ${smaller} and ${greater} are different values. ` +
    `Expected different keys, found ${printKey(key)} for both. ` +
    'With such keys, a unique index refuses the second value.'
  );
}

function describeOrder(
  type: ColumnType,
  values: readonly [Value, Value],
  keys: readonly [Uint8Array, Uint8Array],
): string {
  const [smaller, greater] = values.map(printValue);
  return (
    `In a column ${printType(type)}, ${smaller} comes before ${greater}. ` +
    'Expected the same order of their keys, whatever follows the values. ' +
    `Found, with ${printKey(AFTER_SMALLER)} and ${printKey(AFTER_GREATER)} behind them:\n` +
    `  ${smaller}: ${printKey(keys[0])}\n  ${greater}: ${printKey(keys[1])}`
  );
}
