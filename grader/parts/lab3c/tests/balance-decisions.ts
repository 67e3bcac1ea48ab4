import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { compareValues } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { MANY, hasPadding, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import type { BalanceInput, BalanceStore, RegionMove } from '#kit/scheduler/balance';
import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import { describeInput, describeMove, indented } from '#grader/parts/scenarios/describe';
import { frozen, share } from '#harness/simulation/own-data';
import { returns } from '#harness/trace/facts';

import { type CrowdedInput, amongRegions, amongStores } from './crowded-input';
import { objectionTo, whyForbidden } from './move-checks';

/** A solution may compare all pairs of stores for each region, so there are fewer stores than regions. */
const OTHER_STORES_MAX = 350;

/**
 * Regions of the default size then have 500 GiB. With more, a solution that copies a list for each region would need
 * longer for one call than the grader allows.
 */
export const BALANCED_REGIONS_MAX = 5_500;

/** Expects any of the best moves, or no move if none is possible. */
export const BEST = 'best';

type Expected = RegionMove | undefined | typeof BEST;

/** Calls the solution's balancer with test inputs, and checks its decisions. */
export class BalanceDecisions {
  /** Modules that keep their variables. They get the inputs with other stores, each with new region ids. */
  private longRunning: NodeCode | undefined;
  private nextRegionId = 1;

  private constructor(
    private readonly context: ScenarioContext,
    private code: NodeCode,
    private readonly notes: SubjectNotes,
    private readonly earlierCallsMax: number,
  ) {}

  static async start(context: ScenarioContext, { earlierCallsMax = 0 } = {}): Promise<BalanceDecisions> {
    const code = await loadCode(context);
    return new BalanceDecisions(context, code, code.subject('scheduler'), earlierCallsMax);
  }

  /** Returns the solution's move for a new cluster, and checks that the solution has not modified the input. */
  decide(input: BalanceInput): RegionMove | undefined {
    this.code = this.code.fresh();
    return this.decideNext(input);
  }

  /** Like `decide`, but only freezes the input. A copy of the keys of thousands of regions would take too long. */
  decideLarge(input: BalanceInput): RegionMove | undefined {
    this.notes.simulation.reportProgress();
    this.code = this.code.fresh();
    return this.call(frozen(input), () => `${input.stores.length} stores and ${input.regions.length} regions`);
  }

  /** Like `decide`, but for a later state of the same cluster, so the modules keep their variables. */
  decideNext(input: BalanceInput): RegionMove | undefined {
    const checkBytes = share({ input });
    const move = this.call(input, () => describeInput(input));
    checkBytes('balanceRegion');
    return move;
  }

  /** Returns a function that repeats the last call. It is much faster, because it checks and records nothing. */
  repeater(input: BalanceInput): () => RegionMove | undefined {
    const { balanceRegion } = this.code.load('#labs/lab3c/balance-region');
    return () => balanceRegion(input) ?? undefined;
  }

  private call(input: BalanceInput, describe: () => string, code = this.code): RegionMove | undefined {
    this.notes.call(
      () => `balanceRegion of ${describe()}`,
      () => ({ method: 'balanceRegion' }),
    );
    const move = code.load('#labs/lab3c/balance-region').balanceRegion(input) ?? undefined;
    this.notes.result(() => returns(describeMove(move)));
    return move && moveOf(move.regionId, move.fromStore, move.toStore);
  }

  /**
   * Expects this move, or one that is equally good: with another store of the same size, or another region whose peer
   * has the same role. `undefined` expects no move. A seed with padding asks again, among other regions and stores.
   * @param regionsMax limits the number of other regions
   * @returns the solution's move
   */
  expectMove(
    input: BalanceInput,
    expected: Expected,
    property: Property,
    why: string,
    regionsMax = MANY,
  ): RegionMove | undefined {
    const move = this.decide(input);
    this.checkMove(input, move, expected, property, why);
    if (!hasPadding(this.context)) return move;

    const expectAmong = ({ what, input: crowded, originals }: CrowdedInput, code: NodeCode): void => {
      const { stores, regions } = crowded;
      for (const shared of [crowded, stores, regions]) Object.freeze(shared);
      const found = this.call(crowded, () => `${stores.length} stores and ${regions.length} regions`, code);
      // The move is judged in the small input. A copy of a region stands for that region.
      const copy = originals[regions.findIndex(({ region }) => region.id === found?.regionId)];
      const judged = found && { ...found, regionId: copy?.region.id ?? -1 };
      const isTooLarge = copy !== undefined && !input.regions.includes(copy);
      const lead = `${why}. A second input also has ${what}`;
      check(
        !isTooLarge,
        'tolerance',
        () => `${lead}. Expected that none of these moves, found ${describeMove(found)}.`,
      );
      this.checkMove(input, judged, expected, property, lead);
    };
    const count = padding(this.context, 'other regions', regionsMax);
    if (count > 0) for (const crowded of amongRegions(input, move, count)) expectAmong(crowded, this.code.fresh());
    this.longRunning ??= this.afterEarlierCalls(input);
    const otherStores = padding(this.context, 'other stores', OTHER_STORES_MAX);
    expectAmong(this.withNewIds(input, otherStores), this.longRunning);
    this.notes.simulation.reportProgress();
    return move;
  }

  private afterEarlierCalls(input: BalanceInput): NodeCode {
    const code = this.code.fresh();
    const { balanceRegion } = code.load('#labs/lab3c/balance-region');
    const earlier = frozen(this.withNewIds(input, 0).input);
    for (let left = padding(this.context, 'earlier calls', this.earlierCallsMax); left > 0; left--)
      balanceRegion(earlier);
    return code;
  }

  private withNewIds(input: BalanceInput, otherStores: number): CrowdedInput {
    const crowded = amongStores(input, otherStores, this.nextRegionId);
    this.nextRegionId += input.regions.length;
    return crowded;
  }

  private checkMove(
    input: BalanceInput,
    move: RegionMove | undefined,
    expected: Expected,
    property: Property,
    why: string,
  ): void {
    const [wanted, found] =
      expected === BEST ? ['the best answer', describeMove(move)] : printBoth(expected, move, describeMove);
    const expect = (holds: boolean, broken: Property, although: string | undefined): void =>
      check(
        holds,
        broken,
        () =>
          `${why}. Expected ${wanted}, found ${found}${although === undefined ? '' : `, although ${although}`}. ` +
          `The input:\n${indented(describeInput(input))}`,
        () => ({ comparison: compareValues(wanted, found, 'move') }),
      );
    const forbidden = move && whyForbidden(input, move);
    expect(forbidden === undefined, forbidden?.property ?? property, forbidden?.why);
    if (equalValues(expected, move)) return;
    const objection = objectionTo(input, move);
    expect(objection === undefined, property, expected === BEST ? objection?.why : undefined);
  }
}

/**
 * Creates stores 1, 2, … with these sizes.
 * @param notUp the ids of the stores that are not up
 */
export function storesOf(sizes: readonly number[], notUp: readonly number[] = []): readonly BalanceStore[] {
  return sizes.map((size, i) => ({ id: i + 1, size, isUp: !notUp.includes(i + 1) }));
}

/** Regions without a range get consecutive ranges. */
export function inputOf(stores: readonly BalanceStore[], ...regions: readonly SampleOptions[]): BalanceInput {
  const infos = regions.map((options, i) => sampleInfo({ range: rangeAt(i, regions.length), ...options }));
  return { stores, regions: infos, maxReplicas: 3 };
}

/** One of `count` ranges that together cover all keys. */
export function rangeAt(position: number, count: number): readonly [string, string] {
  const bound = (i: number): string => (i === 0 || i === count ? '' : String(i).padStart(5, '0'));
  return [bound(position), bound(position + 1)];
}

export function moveOf(regionId: number, fromStore: number, toStore: number): RegionMove {
  return { regionId, fromStore, toStore };
}
