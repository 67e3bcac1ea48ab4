import { quantity } from '#kit/quantity';
import { relative } from 'node:path';

import type { NextStep } from '#grader/next/next-step';
import type { PageSection } from '#grader/next/page-section';
import { pagePaths } from '#grader/output/page-path';
import { IS_INSTALLED } from '#grader/root';
import { type GradedCode, commandFor } from '#grader/run/explain/replay-command';
import type { TestFailure, TestResult } from '#grader/run/results';
import { hintCommand } from '#harness/report/hint-command';
import { wrap } from '#harness/report/text/wrap';
import type { Part } from '#kit/parts';
import { visibleTexts } from '#kit/visible-text';
import { withSlashes } from '#server/system/paths';

/** Everything that `next` shows about a failing test. */
export interface NextTest extends NextStep {
  readonly test: TestResult;
  /** A command that runs only this test. */
  readonly command: string;
  /** The maximum length of a line. */
  readonly columns: number;
}

const MESSAGE_LINES_MAX = 8;

export function printNext(next: NextTest): string {
  const { test, docs, page, section, stub, command, columns, hints } = visibleTexts(next);
  const { id, name, points, failure } = test;
  const title = [name, `(${id}, ${quantity(points, 'point')})`];
  return [
    ...(stub === undefined
      ? []
      : [`Write ${stub.name} in ${withSlashes(relative(process.cwd(), stub.file))}:${stub.line}.`, '']),
    ...paragraph(stub === undefined ? 'Next test' : 'Test', title.join('  '), columns),
    ...(stub === undefined ? message(failure!.rule, failure!.message, columns) : []),
    ...cause(failure!, columns),
    ...about(page, docs, section, columns),
    `Run it: ${command}`,
    ...(hints.length === 0 ? [] : [`Next hint: ${hintCommand(id, command)}`]),
    '',
  ].join('\n');
}

function message(rule: string, text: string, columns: number): string[] {
  const lines = text.split('\n');
  const more =
    lines.length > MESSAGE_LINES_MAX ? [`  … ${lines.length - MESSAGE_LINES_MAX} more lines: run the test`] : [];
  return [
    `It fails: ${rule}`,
    ...lines.slice(0, MESSAGE_LINES_MAX).flatMap((line) => wrap(`  ${line}`, columns)),
    ...more,
    '',
  ];
}

function cause({ clause }: TestFailure, columns: number): string[] {
  return clause === undefined ? [] : paragraph('Cause', `${clause.text} (${clause.file}:${clause.line}).`, columns);
}

function about(page: string, docs: string, section: PageSection | undefined, columns: number): string[] {
  if (section === undefined) return [`Read: ${pagePaths(docs)}`, ''];
  const { heading, line, hint, beginning } = section;
  const help = hint === undefined ? beginning : `Hint: ${hint}`;
  return [
    `Read: "${heading}", ${IS_INSTALLED ? pagePaths(docs) : `${page}:${line} (${docs})`}`,
    ...help.split('\n').flatMap((text) => wrap(`  ${text}`, columns)),
    '',
  ];
}

function paragraph(label: string, text: string, columns: number): string[] {
  return [...wrap(`${label}: ${text}`, columns).map((line, i) => (i === 0 ? line : `  ${line}`)), ''];
}

export interface NextPartOptions {
  /** All parts, in their order. */
  readonly course: readonly Part[];
  readonly code: GradedCode;
  readonly columns: number;
}

export function printAllPass(graded: readonly Part[], options: NextPartOptions): string {
  const done = `All tests of ${graded.map(({ name }) => name).join(', ')} pass.`;
  return `${wrap(done, options.columns).join('\n')}\n${printNextPart(graded, options)}`;
}

/** Says what follows the graded parts. */
export function printNextPart(graded: readonly Part[], { course, code, columns }: NextPartOptions): string {
  const next = course[course.indexOf(graded.at(-1)!) + 1];
  const isComplete = course.every((part) => part.optional === true || graded.includes(part));
  const completed = isComplete ? 'You have completed the course.\n' : '';
  if (next === undefined) return completed;
  const startsOptional = next.optional === true && graded.at(-1)!.optional !== true;
  const title = `${startsOptional ? 'An optional part is' : 'The next part is'} ${next.name}, ${next.title}.`;
  return [
    `${completed}${wrap(title, columns).join('\n')}`,
    `Read: ${pagePaths(`docs/${next.page}.md`)}`,
    `Next: ${commandFor(['next', next.name], code)}`,
    '',
  ].join('\n');
}
