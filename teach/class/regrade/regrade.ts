/**
 * A run into a folder that already has results. A student of the run replaces their row, and all other rows are
 * **kept**. The students of kept rows take part in the run without their files, so that the roster, the course file and
 * the gradebook see the whole class.
 */
import { createHash } from 'node:crypto';

import { differentOptions } from '#grader/run/plan/grade-options';
import { VERSION } from '#grader/version';
import { type ChangeCauses, type SubmissionChange, describeCauses } from '#teach/class/changes';
import { withDistinctNames } from '#teach/class/describe';
import { fromStored } from '#teach/class/jobs/class-options';
import { matchRows } from '#teach/class/match-rows';
import { hasClassResults } from '#teach/class/read-results';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import type { RowSettings } from '#teach/course/counting-work';
import type { KnownStudent } from '#teach/gradebook/class-gradebook';
import { hasSameOwnTests, ownSourcesHash } from '#teach/own-tests/same-tests';
import { predatesConfirmations, withDefaultsOf } from '#teach/stored/convert-class';
import { readSavedClass, readWithRecord } from '#teach/stored/read-saved-class';

import { COURSE_OR_ROSTER, historyWithoutHandIn } from './change-log';
import { changedGrade } from './changed-grades';
import { type CurrentRow, type RunSettings, checkKept, checkNotTooLate } from './check-kept';
import type { RowHistory } from './imported-scores';
import { RepositoryLog } from './repository-log';
import { RowPlan } from './row-plan';
import { type RowRules, differentRules, rowRules } from './row-rules';
import { type ClassRecord, type RowRecord, type SavedClass, type SavedRow, forRecord } from './saved-class';
import { type EarlierRow, statedTimeOf } from './stated-time';

const OTHER_TYPEKV = 'Another version of TypeKV has graded this hand-in.';

const REMOVED = 'Cause: --remove.';
const SETTLED = 'Cause: the download no longer has this row.';
const GRADED_AGAIN = 'The same files were graded again.';

export class Regrade {
  readonly plan: RowPlan;
  readonly repositories: RepositoryLog;
  private readonly saved: SavedClass | undefined;
  /** The run that `--since` names. */
  private readonly since: SavedClass | undefined;
  private readonly records = new Map<string, RowRecord>();
  private readonly current = new Map<string, CurrentRow>();

  /** @throws UsageError */
  constructor(private readonly run: RunSettings) {
    const { out, since } = run;
    this.saved = out !== undefined && hasClassResults(out) ? readSavedClass(out) : undefined;
    this.since = since === undefined ? undefined : readWithRecord('--since', since);
    this.plan = new RowPlan(this.saved, run);
    this.repositories = new RepositoryLog(this.saved?.repositories, this.since?.repositories ?? []);
  }

  get storedRows(): readonly SubmissionResult[] {
    return this.saved?.results.submissions ?? [];
  }

  /**
   * Records what the roster and the course file say about each student.
   *
   * @returns for each student whose row is kept, a submission without files
   * @throws UsageError if a kept row does not fit this run
   */
  standIns(
    students: readonly KnownStudent[],
    keys: readonly string[],
    settings: readonly RowSettings[] = [],
  ): readonly (Submission | undefined)[] {
    const hasSameTests = this.saved === undefined || hasSameOwnTests(this.saved.ownTests, this.run.selection.course);
    const { assignment } = this.run;
    students.forEach((student, i) => {
      const kept = this.plan.kept[i - this.plan.matches.length];
      const saved = kept ?? this.plan.matches[i]?.row;
      const { typekv, version } = kept ?? { typekv: this.run.typekv, version: VERSION };
      const rulesFor = (row?: SavedRow): RowRules =>
        rowRules(assignment && row ? withDefaultsOf(row.result, assignment) : assignment, settings[i]);
      const [rules, roster] = [rulesFor(kept), rosterHash(student)];
      this.records.set(keys[i]!, { student: forRecord(this.plan.students[i]!), rules, roster, typekv, version });
      const changedRules =
        saved?.rules === undefined
          ? []
          : [...differentRules(saved.rules, rulesFor(saved)), ...(hasSameTests ? [] : ['tests'])];
      this.current.set(keys[i]!, { student, roster, changedRules });
    });
    if (this.plan.kept.length > 0) checkKept(this.saved!, this.plan.kept, this.current, this.run);
    const standIns = this.plan.kept.map(({ result }) => ({ ...result, files: new Map() }));
    return [...this.plan.matches.map(() => undefined), ...standIns];
  }

  /** Says for which files the setting `submitted` of each student of this run was entered. */
  withStatedTimes(submissions: readonly Submission[], settings: readonly RowSettings[] = []): readonly Submission[] {
    const { saved, since, plan } = this;
    const matches = matchRows(since?.rows.map(({ result }) => result) ?? [], submissions);
    const earlierRow = (i: number): EarlierRow | undefined => {
      const replaced = plan.matches[i]?.row;
      if (replaced !== undefined) return { row: replaced, saved: saved! };
      const row = since?.rows.find(({ result }) => result === matches.get(submissions[i]!));
      return row && { row, saved: since! };
    };
    return submissions.map((submission, i) => {
      if (i >= plan.matches.length) return submission;
      return { ...submission, statedTime: statedTimeOf(submission, settings[i]?.submitted, earlierRow(i)) };
    });
  }

  /**
   * What this run has to grade.
   * @throws UsageError if work that is too late would replace work that was accepted
   */
  withoutKept(found: FoundClass): FoundClass {
    const kept = new Set(this.plan.kept.map(({ result }) => result.key));
    found.submissions.forEach((submission, i) => checkNotTooLate(submission, this.plan.matches[i]?.row, this.run));
    return { ...found, submissions: found.submissions.filter(({ key }) => !kept.has(key)) };
  }

  /** Adds the kept rows, and their problems, to the results of this run. */
  merged(results: ClassResults): ClassResults {
    if (this.plan.kept.length === 0) return results;
    const rows = this.plan.kept.map(({ result, typekv, version }): SubmissionResult => {
      const notes = result.notes.filter((note) => note !== OTHER_TYPEKV);
      const toCheck = predatesConfirmations(version) ? undefined : result.toCheck;
      return { ...result, toCheck, notes: typekv === this.run.typekv ? notes : [...notes, OTHER_TYPEKV] };
    });
    const { account, courseProblems = [] } = this.saved!.results;
    const problems = courseProblems.filter(({ subject }) => rows.some(({ key }) => key === subject));
    return {
      ...results,
      submissions: [...results.submissions, ...rows].sort((left, right) => (left.key < right.key ? -1 : 1)),
      account: [...account.filter(({ path }) => !this.plan.isInRun(path)), ...results.account],
      courseProblems: results.courseProblems && [...results.courseProblems, ...problems],
    };
  }

  record(): ClassRecord {
    const { options, selection, remove } = this.run;
    const removed = remove.length === 0 ? undefined : remove;
    const rows = Object.fromEntries(this.records);
    const { entries } = this.repositories;
    const repositories = entries.length === 0 ? undefined : entries;
    return { options, ownSourcesHash: ownSourcesHash(selection.course), removed, rows, repositories };
  }

  /** The grades of the folder that this run changes, in the order of their keys. */
  changes(results: ClassResults): readonly SubmissionChange[] {
    const replaced = this.replacedRows();
    return withDistinctNames(results.submissions).flatMap((after) => {
      const row = replaced.get(after.key);
      return (row && changedGrade(row.result, after, this.differences(row, after, results))) ?? [];
    });
  }

  /** What this run does to each row. The first run into a folder changes nothing. */
  history(results: ClassResults): readonly RowHistory[] {
    if (this.saved === undefined) return [];
    const replaced = this.replacedRows();
    const kept = new Set(this.plan.kept.map(({ result }) => result.key));
    const gone = [...this.plan.removed].map(({ result }) => {
      return { before: result, after: undefined, cause: this.run.remove.includes(result.key) ? REMOVED : SETTLED };
    });
    const graded = results.submissions.filter(({ key }) => !kept.has(key));
    const others = graded.flatMap((after): RowHistory | [] => {
      const row = replaced.get(after.key);
      if (row === undefined) return [];
      const causes = this.differences(row, after, results);
      const hasOtherFiles = row.result.filesHash !== after.filesHash;
      const cause = describeCauses(changedGrade(row.result, after, causes) ?? { hasOtherFiles, causes });
      return { before: row.result, after, cause: cause || GRADED_AGAIN };
    });
    const added = graded.filter(({ key }) => !replaced.has(key));
    const stayed = this.plan.kept.map(({ result }) => {
      const after = results.submissions.find(({ key }) => key === result.key);
      return { before: result, after, cause: COURSE_OR_ROSTER };
    });
    return [...gone, ...others, ...stayed, ...historyWithoutHandIn(this.saved.results, added)];
  }

  /** The saved rows of the students of this run, by key. */
  private replacedRows(): ReadonlyMap<string | undefined, SavedRow | undefined> {
    return new Map(this.plan.matches.map((match) => [match?.row.result.key, match?.row]));
  }

  private differences(row: SavedRow, after: SubmissionResult, { options }: ClassResults): ChangeCauses {
    const earlier = this.saved!.results.options;
    const { changedRules, roster } = this.current.get(after.key)!;
    return {
      hasOtherOptions:
        String(earlier.parts) !== String(options.parts) ||
        differentOptions(fromStored(earlier), fromStored(options)).length > 0,
      hasOtherCourse: changedRules.length > 0,
      // The hash includes the time of the hand-in and its notes, which other files change, too.
      hasOtherRoster: (row.roster ?? roster) !== roster && row.result.filesHash === after.filesHash,
      typekv: row.typekv === this.run.typekv ? undefined : { version: row.version },
    };
  }
}

/** Folders of results store this hash, so its fields and their order never change. */
function rosterHash(student: KnownStudent): string {
  const { name, id, email, login, members, notes, ambiguity, rosterProblem, attempts } = student;
  const { time, extension, unclearDeadline } = attempts.at(-1)!;
  const facts = [name, id, email, login, members, notes, ambiguity, rosterProblem, time];
  if ((extension ?? unclearDeadline) !== undefined) facts.push(extension, unclearDeadline);
  return createHash('sha256').update(JSON.stringify(facts)).digest('hex');
}
