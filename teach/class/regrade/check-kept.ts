/** A folder never mixes results of different rules: a row is kept only if this run would grade it in the same way. */
import { GRADE_OPTIONS, differentOptions, wordsOfOption } from '#grader/run/plan/grade-options';
import type { Selection } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { VERSION } from '#grader/version';
import { visibleText } from '#kit/visible-text';
import { writtenFiles } from '#teach/class/class-folder';
import { classOptions, fromStored } from '#teach/class/jobs/class-options';
import type { RecordedAttempt } from '#teach/class/results';
import type { Assignment } from '#teach/course/course';
import type { Submission } from '#teach/class/submission';
import type { KnownStudent } from '#teach/gradebook/class-gradebook';

import type { SavedClass, SavedRow } from './saved-class';

export interface RunSettings {
  /** The folder of the results. A dry run may have none. */
  readonly out: string | undefined;
  /** The `class.json` of another run, whose folder may know the same repositories. */
  readonly since?: string;
  /** The keys of the rows to remove. */
  readonly remove: readonly string[];
  /** The hash of this TypeKV. */
  readonly typekv: string | undefined;
  readonly selection: Selection;
  readonly assignment?: Assignment;
  /** The options of this run that a later run must repeat if it keeps rows. */
  readonly options: readonly string[];
  readonly requiresSandbox?: boolean;
}

/** What a run says about a row. */
export interface CurrentRow {
  readonly student: KnownStudent;
  /** The hash of what the roster says. */
  readonly roster: string;
  /** The keys of the course file that say something else than for the saved row. */
  readonly changedRules: readonly string[];
}

/**
 * @param now what this run says about each row, by key
 * @throws UsageError
 */
export function checkKept(
  saved: SavedClass,
  kept: readonly SavedRow[],
  now: ReadonlyMap<string, CurrentRow>,
  run: RunSettings,
): void {
  const refuse = (rows: readonly SavedRow[], reason: string, remedy: string): void => {
    if (rows.length === 0) return;
    const keys = listed(rows.map(({ result }) => result.key));
    const text =
      `--out ${run.out} has results of students who are not in this run: ${keys}. ${reason} Nothing was changed. ` +
      `${remedy} If a student has left, or a hand-in of this run replaces theirs, add --remove KEY.`;
    throw new UsageError(visibleText(text));
  };
  const older = kept.find(({ typekv }) => typekv !== run.typekv);
  const effect =
    older === undefined
      ? 'Unchanged files are not tested again.'
      : `${describeVersion(older)} has graded them. This one tests them again, and lists all points that change.`;
  const difference = otherOptions(saved, run);
  const repeat = 'Use the same options, name the whole class, or use a new folder.';
  if (difference !== undefined)
    refuse(kept, `They were graded ${difference}.`, older === undefined ? repeat : `${repeat} ${effect}`);
  const regrade = `Name their hand-ins, too. ${effect}`;
  const current = ({ result }: SavedRow): CurrentRow => now.get(result.key)!;
  const unknown = kept.filter(({ rules }) => rules === undefined);
  refuse(unknown, 'An earlier version of TypeKV has graded them, and their rules are not known.', regrade);
  const changed = kept.filter((row) => current(row).changedRules.length > 0);
  const keys = [...new Set(changed.flatMap((row) => current(row).changedRules))].join(', ');
  refuse(
    changed,
    `They were graded for another assignment, or the course file has changed for them (${keys}).`,
    regrade,
  );
  const rematched = kept.filter((row) => hasOtherRoster(row, current(row)));
  refuse(rematched, 'The roster now matches them differently, or has other dates for them.', regrade);
  // Versions up to 0.7.0 replaced a student's files before the commit.
  const overwritten = kept.filter(({ result }) => {
    const written = writtenFiles(run.out!, result.key);
    return written !== undefined && written.filesHash !== result.filesHash;
  });
  refuse(overwritten, 'An interrupted run has replaced their files.', regrade);
  const exposed = kept.filter(({ result }) => result.state === 'graded' && result.sandboxed !== true);
  if (run.requiresSandbox === true)
    refuse(exposed, 'They were graded without the sandbox.', 'Name their hand-ins, too.');
}

/** If the row has no hash of the roster, we can only compare the problems with matching it. */
function hasOtherRoster({ roster, result }: SavedRow, now: CurrentRow): boolean {
  if (roster !== undefined) return roster !== now.roster;
  return result.state === 'graded' && (now.student.ambiguity ?? now.student.rosterProblem) !== result.rosterProblem;
}

function describeVersion({ version = VERSION }: SavedRow): string {
  return version === VERSION ? 'Another version of TypeKV' : `Version ${version} of TypeKV`;
}

/**
 * A download often has only the last attempt, so only the folder knows that there was an earlier one.
 * @param row the row that the submission replaces
 * @throws UsageError
 */
export function checkNotTooLate(submission: Submission, row: SavedRow | undefined, run: RunSettings): void {
  const isTooLate = (days?: number | null): boolean => (days ?? 0) > (run.assignment?.late.lastDay ?? Infinity);
  if (row?.result.state !== 'graded' || !isTooLate(submission.timing?.daysLate)) return;
  const { key, source, lateness, choice } = row.result;
  // With the same attempts, it is the course file that has made the work late.
  const times = (attempts: readonly RecordedAttempt[] = [{}]): string =>
    JSON.stringify(attempts.map(({ time, isLate }) => [time, isLate]));
  if (isTooLate(lateness?.days) || times(choice?.attempts) === times(submission.choice?.attempts)) return;
  throw new UsageError(
    visibleText(
      `${submission.source} is too late to be accepted, and would replace ${source} in ${run.out}. Nothing was ` +
        `changed. Name the earlier download, too. To replace the row anyway, first run with --remove ${key} alone.`,
    ),
  );
}

/** How the folder was graded, if this run differs: `with the parts lab1`. */
function otherOptions({ results, options: given }: SavedClass, run: RunSettings): string | undefined {
  const { parts } = results.options;
  const { selection } = run;
  const differ = (one: Iterable<string>, other: Iterable<string>): boolean =>
    [...one].sort().join() !== [...other].sort().join();
  const label = ({ id, points }: { id: string; points: number }): string => `${id} ${points}`;
  if (differ(parts, classOptions(selection).parts)) return `with the parts ${parts.join(', ')}`;
  const stored = fromStored(results.options);
  // Different texts can select the same tests, so we compare the tests themselves below.
  const name = differentOptions(stored, selection.options).find((each) => GRADE_OPTIONS[each].chooses !== 'tests');
  if (name !== undefined) {
    const words = wordsOfOption(stored, name);
    return words.length === 0 ? `without ${GRADE_OPTIONS[name].flag}` : `with ${words.join(' ')}`;
  }
  if ((results.possibleScore === undefined) !== (run.assignment === undefined))
    return `${run.assignment === undefined ? 'with' : 'without'} --course`;
  if (
    differ(
      results.tests.map(label),
      selection.tests.map(({ test }) => label(test)),
    )
  )
    return 'with other tests or points';
  const lacking = given.filter((option) => !run.options.includes(option));
  return lacking.length === 0 ? undefined : `with ${lacking.join(' and ')}`;
}

const LISTED_MAX = 8;

export function listed(items: readonly string[]): string {
  const more = items.length > LISTED_MAX ? ` and ${items.length - LISTED_MAX} more` : '';
  return items.slice(0, LISTED_MAX).join(', ') + more;
}
