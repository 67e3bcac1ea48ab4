/**
 * Whether a student without a hand-in scores 0. `class` and `term` both decide it here. Nothing in a download proves
 * that it is complete and recent, so the student is listed, and scores 0 only when the instructor confirms the list.
 */
import type { ExpectedWork } from '#teach/class/results';
import { numberIn, scaledGrade } from '#teach/gradebook/grade-column';

import { type RowSettings, withPlatformExtension } from './counting-work';
import type { Assignment } from './course';
import { plusDays, timeText } from './times';
import { withHandPoints } from './work-score';

export interface MissingFacts {
  readonly settings: RowSettings;
  readonly expected?: ExpectedWork;
  /** The highest score of the assignment. */
  readonly possible?: number;
  /** When `class` last read the work. The download cannot be newer. */
  readonly readAt?: number;
  /** The time under which `confirm-missing` names the student. */
  readonly confirmedAt?: number;
  /** Whether some work is ambiguous, or is not matched with a roster. */
  readonly hasUnmatched: boolean;
  /** Whether an entry of `students` cannot take effect. It may be this student's extension. */
  readonly hasUnusedEntries: boolean;
}

export type MissingOutcome =
  /** Later work can still count. */
  | { readonly kind: 'waiting'; readonly toDo: string }
  /** The student may have work that is not found. */
  | { readonly kind: 'unsettled'; readonly toDo: string }
  /** The platform has work or a grade for the student. No confirmation covers this. */
  | { readonly kind: 'conflict'; readonly toDo: string }
  /** The student is on the list to confirm. `missingAt` is the end of their last day, as `timeText` writes it. */
  | { readonly kind: 'listed'; readonly missingAt: string }
  /** The score is 0, and the note tells the student why. */
  | { readonly kind: 'confirmed'; readonly note: string };

/** @param assignment has a deadline */
export function missingOutcome(assignment: Assignment, facts: MissingFacts): MissingOutcome {
  const { settings, expected = {}, readAt = Infinity, confirmedAt = -Infinity } = facts;
  const end = endOfLastDay(assignment, withPlatformExtension(assignment, settings, expected));
  if (Date.now() <= end) return { kind: 'waiting', toDo: fetchAgain(end, assignment) };
  const unsettled = readAt <= end ? fetchAgain(end, assignment) : whyUnsettled(facts);
  if (unsettled !== undefined) return { kind: 'unsettled', toDo: unsettled };
  const conflict = aboutConflict(facts);
  if (conflict !== undefined) return { kind: 'conflict', toDo: conflict };

  // A confirmation says nothing about the time that a later extension has added.
  const missingAt = timeText(end, assignment.zone);
  if (confirmedAt < end) return { kind: 'listed', missingAt };
  const note = `The score is 0, because nothing was handed in by the end of the last day, ${missingAt}.`;
  return { kind: 'confirmed', note };
}

function whyUnsettled({ settings, expected = {}, hasUnmatched, hasUnusedEntries }: MissingFacts): string | undefined {
  if (hasUnmatched) return "Work that is not matched with a roster may be the student's. Settle that first.";
  if (expected.hasRepository === true) return 'The roster names a repository. Give it to class, too.';
  if (expected.unclearDeadline !== undefined && settings.extension === undefined)
    return `Moodle's worksheet shows ${expected.unclearDeadline}. Enter an 'extension', or 'score: 0'.`;
  if ((settings.use ?? settings.submitted ?? settings.revision) !== undefined)
    return "The student's entry in the course file describes a hand-in. Give its files to class, too.";
  if (hasUnusedEntries) return 'An entry of the course file may be meant for the student. Correct it first.';
  return undefined;
}

const SETTLE_CONFLICT = "Give the work to class, or enter the student's 'score' with a reason.";

/** A grade that the import would not change is no conflict. So a 0 that an earlier import has put there is none. */
function aboutConflict({ settings, expected = {}, possible }: MissingFacts): string | undefined {
  const { status, grade, gradeMax } = expected;
  if (status !== undefined) return `The platform has the status "${status}". ${SETTLE_CONFLICT}`;
  if (grade === undefined) return undefined;
  const own = scaledGrade(withHandPoints(0, settings.byHand)!, possible ?? 0, gradeMax);
  const existing = numberIn(grade);
  return existing === 0 || existing === own ? undefined : `The gradebook has "${grade}". ${SETTLE_CONFLICT}`;
}

/** The late budget only pays for days up to `last-day`, so it never moves this time. */
function endOfLastDay({ deadline, late, zone }: Assignment, { extension }: RowSettings): number {
  return plusDays(extension ?? deadline!, late.lastDay, zone);
}

/** What to do about work that was read before `end`, the last instant at which new work counts. */
export function fetchAgain(end: number, { zone }: Assignment): string {
  const time = timeText(end, zone);
  if (Date.now() <= end)
    return `Wait until ${time}, because later work can count. Then fetch the work again, and grade it.`;
  return `The work was read before ${time}, so later work can count. Fetch it again, and grade it.`;
}
