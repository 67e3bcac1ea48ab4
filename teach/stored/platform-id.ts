import type { SubmissionResult } from '#teach/class/results';

/** Matches the student's id in a file name of Canvas or Moodle. */
const ID_IN_SOURCE = /_(\d+)_(?:\d+_|assignsubmission_)/;

/**
 * The rows of version 0.1.0 have no account and no id, but their source often contains the id. It is only a guess, so
 * use it to find the same student in another run, but not to decide who gets a grade.
 */
export function withPlatformId(row: SubmissionResult): SubmissionResult {
  return row.account === undefined ? { ...row, id: row.id ?? ID_IN_SOURCE.exec(row.source)?.[1] } : row;
}
