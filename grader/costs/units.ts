/** When a cost deserves advice: if it is at least `factor` times the reference's, and higher by at least `margin`. */
export interface Tolerance {
  readonly factor: number;
  readonly margin: number;
}

/**
 * What the measurements count, with the tolerance of each. If several costs of one workload are too high, the advice
 * names the first. Writes and messages follow from the protocol, so correct solutions differ little in them. There are
 * more ways to read.
 */
export const TOLERANCES = {
  'requests at once': { factor: 3, margin: 1 },
  'waits for other requests': { factor: 2, margin: 1 },
  elections: { factor: 2, margin: 2 },
  syncs: { factor: 2, margin: 1 },
  'snapshots sent': { factor: 2, margin: 1 },
  'entries proposed': { factor: 2, margin: 1 },
  messages: { factor: 1.8, margin: 4 },
  'round trips': { factor: 3, margin: 6 },
  'records read': { factor: 3, margin: 8 },
  'regions read': { factor: 3, margin: 20 },
  'batches written': { factor: 2, margin: 1 },
  'records written': { factor: 1.8, margin: 3 },
  'entries applied': { factor: 1.8, margin: 3 },
  'bytes written': { factor: 1.8, margin: 200 },
  'bytes sent': { factor: 1.8, margin: 1_000 },
  'bytes read': { factor: 3, margin: 900 },
  'readers opened': { factor: 2, margin: 2 },
  'iterators opened': { factor: 4, margin: 8 },
  latches: { factor: 3, margin: 8 },
  transactions: { factor: 10, margin: 20 },
  'entries not committed': { factor: 2, margin: 1 },
  // The graded tests of lab5d limit virtual time.
  milliseconds: { factor: Infinity, margin: 0 },
  // A workload reports only objects that grow without a bound, so any number is too high.
  'objects kept': { factor: 1, margin: 1 },
} as const satisfies Record<string, Tolerance>;

export type CostUnit = keyof typeof TOLERANCES;

export const UNITS = Object.keys(TOLERANCES) as readonly CostUnit[];

/** The costs of one run of a workload. A missing unit is 0. */
export type Counts = Partial<Record<CostUnit, number>>;

export function addCount(counts: Counts, unit: CostUnit, amount = 1): void {
  counts[unit] = (counts[unit] ?? 0) + amount;
}

/** The runs of a workload: with little and with much unrelated data, and without the feature that the part adds. */
const SUFFIXES = { little: '', much: ', with much data', baseline: ', without the feature' };

export type WorkloadRun = keyof typeof SUFFIXES;

/** The name under which a cost is passed to `context.measure`. */
export function figureName(unit: CostUnit, run: WorkloadRun): string {
  return `${unit}${SUFFIXES[run]}`;
}

/** Figures are numbers. So a workload names the variable that keeps objects in the name of a figure, after this. */
export const HOLDER_PREFIX = 'items in ';

/** A cache with a higher limit cannot be told from a collection that has none. */
export const CACHE_ENTRIES_MAX = 10_000;
