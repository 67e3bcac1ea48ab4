import type { createColors } from 'picocolors';

import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { firstHint, offersHints } from '#grader/next/first-hint';
import { type GradedCode, hintCommand } from '#grader/run/explain/replay-command';
import { partOf } from '#grader/run/gates';
import type { TestResult } from '#grader/run/results';
import { breakCommand } from '#grader/shell-command';
import {
  type Action,
  type FailureFacts,
  type FailureView,
  failureView,
  hasLongFinding,
  readReplay,
} from '#harness/report/failure-view';
import { STEPS_MAX } from '#harness/report/story/story';
import { viewParagraphs } from '#harness/report/text/view-lines';
import { wrap, wrapCell } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';

import { type Explanation, resultFacts } from './failure-facts';
import { pagePaths } from './page-path';

export interface PreviewStyle extends Pick<GradedCode, 'course'> {
  readonly colors: ReturnType<typeof createColors>;
  /** The maximum length of a line. */
  readonly columns: number;
  /** How many of the solution's printed lines are shown, and in how many rows each. Default: `SHORT_PRINTED`. */
  readonly printed?: { readonly count: number; readonly rowsEach: number };
}

/** The commands of a failure name the graded code. */
export type FailureStyle = PreviewStyle & GradedCode;

/** The height of a standard terminal. */
export const SCREEN_LINES = 24;

/** The width of the labels `FAILED`, `Repeat` and so on. */
const LABEL_WIDTH = 8;

/** A shorter story would not lead from the wrong call to its harm. */
const STEPS_MIN = 4;

export const SHORT_PRINTED = { count: 4, rowsEach: 1 };

/** Each of these removes a piece that the report has too. The least useful piece comes first. */
const DISPENSABLE: readonly ((view: FailureView, facts: FailureFacts) => FailureView)[] = [
  (view) => withoutAction(view, 'More'),
  // Without a clause, only the title says what was expected. And only the title names the failing case.
  (view, facts) => (view.clause === undefined || facts.case !== undefined ? view : { ...view, title: '' }),
  (view) => ({ ...view, clause: view.clause && { ...view.clause, given: undefined } }),
  (view) => (hasAction(view, 'Report') ? withoutAction(view, 'Repeat') : view),
];

function hasAction(view: FailureView, wanted: Action['label']): boolean {
  return view.actions.some(({ label }) => label === wanted);
}

function withoutAction(view: FailureView, unwanted: Action['label']): FailureView {
  return { ...view, actions: view.actions.filter(({ label }) => label !== unwanted) };
}

/**
 * Prints a failure. If it needs more than `room` lines, it loses the context of its story, then its empty lines. A long
 * finding, and the functions that a check is about, take the room of further steps. It then loses the `DISPENSABLE`
 * pieces.
 */
export function printFailure(
  test: TestResult,
  explanation: Explanation | undefined,
  room: number,
  style: FailureStyle,
): string[] {
  const facts = failureFacts(test, explanation, style);
  const printSpaced = (view: FailureView): string[] => printView(test, view, style);
  const spaced = fitted(facts, room, printSpaced);
  if (spaced.length <= room) return spaced;

  const printDense = (view: FailureView): string[] => printSpaced(view).filter((line) => line !== '');
  const whole = failureView(facts);
  const dropsSteps = whole.clause === undefined && hasLongFinding(whole);
  const fit = dropsSteps ? fittedStrictly : fitted;
  const dense = fit(facts, room, printDense);
  if (dense.length <= room) return dense;

  for (let count = 1; count <= DISPENSABLE.length; count++) {
    const trim = (view: FailureView): FailureView =>
      DISPENSABLE.slice(0, count).reduce((left, remove) => remove(left, facts), view);
    const trimmed = fit(facts, room, (view) => printDense(trim(view)));
    if (trimmed.length <= room) return trimmed;
  }

  // If the reader must scroll anyway, leaving out a step gains nothing. One command that repeats the run is enough.
  return printDense(hasAction(whole, 'Debug') ? withoutAction(whole, 'Repeat') : whole);
}

/** Prints one view of a failure, with empty lines between its paragraphs. */
function printView(test: TestResult, view: FailureView, style: FailureStyle): string[] {
  const rest = test.failure!.report === null ? 'in the results of --json' : 'in the report';
  const lines = printHeading(test, view, style);
  for (const [i, paragraph] of viewParagraphs(view, { ...style, rest }).entries()) {
    // The notices belong to the heading.
    const isNotices = i === 0 && view.notices.length > 0;
    if (!isNotices) lines.push('');
    lines.push(...paragraph);
  }
  const printed = printPrinted(test, style);
  if (printed.length > 0) lines.push('', ...printed);
  lines.push('');
  for (const action of view.actions) lines.push(...printAction(action, style));
  return lines;
}

/** The facts with the hints and the commands. */
export function failureFacts(test: TestResult, explanation: Explanation | undefined, code: GradedCode): FailureFacts {
  const { id, failure } = test;
  const { course } = code;
  // A breakpoint must stop in the run that the story tells, which may be a shrunk one.
  const ofReport = course.help !== 'full' && failure!.report !== null ? explanation?.replay : undefined;
  return {
    ...resultFacts(test, course.help, explanation),
    hint: explanation === undefined ? firstHint(test, course) : explanation.hint,
    hintCommands: offersHints(test, course)
      ? { first: hintCommand(id, code, { more: false }), next: hintCommand(id, code) }
      : undefined,
    docs: pagePaths(failure!.docs, course),
    nameOfPage: (docs) => pagePaths(docs, course),
    repeat: readReplay(ofReport ?? failure!.replay),
    // The pages and the reports of TypeKV's own tests name the debugger, which is enough with full help.
    debug:
      course.help !== 'full' || extraTestsOf(course).some((extra) => extra.id === id) ? explanation?.debug : undefined,
    reportPath: failure!.report ?? undefined,
  };
}

/** Prints the paragraphs of a failure that fit into `room` lines. It has no commands, because it has no report yet. */
export function printPreview(test: TestResult, explanation: Explanation, room: number, style: PreviewStyle): string[] {
  const paragraphs = (view: FailureView): string[][] => [
    printHeading(test, view, style),
    ...viewParagraphs(view, { ...style, rest: 'in the report' }),
  ];
  const shown = fittedStrictly(resultFacts(test, style.course.help, explanation), room, paragraphs);
  while (shown.flat().length > room) shown.pop();
  return shown.flat();
}

/** Prints the view with the most steps that fits, or else the shortest one. */
function fitted<Lines extends string[] | string[][]>(
  facts: FailureFacts,
  room: number,
  print: (view: FailureView) => Lines,
): Lines {
  let best = print(failureView(facts));
  for (let stepsMax = STEPS_MAX - 1; stepsMax >= STEPS_MIN && best.flat().length > room; stepsMax--) {
    const lines = print(failureView(facts, { stepsMax }));
    // The note about missing steps needs a line too, so leaving out a step may save nothing.
    if (lines.flat().length < best.flat().length) best = lines;
  }
  return best;
}

/** Like `fitted`, but if that is not enough, it also drops the steps that the story needs. */
function fittedStrictly<Lines extends string[] | string[][]>(
  facts: FailureFacts,
  room: number,
  print: (view: FailureView) => Lines,
): Lines {
  let lines = fitted(facts, room, print);
  for (let stepsMax = STEPS_MAX - 1; stepsMax > 0 && lines.flat().length > room; stepsMax--)
    lines = print(failureView(facts, { stepsMax, dropsNeededSteps: true }));
  return lines;
}

/** Prints the last lines that the solution has printed. */
export function printPrinted({ failure }: TestResult, style: Omit<PreviewStyle, 'course'>): string[] {
  const { colors, columns, printed: { count, rowsEach } = SHORT_PRINTED } = style;
  const lines = (failure!.printed ?? [])
    .slice(-count)
    .flatMap((line) => wrapCell(line, columns - LABEL_WIDTH, rowsEach));
  return labelled(colors.bold('Printed'.padEnd(LABEL_WIDTH)), lines);
}

/** The first word of a failure. A test without a verdict has not failed. */
export function failureLabel(verdict: TestResult['verdict']): string {
  return verdict === 'unknown' ? 'ERROR ' : 'FAILED';
}

function printHeading({ id, points, verdict, failure }: TestResult, view: FailureView, style: PreviewStyle): string[] {
  const { course, colors, columns } = style;
  const run = failure!.seed === null || view.isStub ? '' : `, seed ${failure!.seed}${view.isShrunk ? ' (shrunk)' : ''}`;
  const earned = verdict === 'unknown' ? 'no verdict' : `0 of ${quantity(points, 'point')}`;
  const score = course.isWithoutPoints(partOf(id)) ? '' : earned;
  const gap = columns - LABEL_WIDTH - `${id}${run}${score}`.length;
  const about =
    gap >= 2
      ? [`${id}${run}${' '.repeat(gap)}${score}`.trimEnd()]
      : wrap(`${id}${run}  ${score}`.trimEnd(), columns - LABEL_WIDTH);
  const [label, paint] = view.isStub ? ['TO DO', colors.yellow] : [failureLabel(verdict), colors.red];
  return [
    ...labelled(paint(colors.bold(label.padEnd(LABEL_WIDTH))), about),
    ...(view.title === '' ? [] : wrap(view.title, columns).map(colors.bold)),
  ];
}

function printAction({ label, purpose, text, isCommand }: Action, { colors, columns }: PreviewStyle): string[] {
  return labelled(colors.bold(label.padEnd(LABEL_WIDTH)), [
    ...(purpose === undefined ? [] : wrap(purpose, columns - LABEL_WIDTH)),
    ...text.split('\n').flatMap((line) => (isCommand ? breakCommand : wrap)(line, columns - LABEL_WIDTH)),
  ]);
}

function labelled(label: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `${i === 0 ? label : ' '.repeat(LABEL_WIDTH)}${line}`);
}
