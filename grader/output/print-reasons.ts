import type { createColors } from 'picocolors';

import { NO_REPLAY } from '#harness/report/report-data';
import { isInEdition } from '#grader/catalogue/extra-tests';
import { isWithoutPoints } from '#grader/catalogue/suite-list';
import { firstFrame } from '#grader/run/explain/reasons';
import type { TestResult } from '#grader/run/results';
import { entryNotation } from '#harness/report/entry-notation';
import { hintCommand } from '#harness/report/hint-command';
import { wrap, wrapCell } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';

import { aboutFailure, isEndless } from './about-failure';
import { commonFunction, reasonsOf } from './failure-reasons';
import { pagePaths } from './page-path';

export interface ReasonStyle {
  readonly colors: ReturnType<typeof createColors>;
  /** The maximum length of a line. */
  readonly columns: number;
}

const INDENT = '    ';
/** The maximum number of lines of a failure message. There is room for more if the user selected a single test. */
const MESSAGE_LINES_MAX = { one: 25, several: 12 };
/** The maximum number of lines that list the tests which failed for the same reason. */
const NAME_LINES_MAX = 3;
const OTHER_PLACES_MAX = 2;

/**
 * Explains why tests failed, in at most `maxLines` lines: the first reason in full, and the beginning of each other
 * one.
 */
export function printReasons(failed: readonly TestResult[], maxLines: number, style: ReasonStyle): string[] {
  const [first, ...others] = reasonsOf(failed);
  if (first === undefined) return [];
  const lines = printReason(first, failed.length === 1 ? MESSAGE_LINES_MAX.one : MESSAGE_LINES_MAX.several, style);
  return [...lines, ...printOthers(first[0]!, others, maxLines - lines.length, style)];
}

/** Prints one reason: the details of one test, and the names of the others. */
function printReason(tests: readonly TestResult[], maxMessageLines: number, style: ReasonStyle): string[] {
  const { colors } = style;
  const shown = tests[0]!;
  const { rule, message, replay, report, seed } = shown.failure!;
  const { read } = aboutFailure(shown);
  const hasHints = read !== undefined && !isWithoutPoints(partOf(shown.id)) && isInEdition(shown.id);
  return [
    ...printTitle(shown, style),
    `${INDENT}${colors.red(`${shown.verdict}: ${rule}`)}`,
    ...printMessage(message, maxMessageLines, style),
    ...entryNotation(message).flatMap((note) => indented(note, style).map((line) => colors.dim(line))),
    ...printOtherPlaces(shown, tests, style),
    // Keep the command on one line, so that it can be copied.
    `${INDENT}${colors.dim(seed === null ? 'replay:' : `seed ${seed}:`)} ${colors.cyan(replay || NO_REPLAY)}`,
    ...(report === null ? [] : [`${INDENT}${colors.dim('report:')} ${report}`]),
    ...(read === undefined ? [] : indented(`read: ${pagePaths(read)}`, style)).map((line) => colors.dim(line)),
    ...(hasHints ? [`${INDENT}${colors.dim('hints:')} ${hintCommand(shown.id, replay)}`] : []),
    ...printSame(shown, tests, style).map((line) => colors.dim(line)),
    '',
  ];
}

function printTitle(test: TestResult, { colors, columns }: ReasonStyle): string[] {
  const { title } = aboutFailure(test);
  const about = isWithoutPoints(partOf(test.id)) ? `(${test.id})` : `(${test.id}, ${quantity(test.points, 'point')})`;
  const mark = colors.red('✗');
  if (`✗ ${title}  ${about}`.length <= columns) return [`${mark} ${colors.bold(title)}  ${colors.dim(about)}`];
  const [first, ...rest] = wrap(title, columns - INDENT.length);
  return [
    `${mark} ${colors.bold(first!)}`,
    ...rest.map((line) => `  ${colors.bold(line)}`),
    `${INDENT}${colors.dim(about)}`,
  ];
}

function printMessage(message: string, maxLines: number, style: ReasonStyle): string[] {
  const lines = message.split('\n').flatMap((line) => indented(line, style));
  if (lines.length <= maxLines) return lines;
  return [
    ...lines.slice(0, maxLines - 1),
    `${INDENT}… ${lines.length - maxLines + 1} more lines in the report, and with --json`,
  ];
}

/** Lists the other places in the solution that raised the same error. */
function printOtherPlaces(shown: TestResult, tests: readonly TestResult[], { colors }: ReasonStyle): string[] {
  // Skip endless loops: their stacks point to arbitrary lines of the same loop.
  if (isEndless(shown.failure!)) return [];
  const places = [...new Set(tests.flatMap(({ failure }) => firstFrame(failure!.message) ?? []))];
  const isGiven = (place: string): boolean => /\(cluster[\\/]/.test(place);
  const others = places
    .filter((place) => !shown.failure!.message.includes(place) && !isGiven(place))
    .slice(0, OTHER_PLACES_MAX);
  return others.length === 0
    ? []
    : [`${INDENT}${colors.dim('also at:')}`, ...others.map((place) => `${INDENT}    at ${place}`)];
}

function printSame(shown: TestResult, tests: readonly TestResult[], style: ReasonStyle): string[] {
  const names = tests.filter((test) => test !== shown).map(({ id }) => nameIn(partOf(shown.id), id));
  if (names.length === 0) return [];
  const text = (count: number): string =>
    'the same reason: ' +
    `${names.slice(0, count).join(', ')}${count < names.length ? ` and ${names.length - count} more` : ''}`;
  let count = names.length;
  while (count > 1 && indented(text(count), style).length > NAME_LINES_MAX) count--;
  return indented(text(count), style);
}

/** Prints the beginning of the message of each remaining reason, in two lines if there is room. */
function printOthers(
  first: TestResult,
  reasons: readonly (readonly TestResult[])[],
  maxLines: number,
  { colors, columns }: ReasonStyle,
): string[] {
  const [next] = reasons;
  if (next === undefined) return [];
  const count = reasons.flat().length;
  const title = wrap(
    `Correct the reason above first. ${count} more ${count === 1 ? 'test fails' : 'tests fail'}:`,
    columns,
  );
  const part = partOf(next[0]!.id);
  const command = `To see one in full: ${next[0]!.failure!.replay.replace(/ --seed \d+/, '') || NO_REPLAY}`;
  const room = Math.max(1, maxLines - title.length - 2);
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
    colors.dim(command),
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

function partOf(id: string): string {
  return id.split('/')[0]!;
}

/** Returns a test's id, without the prefix if the test belongs to `part`. */
function nameIn(part: string, id: string): string {
  return id.startsWith(`${part}/`) ? id.slice(part.length + 1) : id;
}

function indented(line: string, { columns }: ReasonStyle): string[] {
  return wrap(line, columns - INDENT.length).map((piece) => `${INDENT}${piece}`);
}
