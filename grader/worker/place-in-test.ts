/** Finds the line of a test at which a run has failed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { GradedTest } from '#grader/catalogue/graded-test';
import { type TestPlace, definitionOf, placeInTests } from '#grader/catalogue/test-place';
import { PROJECT_ROOT } from '#grader/root';
import type { FailureOrigin } from '#harness/scenario/failure-origin';
import type { PrintedFrame } from '#harness/trace/stack-frame';

/** The functions that call a test, a case or a part. */
const RUNNER = /(?:catalogue[\\/](?:define-test|test-case)|worker[\\/]run-real)\.ts$/;

/** The files that turn a false condition into a failure. */
const ASSERTION = /harness[\\/]\w+[\\/](?:check|verdict)\.ts$/;

/** The text up to a call that is the whole body of an arrow function: `(draws) => new Model(draws).run`. */
const FORWARDING = /\) =>\s*(?:new \w+\(.*\)\.)?\w*$/;

/** A frame in a file of tests. */
interface TestFrame {
  readonly place: TestPlace;
  /** The first line of the top-level declaration around the frame. */
  readonly declaration: TestPlace & { readonly text: string };
  /** Whether its function only calls the one that has the steps. */
  readonly onlyForwards: boolean;
}

/**
 * The line of the failing case, or of a test without cases, that has made the check or has called a helper that made
 * it. If the stack does not show such a line, this is the place at which the case is listed or the test is defined.
 */
export function placeInTest(test: GradedTest, { stacks, case: runningCase }: FailureOrigin): TestPlace | undefined {
  const listing = runningCase?.listing.flatMap((frame) => placeInTests(test, frame) ?? [])[0];
  const definition = listing ?? definitionOf(test);
  const frames = stacks.find((stack) => stack.some((frame) => placeInTests(test, frame)));
  if (definition === undefined || frames === undefined || isFailureOfChecker(test, frames)) return definition;

  const read = (some: readonly PrintedFrame[]): TestFrame[] => some.flatMap((frame) => readFrame(test, frame) ?? []);
  const runner = frames.findIndex(isRunner);
  const inside = read(runner < 0 ? [] : frames.slice(0, runner));
  if (inside.length > 1 && inside.at(-1)!.onlyForwards) inside.pop();

  const listed = declarationAround(definition, linesOf(test, definition));
  const isOfCase = ({ declaration }: TestFrame): boolean =>
    isSamePlace(declaration, listed) ||
    (runningCase !== undefined && declaration.text.includes(`function ${runningCase.functionName}(`));
  // A part can run a function of its own, or an object that takes random steps.
  const isOfPart = ({ declaration }: TestFrame): boolean => isSamePlace(declaration, inside.at(-1)!.declaration);
  return (inside.find(isOfCase) ?? inside.find(isOfPart) ?? read(frames).find(isOfCase))?.place ?? definition;
}

/** In a simulation, a check outside the test's own code judges the whole run, and belongs to no line of the test. */
function isFailureOfChecker(test: GradedTest, frames: readonly PrintedFrame[]): boolean {
  if (test.kind === 'real' || test.method !== 'simulation' || test.usesLabApi === true) return false;
  return (
    placeInTests(
      test,
      frames.find(({ file }) => !ASSERTION.test(file))!,
    ) === undefined
  );
}

function isRunner({ file, name }: PrintedFrame): boolean {
  return RUNNER.test(file) || name === 'ScenarioContext.part';
}

function readFrame(test: GradedTest, frame: PrintedFrame): TestFrame | undefined {
  const place = placeInTests(test, frame);
  if (place === undefined) return undefined;
  const lines = linesOf(test, place);
  // The frames of an extra test have the columns of its compiled code.
  const before = `${lines[place.line - 2]}${lines[place.line - 1]?.slice(0, (frame.column ?? 1) - 1)}`;
  return {
    place,
    declaration: declarationAround(place, lines),
    onlyForwards: !place.isExtra && FORWARDING.test(before),
  };
}

function linesOf({ origin }: GradedTest, { file, isExtra }: TestPlace): readonly string[] {
  return (isExtra ? origin!.files.sources[file]! : readFileSync(join(PROJECT_ROOT, file), 'utf8')).split('\n');
}

/** A top-level declaration begins with a word in the first column. This needs no parser, which is slow to load. */
function declarationAround(place: TestPlace, lines: readonly string[]): TestFrame['declaration'] {
  const first = lines.slice(0, place.line).findLastIndex((line) => /^\w/.test(line));
  return { ...place, line: first + 1, text: lines[first] ?? '' };
}

function isSamePlace(left: TestPlace, right: TestPlace): boolean {
  return left.file === right.file && left.line === right.line;
}
