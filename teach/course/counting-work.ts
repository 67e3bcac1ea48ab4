/** Which attempt and which commit of a student count, and how late they are. */
import { basename, isAbsolute } from 'node:path';

import type { Attempt, PlatformDeadline } from '#teach/class/downloads/student';
import { repositoryOf, withoutCredentials } from '#teach/hand-in/git-addresses';
import type { HandInOptions, LastChange, RepositoryCommit } from '#teach/hand-in/hand-in';

import type { Assignment, PersonalSettings, StudentSettings } from './course';
import { type Timeliness, ON_TIME, latenessAt } from './score';
import { endOfMinute, instantsOf, latestInstantOf, plusDays, timeText } from './times';

/** The settings of one row. Its `byHand` is for all members of a group. */
export interface RowSettings extends Omit<StudentSettings, 'id' | 'place' | 'excuse'> {
  /** For the student, or for each member of the group. Missing if nobody has such settings. */
  readonly personal?: readonly PersonalSettings[];
  /** The days or hours that the student's late budget still has. Only `term` knows this. */
  readonly budgetLeft?: number;
}

export interface CountingWork {
  readonly attempt: Attempt;
  /** The position of the attempt. The oldest is 1. */
  readonly number: number;
  /** For the reader of the hand-in. */
  readonly options: Pick<HandInOptions, 'commit' | 'use' | 'printTime' | 'hasLaterRival'>;
  /** The rule that chooses the commit, as a text that is equal for equal rules. */
  readonly commitRule: string;
  /** If the best commit counts, the student's deadline. The commits from there on compete. */
  readonly competesFrom?: number;
  /** The settings that apply to this attempt. */
  readonly settings: RowSettings;
  /** Why this attempt counts, if there are several. */
  readonly notes: readonly string[];
  /** The note that says which of several attempts counts. */
  readonly choiceNote?: string;
}

/**
 * The work that is graded: one attempt, or with `attempt: best` all that are not too late, the oldest first.
 *
 * @param attempts at least one, the oldest first
 * @param isNamed whether `use` names a file of an attempt
 */
export function countingWorks(
  assignment: Assignment,
  attempts: readonly Attempt[],
  settings: RowSettings,
  isNamed = (attempt: Attempt): boolean => isNamedBy(settings.use, attempt),
): readonly CountingWork[] {
  const { zone, late } = assignment;
  const row = withPlatformExtension(assignment, settings, attempts.at(-1)!);
  const commit = row.revision === undefined ? assignment.commit : { revision: row.revision };
  const deadline = row.extension ?? assignment.deadline;
  const closing = deadline === undefined ? undefined : plusDays(deadline, late.lastDay, zone);
  const named = (first: Attempt): Attempt | undefined => [first, ...attempts.toReversed()].find(isNamed);
  // The course file states the time of one attempt: the one that would count if all were on time.
  const ruled = attempts.at(assignment.attempt === 'first' ? 0 : -1)!;
  const stated = row.submitted === undefined ? undefined : (named(ruled) ?? ruled);
  const timeOf = (each: Attempt): number | undefined =>
    each === stated ? row.submitted : instantsOfAttempt(each, zone)[0];
  // An attempt with an unknown time is never skipped: its row has no score until the instructor states the time.
  const until = (limit = Infinity, among = attempts): Attempt[] =>
    among.filter((each) => (timeOf(each) ?? -Infinity) <= limit);
  // The platform's mark knows nothing of an extension or a time in the course file.
  const unmarked = attempts.filter((each) => each.isLate !== true || row.extension !== undefined || each === stated);
  const onTime = assignment.attempt === 'last-on-time' ? until(deadline, unmarked).at(-1) : undefined;
  const usual = assignment.attempt === 'first' ? attempts[0]! : (onTime ?? until(closing).at(-1) ?? attempts.at(-1)!);
  const rivals = assignment.attempt === 'best' && row.use === undefined ? until(closing) : [];
  const rule = usual === attempts.at(-1) || assignment.attempt !== 'last' ? `attempt: ${assignment.attempt}` : TOO_LATE;
  const before = commit === 'last-on-time' ? deadline : closing;
  const dated = before === undefined ? undefined : { before: new Date(before) };
  // A stated time is that of the named revision itself.
  const limit = closing === undefined || stated !== undefined ? {} : { until: new Date(closing) };
  const chosen = typeof commit === 'object' ? { ...commit, ...limit } : dated;
  const takesBestCommit = commit === 'best' || (commit === 'last' && rivals.length > 0);
  const competesFrom = takesBestCommit && stated === undefined ? deadline : undefined;
  const number = (each: Attempt): number => attempts.indexOf(each) + 1;
  return (rivals.length > 1 ? rivals : [named(usual) ?? usual]).map((attempt) => {
    const why = attempt === usual || rivals.length > 1 ? rule : `use: ${row.use}`;
    const choiceNote =
      attempts.length > 1 ? `Attempt ${number(attempt)} of ${attempts.length} counts (${why}).` : undefined;
    const notes = choiceNote === undefined ? [] : [choiceNote];
    if (stated !== undefined && stated !== attempt)
      notes.push(`'submitted' is the time of attempt ${number(stated)}, unless 'use' names a file of another one.`);
    return {
      attempt,
      number: number(attempt),
      options: { commit: chosen, use: row.use, printTime: (time) => timeText(time.getTime(), zone) },
      commitRule: ruleText(chosen, competesFrom),
      competesFrom,
      settings: attempt === stated ? row : { ...row, submitted: undefined },
      notes,
      choiceNote,
    };
  });
}

/** Of an extension on the platform and one in the course file, the later counts. */
export function withPlatformExtension(
  { zone, deadline, late }: Assignment,
  row: RowSettings,
  { extension }: PlatformDeadline,
): RowSettings {
  if (extension === undefined || deadline === undefined) return row;
  const granted = endOfMinute(latestInstantOf(extension, zone)) + (late.graceMinutes ?? 0) * 60_000;
  return granted > (row.extension ?? deadline) ? { ...row, extension: granted } : row;
}

/** The last of `countingWorks`. It is the only one, except with `attempt: best`. */
export function countingWork(assignment: Assignment, attempts: readonly Attempt[], row: RowSettings): CountingWork {
  return countingWorks(assignment, attempts, row).at(-1)!;
}

function ruleText(commit: HandInOptions['commit'], competesFrom: number | undefined): string {
  if (commit === undefined) return 'last';
  if ('revision' in commit)
    return `revision ${commit.revision}${commit.until ? ` until ${commit.until.toISOString()}` : ''}`;
  const best = competesFrom === undefined ? '' : `best from ${new Date(competesFrom).toISOString()} `;
  return `${best}until ${commit.before.toISOString()}`;
}

/** The instant until which a rule of `commitRule` accepts commits; `undefined` if it has no such limit. */
export function limitOfRule(rule: string): number | undefined {
  const time = /\buntil (\S+)$/.exec(rule)?.[1];
  return time === undefined ? undefined : Date.parse(time);
}

/** If the best commit counts, a late commit competes with the last commit before its late day. */
export function earlierWork({ zone }: Assignment, work: CountingWork, days: number): CountingWork | undefined {
  const { competesFrom, options } = work;
  if (competesFrom === undefined || days === 0) return undefined;
  const before = new Date(plusDays(competesFrom, days - 1, zone));
  return { ...work, options: { ...options, commit: { before }, hasLaterRival: true } };
}

/** Whether `use` has the name of a file of an attempt, as the student or the download calls it, or its address. */
export function isNamedBy(use: string | undefined, { items }: Attempt): boolean {
  if (use === undefined || isAbsolute(use)) return false;
  const names = use.normalize('NFC').split(/[/\\]/);
  return items.some((item) =>
    item.kind === 'path'
      ? [item.name, basename(item.source)].some((name) => names.includes(name))
      : withoutCredentials(item.address) === repositoryOf(use).address,
  );
}

const TOO_LATE = 'later attempts are too late to be accepted';

export interface DatedWork {
  readonly attempt: Attempt;
  readonly repository?: RepositoryCommit;
}

/**
 * The work in a repository is as late as the last change of the files that the graded parts use. If the attempt has a
 * time, too, the later one decides.
 */
export function latenessOf(assignment: Assignment, { attempt, repository }: DatedWork, row: RowSettings): Timeliness {
  const { zone, deadline } = assignment;
  if (deadline === undefined) return ON_TIME;
  const at = (time: number, event: string): Timeliness =>
    latenessAt(assignment, { time, event, extension: row.extension, budgetLeft: row.budgetLeft });
  if (row.submitted !== undefined) return at(row.submitted, 'The course file says that it was handed in');
  const changes = repository === undefined ? [] : lastChangesOf(repository);
  const doubt = repository && doubtAbout(repository, row.extension ?? deadline, zone);
  if (doubt !== undefined) return unknown(doubt);
  const committed = Math.max(...changes.map(({ time }) => Date.parse(time)));
  const byCommit = (): Timeliness => {
    const timing = at(committed, 'Committed');
    return timing.daysLate === 0 ? timing : { ...timing, isLateByCommit: true };
  };
  const readings = instantsOfAttempt(attempt, zone).map((time) =>
    committed > time ? byCommit() : at(time, 'Handed in'),
  );
  if (readings.some(({ daysLate, spent }) => daysLate !== readings[0]!.daysLate || spent !== readings[0]!.spent))
    return unknown(`The time ${attempt.time} occurs twice in ${zone}.`);
  if (readings.length > 0) return readings[0]!;
  if (attempt.time !== undefined) return unknown(`The time ${attempt.time} is not a valid time in ${zone}.`);
  if (attempt.isLate === true) return unknown('The platform marks the hand-in as late, but gives no time.');
  if (repository !== undefined && committed <= deadline && Date.parse(repository.time) > deadline)
    return { ...ON_TIME, notes: [`On time: the graded files were last changed at ${timeText(committed, zone)}.`] };
  if (repository !== undefined) return byCommit();
  if (attempt.isLate === false || assignment.isUndatedOnTime) return ON_TIME;
  return unknown(
    `The deadline is ${timeText(row.extension ?? deadline, zone)}, but the hand-in has no time.`,
    ", or 'undated: on-time' for the assignment",
  );
}

function lastChangesOf(repository: RepositoryCommit): readonly LastChange[] {
  const changes = Object.values(repository.lastChanges ?? {});
  return changes.length > 0 ? changes : [repository];
}

/** Why the dates of the commits cannot decide how late the work is; `undefined` if they can. */
function doubtAbout(repository: RepositoryCommit, due: number, zone: string): string | undefined {
  const print = (time: string): string => timeText(Date.parse(time), zone);
  const dated = ({ commit, time }: LastChange): string => `The commit ${commit.slice(0, 12)} is dated ${print(time)}`;
  const isAfter = (time: string, limit: number): boolean => Date.parse(time) > limit;
  for (const change of lastChangesOf(repository)) {
    if (change.ancestorTime !== undefined && isAfter(change.ancestorTime, due))
      return `${dated(change)}, but it follows a commit of ${print(change.ancestorTime)}.`;
    if (!isAfter(change.time, due)) continue;
    if (isAfter(change.time, Date.parse(repository.time)))
      return `${dated(repository)}, but it follows a commit of ${print(change.time)}.`;
    if (change.isShallow === true)
      return `${dated(change)}, but the work may be older: this clone lacks earlier commits (git fetch --unshallow).`;
  }
  return undefined;
}

function unknown(reason: string, alternative = ''): Timeliness {
  const remedy = `In the course file, add 'submitted: TIME' for this student${alternative}.`;
  return {
    daysLate: null,
    whyUnknown: `${reason} ${remedy}`,
    penaltyPercent: 0,
    notes: [`No score: ${reason[0]!.toLowerCase()}${reason.slice(1)} ${remedy}`],
  };
}

export function instantsOfAttempt({ time }: Attempt, zone: string): readonly number[] {
  return time === undefined ? [] : (instantsOf(time, zone) ?? []);
}
