/** The text that `next --watch` shows after a grade. */
import { stripVTControlCharacters } from 'node:util';

import { createColors } from 'picocolors';

import { failedTests } from '#grader/output/failure-reasons';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { FailureStyle } from '#grader/output/print-failure';
import { printReasons } from '#grader/output/print-reasons';
import { printFindings } from '#grader/output/print-results';
import type { TextStyle } from '#grader/output/terminal';
import { wrap } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import { visibleText, visibleTexts } from '#kit/visible-text';

import type { Position, Task } from './course-walk';
import type { DeletedStub } from './deleted-stub';
import { hintLines } from './print-hint';
import { type NextTest, printAssignment } from './print-next';

export const KEYS = {
  h: 'hint',
  l: 'lesson',
  o: 'report',
  d: 'debugger',
  s: 'restore stub',
  r: 'run again',
  q: 'quit',
} as const;

export type Key = keyof typeof KEYS;

export interface Screen extends Partial<Position> {
  /** The failure that the keys are about. */
  readonly next?: NextTest | undefined;
  /** The deleted code that may explain the failure. */
  readonly deleted?: DeletedStub | undefined;
  /** Is shown if no task fails: the end of the course, or why nothing could be graded. */
  readonly text?: string;
  /** The 1-based number of the hint that is shown. */
  readonly hint?: number | undefined;
  /** The answer to the last key. */
  readonly note?: string | undefined;
}

export interface ScreenStyle extends TextStyle, GradedCode {
  /** The height of the terminal; `Infinity` if the output does not scroll out of view. */
  readonly rows: number;
  /** The last line, if keys cannot be read. */
  readonly withoutKeys?: string | undefined;
}

/** Why a key does nothing on this screen; `undefined` if it works. */
export function whyUnavailable(key: Key, { next, deleted }: Screen): string | undefined {
  if (key === 'r' || key === 'q') return undefined;
  if (key === 's') return deleted === undefined ? 'No file or function of this task is missing.' : undefined;
  if (next === undefined) return `There is no ${KEYS[key]} to show, because no failure is shown.`;
  const { report, seed, rule } = next.test.failure!;
  if (key === 'l') return undefined;
  if (key === 'h') return next.hints.length > 0 ? undefined : 'The lesson has no hint about this failure.';
  if (next.stub !== undefined) return `Write ${next.stub.name} first: the test stops when it calls this stub.`;
  if (rule === 'does not load') return 'Correct the error above first: your code has not run.';
  if (key === 'o') return report === null ? 'This failure has no report.' : undefined;
  return seed === null ? 'The debugger cannot show a test on real sockets.' : undefined;
}

/** The progress and the keys come last, so that they stay in view below a long failure. */
export function printScreen(screen: Screen, tasks: readonly Task[], style: ScreenStyle): string {
  const { columns, rows, withoutKeys } = style;
  const colors = createColors(style.color);
  const { completed, next, deleted, hint, note } = screen;
  const offer = `To restore the stub, ${withoutKeys === undefined ? '' : 'run this in a terminal, and '}press s.`;
  const keys = (Object.keys(KEYS) as Key[]).filter((key) => whyUnavailable(key, screen) === undefined);
  const below = [
    ...(hint === undefined ? [] : [...hintLines(visibleTexts(next!.hints), hint, columns), '']),
    ...(deleted === undefined ? [] : [...wrap(visibleText(`${deleted.message} ${offer}`), columns), '']),
    ...(note === undefined ? [] : [visibleText(note), '']),
    ...(completed === undefined ? [] : wrap(`Done: ${completed.title}`, columns).map(colors.green)),
    ...printProgress(screen, tasks, columns),
    ...(withoutKeys === undefined ? printKeys(keys, style) : [withoutKeys]),
  ];
  const above = printBody(screen, rows - 1 - below.length, { ...style, colors });
  const height = stripVTControlCharacters([...above, ...below].join('\n')).split('\n').length;
  const scroll = height < rows ? [] : [colors.dim('Scroll up to see the beginning.')];
  return [...above, ...scroll, ...below, ''].join('\n');
}

function printBody({ failing, next, text = '' }: Screen, room: number, style: FailureStyle): string[] {
  if (failing === undefined) return [visibleText(text).trimEnd(), ''];
  const { graded } = failing;
  const findings = printFindings(graded, style);
  const lines = room - findings.length;
  return [
    ...findings,
    ...(next!.stub === undefined
      ? printReasons(failedTests(visibleTexts(graded.results)), graded.explanations, lines, style)
      : printAssignment({ ...next!, columns: style.columns })),
    ...graded.problems.map(visibleText),
  ];
}

const BAR_WIDTH = 20;

function printProgress({ failing }: Screen, tasks: readonly Task[], columns: number): string[] {
  if (failing === undefined) return [];
  const { task, graded } = failing;
  const at = tasks.indexOf(task);
  const bar = '='.repeat(Math.round((at / tasks.length) * BAR_WIDTH)).padEnd(BAR_WIDTH, '-');
  const passed = task.tests.length - failedTests(graded.results).length;
  return [
    ...wrap(`${task.title} (passed: ${passed} of ${quantity(task.tests.length, 'test')})`, columns),
    `[${bar}] step ${at + 1} of ${tasks.length}`,
  ];
}

export function printKeys(keys: readonly Key[], { color, columns }: TextStyle): string[] {
  const { bold } = createColors(color);
  const lines: string[] = [];
  for (const key of keys) {
    const item = `${bold(key)} ${KEYS[key]}`;
    const longer = `${lines.at(-1)}   ${item}`;
    if (lines.length > 0 && stripVTControlCharacters(longer).length <= columns) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines;
}
