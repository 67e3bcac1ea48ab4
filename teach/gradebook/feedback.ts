/**
 * The archive that gives each student their results in one upload. A platform finds the student by the name of an
 * entry, which its reader in `downloads/platforms/` has made. Blackboard and Gradescope have no such upload.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { Zip, ZipPassThrough, zipSync } from 'fflate';

import { quantity } from '#kit/quantity';
import { removeIfExists } from '#server/system/files';
import { writtenNames } from '#teach/class/class-folder';
import type { Student } from '#teach/class/downloads/student';
import type { SubmissionResult } from '#teach/class/results';

const HOW_TO_UPLOAD = {
  canvas:
    'In Canvas, open the assignment, and choose Re-Upload Submissions. Canvas shows the feedback under the name of ' +
    "the student's own file, so tell your students that it is a zip file.",
  moodle:
    'In Moodle, enable the feedback type "Feedback files", open the submissions of the assignment, and choose ' +
    '"Upload multiple feedback files in a zip".',
  brightspace: 'In Brightspace, open the submissions of the assignment, and choose Add Feedback Files.',
} as const;

/** A fixed time gives the same bytes in every run. A zip file has local times. */
const MODIFIED = new Date(2000, 0, 1);

export interface FeedbackRow {
  readonly student: Student;
  readonly result: Pick<SubmissionResult, 'key' | 'name' | 'state' | 'folder' | 'isWithheld'>;
}

/**
 * Writes an archive per platform into the folder `out`. A row that the instructor must settle or grade again is left
 * out, because its files may be somebody else's, and its points are not final.
 *
 * @returns what to print
 */
export function writeFeedback(out: string, rows: readonly FeedbackRow[]): string[] {
  const settled = rows.filter(({ result }) => ['graded', 'unreadable'].includes(result.state) && !result.isWithheld);
  return Object.entries(HOW_TO_UPLOAD).flatMap(([platform, howToUpload]) => {
    const file = join(out, `feedback-${platform}.zip`);
    removeIfExists(file);
    const own = settled.filter(({ student }) => student.platform === platform);
    const paths = own.map(({ student }) => student.attempts.findLast((each) => each.feedbackPath)?.feedbackPath);
    const isSent = ({ result }: FeedbackRow, i: number): boolean =>
      paths[i] !== undefined &&
      paths.indexOf(paths[i]) === paths.lastIndexOf(paths[i]) &&
      existsSync(join(out, result.folder));
    const sent = own.flatMap((row, i) => (isSent(row, i) ? [[paths[i]!, row.result] as const] : []));
    const others = own.filter((row, i) => !isSent(row, i)).map(({ result }) => result.name);
    if (sent.length > 0) writeArchive(file, out, sent);
    return [
      ...(sent.length > 0
        ? [`Wrote the feedback for ${quantity(sent.length, 'hand-in')} to ${file}. ${howToUpload}`]
        : []),
      ...(others.length > 0
        ? [`The platform takes no uploaded feedback for these hand-ins: ${others.join('; ')}.`]
        : []),
    ];
  });
}

/** Reports are large, so only the files of one student are in memory at a time. */
function writeArchive(file: string, out: string, entries: readonly (readonly [string, FeedbackRow['result']])[]): void {
  const archive = new Zip((error, bytes) => {
    if (error !== null) throw error;
    appendFileSync(file, bytes);
  });
  for (const [path, result] of entries) {
    const entry = Object.assign(new ZipPassThrough(path), { mtime: MODIFIED });
    archive.add(entry);
    entry.push(packed(out, result), true);
  }
  archive.end();
}

/** Packs the results and the reports that TypeKV has written. Other files may be the notes of the staff. */
function packed(out: string, result: FeedbackRow['result']): Uint8Array {
  const folder = join(out, result.folder);
  const written = writtenNames(out, result);
  const paths = ['index.html', ...written].filter(
    (path) => !path.startsWith('labs/') && existsSync(join(folder, path)),
  );
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path))]));
  return zipSync(files, { level: 1, mtime: MODIFIED });
}
