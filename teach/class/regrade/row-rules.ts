/**
 * What the course file says about one row, as a folder of results stores it. Later versions compare these values, so
 * they have the names of the course file's keys, and not those of our types. A released name or form never changes, and
 * a new key is left out while it has its default.
 */
import { isDeepStrictEqual } from 'node:util';

import { Course } from '#grader/catalogue/course';
import type { RowSettings } from '#teach/course/counting-work';
import type { Assignment, HandPoints, LatePolicy } from '#teach/course/course';

/** Plain JSON. It is empty without a course file. */
export type RowRules = Readonly<Record<string, unknown>>;

/** The rest of a value whose fields are all handled. With it, the compiler notices a new field. */
type NoOthers = Record<string, never>;

/** The instructor's own tests are the same for all rows: see `hasSameOwnTests`. */
export function rowRules(assignment: Assignment | undefined, row: RowSettings = {}): RowRules {
  const rules = assignment === undefined ? {} : { ...assignmentRules(assignment), students: studentRules(row) };
  return JSON.parse(JSON.stringify(rules)) as RowRules;
}

/** The keys whose values differ. */
export function differentRules(one: RowRules, other: RowRules): string[] {
  return Object.keys({ ...one, ...other }).filter((key) => !isDeepStrictEqual(one[key], other[key]));
}

function assignmentRules(assignment: Assignment): RowRules {
  const { name, zone, helpSettings, parts, dropped, deadline, late, isUndatedOnTime, attempt, commit, ...rest } =
    assignment;
  // Only `term` uses the late budget and `out-of`. The row's own settings say what the entries of students mean for it.
  // A confirmation changes no score, so each run applies it to the kept rows, too.
  const { lateBudget, outOf, students, confirmations, confirmedMissing, withdrawn, labs, tests, place, ...perRun } =
    rest;
  // The folder stores the options of the grade once for all rows, and no row without a hand-in is kept.
  // Each run writes the file for the gradebook again.
  const { gradeOptions, optionPlaces, column, ...others } = perRun;
  others satisfies NoOthers;
  const { guesses, help, algorithmHints, ...otherHelp } = new Course(helpSettings).gradeSettings;
  otherHelp satisfies NoOthers;
  return {
    assignment: name,
    timezone: zone,
    guesses,
    help,
    'algorithm-hints': algorithmHints,
    parts: Object.fromEntries(parts.flatMap(weights)),
    drop: dropped.map(({ id }) => id).sort(),
    deadline,
    late: lateRules(late),
    undated: isUndatedOnTime ? 'on-time' : undefined,
    attempt,
    ...(typeof commit === 'string' ? { commit } : { revision: commit.revision }),
  };
}

/** Parts that share a weight have one entry. */
function weights({ parts, weight }: Assignment['parts'][number]): [string, number | null][] {
  return weight === undefined ? parts.map((part) => [part, null]) : [[parts.join(), weight]];
}

function lateRules(late: LatePolicy): RowRules {
  const { graceMinutes = 0, freeDays, penaltyPercent, penaltyPercentMax = 100, lastDay, budget, ...others } = late;
  others satisfies NoOthers;
  return {
    grace: graceMinutes,
    'free-days': freeDays,
    'last-day': lastDay,
    penalty: penaltyPercent,
    'max-penalty': penaltyPercentMax,
    'max-budget': budget && [budget.max ?? null, budget.unit],
  };
}

function studentRules(row: RowSettings): RowRules {
  // Only `term` knows the budget that is left.
  const { extension, submitted, use, revision, byHand, personal, budgetLeft, ...others } = row;
  others satisfies NoOthers;
  const members = personal?.map((member) => ({
    ...handRules(member.byHand),
    excused: member.excuse && { reason: member.excuse.reason },
    withdrawn: member.isWithdrawn,
  }));
  return { extension, submitted, use, revision, ...handRules(byHand), members };
}

function handRules(points: HandPoints | undefined): RowRules {
  return { score: points?.score, add: points?.add, reason: points?.reason };
}
