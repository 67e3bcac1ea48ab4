import { existsSync } from 'node:fs';
import { relative } from 'node:path';

import { fromTeach } from '#cli/checkout';
import { printNextPart } from '#cli/next/print-next';
import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { hasReferenceOf, thisEdition } from '#grader/edition';
import { areUntouched, findStub, hasStubs } from '#grader/next/find-stub';
import { failedTests, reasonsOf } from '#grader/output/failure-reasons';
import { type GradedCode, commandForPart } from '#grader/run/explain/replay-command';
import type { GradeResults, TestResult } from '#grader/run/results';
import { shellCommand } from '#grader/shell-command';
import type { PartFolders } from '#grader/worker/task';
import { wrap } from '#harness/report/text/wrap';
import type { Part } from '#kit/parts';
import { visibleText } from '#kit/visible-text';
import { withSlashes } from '#server/system/paths';

export interface WhatNextOptions extends GradedCode {
  readonly folders: PartFolders;
  /** Whether the grade ran all tests of its parts, with their default seeds. */
  readonly isWhole: boolean;
  readonly columns: number;
}

/** Whether tests have failed, but only because they called stubs. Then there is no failure to explain. */
export function hasOnlyStubFailures(results: GradeResults): boolean {
  const failed = failedTests(results);
  return failed.length > 0 && failed.every(({ failure }) => failure!.rule === 'not implemented');
}

/** The end of a grade: the next command, if the student must write more code or has finished a part. */
export function printWhatNext(results: GradeResults, options: WhatNextOptions): string {
  const { course } = options;
  const graded = course.parts.filter(({ name }) =>
    results.parts.some(({ part, assumed }) => part === name && !assumed),
  );
  const failed = failedTests(results);
  const first = reasonsOf(failed, course)[0]?.[0];
  if (graded.length === 0 || results.interrupted) return '';
  if (first === undefined) {
    if (!options.isWhole || results.earned < results.possible) return '';
    if (options.solution.name === 'reference') return `\n${afterReference(graded[0]!, options)}\n`;
    return `\n${printNextPart(graded, { parts: course.parts, code: options, columns: options.columns })}`;
  }
  const part = graded.find(({ name }) => first.id.startsWith(`${name}/`))!;
  const earlier = neededPart(failed, graded, course);
  if (earlier === undefined && !hasOnlyStubFailures(results)) return '';
  const lines = earlier === undefined ? writeStub(part, first, options) : writeEarlierPart(part, earlier, options);
  return `\n${lines.map(visibleText).join('\n')}\n`;
}

/** The first part that is not graded, but whose missing code has made a test fail. */
export function neededPart(
  tests: readonly TestResult[],
  graded: readonly Part[],
  course: Course,
): CoursePart | undefined {
  return course.parts.find(
    ({ folder }) =>
      graded.every((each) => each.folder !== folder) && tests.some(({ failure }) => failure?.cause?.folder === folder),
  );
}

/** The code for a command that names another solution, and assumes no part. */
function withSolution(name: string, { course, solution }: GradedCode): GradedCode {
  return { course, solution: { ...solution, name }, assumed: new Set() };
}

/** The author of a lab has no stubs to work on: only a project that is made from an edition has them. */
function afterReference({ name, source }: CoursePart, code: GradedCode): string {
  if (source === undefined) return `To write it yourself: ${commandForPart('next', name, withSolution('labs', code))}`;
  const { course } = code;
  const [, file] = course.commandOptions;
  const only = file !== undefined && fromTeach('assignsOnlyOwnLabs')(file) ? ['--only-own-labs'] : [];
  const options = [...course.commandOptions, ...only, '--out', '../typekv.tgz'];
  return `To make the file for your students:\n  ${shellCommand(['npx', 'typekv', 'pack', ...options])}`;
}

function writeStub(part: Part, { failure }: TestResult, options: WhatNextOptions): string[] {
  const stub = findStub(failure!.cause, Object.values(options.folders));
  const task =
    stub === undefined
      ? failure!.message
      : `Write ${stub.name} in ${withSlashes(relative(process.cwd(), stub.file))}:${stub.line}.`;
  const { course, folders } = options;
  const passing = commandForPart('grade', part.name, withSolution('reference', options));
  const showsPassing = isUntouched(part, options) && hasReferenceOf(Object.keys(folders), thisEdition(course));
  return [
    ...wrap(stateSentence(part, options), options.columns),
    ...wrap(task, options.columns),
    ...(showsPassing ? [`To see a full score: ${passing}`] : []),
    `Next: ${commandForPart('next', part.name, options)}`,
  ];
}

/** The unfinished parts on which `part` builds, and which the reference can replace. */
export function unfinishedBefore(part: CoursePart, { course, folders }: WhatNextOptions): readonly Part[] {
  const edition = thisEdition(course);
  return (part.needs ?? part.buildsOn()).filter(({ folder }) => {
    const path = folders[folder]!;
    return folder !== part.folder && edition.reference.has(folder) && (!existsSync(path) || hasStubs(path));
  });
}

export function writeEarlierPart(part: CoursePart, earlier: CoursePart, options: WhatNextOptions): string[] {
  // A test stops at its first stub, so it can need further parts. Assume all that are unfinished.
  const unfinished = unfinishedBefore(part, options);
  const assumed = new Set([...options.assumed, ...unfinished.map(({ name }) => name)]);
  const skipping = commandForPart('grade', part.name, { ...options, assumed });
  const state = isUntouched(part, options) ? `${stateSentence(part, options)} ` : '';
  // `next` begins at the first unfinished part, whichever stub a test has met first.
  const { folder } = options.course.parts.find((each) => each === earlier || unfinished.includes(each))!;
  return [
    ...wrap(`${state}The tests also need ${folder}, an earlier part. Write it first.`, options.columns),
    ...(unfinished.includes(earlier) ? [`To skip the earlier parts: ${skipping}`] : []),
    `Next: ${commandForPart('next', folder, options)}`,
  ];
}

function stateSentence(part: Part, options: WhatNextOptions): string {
  return isUntouched(part, options)
    ? `${part.name} is not started.`
    : `${part.name} is not finished: every test that fails calls a stub.`;
}

export function isUntouched({ folder, files }: Part, { course, folders }: WhatNextOptions): boolean {
  return areUntouched(folders[folder]!, course, files);
}
