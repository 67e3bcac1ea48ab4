/** Checks what a get or a scan has returned against the data that it has read. */
import { firstKeyIn, lockIn, valueIn } from '#grader/parts/scenarios/mvcc/read-records';
import { equalValues } from '#harness/checkers/difference';
import type { PeekedReader } from '#harness/simulation/disk/peek';
import type { Overlooked } from '#harness/verdict/detail';
import { EMPTY_BYTES, printBytes } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { locked } from '#kit/mvcc/key-errors';
import { nextUserKey } from '#kit/mvcc/keys';
import { printEnds } from '#kit/print-ends';
import type { GetRequest, GetResponse, KeyError, KvPair, ScanRequest } from '#kit/wire/kvrpc';

import { type Objection, comparedFields, errorFields, printApart, sameFields } from './compare-responses';
import { describeAnswer } from './describe-responses';

/** A key on a disk, and the timestamp at which a request reads it. */
export interface Read extends GetRequest {
  readonly tree: MemTree;
}

type Found = Partial<Pick<KvPair, 'value' | 'error'>> | undefined;
type Data = Pick<PeekedReader, 'tree' | 'range'>;

export function isStopped({ tree, key, version }: Read): boolean {
  const lock = lockIn(tree, key);
  return lock !== undefined && lock.startTimestamp <= version;
}

function hasValue({ tree, key, version }: Read): boolean {
  return valueIn(tree, key, version) !== undefined;
}

/** Whether `error` reports the lock of the key. */
export function namesLock({ tree, key }: Read, error: KeyError | undefined, overlooked: Overlooked = []): boolean {
  return error !== undefined && sameFields(locked(key, lockIn(tree, key)!), error, comparedFields(overlooked));
}

/** Whether the fields `value` and `error` of a response or of a pair are right. */
export function isTrueOf(read: Read, found: Found, overlooked: Overlooked): boolean {
  if (isStopped(read)) return namesLock(read, found?.error, overlooked) && equalValues(EMPTY_BYTES, found?.value);
  const stored = valueIn(read.tree, read.key, read.version) ?? EMPTY_BYTES;
  return found?.error === undefined && equalValues(stored, found?.value);
}

function describeLockOf({ tree, key }: Read): string {
  return describeKeyError(locked(key, lockIn(tree, key)!));
}

/** Long keys and values are shortened. If that makes the texts equal, this adds the place of the difference. */
export function printReadApart(read: Read, found: Found, texts: Objection): Objection {
  const { tree, key, version } = read;
  if (isStopped(read) && found?.error?.locked)
    return printApart(texts, errorFields(locked(key, lockIn(tree, key)!)), errorFields(found.error));
  return printApart(texts, { value: valueIn(tree, key, version) ?? EMPTY_BYTES }, { value: found?.value });
}

export function objectToGet(read: Read, response: unknown, overlooked: Overlooked): Objection | undefined {
  const found = response as GetResponse | undefined;
  // With an error, `notFound` may have any value.
  if (isTrueOf(read, found, overlooked) && (isStopped(read) || found!.notFound === !hasValue(read))) return undefined;
  return printReadApart(read, found, [describeRead(read), describeAnswer('kvGet', found)]);
}

function describeRead(read: Read): string {
  if (isStopped(read)) return `the error: ${describeLockOf(read)}`;
  const value = valueIn(read.tree, read.key, read.version);
  return value === undefined ? 'not found' : `the value ${printBytes(value)}`;
}

/** Describes a key that a scan must report. */
export function describeDueKey(read: Read): string {
  if (isStopped(read)) return describeLockOf(read);
  return `${printEnds(read.key)}=${printBytes(valueIn(read.tree, read.key, read.version)!)}`;
}

export interface WrongPair {
  readonly position: number;
  /** The key that refutes the pair; `undefined` if the list must end before this position. */
  readonly due: Read | undefined;
}

/** Finds the first pair that is wrong or missing. A scan must not skip a key that a get finds. */
export function findWrongPair(
  data: Data,
  { startKey, limit, version }: ScanRequest,
  pairs: readonly (KvPair | undefined)[],
  overlooked: Overlooked,
): WrongPair | undefined {
  let position = 0;
  for (let key = firstKeyIn(data, startKey); key && position < limit; key = firstKeyIn(data, nextUserKey(key))) {
    const read = { tree: data.tree, key, version };
    const pair = pairs[position];
    if (!isStopped(read) && !hasValue(read)) continue;
    if (!equalValues(key, pair?.key) || !isTrueOf(read, pair, overlooked)) return { position, due: read };
    position++;
  }
  return position < pairs.length ? { position, due: undefined } : undefined;
}

export function objectToScan(
  tree: MemTree,
  request: ScanRequest,
  response: unknown,
  overlooked: Overlooked,
): Objection | undefined {
  const pairs = (response as { pairs?: KvPair[] } | undefined)?.pairs;
  if (!Array.isArray(pairs)) return ['a list of pairs', describeAnswer('kvScan', response)];
  const wrong = findWrongPair({ tree, range: {} }, request, pairs, overlooked);
  if (wrong === undefined) return undefined;
  const { position, due } = wrong;
  const [right, found] = [pairs.slice(0, position), pairs].map((some) => describeAnswer('kvScan', { pairs: some }));
  if (due === undefined) return [right!, found!];
  const expected = position === 0 ? describeDueKey(due) : `${right}; ${describeDueKey(due)}`;
  const upToWrong = describeAnswer('kvScan', { pairs: pairs.slice(0, position + 1) });
  const [wanted, actual] = printReadApart(due, pairs[position], [expected, upToWrong]);
  return [`a list that begins with ${wanted}`, actual === upToWrong ? found! : actual];
}
