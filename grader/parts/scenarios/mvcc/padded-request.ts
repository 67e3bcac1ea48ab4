/**
 * Runs one request of a case among padding. The handler gets more keys and larger values, and the keys of the case have
 * more records. This file checks what the handler does to the padding, and removes the padding from its batch and its
 * response. So the case sees the request that it has sent. No other request sees this padding, or waits for its
 * latches.
 */
import { describePair } from '#grader/parts/scenarios/transactions/describe-responses';
import { pairFields, printFields, sameFields } from '#grader/parts/scenarios/transactions/compare-responses';
import { damagesData } from '#grader/parts/scenarios/transactions/harm';
import { needlessWrites } from '#grader/parts/scenarios/transactions/needless-writes';
import { indented } from '#grader/parts/scenarios/describe';
import { isSameWrite } from '#harness/checkers/store/compare-data';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, hasPadding, padding } from '#harness/scenario/padding';
import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';
import type { Property } from '#harness/verdict/property';
import { compareBytes, copyBytes, equalBytes, keyId } from '#kit/bytes';
import type { EngineSnapshot, WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, versionKey } from '#kit/mvcc/keys';
import { printEnds } from '#kit/print-ends';
import { describeKey } from '#kit/store/describe-record';
import { quantity } from '#kit/quantity';
import { type KeyError, type KvPair, type Mutation, Op } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';

import { compareDisks } from './compare-records';
import { LARGE_KIB, handOut, largeValue } from './large-values';
import { type OtherKey, type PaddingPlan, isBulky, mutationOf, otherKeysOf, prefixesOf } from './other-keys';
import { paddedHistory } from './padded-history';
import { type EntryRun, paddedReader, valueIn } from './padded-reader';
import { REQUEST_KEYS } from './real-sizes';
import { modelOfKey } from './region-model';
import { type AnyFields, nextLayout, situationOf, timestampOf } from './situations';
import { type RequestName, describeRequest } from './transaction-requests';

/** The property that a mistake on the padding violates. */
const PROPERTIES: Readonly<Record<RequestName, Property>> = {
  kvGet: 'reads at a timestamp',
  kvPrewrite: 'prewrite',
  kvCommit: 'commit of a transaction',
  kvScan: 'keys of a scan',
  kvBatchRollback: 'rollback',
  kvCheckTxnStatus: 'status of a transaction',
  kvResolveLock: 'resolving locks',
};

/** Only so many keys of the case get more records, because a search may have to pass them all. */
const BUSY_KEYS_MAX = 3;
const SCAN_LIMIT_MAX = 2 ** 32 - 1;

/** Returns `undefined` if the request gets no padding. For `turn`, see `MvccRegion.send`. */
type Pad = (name: RequestName, request: AnyFields, region?: Region, turn?: number) => PaddedRequest | undefined;

/** Creates the function that pads the requests of one store. */
export function requestPadder(context: ScenarioContext, disk: () => MemTree): Pad {
  let serial = 0;
  return (name, request, region, fixed) => {
    if (fixed === undefined && !hasPadding(context)) return undefined;
    const situation = situationOf(name, copyMessage(request, new RunningHash()), disk());
    const layout =
      situation && (fixed === undefined ? nextLayout(context, situation) : { turn: fixed, hasOtherKeys: true });
    if (situation === undefined || layout === undefined) return undefined;
    // Races repeat a request many times. Scripted cases have the searches of a scan and of `kvResolveLock` in full.
    const inRaces = name === 'kvPrewrite' ? MANY : REQUEST_KEYS;
    const size = (what: string, largest: number): number =>
      fixed === undefined ? padding(context, what, largest) : context.inputs.size(what, Math.min(inRaces, largest));
    const largeBytes = (): number => 1024 * context.inputs.size('KiB of values', LARGE_KIB);
    return new PaddedRequest(context, { ...situation, ...layout, size, largeBytes, serial: ++serial, region });
  };
}

/** The put of the case that gets the large value, if there is one. A repeated put must keep its value. */
function putToEnlarge(plan: PaddingPlan): Mutation | undefined {
  const { request, keys, disk, turn, hasOtherKeys } = plan;
  if (isBulky(plan) || (!hasOtherKeys && turn % 2 === 0)) return undefined;
  const puts = (request.mutations ?? []).filter(
    ({ op, key, value }) =>
      op === Op.Put &&
      value.length > 0 &&
      keys.filter((other) => equalBytes(other, key)).length === 1 &&
      modelOfKey(disk, key).locks[0]?.startTimestamp !== request.startVersion,
  );
  return puts[turn % puts.length];
}

export class PaddedRequest {
  private readonly request: AnyFields;
  private readonly prefixes: readonly Uint8Array[];
  private readonly others: readonly OtherKey[];
  private readonly otherRuns: readonly EntryRun[];
  /** A put of the case, and the value that the handler gets instead. */
  private readonly enlarged: { readonly put: Mutation; readonly value: Uint8Array } | undefined;
  private tree: MemTree | undefined;
  /** The other keys after `written`. Only a handler that reads again after a batch needs them. */
  private current: MemTree | undefined;
  /** The handler's operations on the other keys. */
  private written: WriteBatch = [];
  private batches = 0;
  private runs: readonly EntryRun[] = [];

  constructor(
    private readonly context: ScenarioContext,
    private readonly plan: PaddingPlan,
  ) {
    this.prefixes = prefixesOf(plan);
    const put = putToEnlarge(plan);
    this.enlarged = put && { put, value: largeValue(plan.largeBytes()) };
    ({ others: this.others, runs: this.otherRuns } = otherKeysOf(plan, put !== undefined));
    this.request = this.paddedRequest();
  }

  /** The padded request. It is a copy, because a handler may change it. */
  forHandler(): never {
    const { mutations, keys, ...fields } = this.request;
    return {
      ...copyMessage(fields, new RunningHash()),
      ...(keys && { keys: keys.map(copyBytes) }),
      ...(mutations && {
        mutations: mutations.map((each) => ({ ...each, key: copyBytes(each.key), value: handOut(each.value) })),
      }),
    } as never;
  }

  /** The records of the other keys before the request. Most requests never need them as a tree. */
  private get initial(): MemTree {
    return (this.tree ??= MemTree.empty().apply(this.others.flatMap(({ records = [] }) => records)));
  }

  private paddedRequest(): AnyFields {
    const { others, plan, enlarged } = this;
    const { keys, limit } = plan.request;
    const mutations = plan.request.mutations?.map((each) =>
      each === enlarged?.put ? { ...each, value: enlarged.value } : each,
    );
    const around = <Item>(items: readonly Item[], itemOf: (other: OtherKey) => Item): Item[] => {
      const split = others.filter(({ isBefore }) => isBefore).length;
      return [...others.slice(0, split).map(itemOf), ...items, ...others.slice(split).map(itemOf)];
    };
    if (mutations !== undefined) return { ...plan.request, mutations: around(mutations, mutationOf) };
    if (keys !== undefined) return { ...plan.request, keys: around(keys, ({ key }) => key) };
    if (limit === undefined) return plan.request;
    return { ...plan.request, limit: Math.min(SCAN_LIMIT_MAX, limit + others.filter(({ pair }) => pair).length) };
  }

  /** @param disk the content of `snapshot` */
  reader(snapshot: EngineSnapshot, disk: MemTree): EngineSnapshot {
    const { name, request, keys, turn, size } = this.plan;
    const count = size('other records of a key', MANY);
    const options = { timestamp: timestampOf(request), count, turn, isPrewrite: name === 'kvPrewrite' };
    const first = turn % Math.max(1, keys.length - BUSY_KEYS_MAX + 1);
    const busy = new Map(keys.slice(first, first + BUSY_KEYS_MAX).map((key) => [keyId(key), key]));
    this.runs = [...busy.values()].flatMap((key) => paddedHistory(disk, key, options));
    const data =
      this.written.length === 0
        ? { disk, runs: [...this.runs, ...this.otherRuns] }
        : { disk, runs: this.runs, otherKeys: (this.current ??= this.initial.apply(this.written)) };
    return paddedReader(this.context.simulation, snapshot, data);
  }

  /** Keeps the operations on the other keys, and returns the rest, which belong on the disk. */
  takeOthers(batch: WriteBatch): WriteBatch {
    const { others = [], own = [] } = Object.groupBy(batch, ({ key }: WriteOperation) =>
      this.isOther(decodeUserKey(key)) ? 'others' : 'own',
    );
    const foreign = own.find(({ cf, key }) => valueIn(this.runs, cf, key) !== undefined);
    this.check(
      foreign === undefined,
      () => `It changed ${describeKey(foreign!.cf, foreign!.key)}, which belongs to another transaction.`,
    );
    this.check(
      ++this.batches === 1 || this.plan.name === 'kvResolveLock',
      () => 'Expected one batch, found a second one. A crash between them would leave only some of the changes.',
      'all or nothing',
    );
    this.written = this.written.concat(others);
    this.current = this.current?.apply(others);
    return own.map((operation) => this.withValueOfCase(operation));
  }

  private withValueOfCase(operation: WriteOperation): WriteOperation {
    if (this.enlarged === undefined || operation.type !== 'put' || operation.cf !== 'default') return operation;
    const { put, value } = this.enlarged;
    if (!equalBytes(operation.key, versionKey(put.key, timestampOf(this.plan.request)))) return operation;
    this.check(
      equalBytes(operation.value, value),
      () => `It stored another value, which has ${quantity(operation.value.length, 'byte')}.`,
    );
    return { ...operation, value: put.value };
  }

  /** Checks the outcome for the other keys, and returns the response without them. */
  unpadded(response: unknown): unknown {
    const { error, errors, pairs } = (response ?? {}) as { error?: KeyError; errors?: KeyError[]; pairs?: KvPair[] };
    if (this.plan.name === 'kvScan' && Array.isArray(pairs)) return { ...response!, pairs: this.ownPairs(pairs) };
    const hasFailed = error !== undefined || Boolean(errors?.length);
    // A request that resolves locks in several batches may have written some of them before it fails.
    if (hasFailed && this.plan.name === 'kvResolveLock') return response;
    this.checkWritten(hasFailed ? [] : this.others.flatMap(({ writes = [] }) => writes), hasFailed);
    return response;
  }

  private checkWritten(expected: WriteBatch, hasFailed: boolean): void {
    const { written, context } = this;
    if (written.length === expected.length && expected.every((each, i) => isSameWrite(each, written[i]!))) return;
    const [before, after] = [this.initial, this.initial.apply(written)];
    const wrong = compareDisks(before.apply(expected), after, context.overlooked);
    const mayBeNeedless = context.overlooked.includes('needless writes');
    const lines = wrong.length > 0 || mayBeNeedless ? wrong : needlessWrites(before, after);
    const more = lines.length > 2 ? [`… and ${quantity(lines.length - 2, 'more line')}`] : [];
    this.check(
      lines.length === 0,
      () =>
        `It ${hasFailed ? 'failed' : 'succeeded'}, but its writes of the other keys are wrong:\n` +
        indented([...lines.slice(0, 2), ...more].join('\n')),
      hasFailed ? 'all or nothing' : undefined,
    );
  }

  private ownPairs(pairs: readonly KvPair[]): KvPair[] {
    const limit = this.request.limit!;
    this.check(pairs.length <= limit, () => `Expected at most ${limit} pairs, found ${pairs.length}.`);
    const unordered = pairs.findIndex(({ key }, i) => i > 0 && compareBytes(pairs[i - 1]!.key, key) >= 0);
    this.check(
      unordered < 0,
      () => `Expected ascending keys, found ${describePair(pairs[unordered]!)} at position ${unordered}.`,
    );
    const { others = [], own = [] } = Object.groupBy(pairs, ({ key }) => (this.isOther(key) ? 'others' : 'own'));
    const last = pairs.length === limit ? pairs.at(-1)?.key : undefined;
    const expected = this.others
      .flatMap(({ pair }) => pair ?? [])
      .filter(({ key }) => last === undefined || compareBytes(key, last) <= 0);
    const fields = (pair: KvPair | undefined): object => (pair === undefined ? {} : pairFields(pair));
    const print = (pair: KvPair | undefined): string => (pair === undefined ? 'no more of them' : describePair(pair));
    for (let i = 0; i < Math.max(expected.length, others.length); i++)
      this.check(
        sameFields(expected[i], others[i], fields),
        () => `Among the other keys, expected ${printFields(expected[i], others[i], fields, print).join(', found ')}.`,
      );
    return own.slice(0, this.plan.request.limit);
  }

  private isOther(key: Uint8Array): boolean {
    return this.prefixes.some((prefix) => prefix.every((byte, i) => key[i] === byte));
  }

  private check(holds: boolean, problem: () => string, property?: Property): void {
    const { name, request } = this.plan;
    const large = (): string =>
      this.enlarged === undefined
        ? ''
        : `, and has given ${printEnds(this.enlarged.put.key)} a value of ${this.enlarged.value.length} bytes`;
    check(
      holds,
      property ?? PROPERTIES[name],
      () =>
        `${name}: ${describeRequest(name, request as never)}.\n` +
        `The test has added ${quantity(this.others.length, 'other key')}${large()}. ${problem()}`,
      () => ({
        unsafe: damagesData(name, this.request, { before: this.initial, after: this.initial.apply(this.written) }),
      }),
    );
  }
}
