/** What the term knows about one person in one assignment. The table, the pages and the problems all follow from it. */
import { type GradeOptions, differentOptions, gradeOptionWords } from '#grader/run/plan/grade-options';
import { fromStored } from '#teach/class/jobs/class-options';
import type { ListedStudent } from '#teach/course/confirmations';
import type { HandPoints } from '#teach/course/course';

import type { OwnedRow } from './match-people';

/**
 * - `open`: the instructor must act. The cell is a **gap**: it has no score, and the student has no total.
 * - `excused`: the assignment counts neither for the student's total nor for their late budget.
 * - `withdrawn`: the student has left the course. Their scores stay in the table, and nothing is asked about them.
 * - `final`: the score counts. Only later work can change it: see `wait`.
 */
export type CellState = 'open' | 'excused' | 'withdrawn' | 'final';

export interface CellRecord {
  readonly state: CellState;
  /** The work that the score comes from. */
  readonly reading?: Reading;
  readonly score?: number;
  /** Why the cell is open or its settings conflict, and what to do. */
  readonly toDo?: string;
  /** Until when later work can count, and what to do then. A score that the cell has is imported, as in `class`. */
  readonly wait?: string;
  /** The doubtful score of the hand-in, by the key of its row. The cell is open unless that score is confirmed. */
  readonly doubt?: { readonly key: string; readonly score: number };
  /** Present if the student is on the list of missing work that the instructor has yet to confirm. */
  readonly listed?: ListedStudent;
  /** Present if there is no hand-in, although the platform has work or a grade. */
  readonly isConflict?: true;
  /** What the late budget pays: at least and at most. The two differ only if something is unsettled. */
  readonly spent: readonly [number, number];
  /** The points by hand for the group, and then those for this member. */
  readonly byHand: readonly HandPoints[];
  /** Sentences for the student. They name nobody else. */
  readonly notes: readonly string[];
}

/** A hand-in, with when it was read and how it was graded. */
export interface Reading extends OwnedRow {
  /** In milliseconds since 1970. Missing if the folder has not recorded it. */
  readonly readAt?: number;
  readonly grading: Grading;
}

/** Two grades are comparable if these values are equal. */
export interface Grading {
  /** The ids and points of the tests. */
  readonly tests: string;
  readonly options: GradeOptions;
  /** The version and the hash of TypeKV, which contains the code of the tests. */
  readonly typekv: string;
}

export function readingOf(handIn: OwnedRow): Reading {
  const { folder, row } = handIn;
  const { results, assignment } = folder;
  const tests = results.tests
    .filter(({ part }) => assignment.parts.some(({ parts }) => parts.includes(part)))
    .filter(({ id }) => !assignment.dropped.some((test) => test.id === id))
    .map(({ id, points }) => `${id} ${points}`);
  const { readAt, typekv = results.version } = folder.history.get(row.key) ?? {};
  return { ...handIn, readAt, grading: { tests: tests.sort().join(), options: fromStored(results.options), typekv } };
}

/** The end of the sentence "It was graded with …". */
export function describeOptions({ options }: Grading): string {
  return gradeOptionWords(options).join(' ') || 'the default options';
}

/** The work whose tests decide the score of a cell. */
export function testedWork({ state, reading, byHand }: CellRecord): Reading | undefined {
  return state !== 'withdrawn' && byHand.every(({ score }) => score === undefined) ? reading : undefined;
}

/** Says that a score may come from a trial. It counts, because an instructor may choose other seeds on purpose. */
export function trialWarning(cell: CellRecord): string | undefined {
  const reading = testedWork(cell);
  if (reading === undefined) return undefined;
  if (differentOptions(reading.grading.options, reading.folder.assignment.gradeOptions ?? {}).length === 0)
    return undefined;
  return `${reading.folder.path} was graded with ${describeOptions(reading.grading)}. Students may see other points.`;
}

export function testsAndSeeds({ grading }: Reading): string {
  return JSON.stringify([gradeOptionWords(grading.options), grading.tests]);
}

export function isGap({ state }: CellRecord): boolean {
  return state === 'open';
}
