/**
 * The cases of `races.ts`. Transaction 20 writes the keys "a" and "b", and transaction 30 is its rival. Replay files
 * contain positions in these lists, so their order must stay.
 */
import {
  EMPTY_REGION,
  type RegionModel,
  difference,
  lockOf,
  union,
  writeOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { forbids, isDue } from '#grader/parts/scenarios/transactions/request-rules';
import { commitOf, getAt, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import { EMPTY_BYTES, bytesOf, equalBytes } from '#kit/bytes';
import { WriteKind } from '#kit/mvcc/write';
import { composeTimestamp } from '#kit/timestamp';

export interface Step<Name = RequestName> {
  readonly name: Name;
  readonly request: never;
  /** What the test writes if it plays the request itself. Default: the request only reads. */
  readonly script?: readonly KeyScript[];
}

/** The items that a step adds on one key, and those of its transaction that it drops. */
interface KeyScript extends Partial<RegionModel> {
  readonly key: Uint8Array;
  readonly startTimestamp: bigint;
  readonly drops: readonly ('locks' | 'values')[];
}

/** A request of the labs, or a heartbeat, which given code answers. */
export type AnyStep = Step<RequestName | 'kvTxnHeartBeat'>;

/** At this timestamp, all locks have expired, unless a heartbeat has extended them. */
const LATE = composeTimestamp({ physicalMs: 5000, logical: 0 });
const EXTENDED_TTL_MS = 9000;
const [A, B] = [bytesOf('a'), bytesOf('b')];
export const KEYS = [A, B];
/** A solution may take a shortcut only for a large request. */
const MANY_KEYS = Array.from('abcdefghijkl', (key) => bytesOf(key));

/** Transaction 30 deletes "a". All other writes are puts. */
const kindOf = (start: bigint, key: Uint8Array): WriteKind =>
  start === 30n && equalBytes(key, A) ? WriteKind.Delete : WriteKind.Put;

function locking(startTimestamp: bigint, key: Uint8Array, ttlMs = 3000): KeyScript {
  const [own, kind] = [{ key, startTimestamp }, kindOf(startTimestamp, key)];
  const values = kind === WriteKind.Put ? [{ ...own, value: bytesOf(`by ${startTimestamp}`) }] : [];
  return { ...own, locks: [{ ...own, primary: A, ttlMs, kind }], values, drops: [] };
}

function committing(startTimestamp: bigint, key: Uint8Array): KeyScript {
  const write = { key, startTimestamp, kind: kindOf(startTimestamp, key), commitTimestamp: startTimestamp + 5n };
  return { key, startTimestamp, writes: [write], drops: ['locks'] };
}

function rollingBack(startTimestamp: bigint, key: Uint8Array): KeyScript {
  const write = { key, startTimestamp, kind: WriteKind.Rollback, commitTimestamp: startTimestamp };
  return { key, startTimestamp, writes: [write], drops: ['locks', 'values'] };
}

function step<Name extends string>(name: Name, request: object, script?: readonly KeyScript[]): Step<Name> {
  return { name, request: request as never, script };
}

const get = (version: bigint, key: Uint8Array): Step => step('kvGet', getAt(version, key));
const scan = (version: bigint): Step => step('kvScan', { startKey: EMPTY_BYTES, limit: 9, version });
const status = (lockTs: bigint, currentTs: bigint): Step =>
  step('kvCheckTxnStatus', { primaryKey: A, lockTs, currentTs }, [rollingBack(lockTs, A)]);

function prewrite(start: bigint, keys: Uint8Array[]): Step {
  const mutations = keys.map((key) => (kindOf(start, key) === WriteKind.Put ? put(key, `by ${start}`) : remove(key)));
  const script = keys.map((key) => locking(start, key));
  return step('kvPrewrite', prewriteOf(start, mutations, { primary: A }), script);
}

function commit(start: bigint, keys: Uint8Array[]): Step {
  const script = keys.map((key) => committing(start, key));
  return step('kvCommit', commitOf(start, start + 5n, ...keys), script);
}

function rollback(keys: Uint8Array[]): Step {
  const script = keys.map((key) => rollingBack(20n, key));
  return step('kvBatchRollback', { startVersion: 20n, keys }, script);
}

function resolve(commitVersion: bigint): Step {
  const script = MANY_KEYS.map((key) => (commitVersion === 0n ? rollingBack(20n, key) : committing(20n, key)));
  return step('kvResolveLock', { startVersion: 20n, commitVersion }, script);
}

/** Plays the script of a step. Returns `region` itself if the rules forbid the step, or leave nothing to do. */
export function after(region: RegionModel, { name, request, script = [] }: AnyStep): RegionModel {
  if (name === 'kvTxnHeartBeat') {
    const lock = lockOf(region, A);
    return lock?.startTimestamp === 20n && lock.ttlMs < EXTENDED_TTL_MS ? script.reduce(play, region) : region;
  }
  const sent = { name, request };
  if (script.some(({ key }) => forbids(region, key, sent))) return region;
  return script.filter(({ key }) => isDue(region, key, sent)).reduce(play, region);
}

function play(region: RegionModel, script: KeyScript): RegionModel {
  const { key, startTimestamp, drops } = script;
  const isOwn = (item: Pick<KeyScript, 'key' | 'startTimestamp'>): boolean =>
    item.startTimestamp === startTimestamp && equalBytes(item.key, key);
  const locks = drops.includes('locks') ? region.locks.filter(isOwn) : [];
  const values = drops.includes('values') ? region.values.filter(isOwn) : [];
  return union(difference(region, { locks, writes: [], values }), script);
}

/** "a" has an old value, and "b" is new. */
export const INITIAL = [prewrite(10n, [A]), commit(10n, [A])].reduce(after, EMPTY_REGION);

/** What transaction 20 has done so far. It gets its commit timestamp, 25, only after it has locked both keys. */
export const HISTORIES: readonly { readonly now: bigint; readonly steps: readonly Step[] }[] = [
  { now: 22n, steps: [] },
  { now: 22n, steps: [prewrite(20n, [B])] },
  { now: 27n, steps: [prewrite(20n, KEYS)] },
  { now: 27n, steps: [prewrite(20n, KEYS), commit(20n, [A])] },
  { now: 27n, steps: [prewrite(20n, KEYS), rollback([A])] },
];

const COMMITTED = [prewrite(20n, KEYS), commit(20n, KEYS)];
const ROLLED_BACK = [prewrite(20n, KEYS), rollback(KEYS)];

/** Histories in which transaction 30 has used the keys too, so that a request must look past its lock or record. */
export const RIVAL_HISTORIES: typeof HISTORIES = [
  { now: 40n, steps: [prewrite(30n, KEYS)] },
  { now: 40n, steps: [...COMMITTED, prewrite(30n, [B])] },
  { now: 40n, steps: [...COMMITTED, prewrite(30n, [A]), commit(30n, [A])] },
  { now: 32n, steps: [...ROLLED_BACK, prewrite(30n, KEYS), commit(30n, KEYS)] },
];

/** Histories in which one lock or record of "a" decides, so that a request is wrong if it misses only that. */
export const ONE_OBSTACLE_HISTORIES: typeof HISTORIES = [
  { now: 40n, steps: [prewrite(30n, [A])] },
  { now: 40n, steps: [prewrite(30n, [A]), commit(30n, [A])] },
  { now: 27n, steps: [prewrite(20n, KEYS), commit(20n, [A])] },
];

const SUBSETS = [[A], [B], KEYS];
const TWO_PHASES = SUBSETS.flatMap((keys) => [prewrite(20n, keys), commit(20n, keys)]);
const RECOVERY = [...SUBSETS.map(rollback), status(20n, LATE), resolve(25n), resolve(0n)];

/** The requests that change the data while the test disturbs another one. */
const WRITERS = [...TWO_PHASES, ...RECOVERY, ...KEYS.flatMap((key) => [prewrite(30n, [key]), commit(30n, [key])])];
const QUERIES = [get(LATE, A), get(LATE, B), get(12n, A), scan(LATE), status(20n, 28n), status(10n, 28n)];
const ALL = [...QUERIES, ...WRITERS, prewrite(LATE, KEYS)];
/** After this heartbeat, the lock of "a" has not expired at `LATE`. */
const HEARTBEAT = step('kvTxnHeartBeat', { primaryLock: A, startVersion: 20n, adviseLockTtl: EXTENDED_TTL_MS }, [
  { ...locking(20n, A, EXTENDED_TTL_MS), values: [], drops: ['locks'] },
]);

export interface RaceRequests {
  /** The requests to disturb. Reads get the timestamp `now`. */
  readonly disturbed: (now: bigint) => readonly Step[];
  /** All requests for which the solution has a handler. */
  readonly handled: readonly Step[];
}

export const LAB4B_REQUESTS: RaceRequests = {
  disturbed: (now) => [...TWO_PHASES, get(now, A), get(now, B), prewrite(20n, MANY_KEYS)],
  handled: ALL.filter(({ name }) => ['kvGet', 'kvPrewrite', 'kvCommit'].includes(name)),
};

export const LAB4C_REQUESTS: RaceRequests = {
  disturbed: (now) => [...RECOVERY, status(20n, now), scan(now), rollback(MANY_KEYS)],
  handled: ALL,
};

export interface Race {
  /** The disturbed call of `store.read` or `store.update`, from 1. With 0, `others` run later on another leader. */
  readonly call: number;
  /** Where the request waits for `others`. In a call, it has read, but not yet written. */
  readonly pause?: 'before' | 'in';
  /** When the call rejects. */
  readonly failure?: 'at once' | 'after its reads' | 'after its write';
  readonly others: readonly AnyStep[];
  /** Whether `others` change the data during the pause without a call of the solution. */
  readonly isElsewhere?: boolean;
  /** Whether the test then sends all requests that must change nothing. They reveal what the solution remembers. */
  readonly probes?: boolean;
  /** Selects the layout of the disturbed request's padding. Default: it has no padding. */
  readonly turn?: number | undefined;
}

const CALLS_MAX = 4;

export function* racesOf(region: RegionModel, disturbed: Step, handled: readonly Step[]): Generator<Race> {
  const next = after(region, disturbed);
  const writes = next !== region;
  const isQuery = QUERIES.some(({ name }) => name === disturbed.name);
  const similar = handled.filter(({ name }) => name === disturbed.name);
  const rivals = WRITERS.filter((writer) => isProgress(region, after(region, writer))).map((writer) => [writer]);
  const gaps = sequencesFrom(region, 3);
  const overlaps = writes ? [...rivals, QUERIES.filter((query) => handled.includes(query))] : [similar];
  // A query must not share its result with one that arrives after the data have changed.
  if (isQuery && !writes) overlaps.push(...sequencesFrom(region, 1).map((steps) => [...steps, ...similar]));

  for (let call = 1; call <= CALLS_MAX; call++) {
    yield { call, failure: 'at once', others: [] };
    if (call > 1) for (const others of gaps) yield { call, pause: 'before', others };
    for (const others of overlaps) yield { call, pause: 'in', others };
    if (writes || isQuery) yield { call, failure: 'after its reads', others: [], probes: writes };
    if (!writes) continue;
    yield { call, failure: 'after its write', others: [], probes: true };
    yield { call, pause: 'in', failure: 'after its reads', others: [disturbed] };
  }
  for (const others of sequencesFrom(next, writes || isQuery ? 2 : 1)) yield { call: 0, others, probes: writes };
}

/**
 * The cases in which a key changes without a call of the solution. Given code does that: a heartbeat extends a TTL,
 * one-phase commit adds a record without `kvCommit`, and the check of secondary locks rolls back a key without
 * `kvBatchRollback`. The last two leave the same data as requests of the labs on another leader.
 */
export function* unseenRacesOf(region: RegionModel, disturbed: Step): Generator<Race> {
  const heartbeats = (state: RegionModel): AnyStep[][] => (after(state, HEARTBEAT) === state ? [] : [[HEARTBEAT]]);
  for (const others of heartbeats(after(region, disturbed))) yield { call: 0, others };
  const gaps = [...heartbeats(region), ...sequencesFrom(region, 3)];
  for (let call = 2; call <= CALLS_MAX; call++)
    for (const others of gaps) yield { call, pause: 'before', others, isElsewhere: true };
}

/**
 * The cases in which the disturbed request is large. They are expensive, so they are only those that reveal a short
 * cut: the request ignores an error, or it trusts in a later call what it has read in an earlier one.
 */
export function* paddedRacesOf(region: RegionModel, disturbed: Step): Generator<Race> {
  if (!isWorthPadding(disturbed)) return;
  const writes = after(region, disturbed) !== region;
  // Each solution resolves locks in two calls, so only these gaps cost time in every grade.
  const gaps = sequencesFrom(region, disturbed.name === 'kvResolveLock' ? 1 : 2);
  // The first case counts the calls.
  yield { call: 1, pause: 'in', others: gaps[0] ?? [] };
  for (let call = 1; call <= CALLS_MAX; call++) {
    if (writes) yield { call, failure: 'after its reads', others: [] };
    if (call > 1) for (const others of gaps) yield { call, pause: 'before', others, isElsewhere: true };
  }
}

/** Among padding, the requests that name one key or many keys would add nothing to those that name both. */
export function isWorthPadding({ request }: Step): boolean {
  const { keys, mutations } = request as { keys?: unknown[]; mutations?: unknown[] };
  return (keys ?? mutations ?? KEYS).length === KEYS.length;
}

function isProgress(region: RegionModel, next: RegionModel): boolean {
  return next !== region && followsPrimary(next);
}

/** A shortest sequence of requests for each other state that clients can reach. */
function sequencesFrom(start: RegionModel, lengthMax: number): Step[][] {
  const reached = new Map([['', { region: start, steps: [] as Step[] }]]);
  for (const { region, steps } of reached.values())
    for (const writer of steps.length < lengthMax ? WRITERS : []) {
      const next = after(region, writer);
      if (!isProgress(region, next)) continue;
      const id = KEYS.flatMap((key) => [
        lockOf(next, key)?.startTimestamp,
        writeOf(next, key, 20n)?.kind,
        writeOf(next, key, 30n)?.kind,
      ]).join();
      if (!reached.has(id)) reached.set(id, { region: next, steps: [...steps, writer] });
    }
  return [...reached.values()].slice(1).map(({ steps }) => steps);
}

/** Whether transaction 20 has no outcome on "b" that contradicts its primary key. */
export function followsPrimary(region: RegionModel): boolean {
  const [primary, secondary] = KEYS.map((key) => writeOf(region, key, 20n)?.kind);
  return secondary === undefined || secondary === (primary ?? WriteKind.Rollback);
}
