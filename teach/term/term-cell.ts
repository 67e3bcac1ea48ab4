/** The score of one student for one assignment, and what it spends of the late budget. */
import { nameWithId } from '#teach/class/describe';
import type { RowSettings } from '#teach/course/counting-work';
import type { Assignment, HandPoints } from '#teach/course/course';
import { droppedNotes, handNote, withHandPoints } from '#teach/course/work-score';

import type { OwnedRow, TermPerson } from './match-people';
import { rowScore } from './row-score';

export interface TermCell {
  readonly score?: number;
  /** Why there is no score, and what to do. */
  readonly gap?: string;
  /** What the late budget pays: at least and at most. The two differ only if something is unsettled. */
  readonly spent: readonly [number, number];
  readonly byHand?: HandPoints;
  /** See `secondLook`. */
  readonly toCheck?: string;
  /** Sentences for the student. They name nobody else. */
  readonly notes: readonly string[];
  readonly handIn?: OwnedRow;
}

/** An assignment with its hand-ins and settings, by person. */
export interface Sheet {
  readonly assignment: Assignment;
  readonly handIns: ReadonlyMap<TermPerson, readonly OwnedRow[]>;
  readonly settings: ReadonlyMap<TermPerson, RowSettings>;
  readonly isGraded: boolean;
  /** Whether there is work whose author is not known. A student without a hand-in may be this author. */
  readonly hasStrays: boolean;
}

/** @param left what is left of the student's budget: at least and at most */
export function cellOf(sheet: Sheet, person: TermPerson, left: readonly [number, number]): TermCell {
  const settings = sheet.settings.get(person) ?? {};
  const cell = gradedCell(sheet, sheet.handIns.get(person)!, settings, left);
  const { byHand } = settings;
  if (byHand === undefined) return cell;
  const score = withHandPoints(cell.score, byHand);
  return {
    ...cell,
    score,
    spent: byHand.score === 0 ? NOTHING : cell.spent,
    gap: score === undefined ? cell.gap : undefined,
    byHand,
    toCheck: byHand.score === undefined ? cell.toCheck : undefined,
    notes: [...cell.notes, handNote(byHand)],
  };
}

const NOTHING = [0, 0] as const;
const EARLIER_GAP = 'The score depends on the late budget. Settle the earlier assignments of this student first.';
const NO_FOLDER = 'No folder has results for it. Name its folder, or end the table earlier with --until.';
const ENTER_ZERO = "To give 0, enter 'score: 0' and a reason for the student.";

function gradedCell(
  { assignment, isGraded, hasStrays }: Sheet,
  handIns: readonly OwnedRow[],
  settings: RowSettings,
  left: readonly [number, number],
): TermCell {
  const { budget, lastDay, freeDays } = assignment.late;
  // A day has 25 hours when the clocks go back.
  const usable = budget?.unit === 'hour' ? (lastDay - freeDays) * 24 + 1 : lastDay - freeDays;
  const unknown = [0, budget === undefined ? 0 : Math.min(usable, budget.max ?? Infinity)] as const;
  // Unsettled work that gets a score by hand spends nothing. Graded work spends, unless that score is 0.
  const unsettled = settings.byHand?.score === undefined ? unknown : NOTHING;
  const gap = (reason: string, spent: TermCell['spent'] = unsettled): TermCell => ({ gap: reason, spent, notes: [] });
  const [handIn, other] = handIns;
  if (assignment.parts.length === 0) return gap('The course file has no score for the student.');
  if (!isGraded) return gap(NO_FOLDER, unknown);
  if (handIn === undefined) return gap(`No hand-in was found. ${ENTER_ZERO}`, hasStrays ? unsettled : NOTHING);
  if (other !== undefined) {
    const places = handIns.map(({ folder, row }) => `${nameWithId(row)} in ${folder.path}`);
    return gap(`There are several hand-ins: ${places.join(' and ')}.`);
  }
  const [poor, rich] = left.map((budgetLeft) => rowScore(handIn, { ...settings, budgetLeft }));
  if ('gap' in rich!) return gap(rich.gap, rich.isOutdated ? unknown : unsettled);
  if ('gap' in poor! || poor!.work.score !== rich!.work.score) return gap(EARLIER_GAP, [0, rich!.work.spent]);
  const spent = [Math.min(poor!.work.spent, rich!.work.spent), Math.max(poor!.work.spent, rich!.work.spent)] as const;
  return {
    score: rich!.work.score,
    spent,
    notes: [...rich!.notes, ...droppedNotes(assignment)],
    handIn,
    toCheck: rich!.toCheck,
  };
}
