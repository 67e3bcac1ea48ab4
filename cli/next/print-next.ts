import { relative } from 'node:path';

import { createColors } from 'picocolors';

import { SlipCheck } from '#grader/diagnosis/javascript-slips/slip-check';
import { hintsOfPart } from '#grader/next/hints-of-part';
import { type NextStep, nextStep } from '#grader/next/next-step';
import { sectionName } from '#grader/next/page-section';
import { type Explanation, resultFacts } from '#grader/output/failure-facts';
import { pagePaths } from '#grader/output/page-path';
import { printPrinted } from '#grader/output/print-failure';
import { printFindings } from '#grader/output/print-results';
import type { TextStyle } from '#grader/output/terminal';
import { optional } from '#grader/run/explain/omissions';
import { type GradedCode, commandForPart, hintCommand, replayCommand } from '#grader/run/explain/replay-command';
import type { TestTexts } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { type FailureView, failureView } from '#harness/report/failure-view';
import { pointerLines, viewParagraphs } from '#harness/report/text/view-lines';
import { wrap } from '#harness/report/text/wrap';
import type { Part } from '#kit/parts';
import { quantity } from '#kit/quantity';
import { visibleText, visibleTexts } from '#kit/visible-text';
import { withSlashes } from '#server/system/paths';

/** Everything that `next` shows about a failing test. */
export interface NextTest extends NextStep {
  readonly test: TestResult;
  readonly view: FailureView;
  /** How the reader opens `docs`. See `pagePaths`. */
  readonly toOpen: string;
  /** A command that runs only this test. */
  readonly command: string;
  /** The command that shows the next hint. */
  readonly moreCommand: string;
  /** The maximum length of a line. */
  readonly columns: number;
}

/** What the view withholds comes first among the hints, and then no hint is shown unasked. */
export function describeTest(
  test: TestResult,
  { course, solution, assumed }: GradedCode,
  columns: number,
  explanation?: Explanation,
): NextTest {
  const part = course.suiteOfTest(test.id)!;
  const folders = Object.values(foldersFor(solution, [part], assumed));
  const step = optional('hints', () => nextStep(test, folders, course, hintsOfPart(part))) ?? withoutHints(test);
  const nameOfPage = (docs: string): string => pagePaths(docs, course);
  const view =
    optional('details', () => failureView({ ...resultFacts(test, course.help, explanation), nameOfPage })) ??
    plainView(test);
  // A hint is indented.
  const withheld = (view.withheld ?? []).map((pointer) => pointerLines(pointer, { columns: columns - 2 }).join('\n'));
  return {
    test,
    view,
    ...step,
    section: view.withheld === undefined ? step.section : step.section && { ...step.section, hint: undefined },
    hints: [...visibleTexts(withheld), ...step.hints.map(nameOfPage)],
    toOpen: nameOfPage(step.docs),
    command: replayCommand({ kind: 'test', testId: test.id }, { course, solution, assumed }),
    moreCommand: hintCommand(test.id, { course, solution, assumed }),
    columns,
  };
}

function withoutHints({ failure }: TestResult): NextStep {
  return { docs: failure!.docs, section: undefined, stub: undefined, hints: [] };
}

function plainView({ name, verdict, failure }: TestResult): FailureView {
  const symptom = { name: `${verdict}: ${failure!.rule}`, steps: [], message: failure!.message, isAbridged: false };
  return { title: name, notices: [], symptom, isStub: false, isShrunk: false, stack: [], actions: [] };
}

/** Searches for the slips of JavaScript that may explain a failure, and formats them as a grade does. */
export async function printSlips(
  test: TestResult,
  { course, solution, assumed }: GradedCode,
  style: TextStyle,
): Promise<string> {
  const part = course.suiteOfTest(test.id)!;
  const check = new SlipCheck(solution.folder, foldersFor(solution, [part], assumed));
  check.testFailed(part.name, { ...test.failure, verdict: test.verdict });
  const findings = { typeErrors: [], ...(await check.findings()) };
  const lines = printFindings(findings, { colors: createColors(style.color), columns: style.columns });
  return lines.map((line) => `${line}\n`).join('');
}

/** Says that all tests of a task pass, and what they do not check. */
export function printDone(title: string, tests: number, columns: number, testedLater?: string): string {
  const done = paragraph('Done', `${title} (${quantity(tests, 'test passes', 'tests pass')})`, columns);
  const later = testedLater === undefined ? [] : wrap(visibleText(testedLater), columns);
  return `${[...done.slice(0, -1), ...later].join('\n')}\n\n`;
}

export function printNext(next: NextTest): string {
  const { command, moreCommand, hints, view } = visibleTexts(next);
  const offer = view.withheld?.[0]?.clause === undefined ? 'Next hint' : 'To see which call went wrong';
  return [
    ...printAssignment(next),
    `Run it: ${command}`,
    ...(hints.length === 0 ? [] : [`${offer}: ${moreCommand}`]),
    '',
  ].join('\n');
}

/** Says what to write or to correct, and what to read. */
export function printAssignment(next: NextTest): string[] {
  const shown = visibleTexts(next);
  const { test, view, stub, columns } = shown;
  const shrunk = view.isShrunk && !view.isStub ? ', in a shrunk run' : '';
  const title = `${view.title}  (${test.id}, ${quantity(test.points, 'point')})${shrunk}`;

  const lines: string[] = [];
  if (stub === undefined) {
    lines.push(...paragraph('Next test', title, columns));
    const failure = viewParagraphs(view, { columns, rest: 'in the report of a grade' });
    for (const each of failure) lines.push(...each, '');
    lines.push(...testLines(view));
  } else {
    const file = withSlashes(relative(process.cwd(), stub.file));
    lines.push(`Write ${stub.name} in ${file}:${stub.line}.`, '');
    lines.push(...paragraph('Test', title, columns));
  }
  const printed = printPrinted(test, { colors: createColors(false), columns });
  if (printed.length > 0) lines.push(...printed, '');
  lines.push(...about(shown));
  return lines;
}

/** The place in the test, in one line; no line for a hidden test. */
export function testLines({ actions }: FailureView): string[] {
  return actions.flatMap(({ label, text }) => (label === 'Test' ? `Test: ${text}` : []));
}

function about(next: NextTest): string[] {
  const { section, columns } = next;
  const help = section?.hint === undefined ? section?.quote : `Hint: ${section.hint}`;
  return [...readLines(next), ...(help ? indented(help, columns) : []), ''];
}

/** Names the section to read, and says how to open it. */
export function readLines({ toOpen, section, columns }: NextTest): string[] {
  if (section === undefined) return [`Read: ${toOpen}`];
  const line = `Read: ${sectionName(section)}, ${toOpen}`;
  return line.length <= columns ? [line] : [...wrap(`Read: ${sectionName(section)}`, columns), `      ${toOpen}`];
}

/** Indents and wraps each line of a text. The lines of an item begin below its first word. */
export function indented(text: string, columns: number): string[] {
  return text.split('\n').flatMap((line) => {
    const marker = /^ *- /.exec(line)?.[0] ?? '';
    const [first = '', ...rest] = wrap(`  ${' '.repeat(marker.length)}${line.slice(marker.length)}`, columns);
    return [`  ${marker}${first.slice(2 + marker.length)}`, ...rest];
  });
}

function paragraph(label: string, text: string, columns: number): string[] {
  return [...wrap(visibleText(`${label}: ${text}`), columns).map((line, i) => (i === 0 ? line : `  ${line}`)), ''];
}

export interface NextPartOptions {
  /** All parts, in their order. */
  readonly parts: readonly Part[];
  readonly code: GradedCode;
  readonly columns: number;
}

export function printMatchingPass(text: TestTexts): string {
  return `All tests that match '${[text].flat().join("' or '")}' pass.\n`;
}

export function printAllPass(graded: readonly Part[], options: NextPartOptions): string {
  const done = `All tests of ${graded.map(({ name }) => name).join(', ')} pass.`;
  return `${wrap(done, options.columns).join('\n')}\n${printNextPart(graded, options)}`;
}

/** Says what follows the graded parts. An own lab follows no part, and no part follows it. */
export function printNextPart(graded: readonly Part[], { parts: all, code, columns }: NextPartOptions): string {
  const course = all.filter(({ isOwnLab }) => isOwnLab !== true);
  const last = course.findLast((part) => graded.includes(part));
  if (last === undefined) return '';
  const next = course[course.indexOf(last) + 1];
  const isComplete = course.every((part) => part.optional === true || graded.includes(part));
  const whole = course.length === all.length ? 'the course' : "TypeKV's part of the course";
  const completed = isComplete ? `You have completed ${whole}.\n` : '';
  if (next === undefined) return completed;
  const startsOptional = next.optional === true && last.optional !== true;
  const title = `${startsOptional ? 'An optional part is' : 'The next part is'} ${next.name}, ${next.title}.`;
  return [
    `${completed}${wrap(title, columns).join('\n')}`,
    `Read: ${pagePaths(`docs/${next.page}.md`, code.course)}`,
    `Next: ${commandForPart('next', next.name, code)}`,
    '',
  ].join('\n');
}
