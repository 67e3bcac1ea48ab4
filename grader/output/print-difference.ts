import type { GradeDifference } from '#grader/run/compare-grades';
import { wrap } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';

/**
 * Formats the difference from the best grade so far. Empty if there is none.
 * @param columns the maximum length of a line
 */
export function printDifference(differences: readonly GradeDifference[], columns: number): string {
  if (differences.length === 0) return '';
  const changed = differences.filter(
    ({ points, nowPassing, nowFailing }) => points !== 0 || nowPassing.length + nowFailing.length > 0,
  );
  if (changed.length === 0) return 'The same tests pass as in your best grade.\n';
  const lines = changed.flatMap((part) => wrap(`  ${printPart(part)}`, columns));
  return ['Compared with your best grade:', ...lines, ''].join('\n');
}

/** The maximum number of tests that one list names. The grade's output has already shown the failures in detail. */
const LISTED_MAX = 3;

/** Formats the difference for one part: `lab1: 5 points lost; now fail: closed-reader, real-grpc`. */
function printPart({ part, points, nowPassing, nowFailing }: GradeDifference): string {
  const list = (label: string, tests: readonly string[]): string => {
    const names = tests.slice(0, LISTED_MAX).map((id) => id.replace(`${part}/`, ''));
    const more = tests.length > LISTED_MAX ? ` and ${tests.length - LISTED_MAX} more` : '';
    return tests.length === 0 ? '' : `; now ${label}: ${names.join(', ')}${more}`;
  };
  return `${part}: ${printPoints(points)}${list('pass', nowPassing)}${list('fail', nowFailing)}`;
}

function printPoints(points: number): string {
  return points === 0 ? 'as many points' : `${quantity(Math.abs(points), 'point')} ${points > 0 ? 'gained' : 'lost'}`;
}
