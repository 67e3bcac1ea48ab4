/** The bytes of a key are the student's choice, so each call is compared with the earlier calls of the run. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { printBoth } from '#harness/checkers/difference';
import { bytesOf, compareBytes, concatBytes, copyBytes, equalBytes, keyId } from '#kit/bytes';
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import { parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import type * as KeyCodec from '#labs/lab6a/key-codec';

import { withWorstSuffixes } from '../tests/key-checks';
import { isSameValue, printKey, printRow, printType, printValue } from '../tests/print-values';
import { idOfValue, rememberColumns } from './known-entries';

const GETS_OWN_TYPE: Clause = {
  broken: 'called `encodeKeyValue` with a type that does not fit the value',
  hint: 'Where do you find the value of the column with a given id, and where its type?',
};

const KEEPS_DIFFERENCE: Clause = {
  broken: 'returned the same bytes for two different values',
  hint: 'What is the difference between the two values? Which step of your encoding loses it?',
};

const HAS_ONE_KEY: Clause = {
  broken: 'returned different bytes for two values that are equal in SQL',
  hint: 'A query looks for the bytes of one of these values. Does it find a row that has the other one?',
  detail: 'layout of keys',
};

const KEEPS_ORDER: Clause = {
  broken: 'returned bytes that do not sort as their values do',
  hint: 'Which is the first byte in which the two keys differ? If one key ends before that, what can follow it?',
  detail: 'layout of keys',
};

const CONCATENATES: Clause = {
  broken: 'did not return the results of `encodeKeyValue` for its columns, one after the other',
  hint:
    'Which argument gives the order of the columns? ' +
    'Which type does each have, and what stands between two of them?',
  detail: 'layout of keys',
};

const DECODES_VALUE: Clause = {
  broken: 'did not return the value that was encoded',
  hint: 'Undo the steps of `encodeKeyValue` for this value by hand. At which step do the two functions disagree?',
};

const FINDS_END: Clause = {
  broken: 'did not return the bytes after the value',
  hint: 'How many bytes has `encodeKeyValue` returned for this value? How does the decoder know that?',
};

const KEEPS_BYTES: Clause = {
  broken: 'changed the bytes that it got',
  hint: 'Which methods of a `Uint8Array` return a copy, and which return a view of the same memory?',
};

interface Encoded {
  readonly value: Value;
  readonly key: Uint8Array;
}

/** What `encodeKeyValue` has returned for one type. */
interface KeysOfType {
  readonly byValue: Map<string, Encoded>;
  readonly byKey: Map<string, Encoded>;
  last?: Encoded;
  /** A wrong result of `decodeKeyValue`. It is judged when the test encodes it: see `explainRoundTrip`. */
  misread?: Encoded & { blameDecoder(): void };
}

const newKeys = (): Map<string, KeysOfType> => new Map();

function keysOf(call: Call, type: ColumnType): KeysOfType {
  const [all, name] = [call.memory(newKeys), JSON.stringify(type)];
  if (!all.has(name)) all.set(name, { byValue: new Map(), byKey: new Map() });
  return all.get(name)!;
}

export const KEY_CODEC: Contracts<typeof KeyCodec> = {
  encodeKeyValue(call, value, type) {
    call.requires(isOfType(value, type), GETS_OWN_TYPE, () => ({ value: [printType(type), printValue(value)] }));
    if (!isOfType(value, type)) return;
    const keys = keysOf(call, type);
    const { misread } = keys;
    keys.misread = undefined;
    const isMisread = misread !== undefined && isSameValue(misread.value, value);
    call.onThrow(() => isMisread && misread.blameDecoder());
    call.onReturn((key) => {
      if (isMisread && !equalBytes(misread.key, key)) return misread.blameDecoder();
      checkAmongKeys(call, keys, type, { value, key: copyBytes(key) });
    });
  },
  encodeColumns(call, table, columnIds, row) {
    call.given(() => `It got the column ids ${columnIds.join(', ')} and the row ${printRow(row)}.`);
    call.onReturn((yours) => {
      rememberColumns(call, table, columnIds, row, yours);
      if (call.overlooked.includes('layout of keys')) return;
      const keys = columnIds.map((id) => keysOf(call, table.columns[id]!.type).byValue.get(idOfValue(row[id]!))?.key);
      if (!keys.every((key) => key !== undefined)) return;
      const expected = concatBytes(...keys);
      call.check(equalBytes(expected, yours), CONCATENATES, () => ({ result: printBoth(expected, yours, printKey) }));
    });
  },
  decodeKeyValue(call, bytes, type) {
    const [keys, given] = [keysOf(call, type), copyBytes(bytes)];
    const [encoded, ...others] = keys.byKey
      .values()
      .filter(({ key }) => equalBytes(key, given.subarray(0, key.length)));
    call.requires(encoded !== undefined && others.length === 0);
    if (encoded === undefined) return;
    call.given(() => `It got ${printKey(given)}, which begins with the key of a value of the type ${printType(type)}.`);
    call.onReturn(({ value, rest }) => {
      const checkValue = (): void =>
        call.check(isSameValue(encoded.value, value), DECODES_VALUE, () => ({
          value: printBoth(encoded.value, value, printValue),
        }));
      if (!isOfType(value, type)) return checkValue();
      if (!isSameValue(encoded.value, value)) {
        keys.misread = { value, key: encoded.key, blameDecoder: checkValue };
        return;
      }
      const after = given.subarray(encoded.key.length);
      call.check(equalBytes(after, rest), FINDS_END, () => ({ rest: printBoth(after, rest, printKey) }));
      call.check(equalBytes(given, bytes), KEEPS_BYTES, () => ({ bytes: printBoth(given, bytes, printKey) }));
    });
  },
};

/** The tests encode values in ascending order, so it is enough to check the order against the previous value. */
function checkAmongKeys(call: Call, keys: KeysOfType, type: ColumnType, encoded: Encoded): void {
  const { value, key } = encoded;
  const compareWith = (other: Encoded, holds: boolean, clause: Clause, relation: string): void => {
    call.given(
      () =>
        `It got ${printValue(value)} of the type ${printType(type)}. ` +
        `For ${printValue(other.value)}, it had returned ${printKey(other.key)}.`,
    );
    call.check(holds, clause, () => ({ result: [relation, printKey(key)] }));
  };
  const sameKey = keys.byKey.get(keyId(key)) ?? encoded;
  compareWith(sameKey, compareInSql(sameKey.value, value, type) === 0, KEEPS_DIFFERENCE, 'other bytes');
  const sameValue = keys.byValue.get(idOfValue(value)) ?? encoded;
  compareWith(sameValue, equalBytes(sameValue.key, key), HAS_ONE_KEY, 'the same bytes');
  const { last = encoded } = keys;
  const order = compareInSql(last.value, value, type);
  const pair = order < 0 ? withWorstSuffixes(last.key, key) : withWorstSuffixes(key, last.key);
  const relation = `${order < 0 ? 'greater' : 'smaller'} bytes, whatever follows the two keys`;
  compareWith(last, order === 0 || compareBytes(...pair) < 0, KEEPS_ORDER, relation);
  keys.last = encoded;
  keys.byValue.set(idOfValue(value), encoded);
  keys.byKey.set(keyId(key), encoded);
}

function isOfType(value: unknown, type: ColumnType): boolean {
  if (value === null) return true;
  const kind = kindOf(type);
  if (kind === 'integer') return typeof value === 'bigint';
  if (kind === 'double') return typeof value === 'number';
  if (kind === 'decimal') return value instanceof Decimal;
  return kind === 'binary' ? value instanceof Uint8Array : typeof value === 'string';
}

function compareInSql(left: Value, right: Value, type: ColumnType): number {
  if (left === null || right === null) return Number(left !== null) - Number(right !== null);
  if (left instanceof Decimal) return left.compare(right as Decimal);
  if (left instanceof Uint8Array) return compareBytes(left, right as Uint8Array);
  if (typeof left !== 'string') return Number(left > (right as bigint)) - Number(left < (right as bigint));
  if (kindOf(type) === 'time') return parseTime(left)! - parseTime(right as string)!;
  return compareBytes(bytesOf(left), bytesOf(right as string));
}
