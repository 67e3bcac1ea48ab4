/**
 * Decides which requests of a run get padding. A padded request is expensive, and most requests meet their keys in the
 * same states as an earlier one. So each state of a key is padded only a few times, with another layout each time.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import { compareBytes, keyId } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey } from '#kit/mvcc/keys';
import {
  type CheckTxnStatusRequest,
  type CommitRequest,
  type GetRequest,
  Op,
  type PrewriteRequest,
  type ScanRequest,
} from '#kit/wire/kvrpc';

import { entriesOf } from './padded-reader';
import { modelOfKey } from './region-model';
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
  const count = (state: string): { turn: number; times: number } => {
    // A state that gets other keys only once has them before its own key, where they hide the most.
    const padded = known.get(state) ?? { first: known.size + (known.size >> 1), times: 0 };
    known.set(state, padded);
    return { turn: padded.first + padded.times, times: ++padded.times };
  };
  const [{ turn, times }] = statesOf(situation)
    .map(count)
    .sort((left, right) => left.times - right.times) as [ReturnType<typeof count>];
  const hasOtherKeys = times <= (TURNS_WITH_OTHER_KEYS[situation.name] ?? 0);
  return times <= TURNS_MAX ? { turn, hasOtherKeys } : undefined;
}

/** Two keys have the same text if the same rules apply to them. There is at least one text. */
function statesOf({ name, request, disk, keys }: Situation): string[] {
  const { mutations, commitVersion, currentTs, limit, version } = request;
  const timestamp = timestampOf(request);
  const age = (other: bigint): number => Math.sign(Number(other - timestamp));
  const stateOf = (key: Uint8Array, i: number): unknown[] => {
    const {
      locks: [lock],
      writes,
    } = modelOfKey(disk, key);
    const op = mutations?.[i]!.op;
    if (lock !== undefined)
      return ['locked', op === Op.Put, lock.kind, age(lock.startTimestamp), lock.asyncCommit !== undefined];
    const deciding = writes.find((write) =>
      version === undefined ? write.startTimestamp === timestamp : write.commitTimestamp <= version,
    );
    const [newest] = writes;
    const isOld = newest !== undefined && newest.commitTimestamp < timestamp && version === undefined;
    return [op, deciding?.kind, isOld ? 'old' : newest && [newest.kind, age(newest.commitTimestamp)]];
  };
  const options = [name, commitVersion === 0n, currentTs && currentTs - timestamp, limit && limit < keys.length];
  const states = keys.length === 0 ? ['no key'] : keys.map((key, i) => stateOf(key, i).join());
  return [...new Set(states)].map((state) => `${options.join()} ${state}`);
}
