/**
 * Padding is the irrelevant items among which a test runs its hard cases: other keys of a request, other entries of a
 * log, idle ticks. Code that stops after N items, or takes a short cut for a large input, is right in a small case, and
 * in a large case that is plain. Only a hard case of real size shows such a bug.
 *
 * A test lists `PADDING` in its settings, and its cases ask `padding` for the number of items. Shrinking finds the
 * smallest number that fails.
 */
import type { ScenarioContext } from './context';
import type { Setting } from './settings';

/** No test has more items, because of its time and memory. It is above 2^14, which is a likely limit in a solution. */
export const PADDING_MAX = 16_500;

/**
 * The size for an input that is too expensive at its real size, and the number of repetitions of a long failure. It is
 * above 1,000 and 2^10, which are likely limits in a solution.
 */
export const MANY = 1_100;

/** For an input that no setting of a cluster limits. The test needs at least two seeds. */
export const PADDING: Setting<number> = {
  name: 'padding',
  meaning: 'The number of irrelevant items around those that a case is about.',
  default: 0,
  values: [PADDING_MAX],
  isLogarithmic: true,
};

/** A tenth more than `realSize`, the largest size that a cluster with default settings produces. */
export function above(realSize: number): number {
  return Math.min(PADDING_MAX, realSize + Math.ceil(realSize / 10));
}

/** `PADDING` for a test that needs at most `largest` items: `paddingUpTo(above(config.maxInflightAppends))`. */
export function paddingUpTo(largest: number): Setting<number> {
  return { ...PADDING, values: [largest] };
}

/**
 * The number of irrelevant items in this run. It is 0 in the seeds that have the default settings.
 *
 * @param name a plural noun. A failure shows it: "passes with 16 other keys, and fails with 17"
 * @param largest a lower limit for this input than that of the test
 */
export function padding(context: ScenarioContext, name: string, largest = PADDING_MAX): number {
  const amount = Math.min(largest, context.setting(PADDING));
  return amount === 0 ? 0 : context.inputs.size(name, amount);
}

export function hasPadding(context: ScenarioContext): boolean {
  return context.setting(PADDING) > 0;
}

/** Whether this seed has the largest amount of `setting`. An expensive case runs only then, also in a shrunk run. */
export function hasLargest(context: ScenarioContext, setting: Setting<number>): boolean {
  return context.setting(setting) === setting.values[0];
}

/** Where the padding is, seen from the items that matter. `around` spreads it evenly over the other three places. */
export type Place = 'before' | 'between' | 'behind' | 'around';

/** Puts `fillers` among `items`. Both lists keep their order. `between` needs at least two items. */
export function among<Item>(items: readonly Item[], fillers: readonly Item[], place: Place): Item[] {
  if (place === 'before') return [...fillers, ...items];
  if (place === 'behind' || (place === 'between' && items.length < 2)) return [...items, ...fillers];
  const gaps = place === 'around' ? items.length + 1 : items.length - 1;
  const startOf = (gap: number): number => Math.floor((fillers.length * gap) / gaps);
  const fill = (gap: number): Item[] => fillers.slice(startOf(gap), startOf(gap + 1));
  if (place === 'between') return items.flatMap((item, i) => [item, ...fill(i)]);
  return [...fill(0), ...items.flatMap((item, i) => [item, ...fill(i + 1)])];
}
