/** Scores that follow the rules, but that a fair instructor wants to see before they count. */
import type { RepositoryCommit } from '#teach/hand-in/hand-in';

import type { Assignment } from './course';
import { timeText } from './times';
import type { WorkTiming } from './work-score';

export interface ScoredWork {
  readonly repository?: RepositoryCommit | undefined;
  /** Missing without a course file. */
  readonly timing?: WorkTiming | undefined;
  readonly hasAllPoints: boolean;
}

/** Why the instructor should look at a score, and how to change it; `undefined` if there is no reason. */
export function secondLook(assignment: Assignment | undefined, work: ScoredWork): string | undefined {
  const { repository, timing, hasAllPoints } = work;
  const reasons = [
    hasAllPoints ? undefined : repository?.leftOut,
    assignment && timing?.daysLate ? aboutDelay(assignment, timing, repository) : undefined,
  ];
  return reasons.filter((reason) => reason !== undefined).join(' ') || undefined;
}

/** Commits whose two dates differ by more were rebased or amended. */
const REWRITTEN_MS = 3_600_000;

function aboutDelay(assignment: Assignment, timing: WorkTiming, repository?: RepositoryCommit): string | undefined {
  const { zone, late, attempt, commit } = assignment;
  if (timing.daysLate! > late.lastDay) return "The work came after the last day, and scores 0. 'extension' accepts it.";
  const changes = Object.entries(repository?.lastChanges ?? {})
    .filter(([part]) => timing.byPart.get(part)?.isLateByCommit === true)
    .map(([, change]) => change);
  const rewritten = changes.find(({ time, written = time }) => Date.parse(time) - Date.parse(written) > REWRITTEN_MS);
  if (rewritten !== undefined)
    return (
      `The late commit ${rewritten.commit.slice(0, 12)} was first made at ` +
      `${timeText(Date.parse(rewritten.written!), zone)}, and then rebased or amended. 'submitted' sets the time.`
    );
  return attempt !== 'best' && commit === 'last' && changes.some(({ hasEarlierWork }) => hasEarlierWork)
    ? "A late commit changes earlier work, which may have passed. 'attempt: best' grades both."
    : undefined;
}
