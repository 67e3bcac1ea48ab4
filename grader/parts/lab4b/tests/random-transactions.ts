import type { Draws } from '#grader/parts/scenarios/draws';
import { type RegionModel, writeOf } from '#grader/parts/scenarios/mvcc/region-model';
import type { RunData } from '#grader/parts/scenarios/mvcc/settings';
import type { Data } from '#grader/parts/scenarios/store/simulated-raw-client';
import { WriteKind } from '#kit/mvcc/write';
import type { Mutation } from '#kit/wire/kvrpc';
import type { AnyRequest } from '#grader/parts/scenarios/transactions/any-request';
import { commitOf, getAt, lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';

interface RandomTransaction {
  readonly start: bigint;
  readonly mutations: readonly Mutation[];
}

/** The number of transactions that are in progress at the same time. */
const OPEN = 4;

/** Generates the requests of a few transactions on a few keys, including duplicated, late and reordered ones. */
export class RandomTransactions {
  private readonly open: RandomTransaction[] = [];

  /**
   * @param now the newest timestamp
   * @param data varies values and TTLs. Default: they stay as they are drawn
   * @param usesAllKeys whether each transaction has all keys. Default: it has one or two
   */
  constructor(
    private readonly draws: Draws,
    private readonly keys: readonly Data[],
    private now: bigint,
    private readonly data?: RunData,
    private readonly usesAllKeys = false,
  ) {
    for (let i = 0; i < OPEN; i++) this.open.push(this.begin());
  }

  private begin(): RandomTransaction {
    const keys = this.draws.some(this.keys, this.usesAllKeys ? this.keys.length : this.draws.between(1, 2));
    const start = this.nextTimestamp();
    const value = this.data?.value(`by ${start}`) ?? `by ${start}`;
    const mutations = keys.map((key) => this.draws.oneOf([put(key, value), put(key, ''), remove(key), lockOnly(key)]));
    return { start, mutations };
  }

  request(region: RegionModel): AnyRequest {
    if (this.draws.oneIn(6)) this.open.splice(this.draws.below(OPEN), 1, this.begin());
    const { start, mutations } = this.draws.oneOf(this.open);
    const some = this.draws.some(mutations, this.draws.between(1, mutations.length));
    switch (this.draws.weighted({ get: 1, prewrite: 2, commit: 2 })) {
      case 'get':
        return { kind: 'get', request: getAt(this.recentTimestamp(), this.draws.oneOf(this.keys)) };
      case 'prewrite':
        return {
          kind: 'prewrite',
          request: prewriteOf(start, some, { primary: mutations[0]!.key, ttlMs: this.ttlMs() }),
        };
      case 'commit':
        return {
          kind: 'commit',
          request: commitOf(start, this.commitTimestamp(region, start), ...some.map(({ key }) => key)),
        };
    }
  }

  private get step(): bigint {
    return this.data?.step ?? 1n;
  }

  private nextTimestamp(): bigint {
    return (this.now += this.step);
  }

  private recentTimestamp(): bigint {
    return this.now - this.step * BigInt(this.draws.between(0, 5));
  }

  private ttlMs(): number {
    const units = this.draws.between(1, 9);
    return this.data?.ttlMs(units) ?? units * 1000;
  }

  /** All keys of a transaction are committed at the same timestamp. */
  private commitTimestamp(region: RegionModel, start: bigint): bigint {
    const committed = region.writes.find(
      ({ startTimestamp, kind }) => startTimestamp === start && kind !== WriteKind.Rollback,
    );
    return committed?.commitTimestamp ?? this.nextTimestamp();
  }

  /** Picks a key that a transaction has neither committed nor rolled back; `undefined` if there is none. */
  toRollBack(region: RegionModel): { key: Uint8Array; start: bigint } | undefined {
    const { start, mutations } = this.draws.oneOf(this.open);
    const key = this.draws.oneOf(mutations).key;
    return writeOf(region, key, start) === undefined ? { key, start } : undefined;
  }
}
