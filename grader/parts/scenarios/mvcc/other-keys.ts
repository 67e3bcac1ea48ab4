/** Chooses the keys that padding adds to a request: their bytes, their places and their states. */
import { equalValues } from '#harness/checkers/difference';
import { MANY } from '#harness/scenario/padding';
import { EMPTY_BYTES, bytesOf, compareBytes, concatBytes } from '#kit/bytes';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { MAX_TIMESTAMP, decodeUserKey } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import { type Mutation, Op } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';

import * as states from './key-states';
import { largeValue } from './large-values';
import { type EntryRun, runsOfPuts } from './padded-reader';
import { REQUEST_KEYS, RESOLVED_LONG_KEYS } from './real-sizes';
import { modelOfKey } from './region-model';
import { type Layout, type Situation, timestampOf } from './situations';
import type { RequestName } from './transaction-requests';

export interface PaddingPlan extends Situation, Layout {
  /** The number of items of one kind, which is at most `largest`. */
  readonly size: (name: string, largest: number) => number;
  /** The bytes that the large values of the request have together. */
  readonly largeBytes: () => number;
  /** It differs from request to request, so that no two have the same other keys. */
  readonly serial: number;
  readonly region: Region | undefined;
}

export interface OtherKey extends states.Target, states.Effect {
  /** Whether the request lists it before the keys of the case. */
  readonly isBefore: boolean;
}

export interface OtherKeys {
  /** In ascending order. */
  readonly others: readonly OtherKey[];
  /** Their records. */
  readonly runs: readonly EntryRun[];
}

/** Everything on which the other keys of a request depend. */
interface Recipe {
  readonly name: RequestName;
  readonly turn: number;
  readonly prefixes: readonly [Uint8Array, Uint8Array];
  readonly counts: Readonly<Record<'used' | 'skipped' | 'long' | 'large', number>>;
  readonly valueBytes: number;
  readonly lock: Omit<states.Target['lock'], 'kind'>;
  readonly commitTimestamp: bigint;
}

interface Choices {
  /** The states of the keys that the request works on, and their greatest number. */
  readonly used: readonly states.State[];
  readonly largest: number;
  /** The states of further keys, which the request must pass while it searches the region. Default: none. */
  readonly skipped?: readonly states.State[];
}

const CHOICES: Partial<Record<RequestName, Choices>> = {
  kvPrewrite: { used: states.TO_PREWRITE, largest: MANY },
  kvCommit: { used: states.TO_COMMIT, largest: REQUEST_KEYS },
  kvBatchRollback: { used: states.TO_ROLL_BACK, largest: REQUEST_KEYS },
  kvResolveLock: { used: states.TO_RESOLVE, largest: MANY, skipped: [states.LOCKED_BY_ANOTHER] },
  kvScan: { used: states.TO_RETURN, largest: REQUEST_KEYS, skipped: states.TO_SKIP },
};

const KINDS = [WriteKind.Delete, WriteKind.Put, WriteKind.Lock];
const SMALL_VALUE = bytesOf('v');
/** The share of the other keys that lie before those of the case, by turn. */
const SHARES_BEFORE = [1, 0.95, 0];
/** Long keys are slow. Only a scan needs longer prefixes, because its keys must follow its start key. */
const [PREFIX_BYTES_MAX, SCAN_PREFIX_BYTES_MAX] = [16, 400];
const NUMBERS = Array.from({ length: 2 * MANY }, (_, i) => bytesOf(String(i).padStart(4, '0')));

/**
 * The beginnings of the other keys before and behind the keys of the case. Each extends the first possible key or a key
 * of the case, because keys that are prefixes of others are hard to tell apart.
 */
export function prefixesOf({ request: { startKey }, keys, serial, region }: PaddingPlan): [Uint8Array, Uint8Array] {
  const first = startKey ?? (region === undefined ? EMPTY_BYTES : decodeUserKey(region.startKey));
  const last = keys.toSorted(compareBytes).at(-1) ?? first;
  const length = startKey === undefined ? PREFIX_BYTES_MAX : SCAN_PREFIX_BYTES_MAX;
  const extend = (key: Uint8Array): Uint8Array => concatBytes(key.subarray(0, length), bytesOf(`\0~${serial}.`));
  return [extend(first), extend(last)];
}

/** In one turn of five, many other keys are long, and they share the bytes of the large values. */
export function isBulky({ turn, hasOtherKeys }: Layout): boolean {
  return hasOtherKeys && turn % 5 === 0;
}

/** Races send the same request many times in a row, so it pays to keep the latest keys. Nothing changes them. */
let latest: { readonly recipe: Recipe; readonly keys: OtherKeys } | undefined;

/** @param hasLargeValue whether a key of the case has the large value. Otherwise the other keys get it */
export function otherKeysOf(plan: PaddingPlan, hasLargeValue: boolean): OtherKeys {
  const { name, request, keys, disk, turn, hasOtherKeys, size } = plan;
  const choices = CHOICES[name];
  const startTimestamp = timestampOf(request);
  // The states need earlier and later transactions.
  const hasRoom = startTimestamp >= states.EARLIEST_START && startTimestamp < MAX_TIMESTAMP - 1n;
  const isShort = (request.startKey?.length ?? 0) <= SCAN_PREFIX_BYTES_MAX;
  if (choices === undefined || !hasOtherKeys || !hasRoom || !isShort) return { others: [], runs: [] };

  const used = size('other keys', choices.largest);
  const skipped = choices.skipped === undefined ? 0 : size('skipped keys', MANY);
  const large = isBulky(plan) ? Math.min(used, REQUEST_KEYS) : Number(!hasLargeValue);
  const long = isBulky(plan) ? Math.min(large, name === 'kvResolveLock' ? RESOLVED_LONG_KEYS : REQUEST_KEYS) : 0;
  const locks = keys.flatMap((key) => modelOfKey(disk, key).locks);
  const held = locks.find((lock) => lock.startTimestamp === startTimestamp);
  const prefixes = prefixesOf(plan);
  const primary = (request.primaryLock ?? held?.primary ?? keys[0] ?? prefixes[0]).slice();
  const recipe: Recipe = {
    name,
    turn,
    prefixes,
    counts: { used, skipped, long, large },
    valueBytes: large === 0 ? 0 : Math.floor(plan.largeBytes() / large),
    lock: { primary, startTimestamp, ttlMs: request.lockTtl ?? 3000 },
    commitTimestamp: request.commitVersion ?? 0n,
  };
  if (latest === undefined || !equalValues(latest.recipe, recipe)) {
    const others = buildKeys(recipe, choices);
    latest = { recipe, keys: { others, runs: runsOfPuts(others.flatMap(({ records = [] }) => records)) } };
  }
  return latest.keys;
}

function buildKeys(recipe: Recipe, choices: Choices): OtherKey[] {
  const { turn, prefixes, counts, commitTimestamp } = recipe;
  // A short cut may need keys that are all alike, so only every second turn mixes their states and kinds.
  const pick = <Item>(items: readonly Item[], i: number): Item =>
    items[(turn % 2 === 1 ? i : turn >> 1) % items.length]!;
  const repeat = (items: readonly states.State[], length: number): states.State[] =>
    Array.from({ length }, (_, i) => pick(items, i));
  const [used, skipped] = [repeat(choices.used, counts.used), repeat(choices.skipped ?? [], counts.skipped)];
  const all = turn % 4 < 2 ? [...used, ...skipped] : [...skipped, ...used];
  const firstUsed = turn % 4 < 2 ? 0 : skipped.length;
  const [large, locks] = [largeValue(recipe.valueBytes), KINDS.map((kind) => ({ ...recipe.lock, kind }))];
  return all.map((state, i) => {
    const isBefore = i < all.length * SHARES_BEFORE[turn % SHARES_BEFORE.length]!;
    const isAmongFirst = (count: number): boolean => i >= firstUsed && i < firstUsed + count;
    const isLarge = isAmongFirst(counts.large);
    const lock = isLarge ? locks[KINDS.indexOf(WriteKind.Put)]! : pick(locks, Math.floor(i / choices.used.length));
    const short = concatBytes(prefixes[isBefore ? 0 : 1], NUMBERS[i]!);
    const [key, value] = [isAmongFirst(counts.long) ? longKey(short) : short, isLarge ? large : SMALL_VALUE];
    const { records, writes, pair } = state({ key, lock, value, commitTimestamp });
    return { key, lock, value, commitTimestamp, records, writes, pair, isBefore };
  });
}

/** A key of the greatest length that begins with `start`. */
export function longKey(start: Uint8Array): Uint8Array {
  const key = new Uint8Array(MAX_TRANSACTION_KEY_BYTES).fill(0x2e);
  key.set(start);
  return key;
}

export function mutationOf({ key, lock: { kind }, value }: OtherKey): Mutation {
  if (kind === WriteKind.Put) return { op: Op.Put, key, value };
  return { op: kind === WriteKind.Delete ? Op.Del : Op.Lock, key, value: EMPTY_BYTES };
}
