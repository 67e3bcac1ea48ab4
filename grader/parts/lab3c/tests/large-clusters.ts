/**
 * Clusters with more stores and regions than a plausible limit in a loop. Their inputs are too long for a message, so
 * each is described in words.
 */
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import type { Peer } from '#kit/wire/meta';
import { describeMove } from '#grader/parts/scenarios/describe';

import { BALANCED_REGIONS_MAX, BalanceDecisions, inputOf, moveOf, rangeAt, storesOf } from './balance-decisions';
import { ReportedCluster } from './reported-cluster';

const LARGE_CLUSTER = 1_200;

/** Each input has exactly one allowed move, which comes after many forbidden ones. */
export async function oneMoveAmongMany(context: ScenarioContext): Promise<void> {
  const count = context.inputs.size('stores', LARGE_CLUSTER);
  const decisions = await BalanceDecisions.start(context);
  const expect = (input: BalanceInput, expected: RegionMove, why: string): void => {
    checkSame(decisions.decide(input), expected, 'source and target', {
      print: describeMove,
      message: (wanted, found) => `${why}. Expected ${wanted}, found ${found}.`,
    });
  };
  const full = Array.from({ length: count }, () => 100);
  expect(
    inputOf(storesOf([...full, 50, 40, 40, 0]), { id: 7, stores: [count + 1, count + 2, count + 3] }),
    moveOf(7, count + 1, count + 4),
    `The ${count} fullest stores have no region`,
  );
  const replicas = Array.from({ length: 50 }, (_, i) => i + 1);
  expect(
    {
      ...inputOf(storesOf([100, ...replicas.slice(1).map(() => 0), 10]), { id: 7, stores: replicas }),
      maxReplicas: replicas.length,
    },
    moveOf(7, 1, 51),
    'maxReplicas is 50, and the 49 emptiest stores have a peer of the region',
  );
}

/** Store 1 is the fullest store that is up, and store 5 the emptiest. */
const STORES = storesOf([100, 60, 55, 10, 5, 200, 0], [6, 7]);

// Regions, named after the role of their peer on store 1.
const PENDING = { stores: [2, 1, 3], pending: [1] };
const FOLLOWER = { stores: [2, 1, 3] };
const LEADER = { stores: [1, 2, 3] };

/** A solution may list all possible moves, and sort them with a slow comparison. So there are far fewer of them. */
const MOVABLE_MAX = 300;

/** A short cut would move one of these regions. The first lacks a peer, and the second has none on store 1. */
const TEMPTING = [
  { stores: [2, 1], pending: [1] },
  { stores: [6, 2, 3], size: 1 },
] as const;

/** One region has the only right move. It is the last one in the input, unless a step says otherwise. */
export async function bestMoveAmongRegions(context: ScenarioContext): Promise<void> {
  const count = padding(context, 'other regions', BALANCED_REGIONS_MAX) + 1 + TEMPTING.length;
  const decisions = await BalanceDecisions.start(context);
  const infoAt = (i: number, options: SampleOptions): RegionInfo =>
    frozen(sampleInfo({ ...options, id: i + 1, range: rangeAt(i, count) }));
  const expect = (
    others: RegionInfo[],
    why: string,
    best: SampleOptions,
    [from, to]: number[],
    at = others.length - 1,
  ): void => {
    const regions = [...others];
    for (const [i, options] of [best, ...TEMPTING].entries())
      regions[(at + i) % regions.length] = infoAt((at + i) % regions.length, options);
    const move = decisions.decideLarge({ stores: STORES, regions, maxReplicas: 3 });
    checkSame(move, moveOf(at + 1, from!, to!), 'source and target', {
      print: describeMove,
      message: (wanted, found) =>
        `There are ${regions.length} regions, and store 1 is the fullest. ${why}. Expected ${wanted}, found ${found}.`,
    });
  };

  const ranges = Array.from({ length: count }, (_, i) => sampleInfo({ id: i + 1, range: rangeAt(i, count) }).region);
  const tooLarge = ({ stores, pending: behind = [] }: SampleOptions): RegionInfo[] =>
    ranges.map((region) => {
      const peersOn = (ids: readonly number[]): Peer[] => ids.map((id) => region.peers[id - 1]!);
      const peers = peersOn(stores!);
      const roles = { leader: peers[0]!, pendingPeers: peersOn(behind) };
      return frozen({ region: { ...region, peers }, ...roles, term: 1, approximateSize: 60 });
    });
  const [pending, followers, leaders] = [tooLarge(PENDING), tooLarge(FOLLOWER), tooLarge(LEADER)];
  expect(pending, 'All its peers are pending, and only one can move', PENDING, [1, 5]);
  expect(followers, 'All its peers are followers, and only one can move', FOLLOWER, [1, 5]);
  expect(leaders, 'All its peers are leaders, and only one can move', LEADER, [1, 5]);
  expect(pending, 'Only one of its regions can move, which has a peer on store 5', { stores: [1, 5, 2] }, [1, 4], 0);
  const elsewhere = { stores: [3, 2, 6], pending: [2] };
  expect(followers, 'None of its regions can move, but a pending peer on store 2 can', elsewhere, [2, 5]);
  const small = (info: RegionInfo): RegionInfo => ({ ...info, approximateSize: 1 });
  const someSmall = (infos: RegionInfo[]): RegionInfo[] =>
    infos.map((info, i) => (i % 1_000 === 2 ? small(info) : info));
  const allSmall = (infos: RegionInfo[]): RegionInfo[] => infos.slice(0, MOVABLE_MAX).map(small);
  expect(someSmall(followers), 'Some of its peers can move, and only one is pending', PENDING, [1, 5], count >> 1);
  expect(someSmall(leaders), 'Some of its peers can move, and only one is no leader', FOLLOWER, [1, 5]);
  expect(allSmall(followers), 'All its peers can move, and only one is pending', PENDING, [1, 5]);
  expect(allSmall(leaders), 'All its peers can move, and only one is no leader', FOLLOWER, [1, 5]);
}

/** For a long time no move is possible. Then one is, but the scheduler fails to carry it out again and again. */
export async function decidesAgain(context: ScenarioContext): Promise<void> {
  const decisions = await BalanceDecisions.start(context);
  for (const [notUp, expected, count] of [
    [[4], undefined, 1 + padding(context, 'calls without a move', MANY)],
    [[], moveOf(7, 1, 4), 1 + padding(context, 'earlier calls')],
  ] as const) {
    const input = inputOf(storesOf([100, 50, 40, 0], notUp), { id: 7 });
    const what = `Region 7 can move only to store 4, which is ${expected === undefined ? 'not up' : 'up again'}`;
    const expect = (move: RegionMove | undefined, call: number): void =>
      checkSame(move, expected, 'source and target', {
        print: describeMove,
        message: (wanted, found) => `${what}. In call ${call} with this input, expected ${wanted}, found ${found}.`,
      });
    expect(decisions.decideNext(input), 1);
    const repeat = decisions.repeater(input);
    for (let call = 2; call <= count; call++) {
      if (call % MANY === 0) context.simulation.reportProgress();
      const move = repeat();
      expect(move && moveOf(move.regionId, move.fromStore, move.toStore), call);
    }
  }
}

/**
 * The first, the middle and the last of many regions get higher versions, one after the other. Each time, that region
 * alone makes a heartbeat with all keys stale. In the end, one heartbeat replaces many regions.
 */
export async function heartbeatsAmongRegions(context: ScenarioContext): Promise<void> {
  const count = 3 + padding(context, 'other regions');
  const at = (i: number): SampleOptions => ({ id: i + 1, range: rangeAt(i, count), pending: [2], confVer: 2, term: 2 });
  const cluster = await ReportedCluster.start(context, { regionsMax: 0 });
  const follower = { regionCount: count, leaderCount: 0, pendingCount: 0, regionSize: 10 * count };
  const counters = [{ ...follower, leaderCount: count }, { ...follower, pendingCount: count }, follower];
  cluster.preload(
    Array.from({ length: count }, (_, i) => sampleInfo(at(i))),
    counters,
  );
  const expect = (isAccepted: boolean, property: Property, options: SampleOptions, why: string): void => {
    context.simulation.reportProgress();
    const info = sampleInfo(options);
    const what = `The scheduler knows ${count} regions, and a heartbeat of region ${info.region.id} ${why}`;
    const outcome = (accepted: boolean): string => (accepted ? 'accepted' : 'refused');
    checkEqual(outcome(cluster.report(info)), outcome(isAccepted), property, `${what}. Expected that it is`);
    if (isAccepted) cluster.expectKnown(info, 'region heartbeats', what);
  };
  const whole = { id: count + 1, confVer: 6, term: 2, stores: [1, 2, 3, 4, 5, 6, 7, 8, 9] };
  for (const [step, position] of [0, count >> 1, count - 1].entries()) {
    const own = { ...at(position), version: step + 2 };
    expect(true, 'region heartbeats', own, 'has a higher version');
    expect(true, 'region heartbeats', { ...own, size: 11 }, 'has only a new size');
    const caughtUp = { ...own, size: 11, pending: [] };
    expect(true, 'region heartbeats', caughtUp, 'has only fewer pending peers');
    const elected = { ...caughtUp, stores: [3, 1, 2], term: 3 };
    expect(true, 'region heartbeats', elected, 'has only a new leader');
    expect(false, 'deposed leaders', caughtUp, 'has a lower term');
    expect(false, 'stale heartbeats', { ...elected, version: step + 1 }, 'has a lower version');
    expect(false, 'stale heartbeats', { ...elected, confVer: 1 }, 'has a lower confVer');
    expect(true, 'region heartbeats', { ...elected, confVer: 3, stores: [3, 1, 2, 4] }, 'has only one more peer');
    expect(true, 'region heartbeats', { ...elected, confVer: 4, stores: [3, 2, 4] }, 'has only one peer fewer');
    expect(true, 'region heartbeats', { ...elected, confVer: 6, stores: [3, 4, 5] }, 'has only a moved peer');
    const why = `has all keys, and a lower version than region ${position + 1}`;
    expect(false, 'stale heartbeats', { ...whole, version: step + 1 }, why);
  }
  expect(false, 'deposed leaders', { ...whole, id: count, version: 4 }, 'has all keys and a lower term');
  const kept = Math.max(0, count - REPLACED_MAX);
  const next = { ...whole, range: [rangeAt(kept, count)[0], ''], version: 4 } as const;
  expect(true, 'region heartbeats', next, `overlaps the last ${count - kept}, and has the highest version`);
  const replaced = `The scheduler knew ${count} regions, and a heartbeat has replaced the last ${count - kept}`;
  checkEqual(cluster.size, kept + 1, 'region heartbeats', `${replaced}. Expected as the number of known regions`);
  cluster.expectSums(replaced);
}

/** Regions are not merged, so a real heartbeat replaces few. The given code needs quadratic time to replace many. */
const REPLACED_MAX = 4_200;

/** A deposed leader that is cut off from its peers keeps reporting. However long it does, it stays out of date. */
export async function staleAgain(context: ScenarioContext): Promise<void> {
  const count = 1 + padding(context, 'earlier heartbeats');
  const known = { version: 2, confVer: 2, term: 2 };
  const cluster = await ReportedCluster.start(context, { regionsMax: 0 });
  cluster.report(sampleInfo(known));
  for (const [field, property] of [
    ['term', 'deposed leaders'],
    ['version', 'stale heartbeats'],
    ['confVer', 'stale heartbeats'],
  ] as const) {
    const stale = frozen(sampleInfo({ ...known, [field]: 1 }));
    for (let number = 1; number <= count; number++)
      check(
        !cluster.repeat(stale),
        property,
        () =>
          `Heartbeat ${number} in a row has a lower ${field}. Expected that it is refused, found that it is accepted.`,
      );
  }
  const [plain, pending] = [sampleInfo(known), sampleInfo({ ...known, pending: [2] })];
  for (let size = 1; size <= count; size++) {
    const next = frozen({ ...(size % 2 === 0 ? pending : plain), approximateSize: size });
    const when = `After many stale heartbeats, ${quantity(size, 'heartbeat')} had the same epoch and term`;
    check(cluster.repeat(next), 'region heartbeats', () => `${when}. Expected that the last one is accepted.`);
    cluster.expectRegions([next], 'region heartbeats', when);
    // A wrong counter stays wrong, so a few checks are enough.
    if (size % 101 === 0 || size >= count - 1) cluster.expectCounters('store counters', when);
  }
}
