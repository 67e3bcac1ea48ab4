import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';

import { type CostUnit, type Counts, UNITS, type WorkloadRun, figureName } from './units';

/** The two amounts of unrelated data: keys, versions, locks, entries or regions. */
export const SIZES = { little: 2, much: 200 } as const;

/** A few calls of one function of the solution, whose costs are counted. */
export interface WorkloadDefinition {
  /** The function that the advice names. The costs include all code that it triggers. */
  readonly function: string;
  /** What the calls do, to follow the word "for": `a scan of 3 entries`. */
  readonly work: string;
  /** What `size` counts: `other keys`. Default: nothing, and the workload runs only once. */
  readonly unrelated?: string;
  /** The section that explains the cost: `docs/lab1.md#scans`. */
  readonly docs: string;
  /**
   * Replaces the factors of `TOLERANCES`, for costs in which good designs differ more, or less. A cost whose factor is
   * `Infinity` never gets advice.
   */
  readonly factors?: Partial<Record<CostUnit, number>>;
  /** The cost that shows what a part of an optional lab gains. Default: the workload only gives advice. */
  readonly gain?: GainDefinition;
  /** Replaces the defaults of the run. */
  readonly options?: Pick<SimulatedTest, 'maxEvents' | 'network' | 'sharesNoModules'>;
  /** Prepares new stores with `size` items of unrelated data, and returns the costs of the calls alone. */
  run(context: ScenarioContext, size: number): Promise<Counts>;
}

export interface GainDefinition {
  readonly unit: CostUnit;
  /** Says what is counted, in about 40 characters: `messages for 20 reads`. */
  readonly what: string;
  /** The same work without the feature. Its name stands before its cost: `without PreVote`. Default: the reference. */
  readonly baseline?: { readonly name: string; readonly run: WorkloadDefinition['run'] };
}

export interface Workload extends Omit<WorkloadDefinition, 'run' | 'options'> {
  /** Records the costs as figures. It checks no result, has no points, and is in no list of tests. */
  readonly test: SimulatedTest;
}

/** A slow disk makes a run long in virtual time, which costs nothing. */
const MILLISECONDS_MAX = 3_600_000;

/**
 * Defines the workloads of a part, by their names. The advice is about the first one that costs too much, so list a
 * function before those that call it.
 */
export function defineWorkloads(part: string, definitions: Readonly<Record<string, WorkloadDefinition>>): Workload[] {
  return Object.entries(definitions).map(([name, { run, options, ...about }]) => ({
    ...about,
    test: gradedTest(part, `costs/${name}`, {
      title: `The costs of ${about.function} for ${about.work}`,
      points: 0,
      references: '',
      docsAnchor: about.docs.split('#')[1]!,
      seeds: 1,
      maxMilliseconds: MILLISECONDS_MAX,
      ...options,
      async run(context) {
        record(context, await run(context, SIZES.little), 'little');
        if (about.unrelated !== undefined) record(context, await run(context, SIZES.much), 'much');
        const baseline = about.gain?.baseline;
        if (baseline !== undefined) record(context, await baseline.run(context, SIZES.little), 'baseline');
      },
    }),
  }));
}

function record(context: ScenarioContext, counts: Counts, run: WorkloadRun): void {
  for (const unit of UNITS) if ((counts[unit] ?? 0) > 0) context.measure(figureName(unit, run), counts[unit]!);
}

export function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, i) => make(i));
}

/**
 * Adds a prefix that all keys of a store share, as those of an SQL table do. It is longer than a group of the key
 * encoding, so a search that is exact only in its first bytes reads many other keys.
 */
export function rowKey(name: string): string {
  return `table_0001_row_${name}`;
}

/** Keys such as `k007`, in ascending order. */
export function numberedKeys(prefix: string, count: number): string[] {
  return times(count, (i) => `${prefix}${String(i).padStart(3, '0')}`);
}

/** The value of the measured keys. It is long, so that a needless copy stands out from keys and headers. */
export const VALUE = 'v'.repeat(1_000);
