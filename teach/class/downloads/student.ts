/** What a download says about who has handed in what. No hand-in is opened for this. */
import type { FileAccount, HandedItem } from '#teach/hand-in/hand-in';

export type Platform = 'canvas' | 'moodle' | 'blackboard' | 'brightspace' | 'gradescope';

/** A person or a group, with everything by which a roster can know them. */
export interface Identity {
  /** The name of the person or group. */
  readonly name: string;
  /** The user id of Canvas or Brightspace, Moodle's participant number, Blackboard's username, or Gradescope's id. */
  readonly id?: string;
  /** The email address, if it is known. */
  readonly email?: string;
  /** The owner of a repository, as its address names them. */
  readonly login?: string;
}

/** What the platform says about a student's own deadline. Only the last attempt has it. */
export interface PlatformDeadline {
  /** A due date that is later than the platform's date for the class, in ISO 8601 without an offset. */
  readonly extension?: string;
  /** What the platform shows for the student, if that may be an extension, but is unclear or cannot be read. */
  readonly unclearDeadline?: string;
}

export interface Attempt extends PlatformDeadline {
  readonly items: readonly HandedItem[];
  /** Where it was found, as a path that starts at the argument of the command. */
  readonly source: string;
  /** When it was handed in, in ISO 8601. It has no offset if the platform names no time zone. */
  readonly time?: string;
  /** Whether the platform says that it is late. */
  readonly isLate?: boolean;
  /** The delay that Moodle's worksheet states; 0 if it does not call the hand-in late. */
  readonly lateSeconds?: number;
  /** Remarks for the instructor, if this attempt counts. */
  readonly notes?: readonly string[];
  /** Why the download does not have the whole attempt, and what to do. It must then get no grade. */
  readonly damage?: string;
  /** The path in an uploaded archive that makes the platform give a zip file to this student. */
  readonly feedbackPath?: string;
}

/** A student or a group in a download. Each becomes one row of the results. */
export interface Student extends Identity {
  readonly platform?: Platform;
  /** The members, if the platform lists several. */
  readonly members?: readonly Identity[];
  /** Present if the download shows that `id` is a group's. A student can have the same number. */
  readonly isGroup?: true;
  /** At least one, the oldest first. */
  readonly attempts: readonly Attempt[];
  readonly notes: readonly string[];
  /** Why it is not certain whose files these are. */
  readonly ambiguity?: string;
  /** See `SubmissionOrigin.namesake`. */
  readonly namesake?: string;
  /** Present if the files did not come from the platform, and have the account of a row that they have replaced. */
  readonly hasBorrowedAccount?: true;
}

/** Versions up to 0.9.0 did not record `isGroup`, so the names must differ, too. */
export function areGroupAndStudent(
  one: Pick<Student, 'name' | 'isGroup'>,
  other: Pick<Student, 'name' | 'isGroup'>,
): boolean {
  return one.isGroup !== other.isGroup && one.name !== other.name;
}

export interface Download {
  readonly students: readonly Student[];
  /** The files that are in no attempt. Those that may be someone's work are ambiguous. */
  readonly account: readonly FileAccount[];
  /** The folder of the temporary files, into which archives are unpacked. */
  readonly scratch: string;
  /** Deletes the temporary files. The paths of the attempts are valid until then. */
  discard(): void;
}
