/** Makes the record of one student for one assignment. */
import { quantity } from '#kit/quantity';
import { nameWithId } from '#teach/class/describe';
import { aboutDownload } from '#teach/class/problems';
import type { ExpectedWork } from '#teach/class/results';
import { whyWithheld } from '#teach/course/confirmations';
import type { RowSettings } from '#teach/course/counting-work';
import type { Assignment, HandPoints, PersonalSettings } from '#teach/course/course';
import { type MissingFacts, fetchAgain, missingOutcome } from '#teach/course/missing-work';
import { aboutMailedWork, aboutOtherHandIn, reasonsToCheck } from '#teach/course/reasons-to-check';
import { rounded } from '#teach/course/score';
import { timeText } from '#teach/course/times';
import { type WorkScore, droppedNotes, excuseNote, handNote, withHandPoints } from '#teach/course/work-score';
import { predatesConfirmations } from '#teach/stored/convert-class';

import { type CellRecord, type Reading, describeOptions, readingOf, testsAndSeeds } from './cell-record';
import { ENTER_WITHDRAWN, type OwnedRow, type TermPerson } from './match-people';
import { type CountedWork, type RowScore, rowScore } from './row-score';

/** An assignment with its hand-ins and settings, by person. */
export interface Sheet extends Pick<MissingFacts, 'possible' | 'readAt' | 'hasUnmatched' | 'hasUnusedEntries'> {
  readonly assignment: Assignment;
  readonly entries: ReadonlyMap<TermPerson, SheetEntry>;
  /** The hand-ins in all folders of the assignment. */
  readonly rows: readonly OwnedRow['row'][];
  readonly isGraded: boolean;
  /** The scores that the course file confirms, by the key of a row. */
  readonly confirmed: ReadonlyMap<string, readonly number[]>;
  /** A hand-in that was graded with the tests and seeds of most of the class. */
  readonly usual?: Reading;
  /** Whether there is work whose author is not known. A student without a hand-in may be this author. */
  readonly hasStrays: boolean;
}

export interface SheetEntry extends Pick<MissingFacts, 'confirmedAt'> {
  /** The key by which `confirm-missing` would name the person. */
  readonly key: string;
  readonly handIns: readonly OwnedRow[];
  /** The settings of the hand-in, which all members of a group share. */
  readonly settings: RowSettings;
  /** The settings of this person alone, with the excuse from the gradebook. */
  readonly personal: PersonalSettings;
  readonly expected: ExpectedWork;
  /** For a person without a hand-in: whether the roster of `class` did not have them. */
  readonly isNewcomer: boolean;
  /** Whether that roster may have had them with other ids: it had their name for somebody who seems to have left. */
  readonly hasOtherIds: boolean;
}

type Range = readonly [number, number];

/** What the hand-in gives before the points by hand: work with its score, or the reason of a gap. */
interface Outcome extends Pick<CellRecord, 'listed' | 'isConflict'> {
  readonly reading?: Reading;
  readonly work?: CountedWork;
  readonly gap?: string;
  /** Whether the gap only needs time. */
  readonly isWaiting?: boolean;
  /** Why missing work scores 0. */
  readonly note?: string;
  readonly spent: Range;
}

const NOTHING: Range = [0, 0];
const EXCUSED_WITH_POINTS =
  'The student is excused, so the points by hand in the course file do not count. Remove one of the two.';

/** A student's late budget before an assignment. */
export interface Budget {
  /** What is left: at least and at most. */
  readonly left: Range;
  /** The sum of the student's later scores, if this assignment leaves them this much. */
  readonly laterTotal: (left: number) => number;
}

/** The sum of a student's scores from this assignment on. A doubtful score counts; a gap gives and spends nothing. */
export function totalFrom(sheet: Sheet, person: TermPerson, left: number, laterTotal: Budget['laterTotal']): number {
  const entry = sheet.entries.get(person)!;
  const { work } = entry.personal.excuse ? {} : outcomeOf(sheet, entry, { left: [left, left], laterTotal });
  return work === undefined ? laterTotal(left) : totalWith(work, entry, left, laterTotal);
}

function totalWith(work: WorkScore, entry: SheetEntry, left: number, laterTotal: Budget['laterTotal']): number {
  const { byHand, given } = handPointsOf(entry);
  return rounded(byHand.reduce(withHandPoints, work.score)! + laterTotal(given === 0 ? left : left - work.spent));
}

/** The points by hand for the group and for this member, and the score that they give instead of that of the work. */
function handPointsOf({ settings, personal }: SheetEntry): { byHand: readonly HandPoints[]; given?: number } {
  const byHand = [settings.byHand, personal.byHand].filter((points) => points !== undefined);
  return { byHand, given: byHand.findLast((points) => points.score !== undefined)?.score };
}

export function recordOf(sheet: Sheet, person: TermPerson, budget: Budget): CellRecord {
  const entry = sheet.entries.get(person)!;
  const { excuse, byHand, isWithdrawn } = entry.personal;
  const record = scoredRecord(sheet, entry, budget);
  if (isWithdrawn === true && excuse === undefined)
    return { ...record, state: 'withdrawn', toDo: undefined, wait: undefined, listed: undefined };
  if (excuse === undefined) return record;
  const own = entry.handIns.every(({ owners }) => owners.length === 1) ? record.byHand[0] : byHand;
  const toDo = own !== undefined && isWithdrawn !== true ? EXCUSED_WITH_POINTS : undefined;
  return { state: 'excused', toDo, spent: NOTHING, byHand: [], notes: [excuseNote(excuse)] };
}

function scoredRecord(sheet: Sheet, entry: SheetEntry, budget: Budget): CellRecord {
  const { assignment } = sheet;
  const { byHand, given } = handPointsOf(entry);
  const { reading, work, gap, isWaiting, note, spent, ...ofMissing } = outcomeOf(sheet, entry, budget);
  const score = byHand.reduce(withHandPoints, note === undefined ? work?.score : 0);
  const ofWork = work === undefined ? [note ?? []].flat() : [...work.notes, ...droppedNotes(assignment)];
  const notes = [...ofWork, ...byHand.map(handNote)];
  const record = { reading, score, spent, byHand, notes };
  if (given !== undefined) return { ...record, state: 'final', spent: given === 0 ? NOTHING : spent };
  if (note !== undefined) return { ...record, state: 'final' };
  if (work === undefined)
    return { ...record, ...ofMissing, state: 'open', toDo: gap, wait: isWaiting ? gap : undefined };

  const { folder, row } = reading!;
  const reasons = [
    reasonsToCheck(row, { ...work, assignment, findArrival: folder.repositories.arrivalsIn(row) }),
    aboutOtherHandIn(row, folder.results.submissions) ?? aboutMailedWork(row, sheet.rows),
    aboutGrading(reading!, sheet.usual),
  ];
  const isExempt = entry.personal.isWithdrawn === true || predatesConfirmations(folder.history.get(row.key)?.version);
  const isDoubtful = reasons.some((reason) => reason !== undefined);
  if (isExempt || (!isDoubtful && work.openUntil === undefined)) return { ...record, state: 'final' };

  // As in `class`, a confirmation names the score of the row, without the points by hand for one member.
  const doubt = { key: row.key, score: withHandPoints(work.score, entry.settings.byHand)! };
  const byOption = folder.results.possibleScore === undefined ? (row.confirmedScore ?? []) : [];
  const confirmed = [byOption, sheet.confirmed.get(row.key) ?? []].flat();
  if (confirmed.includes(doubt.score)) return { ...record, state: 'final', doubt };
  const wait = work.openUntil === undefined ? undefined : fetchAgain(work.openUntil, assignment);
  if (!isDoubtful) {
    const later = `Work handed in by ${timeText(work.openUntil!, assignment.zone)} can still change this score.`;
    return { ...record, state: 'final', toDo: wait, wait, notes: [...notes, later] };
  }
  const toDo = whyWithheld([...reasons, wait], doubt.score, confirmed.at(-1));
  return { state: 'open', reading, doubt, toDo, byHand, spent: [0, spent[1]], notes: ['The score is not confirmed.'] };
}

function aboutGrading(own: Reading, usual = own): string | undefined {
  if (testsAndSeeds(own) === testsAndSeeds(usual)) return undefined;
  const wordsOn = ({ folder, grading }: Reading): string =>
    `${folder.path} was graded with ${quantity(folder.results.tests.length, 'test')} and ` +
    `${describeOptions(grading)}.`;
  const tests = own.grading.tests === usual.grading.tests ? '' : ' Their tests or points differ.';
  return `${wordsOn(own)} ${wordsOn(usual)}${tests} Grade one of them again, in the same way as the other.`;
}

const EARLIER_GAP = 'The score depends on the late budget. Settle the earlier assignments of this student first.';
const NO_FOLDER = 'No folder has results for it. Name its folder, or end the table earlier with --until.';
const NO_HAND_IN = 'No hand-in was found.';
const ENTER_ZERO = "enter 'score: 0' with a reason, or 'excused: true'.";
const NEWCOMER =
  'The student was not on the roster of class, and may have joined late. ' +
  "If so, you can enter an 'extension' or 'excused: true' instead.";

function withoutHandIn(sheet: Sheet, entry: SheetEntry): Omit<Outcome, 'spent'> {
  const { assignment } = sheet;
  if (assignment.deadline === undefined || handPointsOf(entry).given !== undefined)
    return { gap: `${NO_HAND_IN} In the course file, ${ENTER_ZERO} ${ENTER_WITHDRAWN}` };
  const outcome = missingOutcome(assignment, {
    ...sheet,
    ...entry,
    hasUnmatched: sheet.hasUnmatched || entry.hasOtherIds,
  });
  if (outcome.kind === 'confirmed') return { note: outcome.note };
  if (outcome.kind === 'listed') {
    const { missingAt } = outcome;
    const gap = [NO_HAND_IN, aboutDownload(missingAt), ...(entry.isNewcomer ? [NEWCOMER] : [])].join(' ');
    return { gap, listed: { key: entry.key, missingAt } };
  }
  const gap = `${NO_HAND_IN} ${outcome.toDo}`;
  if (outcome.kind === 'waiting') return { gap, isWaiting: true };
  if (outcome.kind === 'conflict') return { gap, isConflict: true };
  return { gap: `${gap} If you know that there is no work, ${ENTER_ZERO} ${ENTER_WITHDRAWN}` };
}

function outcomeOf(sheet: Sheet, entry: SheetEntry, { left, laterTotal }: Budget): Outcome {
  const { handIns, settings } = entry;
  const { assignment, isGraded, hasStrays } = sheet;
  const { budget, lastDay, freeDays } = assignment.late;
  // A day has 25 hours when the clocks go back.
  const usable = budget?.unit === 'hour' ? (lastDay - freeDays) * 24 + 1 : lastDay - freeDays;
  const unknown: Range = [0, budget === undefined ? 0 : Math.min(usable, budget.max ?? Infinity)];
  // Unsettled work that gets a score by hand spends nothing. Graded work spends, unless that score is 0.
  const unsettled = handPointsOf(entry).given === undefined ? unknown : NOTHING;
  const [handIn, other] = handIns;
  if (assignment.parts.length === 0) return { gap: 'The course file has no score for the student.', spent: NOTHING };
  if (!isGraded) return { gap: NO_FOLDER, spent: unknown };
  if (handIn === undefined) return { ...withoutHandIn(sheet, entry), spent: hasStrays ? unsettled : NOTHING };
  if (other !== undefined) {
    const places = handIns.map(({ folder, row }) => `${nameWithId(row)} in ${folder.path}`);
    return { gap: `There are several hand-ins: ${places.join(' and ')}.`, spent: unsettled };
  }
  const reading = readingOf(handIn);
  const scoreWith = (budgetLeft: number): RowScore =>
    rowScore(reading, { ...settings, budgetLeft }, (work) => totalWith(work, entry, budgetLeft, laterTotal));
  const rich = scoreWith(left[1]);
  const poor = left[0] === left[1] ? rich : scoreWith(left[0]);
  if ('gap' in rich) return { gap: rich.gap, spent: rich.isOutdated ? unknown : unsettled };
  if ('gap' in poor || poor.score !== rich.score) return { gap: EARLIER_GAP, spent: [0, rich.spent] };
  return { reading, work: rich, spent: spentBy(poor, rich) };
}

function spentBy(one: WorkScore, other: WorkScore): Range {
  return [Math.min(one.spent, other.spent), Math.max(one.spent, other.spent)];
}
