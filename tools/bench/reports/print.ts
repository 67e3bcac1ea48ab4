/** The lines that all benchmarks print. */
import { wrap } from '#harness/report/text/wrap';
import { type ComparedFigure, comparisonRows, ROUNDS } from '#tools/bench/comparison';

export function print(what: string, figure: string): void {
  // The figure is right-aligned, on a second line if both do not fit into one.
  const lines = wrap(what, 80);
  if (`${lines.at(-1)}  ${figure}`.length > 80) lines.push('');
  process.stdout.write(`${lines.join('\n')}${figure.padStart(80 - lines.at(-1)!.length)}\n`);
}

export function explain(benchmark: string, sentences: string): void {
  process.stdout.write(`${benchmark}: ${sentences}\n`);
}

export function printComparison(benchmark: string, figures: readonly ComparedFigure[]): void {
  for (const [what, figure] of comparisonRows(figures)) print(`${benchmark}: ${what}`, figure);
  explain(benchmark, `Each figure is the median of ${ROUNDS} windows in turns, with the slowest and the fastest one.`);
}

export function rounded(value: number): string {
  return Math.round(value).toLocaleString('en');
}

export function megabytes(bytes: number): string {
  return `${rounded(bytes / 1e6)} MB`;
}
