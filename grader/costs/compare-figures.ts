import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import type { FigureValues } from '#harness/scenario/run-scenario';

export interface ComparedFigure {
  readonly test: string;
  readonly name: string;
  readonly value: number;
  /** `undefined` if none is recorded, as for a test of an instructor. */
  readonly reference: number | undefined;
}

/** The figures of these results, each beside that of the reference. */
export function compareFigures(
  results: readonly { readonly id: string; readonly figures?: FigureValues }[],
): readonly ComparedFigure[] {
  return results.flatMap(({ id, figures = {} }) => {
    const ofReference = new Map(Object.entries(REFERENCE_FIGURES[id] ?? {}));
    return Object.entries(figures).map(([name, value]) => ({
      test: id,
      name,
      value,
      reference: ofReference.get(name),
    }));
  });
}

/** Formats a figure for people, in the same way on every machine: `1,230` or `0.125`. */
export function printFigure(value: number | undefined): string {
  return value === undefined ? '–' : value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}
