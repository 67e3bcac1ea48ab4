/**
 * Versions 0.3.0 to 0.5.0 stored only a hash of their own objects for the rules of a row. To learn whether the course
 * file has changed since, we compute the hash that they would store for the file as it is now. Nothing in this file may
 * follow a later change of our types.
 */
import { createHash } from 'node:crypto';

import type { RowSettings } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';

import { rowRules } from './row-rules';

/** The keys of `RowRules` that versions 0.3.0 and 0.4.0 knew. They refused a course file with any other key. */
const FIRST_KEYS = 'assignment timezone guesses parts drop deadline late undated attempt commit revision students';
const LATER_KEYS = `${FIRST_KEYS} help algorithm-hints`;

/** The fields that were hashed, at any depth, in their order. */
const ASSIGNMENT_FIELDS = `name zone hasGuesses helpSettings guesses help algorithmHints agentsFile parts weight dropped
  id deadline late freeDays penaltyPercent penaltyPercentMax lastDay graceMinutes budget unit max isUndatedOnTime
  attempt commit revision tests hidden`.split(/\s+/);
const ROW_FIELDS = 'extension submitted use revision byHand score add excuse reason personal isWithdrawn'.split(' ');

/**
 * The hashes that these versions can have stored for a row.
 * @param testFiles the instructor's own tests: see `releasedTestFiles`
 */
export function releasedHashes(
  assignment: Assignment | undefined,
  row: RowSettings | undefined,
  testFiles: readonly (object | undefined)[],
): string[] {
  return releasedForms(assignment).flatMap((form) =>
    testFiles.map((files) => {
      const common = sha256(`[${JSON.stringify(form, ASSIGNMENT_FIELDS)},${JSON.stringify(files ?? null)}]`);
      return sha256(JSON.stringify([common, row], ROW_FIELDS));
    }),
  );
}

function releasedForms(assignment: Assignment | undefined): object[] {
  if (assignment === undefined) return [{}];
  const isWithin = (keys: string): boolean =>
    Object.keys(rowRules(assignment)).every((key) => keys.split(' ').includes(key));
  const first = { ...assignment, helpSettings: undefined, hasGuesses: assignment.helpSettings.guesses !== false };
  return [...(isWithin(FIRST_KEYS) ? [first] : []), ...(isWithin(LATER_KEYS) ? [assignment] : [])];
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
