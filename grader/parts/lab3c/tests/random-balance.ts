/**
 * Goal: for any input the solution chooses a move that the rules allow, and balancing terminates. Method: check
 * that each decision on random inputs is allowed, and has passed over no better source, region or target.
 * Then let a random cluster execute the decisions.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { tidb } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, paddingUpTo } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { describeInput, describeMove, indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { ID_FACTOR, MAX_REPLICAS, SIZE_FACTOR } from '#grader/parts/scenarios/regions/settings';

import { BALANCED_REGIONS_MAX, BEST, BalanceDecisions } from './balance-decisions';
import { objectionTo } from './move-checks';
import { REPORTS_SNAPSHOTS, variedInfo, variedStore } from './varied-info';

const INPUTS = purpose('random inputs to balance');
const CLUSTERS = purpose('random clusters to balance');
const STORES = [1, 2, 3, 4, 5, 6];
const CALLS = 60;
/** One in this many inputs is also tried among other regions. */
const CROWDED_EVERY = 6;

export const randomBalance = gradedTest('lab3c', 'random-balance', {
  title: 'In random clusters, balanceRegion follows the rules and does not modify its input',
  points: 1,
  seeds: 20,
  recordsName: true,
  settings: [
    ID_FACTOR,
    SIZE_FACTOR,
    { ...MAX_REPLICAS, values: [1, 2, 4, 5] },
    REPORTS_SNAPSHOTS,
    ALL_FIELDS,
    paddingUpTo(BALANCED_REGIONS_MAX),
  ],
  coveragePoints: ['a move', 'no move'],
  references: tidb('section 4.1.3'),
  docsAnchor: 'source-and-target',
  async run(context) {
    const draws = new Draws(context, INPUTS);
    const decisions = await BalanceDecisions.start(context, { earlierCallsMax: MANY });
    for (const step of draws.steps('calls', CALLS)) {
      const input = drawInput(context, draws);
      // If stores have the same size, or peers have the same role, each of the equally good moves is accepted.
      const why = 'The rules allow only the best moves for this input';
      const regionsMax = step % CROWDED_EVERY === 0 ? BALANCED_REGIONS_MAX : 0;
      const move = decisions.expectMove(input, BEST, 'source and target', why, regionsMax);
      context.cover(move === undefined ? 'no move' : 'a move');
    }
  },
});

export const noBackAndForth = gradedTest('lab3c', 'no-back-and-forth', {
  title:
    'Regions are moved until the cluster is balanced, and then the moves stop. A move never undoes the previous move',
  points: 1,
  seeds: 20,
  recordsName: true,
  settings: [SIZE_FACTOR, MAX_REPLICAS],
  references: tidb('section 4.1.3'),
  docsAnchor: 'tolerance',
  async run(context) {
    const draws = new Draws(context, CLUSTERS);
    const decisions = await BalanceDecisions.start(context);
    const maxReplicas = context.setting(MAX_REPLICAS);
    let regions: readonly RegionInfo[] = drawRegions(draws, () => maxReplicas).map((info) => variedInfo(context, info));
    // Each peer may move several times, because each move changes the sizes of the stores.
    const movesMax = 10 * regions.length;
    let last: RegionMove | undefined;
    for (let moves = 0; ; moves++) {
      const input = inputFor(regions, maxReplicas);
      const next = decisions.decideNext(input);
      // The solution may also stop if the only moves left would make two stores equally full. Other tests judge that.
      if (next === undefined) return expectBalanced(context, input);
      expectUseful(input, next, last);
      check(
        moves < movesMax,
        'back and forth',
        () =>
          `Expected that ${regions.length} regions are balanced after at most ${movesMax} moves, found another ` +
          `one: ${describeMove(next)}.`,
      );
      regions = regions.map((info) => (info.region.id === next.regionId ? moved(info, next) : info));
      last = next;
    }
  },
});

/** Draws an input in which the size of a store need not equal the sum of its regions. */
function drawInput(context: ScenarioContext, draws: Draws): BalanceInput {
  const sizeMax = draws.oneOf([3, 20, 200]);
  const stores = STORES.map((id) => ({ id, size: draws.between(0, sizeMax), isUp: !draws.oneIn(5) }));
  const maxReplicas = context.setting(MAX_REPLICAS);
  const replicas = { exact: maxReplicas, fewer: Math.max(1, maxReplicas - 1), more: maxReplicas + 1 };
  const regions = drawRegions(draws, () => replicas[draws.weighted({ exact: 4, fewer: 1, more: 1 })]);
  return {
    stores: stores.map((store) => variedStore(context, store)),
    regions: regions.map((info) => variedInfo(context, context.setting(ALL_FIELDS) ? withOwnNumbers(info) : info)),
    maxReplicas,
  };
}

/** Gives a region an id, a term and an epoch that are unrelated to each other, and to its position in the input. */
function withOwnNumbers(info: RegionInfo): RegionInfo {
  const { id } = info.region;
  const regionEpoch = { version: 1 + ((3 * id) % 7), confVer: 1 + ((2 * id) % 11) };
  return { ...info, term: 1 + (id % 5), region: { ...info.region, id: (5 * id) % 13, regionEpoch } };
}

/** @param replicas returns the number of replicas of the next region */
function drawRegions(draws: Draws, replicas: () => number): readonly RegionInfo[] {
  const sizeMax = draws.oneOf([2, 8, 30]);
  return Array.from({ length: draws.between(1, 12) }, (_, i) => {
    const stores = draws.some(STORES, replicas());
    const pending = stores.slice(1).filter(() => draws.oneIn(6));
    const bound = (position: number): string => (position === 0 ? '' : String.fromCharCode(96 + position));
    return sampleInfo({ id: i + 1, range: [bound(i), bound(i + 1)], size: draws.between(1, sizeMax), stores, pending });
  });
}

/** Builds an input in which all stores are up, and each store's size is the sum of its regions. */
function inputFor(regions: readonly RegionInfo[], maxReplicas: number): BalanceInput {
  const sizeOn = (id: number): number =>
    regions.reduce((sum, info) => sum + (peerOnStore(info.region, id) ? info.approximateSize : 0), 0);
  return { stores: STORES.map((id) => ({ id, isUp: true, size: sizeOn(id) })), regions, maxReplicas };
}

function expectUseful(input: BalanceInput, move: RegionMove, last: RegionMove | undefined): void {
  const info = input.regions.find(({ region }) => region.id === move.regionId);
  const isPossible =
    info !== undefined && peerOnStore(info.region, move.fromStore) && !peerOnStore(info.region, move.toStore);
  const what = (): string => `found ${describeMove(move)}. The input:\n${indented(describeInput(input))}`;
  check(
    Boolean(isPossible),
    'source and target',
    () => `Expected a move from a store with a peer to one without, ${what()}`,
  );
  const isUndone =
    last?.regionId === move.regionId && last.fromStore === move.toStore && last.toStore === move.fromStore;
  check(!isUndone, 'back and forth', () => `Expected that the last move is not undone, ${what()}`);
  const sizeOf = (storeId: number): number => input.stores.find(({ id }) => id === storeId)?.size ?? 0;
  const left = sizeOf(move.fromStore) - sizeOf(move.toStore) - 2 * info!.approximateSize;
  check(
    left >= 0,
    'back and forth',
    () => `Expected that the source is at least as full as the target after the move, ${what()}`,
  );
}

function expectBalanced(context: ScenarioContext, input: BalanceInput): void {
  const objection = objectionTo(input, undefined, context.overlooked);
  check(
    objection === undefined,
    'source and target',
    () => `Found no move, although ${objection!.why}. The input:\n${indented(describeInput(input))}`,
  );
}

/** The region after the move: the new peer has a new id, and the role of the old one. */
function moved(info: RegionInfo, { fromStore, toStore }: RegionMove): RegionInfo {
  const replace = <P extends { readonly id: number; readonly storeId: number }>(peer: P): P =>
    peer.storeId === fromStore ? { ...peer, id: peer.id + 10_000, storeId: toStore } : peer;
  // A move is two changes of peers.
  const regionEpoch = { ...info.region.regionEpoch!, confVer: info.region.regionEpoch!.confVer + 2 };
  const region = { ...info.region, regionEpoch, peers: info.region.peers.map(replace) };
  const term = info.leader.storeId === fromStore ? info.term + 1 : info.term;
  return { ...info, region, term, leader: replace(info.leader), pendingPeers: info.pendingPeers.map(replace) };
}
