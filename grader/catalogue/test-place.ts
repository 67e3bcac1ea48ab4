/** Places in the source of graded tests. */
import { relative, sep } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { framesOf } from '#harness/scenario/failure-origin';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import type { TestPlace } from '#harness/verdict/verdict';
import { withSlashes } from '#server/system/paths';

import type { GradedTest } from './graded-test';

export type { TestPlace };

/** The files of graded tests. The folders below them have the worlds in which they run. */
const TEST_FILE = /^grader\/parts\/[^/]+\/tests\/[^/]+$/;

/** `undefined` unless the frame is in the source of tests. For an own test, that is the source of its author. */
export function placeInTests({ origin }: GradedTest, frame: PrintedFrame): TestPlace | undefined {
  if (origin !== undefined) {
    const [, file, line] = /^(.*):(\d+)$/.exec(origin.placeOf(frame) ?? '') ?? [];
    return file === undefined ? undefined : { file, line: Number(line), isExtra: true };
  }
  if (!frame.file.startsWith(PROJECT_ROOT + sep)) return undefined;
  const file = withSlashes(relative(PROJECT_ROOT, frame.file));
  return TEST_FILE.test(file) ? { file, line: frame.line, isExtra: false } : undefined;
}

/**
 * The line that defines a test. If a function makes several tests, this is its call for this test. `undefined` in a
 * browser, whose stacks name no source files.
 */
export function definitionOf(test: GradedTest): TestPlace | undefined {
  const places = framesOf(test.definedAt).map((frame) => placeInTests(test, frame));
  const first = places.findIndex((place) => place !== undefined);
  // Further frames of tests, after those of the module loader, belong to the files that import this one.
  const end = places.findIndex((place, i) => i > first && place === undefined);
  return first < 0 ? undefined : places[(end < 0 ? places.length : end) - 1];
}
