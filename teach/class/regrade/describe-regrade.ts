/** What `class` says about the rows that its folder already had. */
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { Submission } from '#teach/class/submission';

import { listed } from './check-kept';
import type { SavedRow } from './saved-class';

interface RegradeFacts {
  /** The hand-ins of the run, with the rows that they replace. A doubtful row may be a namesake's. */
  readonly rows: readonly { submission: Submission; before?: SubmissionResult; isDoubtful: boolean }[];
  readonly kept: readonly SavedRow[];
  readonly removed: readonly SavedRow[];
  /** The hash of this TypeKV. */
  readonly typekv: string | undefined;
  /** Missing in a dry run. */
  readonly results?: ClassResults;
}

export function describeRegrade({ rows, kept, removed, typekv, results }: RegradeFacts): readonly string[] {
  const keysOf = (some: readonly SavedRow[]): string[] => some.map(({ result }) => result.key);
  const older = kept.filter((row) => row.typekv !== typekv);
  const added = rows.flatMap(({ submission, before }) => (before === undefined ? submission.key : []));
  const byName = rows.flatMap(({ submission, before, isDoubtful }) =>
    isDoubtful ? `${submission.source} replaces ${before!.source}` : [],
  );
  const lower = rows.flatMap(({ before }) => {
    const now = results?.submissions.find(({ key }) => key === before?.key);
    return now === undefined ? [] : describeLoss(before!, now);
  });
  const keeps = `The folder keeps ${quantity(kept.length, 'submission')} from earlier runs`;
  return [
    ...remark(keeps, keysOf(kept), 'To remove one, use --remove KEY.'),
    ...remark('Graded by another version of TypeKV', keysOf(older), 'To grade them again, name their hand-ins.'),
    ...remark('New in the folder', kept.length === 0 ? [] : added),
    ...remark('Matched by name only', byName, 'If they are namesakes, give both to the command.'),
    ...remark('Other files have lowered these grades', lower),
    ...remark('No longer in the folder', keysOf(removed)),
  ];
}

function remark(text: string, items: readonly string[], advice = ''): string[] {
  return items.length === 0 ? [] : [visibleText(`${text}: ${listed(items)}. ${advice}`)];
}

/** A newer hand-in replaces the row even if it is damaged or too late, because the run does not have the older one. */
function describeLoss(before: SubmissionResult, now: SubmissionResult): string[] {
  // A row lacks a score if the late budget decides it. Then only the points can be compared.
  const hasScores = before.score !== undefined && now.score !== undefined;
  const gradeOf = ({ state, score, earned }: SubmissionResult): number | undefined =>
    state === 'graded' ? (hasScores ? score : earned) : undefined;
  const [old, grade] = [gradeOf(before), gradeOf(now)];
  const isLower = old !== undefined && before.filesHash !== now.filesHash && (grade ?? -1) < old;
  return isLower ? [`${now.key} from ${old} to ${grade ?? 'no grade'}`] : [];
}
