/**
 * Decides which requests of a run get padding. A padded request is expensive, and most requests meet their keys in the
 * same states as an earlier one. So each state of a key is padded only a few times, with another layout each time.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import { compareBytes, keyId } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, versionKey } from '#kit/mvcc/keys';
import type {
  CheckTxnStatusRequest,
  CommitRequest,
  GetRequest,
  Op,
  PrewriteRequest,
  ScanRequest,
} from '#kit/wire/kvrpc';

import { entriesOf } from './padded-reader';
import { modelOfKey } from './region-model';
import { StoredKey } from './stored-key';
import type { RequestName } from './transaction-requests';

/** The fields of any request. */
export type AnyFields = Partial<GetRequest & PrewriteRequest & CommitRequest & ScanRequest & CheckTxnStatusRequest>;

export interface Situation {
  readonly name: RequestName;
  readonly request: AnyFields;
  readonly disk: MemTree;
  /** The keys that the request names, or that it must find. */
  readonly keys: readonly Uint8Array[];
}

/** A case with more keys or records is large by itself, and gets no padding. */
export const SMALL_CASE_MAX = 200;
/** More records are cheap, because most calls seek past them. */
const TURNS_MAX = 6;
/** A commit or a rollback has few enough keys that each state can be tried before, between and behind the others. */
const TURNS_WITH_OTHER_KEYS: Partial<Record<RequestName, number>> = {
  kvPrewrite: 1,
  kvCommit: 3,
  kvBatchRollback: 3,
  kvResolveLock: 1,
  kvScan: 1,
};

/** The first turn of a state, and how many requests have met it. */
interface Padded {
  readonly first: number;
  times: number;
}

const PADDED = new WeakMap<ScenarioContext, Map<string, Padded>>();

export function timestampOf({ startVersion, version, lockTs }: AnyFields): bigint {
  return (startVersion ?? version ?? lockTs)!;
}

/** The keys that have a lock or a record, in ascending order. */
export function keysOn(disk: MemTree): Uint8Array[] {
  const keys = ['lock', 'write'].flatMap((cf) => entriesOf(disk.cursor(cf))).map(({ key }) => decodeUserKey(key));
  return [...new Map(keys.map((key) => [keyId(key), key])).values()].sort(compareBytes);
}

/** `undefined` if the case is large. */
export function situationOf(name: RequestName, request: AnyFields, disk: MemTree): Situation | undefined {
  if (disk.size > SMALL_CASE_MAX) return undefined;
  const keys = keysOf(request, disk);
  return keys.length > SMALL_CASE_MAX ? undefined : { name, request, disk, keys };
}

function keysOf(request: AnyFields, disk: MemTree): readonly Uint8Array[] {
  const { key = request.primaryKey, keys = request.mutations?.map((each) => each.key), startKey } = request;
  if (key !== undefined) return [key];
  if (keys !== undefined) return keys;
  if (startKey !== undefined) return keysOn(disk).filter((each) => compareBytes(each, startKey) >= 0);
  return keysOn(disk).filter((each) => modelOfKey(disk, each).locks[0]?.startTimestamp === request.startVersion);
}

/** How a request is padded. */
export interface Layout {
  /** Consecutive numbers select different places, states and kinds. */
  readonly turn: number;
  /** Without other keys, only the keys of the case get more records. */
  readonly hasOtherKeys: boolean;
}

/** The layout for this request, or `undefined` if each of its keys is in a state that has had enough padding. */
export function nextLayout(context: ScenarioContext, situation: Situation): Layout | undefined {
  const known = PADDED.get(context) ?? new Map<string, Padded>();
  PADDED.set(context, known);
  let rarest: Padded | undefined;
  for (const state of statesOf(situation)) {
    // These first turns put other keys before the key, where they hide the most.
    const { first, times } = known.get(state) ?? { first: known.size + (known.size >> 1), times: 0 };
    known.set(state, { first, times: times + 1 });
    if (rarest === undefined || times < rarest.times) rarest = { first, times };
  }
  const { first, times } = rarest!;
  const hasOtherKeys = times < (TURNS_WITH_OTHER_KEYS[situation.name] ?? 0);
  return times < TURNS_MAX ? { turn: first + times, hasOtherKeys } : undefined;
}

/** Two keys have the same text if the same rules apply to them. There is at least one text. */
function statesOf(situation: Situation): Set<string> {
  const { name, request, keys } = situation;
  const { commitVersion, currentTs, limit, mutations } = request;
  const options = [
    name,
    commitVersion === 0n,
    currentTs && currentTs - timestampOf(request),
    limit && limit < keys.length,
  ];
  const states = keys.flatMap((key, i) => [stateOf(situation, key, mutations?.[i]!.op), shapeOf(key)]);
  return new Set((keys.length === 0 ? ['no key'] : states).map((state) => `${options.join()} ${state}`));
}

function shapeOf({ length }: Uint8Array): string {
  if (length === 0) return 'empty key';
  return length > 1_000 ? 'long key' : 'short key';
}

function stateOf({ request, disk }: Situation, key: Uint8Array, op: Op | undefined): string {
  const [timestamp, isRead] = [timestampOf(request), request.version !== undefined];
  const { lock, writes, commits } = new StoredKey(disk, key);
  const age = (other: bigint): string => {
    if (other === timestamp) return 'equal';
    // As a `number`, a large timestamp equals the next one.
    if (Number(other) === Number(timestamp) && other > timestamp) return 'next';
    return other < timestamp ? 'earlier' : 'later';
  };
  if (lock !== undefined) return ['lock', op, lock.kind, age(lock.startTimestamp), !lock.asyncCommit].join();

  const [newest] = writes;
  if (isRead) {
    const visible = commits.find(({ commitTimestamp }) => commitTimestamp <= timestamp);
    const isEmpty = visible && disk.shared('default', versionKey(key, visible.startTimestamp))?.length === 0;
    return [visible?.kind, isEmpty, newest?.kind, newest && age(newest.commitTimestamp)].join();
  }
  if (newest === undefined || newest.commitTimestamp < timestamp) return [op, newest ? 'old' : 'new'].join();
  const own = writes.find(({ startTimestamp }) => startTimestamp === timestamp);
  return [op, own?.kind, newest.kind, age(newest.commitTimestamp)].join();
}
