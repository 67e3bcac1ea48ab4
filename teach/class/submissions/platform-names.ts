/** What a learning platform writes into the name of a file or folder that a student has handed in. */
export interface PlatformName {
  /** The student or group. */
  readonly student: string;
  /** Identifies the submission: it is equal for all of its files. */
  readonly submission: string;
  readonly isLate: boolean;
  /** The name that the student gave to the file; empty for a folder. */
  readonly file: string;
}

/** Matches Moodle's `Ada Lovelace_12345_assignsubmission_file_`: a folder, or the beginning of a file's name. */
const MOODLE = /^(?<student>.+?)_(?<id>\d+)_assignsubmission_file_?(?<file>.*)$/;

/**
 * Matches Canvas's `lovelaceada_LATE_123_4567_solution-1.zip`. The numbers are the ids of the student and of the file.
 */
const CANVAS = /^(?<student>[^_]+)_(?:(?<late>late)_)?(?<id>\d+)_\d+_(?<file>.+)$/i;

/** Matches the suffix, such as `-1`, that Canvas adds to a file name when a student resubmits the file. */
const RESUBMITTED = /-\d+(?=\.\w+$)/;

/** @returns `undefined` for a name that no platform has made */
export function platformName(name: string): PlatformName | undefined {
  const { student, id, late, file = '' } = (MOODLE.exec(name) ?? CANVAS.exec(name))?.groups ?? {};
  if (student === undefined) return undefined;
  return { student, submission: `${student}_${id}`, isLate: late !== undefined, file: file.replace(RESUBMITTED, '') };
}

/** Whether an entry holds text that a student typed into a Moodle form, rather than submitted files. */
export function isOnlineText(name: string): boolean {
  return /_assignsubmission_onlinetext/.test(name);
}

/**
 * The students by folder, from the file `submission_metadata.yml` of Gradescope, which looks like this:
 *
 * ```yaml
 * submission_123456:
 *   :submitters:
 *   - :name: Ada Lovelace
 *     :email: ada@example.com
 * ```
 */
export function gradescopeNames(metadata: string): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  let folder = '';
  for (const line of metadata.split(/\r?\n/)) {
    folder = /^(submission_\d+):/.exec(line)?.[1] ?? folder;
    const name = /^\s*(?:- )?:name: (.+)$/.exec(line)?.[1];
    if (name !== undefined) names.set(folder, [names.get(folder) ?? [], unquoted(name)].flat().join(', '));
  }
  return names;
}

function unquoted(text: string): string {
  return text.trim().replace(/^(['"])(.*)\1$/, '$2');
}
