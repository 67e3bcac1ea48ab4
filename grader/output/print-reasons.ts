import { NO_REPLAY } from '#harness/report/report-data';
import { partOf } from '#grader/run/gates';
import type { TestResult } from '#grader/run/results';
import { breakCommand } from '#grader/shell-command';
import { wrap, wrapCell } from '#harness/report/text/wrap';
import { printFrame } from '#harness/trace/stack-frame';

import { isEndless } from './about-failure';
import { commonFunction, reasonsOf } from './failure-reasons';
import { type Explanation, type FailureStyle, printFailure } from './print-failure';

const INDENT = '    ';
/** The maximum number of lines that list the tests which failed for the same reason. */
const NAME_LINES_MAX = 2;
const OTHER_PLACES_MAX = 2;

/**
 * Explains why tests failed, in about `maxLines` lines: one test of the first reason in full, and the beginning of
 * each other reason.
 */
export function printReasons(
  failed: readonly TestResult[],
  explanations: ReadonlyMap<string, Explanation> | undefined,
  maxLines: number,
  style: FailureStyle,
): string[] {
  const [first, ...others] = reasonsOf(failed, style.course);
  if (first === undefined) return [];
  const shown = first[0]!;
  const same = [...printSame(shown, first, style), ...printOtherPlaces(shown, first)].map(style.colors.dim);
  const lines = [...printFailure(shown, explanations?.get(shown.id), style), '', ...same];
  const rest = printOthers(shown, others, maxLines - lines.length, style);
  return [...lines, ...(rest.length === 0 && same.length > 0 ? [''] : rest)];
}

/** Lists the other places in the solution that raised the same error. */
function printOtherPlaces(shown: TestResult, tests: readonly TestResult[]): string[] {
  // Skip endless loops: their stacks point to arbitrary lines of the same loop.
  if (isEndless(shown.failure!)) return [];
  const known = (shown.failure!.stack ?? []).map(printFrame);
  const places = new Set(tests.flatMap(({ failure }) => failure!.stack?.slice(0, 1) ?? []).map(printFrame));
  const others = [...places].filter((place) => !known.includes(place)).slice(0, OTHER_PLACES_MAX);
  return others.map((place) => `  also at ${place}`);
}

function printSame(shown: TestResult, tests: readonly TestResult[], { columns }: FailureStyle): string[] {
  const names = tests.filter((test) => test !== shown).map(({ id }) => nameIn(partOf(shown.id), id));
  if (names.length === 0) return [];
  const text = (count: number): string =>
    'For the same reason: ' +
    `${names.slice(0, count).join(', ')}${count < names.length ? ` and ${names.length - count} more` : ''}`;
  let count = names.length;
  while (count > 1 && wrap(text(count), columns).length > NAME_LINES_MAX) count--;
  return wrap(text(count), columns);
}

/** Prints the beginning of the message of each remaining reason, in two lines if there is room. */
function printOthers(
  first: TestResult,
  reasons: readonly (readonly TestResult[])[],
  maxLines: number,
  { colors, columns }: FailureStyle,
): string[] {
  const [next] = reasons;
  if (next === undefined) return [];
  const count = reasons.flat().length;
  const title = wrap(
    `Correct the reason above first. ${count} more ${count === 1 ? 'test fails' : 'tests fail'}:`,
    columns,
  );
  const part = partOf(next[0]!.id);
  const command = breakCommand(
    `To see one in full: ${next[0]!.failure!.replay.replace(/ --seed \d+/, '') || NO_REPLAY}`,
    columns,
  );
  const room = Math.max(1, maxLines - title.length - command.length - 1);
  const linesEach = reasons.length * 2 <= room ? 2 : 1;
  const shown = reasons.length <= room ? reasons : reasons.slice(0, Math.max(1, room - 1));
  const beginnings = shown.flatMap((tests) => {
    const { id, failure } = tests[0]!;
    const more = tests.length > 1 ? ` and ${tests.length - 1} more` : '';
    const text = `${nameIn(part, id)}${more}${becauseOf(first, tests)}: ${failure!.message.split('\n', 1)[0]!}`;
    return wrapCell(text, columns - INDENT.length, linesEach).map((line, i) => `${i === 0 ? '  ' : INDENT}${line}`);
  });
  const left = reasons.length - shown.length;
  return [
    ...title.map((line) => colors.yellow(line)),
    ...beginnings,
    ...(left === 0 ? [] : [`  and ${left} more`]),
    ...command.map(colors.dim),
    '',
  ];
}

/**
 * Returns a remark that the failures of `tests` may be caused by the first failure. Empty unless they happened in the
 * same function.
 */
function becauseOf(first: TestResult, tests: readonly TestResult[]): string {
  const name = commonFunction(first, tests);
  return name === undefined ? '' : ` (also in ${name}, perhaps because of it)`;
}

/** Returns a test's id, without the prefix if the test belongs to `part`. */
function nameIn(part: string, id: string): string {
  return id.startsWith(`${part}/`) ? id.slice(part.length + 1) : id;
}
