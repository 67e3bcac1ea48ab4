/** The text that `next --watch` shows. It never has more rows than the terminal. */
import { stripVTControlCharacters } from 'node:util';

import { createColors } from 'picocolors';

import { reasonsOf } from '#grader/output/failure-reasons';
import { describeOmissions, optional } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { type FailureStyle, printFailure } from '#grader/output/print-failure';
import { describeOthers } from '#grader/output/other-failures';
import { printCostsOfPart } from '#grader/output/print-costs';
import { printPlainFailure } from '#grader/output/print-reasons';
import { printFindings } from '#grader/output/print-results';
import type { TextStyle } from '#grader/output/terminal';
import type { PartCosts } from '#grader/run/results';
import { wrap, wrapCell } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import { visibleText, visibleTexts } from '#kit/visible-text';
import { WATCH_ENDED } from '#cli/watch-solution';
import { describeSpin } from '#grader/output/progress';

import { type Block, fitBlocks, growing, pagesOf, rowsOf, withoutTabs } from './fit-lines';
import { hintLines } from './print-hint';
import { type NextTest, printAssignment } from './print-next';
import { RANK, otherFunctions, shortFailure, verdictLines } from './short-failure';
import type { Task } from './tasks';
import type { Failing } from './watch-round';

export const KEYS = {
  m: 'more',
  h: 'hint',
  l: 'lesson',
  o: 'report',
  d: 'debugger',
  s: 'restore stub',
  r: 'run again',
  q: 'quit',
} as const;

export type Key = keyof typeof KEYS;

export interface Screen {
  /** The task to work on, and its failure. */
  readonly failing?: Failing | undefined;
  /** The help for that failure. */
  readonly next?: NextTest | undefined;
  /** The task that the last save has completed. */
  readonly completed?: Task | undefined;
  /** The gains of the part that the student has just finished, and the advice about its costs. */
  readonly costs?: (PartCosts & { readonly part: string }) | undefined;
  /** Says that the last save has corrected a mistake, although its test still fails. */
  readonly correction?: string | undefined;
  /** Is shown if no task fails: the end of the course, or why nothing could be graded. */
  readonly text?: string;
  /** What runs since the last save. The rest of the screen is then old. */
  readonly activity?: string | undefined;
  /** The id of a test that seems to be in an endless loop. */
  readonly spinning?: string | undefined;
  /** Whether the test of the old failure has passed since the last save. */
  readonly passesNow?: boolean;
  /** The failure of the last save, if a file does not compile. The rest of the screen is then old. */
  readonly syntaxError?: Failing | undefined;
  /** Whether a more basic failure may still replace this one. */
  readonly isPreview?: boolean;
  /** The 1-based number of the hint that is shown. */
  readonly hint?: number | undefined;
  /** The 1-based page of the whole text that is shown. Default: as much as fits on one screen. */
  readonly page?: number | undefined;
  /** The answer to the last key. */
  readonly note?: string | undefined;
  /** Whether this is the last screen, which stays when the watch has ended. */
  readonly hasEnded?: boolean;
}

export interface ScreenStyle extends TextStyle, GradedCode {
  /** The size of the terminal. `columns` is less than `width` if the terminal is wider than text should be. */
  readonly rows: number;
  readonly width: number;
  /** Whether the text is appended to a log, where nothing can be replaced. Default: false. */
  readonly isLog?: boolean;
  /** The last line, if keys cannot be read. */
  readonly withoutKeys?: string | undefined;
}

type Style = ScreenStyle & FailureStyle;

export interface PrintedScreen {
  readonly body: readonly string[];
  /** The progress and the keys. */
  readonly footer: readonly string[];
  /** The number of pages that the key `m` shows; 0 if the screen has everything. */
  readonly pages: number;
}

/** Why a key does nothing on this screen; `undefined` if it works. */
export function whyUnavailable(key: Exclude<Key, 'm'>, { next, failing, isPreview }: Screen): string | undefined {
  if (key === 'r' || key === 'q') return undefined;
  if (key === 's') return failing?.deleted === undefined ? 'No file or function of this task is missing.' : undefined;
  if (next === undefined) return `There is no ${KEYS[key]} to show, because no failure is shown.`;
  const { report, seed, rule } = next.test.failure!;
  if (key === 'l') return undefined;
  if (key === 'h') return next.hints.length > 0 ? undefined : 'The lesson has no hint about this failure.';
  if (next.stub !== undefined) return `Write ${next.stub.name} first: the test stops when it calls this stub.`;
  if (rule === 'does not load') return 'Correct the error above first: your code has not run.';
  if (key === 'o' && isPreview === true) return 'The report is written when all tests have run.';
  if (key === 'o') return report === null ? 'This failure has no report.' : undefined;
  return seed === null ? 'The debugger cannot show a test on real sockets.' : undefined;
}

export function printScreen(screen: Screen, tasks: readonly Task[], given: ScreenStyle): PrintedScreen {
  const style = { ...given, colors: createColors(given.color) };
  const { rows, width } = style;
  const { syntaxError, page } = screen;
  const longestFooter = printFooter(screen, tasks, style, {
    isRoomy: true,
    hasMore: true,
    status: describeState(screen),
  });
  const roomForAll = rows - rowsOf(longestFooter, width);
  const all = printBody(screen, roomForAll, style);
  const fits = rowsOf(all, width) <= roomForAll;
  const hasMore = !fits || syntaxError !== undefined;
  const footerOf = (status: string | undefined): string[] =>
    printFooter(screen, tasks, style, { isRoomy: fits, hasMore, status });
  const footer = footerOf(describeState(screen));
  const room = Math.max(1, rows - rowsOf(footer, width));
  const paged = syntaxError === undefined ? screen : { failing: syntaxError };
  const pages = hasMore ? printPages(paged, rows - rowsOf(footerOf('Page'), width), style) : [];
  if (page !== undefined && page <= pages.length) {
    const purpose = page < pages.length ? 'for the next one' : 'to go back';
    const status = `Page ${page} of ${pages.length}. Press m ${purpose}.`;
    return { body: pages[page - 1]!.map(withoutTabs), footer: footerOf(status), pages: pages.length };
  }
  const body = markedIfOld(fits ? all : fitBlocks(shortBody(screen, style), room, width), screen, style);
  return { body: body.map(withoutTabs), footer, pages: pages.length };
}

function isOld({ activity, syntaxError, hasEnded }: Screen): boolean {
  return activity !== undefined || syntaxError !== undefined || hasEnded === true;
}

function markedIfOld(lines: string[], screen: Screen, { colors }: Style): string[] {
  return isOld(screen) ? lines.map((line) => line && colors.dim(stripVTControlCharacters(line))) : lines;
}

/** Everything but the footer, in `room` lines if possible. */
function printBody(screen: Screen, room: number, style: Style): string[] {
  const spaced = (lines: readonly string[]): string[] => (lines.length === 0 ? [] : [...lines, '']);
  const above = spaced(printDone(screen, style));
  const below = [
    ...spaced(printCosts(screen, style)),
    ...spaced(printDeleted(screen, style)),
    ...spaced(printHint(screen, style)),
    ...spaced(printNote(screen)),
  ];
  return [...above, ...printResult(screen, room - above.length - below.length, style), ...below];
}

function printResult(screen: Screen, room: number, style: Style): string[] {
  const inDetail = optional('details', () => printDetails(screen, room, style));
  return [...(inDetail ?? printPlainFailure(screen.failing!.test, style.columns)), ...printOmissions(style)];
}

function printOmissions({ columns }: Style): string[] {
  return describeOmissions().flatMap((line) => wrap(visibleText(line), columns));
}

function printDetails({ failing, next, text }: Screen, room: number, style: Style): string[] {
  if (failing === undefined) return text === undefined ? [] : [...visibleText(text).trimEnd().split('\n'), ''];
  const { course, columns } = style;
  const findings = printFindings(failing, style);
  const problems = failing.problems.flatMap((problem) => wrap(visibleText(problem), columns));
  if (next?.stub !== undefined) return [...findings, ...printAssignment({ ...next, columns }), ...problems];
  const others = reasonsOf(visibleTexts(failing.results), course).flatMap((tests) =>
    tests.filter(({ id }) => id !== failing.test.id),
  );
  const mayChange = failing.results.length < failing.task.tests.length;
  const hasSummary = others.length > 0 && !(style.isLog === true && mayChange);
  const below = [...(hasSummary ? wrap(describeOthers(others, course.help), columns) : []), ...problems];
  const left = room - findings.length - below.length - 1;
  // The names take the place of the empty line, so that they need no room.
  const [names = ''] = otherFunctions(failing, style);
  return [...findings, ...printFailure(visibleTexts(failing.test), failing.explanation, left, style), names, ...below];
}

function printDone({ completed, correction }: Screen, { colors, columns }: Style): string[] {
  if (correction !== undefined) return wrap(correction, columns).map(colors.green);
  if (completed === undefined) return [];
  const later = completed.testedLater === undefined ? [] : wrap(visibleText(completed.testedLater), columns);
  return [...wrap(`Done: ${completed.title}`, columns).map(colors.green), ...later];
}

function printCosts({ costs }: Screen, { course, columns }: Style): string[] {
  return costs === undefined ? [] : printCostsOfPart(costs, course, columns);
}

function printDeleted({ failing, hasEnded }: Screen, { columns, withoutKeys }: Style): string[] {
  if (hasEnded === true) return [];
  const offer = `To restore the stub, ${withoutKeys === undefined ? '' : 'run this in a terminal, and '}press s.`;
  return failing?.deleted === undefined ? [] : wrap(visibleText(`${failing.deleted.message} ${offer}`), columns);
}

function printNote({ note }: Screen): string[] {
  return note === undefined ? [] : visibleText(note).split('\n');
}

function printHint({ hint, next }: Screen, { columns }: Style): string[] {
  return hint === undefined ? [] : hintLines(visibleTexts(next!.hints), hint, columns);
}

/** A small terminal is often wide, and longer lines save rows. */
const SHORT_COLUMNS_MAX = 120;

function shortBody(screen: Screen, given: Style): readonly Block[] {
  const { failing, next } = screen;
  const style = { ...given, columns: Math.min(given.width, SHORT_COLUMNS_MAX) };
  // `growing` needs two columns for its mark.
  const narrower = { ...style, columns: style.columns - 2 };
  const text = (): Block => {
    const lines = printResult({ ...screen, failing: failing && { ...failing, ...NO_FINDINGS } }, Infinity, narrower);
    return growing(lines.filter(Boolean), (count) => (count === 1 ? RANK.verdict : RANK.details));
  };
  const isShort = failing !== undefined && next!.stub === undefined;
  const short = isShort ? optional('details', () => shortFailure(failing, narrower)) : undefined;
  return [
    growing(printDone(screen, narrower), () => (screen.correction === undefined ? RANK.done : RANK.asked)),
    ...(short === undefined ? [text()] : [...short, growing(printOmissions(narrower), () => RANK.cause)]),
    growing(printCosts(screen, narrower), () => RANK.done),
    [{ lines: printDeleted(screen, style), rank: RANK.sentence }],
    growing(printHint(screen, narrower), () => RANK.asked),
    growing(printNote(screen), () => RANK.asked),
  ];
}

const NO_FINDINGS = { typeErrors: [], slips: [], encodings: [] };

/** The whole text. A hint and a note come first, because the student has just asked for them. */
function printPages(screen: Screen, room: number, style: Style): string[][] {
  const { failing, next } = screen;
  const asked = [...printNote(screen), ...printHint(screen, style)];
  const whole = printResult(screen, Infinity, { ...style, printed: { count: Infinity, rowsEach: Infinity } });
  const lines = [...asked, '', ...whole, ...printCosts(screen, style), ...printDeleted(screen, style)];
  const verdict = failing === undefined || next?.stub !== undefined ? [] : verdictLines(failing, style);
  const beginsWithVerdict = failing !== undefined && asked.length + printFindings(failing, style).length === 0;
  return pagesOf(lines, room - rowsOf(verdict, style.width), style.width).map((page, i) =>
    i === 0 && beginsWithVerdict ? page : [...verdict, ...page],
  );
}

interface FooterOptions {
  /** Whether the terminal has room for a bar. */
  readonly isRoomy: boolean;
  readonly hasMore: boolean;
  /** The line that takes the place of the task's title. */
  readonly status: string | undefined;
}

function printFooter(screen: Screen, tasks: readonly Task[], style: Style, options: FooterOptions): string[] {
  const status = printStatus(screen, tasks, style, options);
  if (screen.hasEnded === true) return [...status, style.colors.bold(WATCH_ENDED)];
  const keys = (Object.keys(KEYS) as Key[]).filter((key) =>
    key === 'm' ? options.hasMore : whyUnavailable(key, screen) === undefined,
  );
  return [...status, ...(style.withoutKeys === undefined ? printKeys(keys, style) : [style.withoutKeys])];
}

const BAR_WIDTH = 20;

/** `undefined` if the screen has the final result of the last save. */
function describeState(screen: Screen): string | undefined {
  const { failing, text, activity, syntaxError, isPreview, passesNow, hasEnded } = screen;
  const old = failing === undefined && text === undefined ? '' : 'Old result. ';
  if (hasEnded === true) return old === '' ? undefined : old.trimEnd();
  if (screen.spinning !== undefined) return (isOld(screen) ? old : '') + describeSpin(screen.spinning);
  if (isPreview === true) return 'The first failure that was found. A simpler one may replace it …';
  if (activity !== undefined && passesNow === true) return `${old}This test passes now. ${activity} …`;
  if (activity !== undefined) return `${old}${activity} …`;
  return syntaxError && `${old}${syntaxError.test.failure!.cause!.name!} does not compile yet.`;
}

/** The progress, or why the screen is old. Both have the same number of lines, so that a save moves no text. */
function printStatus(
  screen: Screen,
  tasks: readonly Task[],
  { colors, width }: Style,
  options: FooterOptions,
): string[] {
  const { failing } = screen;
  const oneLine = (line: string, room = width): string => wrapCell(line, room, 1).join('');
  const status = options.status === undefined ? undefined : oneLine(options.status);
  if (failing === undefined) return status === undefined ? [] : [status];
  const { task, results } = failing;
  const at = tasks.indexOf(task);
  const step = `step ${at + 1} of ${tasks.length}`;
  const passed = results.filter(({ verdict }) => verdict === 'pass').length;
  const waiting = results.length < task.tests.length ? ' so far' : '';
  const count = `(passed${waiting}: ${passed} of ${quantity(task.tests.length, 'test')})`;
  const titled = (rest: string): string => `${oneLine(task.title, width - rest.length - 1)} ${rest}`;
  if (!options.isRoomy) return [status ?? titled(`${count}, ${step}`)];
  const bar = '='.repeat(Math.round((at / tasks.length) * BAR_WIDTH)).padEnd(BAR_WIDTH, '-');
  const progress = `[${bar}] ${step}`;
  return status === undefined ? [titled(count), progress] : [status, colors.dim(progress)];
}

function printKeys(keys: readonly Key[], { colors, width }: Style): string[] {
  const lines: string[] = [];
  for (const key of keys) {
    const item = `${colors.bold(key)} ${KEYS[key]}`;
    const longer = `${lines.at(-1)}   ${item}`;
    if (lines.length > 0 && rowsOf([longer], width) === 1) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines;
}
