import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import type { CostAdvice, Gain } from '#grader/run/results';
import type { FigureValues } from '#harness/scenario/run-scenario';

import { type CostUnit, HOLDER_PREFIX, TOLERANCES, type Tolerance, UNITS, figureName } from './units';
import type { Workload } from './workload';

/** Returns advice about the first cost of a workload that is too high, if there is one. */
export function findAdvice(
  workload: Workload,
  figures: FigureValues,
  reference: FigureValues = REFERENCE_FIGURES[workload.test.id] ?? {},
): CostAdvice | undefined {
  return UNITS.map((unit) => compare(workload, unit, figures, reference)).find((advice) => advice !== undefined);
}

/** Returns the cost with which a workload shows the gain of its part, if it has one. */
export function findGain({ gain, test }: Workload, figures: FigureValues): Gain | undefined {
  if (gain === undefined) return undefined;
  const { unit, what, baseline } = gain;
  const name = figureName(unit, 'little');
  const other = baseline === undefined ? REFERENCE_FIGURES[test.id]?.[name] : figures[figureName(unit, 'baseline')];
  return { what, value: figures[name] ?? 0, baseline: baseline?.name ?? "the reference's", baselineValue: other ?? 0 };
}

function compare(
  { function: name, work, unrelated, docs, factors }: Workload,
  unit: CostUnit,
  figures: FigureValues,
  ofReference: FigureValues,
): CostAdvice | undefined {
  const tolerance = { ...TOLERANCES[unit], factor: factors?.[unit] ?? TOLERANCES[unit].factor };
  // The workload sets no limit for this cost.
  if (tolerance.factor === Infinity) return undefined;
  const [little, much] = (['little', 'much'] as const).map((data) => ({
    value: figures[figureName(unit, data)] ?? 0,
    reference: ofReference[figureName(unit, data)] ?? 0,
  })) as [Pair, Pair];
  const about = { function: name, work, unit };
  // This is the only unit in which more is better.
  if (unit === 'requests at once')
    return exceeds({ value: little.reference, reference: little.value }, tolerance)
      ? { ...about, ...little, docs }
      : undefined;
  const growth = { value: much.value - little.value, reference: Math.max(0, much.reference - little.reference) };
  if (unrelated !== undefined && exceeds(growth, tolerance) && exceeds(much, { ...tolerance, factor: GROWN_FACTOR }))
    return { ...about, ...much, growth: { unrelated, from: little.value }, docs };
  const high = [little, much].find((pair) => exceeds(pair, tolerance));
  return high && { ...about, ...high, ...findHolder(figures), docs };
}

function findHolder(figures: FigureValues): Pick<CostAdvice, 'holder'> {
  const name = Object.keys(figures).find((each) => each.startsWith(HOLDER_PREFIX));
  return name === undefined ? {} : { holder: name.slice(HOLDER_PREFIX.length) };
}

/** A cost that grows deserves advice sooner than a constant one, because real data are much larger than ours. */
const GROWN_FACTOR = 1.5;

type Pair = Pick<CostAdvice, 'value' | 'reference'>;

function exceeds({ value, reference }: Pair, { factor, margin }: Tolerance): boolean {
  return value >= factor * reference && value >= reference + margin;
}
