/** The setting `submitted` dates one upload. A folder of results remembers its files, and so notices a later upload. */
import type { StatedTime } from '#teach/class/results';
import type { Submission } from '#teach/class/submission';
import { hashOfFiles } from '#teach/hand-in/part-files';

import type { SavedClass, SavedRow } from './saved-class';

/** A row of an earlier run, with the results that it is in. */
export interface EarlierRow {
  readonly row: SavedRow;
  readonly saved: SavedClass;
}

/**
 * Finds the files for which the time of a submission was entered.
 *
 * @param submitted the setting of the row, in milliseconds since 1970
 */
export function statedTimeOf(
  submission: Submission,
  submitted: number | undefined,
  earlier: EarlierRow | undefined,
): StatedTime | undefined {
  if (submitted === undefined) return undefined;
  const time = new Date(submitted).toISOString();
  const works = submission.rivals?.attempts ?? [submission];
  const dated = works.find(({ timing, files }) => timing?.facts.settings.submitted !== undefined && files.size > 0);
  const current = dated && hashOfFiles(dated.files);
  const filesHash = (earlier && filesDatedBy(submitted, earlier)) ?? current;
  if (filesHash === undefined) return undefined;
  return { time, filesHash, isReplaced: filesHash === current ? undefined : true };
}

/** The hash of the earlier files, if this time was entered for them, or may have been. */
function filesDatedBy(submitted: number, { row, saved }: EarlierRow): string | undefined {
  const { key, statedTime, filesHash } = row.result;
  if (statedTime !== undefined) return Date.parse(statedTime.time) === submitted ? statedTime.filesHash : undefined;
  // Results of version 0.12.0 or earlier have the time only in the rules of the row.
  const settings = row.rules?.students as { readonly submitted?: number } | undefined;
  // If the earlier run has asked for a time, then this time may be the answer.
  const wasAsked = saved.results.courseProblems?.some(({ subject }) => subject === key) === true;
  return settings?.submitted === submitted || wasAsked ? (filesHash ?? undefined) : undefined;
}
