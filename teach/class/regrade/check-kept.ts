/** A folder never mixes results of different rules: a row is kept only if this run would grade it in the same way. */
import type { Selection } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import { writtenFiles } from '#teach/class/class-folder';
import type { ClassOptions } from '#teach/class/results';
import type { Assignment } from '#teach/course/course';
import type { Submission } from '#teach/class/submission';
import type { KnownStudent } from '#teach/gradebook/class-gradebook';

import type { RowRecord, SavedClass, SavedRow } from './saved-class';

export interface RunSettings extends Pick<ClassOptions, 'seeds' | 'seedBase'> {
  /** The folder of the results. A dry run may have none. */
  readonly out: string | undefined;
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

/**
 * @param now what this run says about each row, by key
 * @throws UsageError
 */
export function checkKept(
  saved: SavedClass,
  kept: readonly SavedRow[],
  now: ReadonlyMap<string, RowRecord & { readonly student: KnownStudent }>,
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
  const difference = otherOptions(saved, run);
  if (difference !== undefined)
    refuse(kept, `They were graded ${difference}.`, 'Use the same options, name the whole class, or use a new folder.');
  const regrade = 'Name their hand-ins, too. Unchanged files are not tested again.';
  const changed = (field: 'course' | 'roster'): SavedRow[] =>
    kept.filter((row) => row[field] !== undefined && row[field] !== now.get(row.result.key)![field]);
  const unknown = kept.filter(({ course }) => course === undefined && run.assignment !== undefined);
  refuse(unknown, 'An earlier version of TypeKV has graded them, and their rules are not known.', regrade);
  refuse(
    changed('course'),
    'They were graded for another assignment, or the course file has changed for them.',
    regrade,
  );
  const unmatched = kept.filter(({ roster, result }) => {
    const { ambiguity, rosterProblem } = now.get(result.key)!.student;
    return roster === undefined && (ambiguity ?? rosterProblem) !== result.rosterProblem && result.state === 'graded';
  });
  refuse([...changed('roster'), ...unmatched], 'The roster now matches them differently.', regrade);
  const overwritten = kept.filter(({ result }) => {
    const written = writtenFiles(run.out!, result.key);
    return written !== undefined && written.filesHash !== result.filesHash;
  });
  refuse(overwritten, 'An interrupted run has replaced their files.', regrade);
  const exposed = kept.filter(({ result }) => result.state === 'graded' && result.sandboxed !== true);
  if (run.requiresSandbox === true)
    refuse(exposed, 'They were graded without the sandbox.', 'Name their hand-ins, too.');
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
  const times = (attempts: readonly object[] = [{}]): string =>
    JSON.stringify(attempts.map((each) => ({ ...each, isNamed: undefined })));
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
  const { parts, assumed, seeds, seedBase } = results.options;
  const { selection } = run;
  const graded = selection.parts.map(({ name }) => name).filter((name) => !selection.assumed.has(name));
  const differ = (one: Iterable<string>, other: Iterable<string>): boolean =>
    [...one].sort().join() !== [...other].sort().join();
  const label = ({ id, points }: { id: string; points: number }): string => `${id} ${points}`;
  if (differ(parts, graded)) return `with the parts ${parts.join(', ')}`;
  if (differ(assumed, selection.assumed))
    return assumed.length === 0 ? 'without --assume' : `with --assume ${assumed.join(',')}`;
  if (seeds !== run.seeds) return seeds === null ? 'without --seeds' : `with --seeds ${seeds}`;
  if (seedBase !== run.seedBase) return `with --seed-base ${seedBase}`;
  if ((results.possibleScore === undefined) !== (run.assignment === undefined))
    return `${run.assignment === undefined ? 'with' : 'without'} --course`;
  if (
    differ(
      results.tests.map(label),
      selection.tests.map(({ test }) => label(test)),
    )
  )
    return 'with other tests';
  const lacking = given.filter((option) => !run.options.includes(option));
  return lacking.length === 0 ? undefined : `with ${lacking.join(' and ')}`;
}

const LISTED_MAX = 8;

export function listed(items: readonly string[]): string {
  const more = items.length > LISTED_MAX ? ` and ${items.length - LISTED_MAX} more` : '';
  return items.slice(0, LISTED_MAX).join(', ') + more;
}
