/** The input and the output of the reader of hand-ins. `class` and the autograder for Gradescope both use it. */
import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';

/** A file, a folder or a git repository that a student has handed in. */
export type HandedItem =
  | {
      readonly kind: 'path';
      readonly path: string;
      /** The name that the student gave it, without what the platform has added. Two items can have the same name. */
      readonly name: string;
      /** Its path in messages, which starts at the argument of the command. */
      readonly source: string;
    }
  | {
      readonly kind: 'repository';
      readonly address: string;
      /** The branch or tag that takes the place of the default branch. */
      readonly branch?: string;
      /** Whether the address comes from a student, and not from the instructor. It must then name a remote server. */
      readonly isFromStudent: boolean;
      readonly source: string;
    };

export interface HandInOptions {
  readonly course: Course;
  /** The folders of the parts whose files are needed. */
  readonly parts: readonly string[];
  /** The parts that earn points. Default: all parts in those folders. */
  readonly graded?: readonly CoursePart[];
  /** Writes a time for a message. Default: ISO 8601. */
  readonly printTime?: (time: Date) => string;
  /**
   * Of a repository, take the last commit that is not later than `before`, or a named commit, branch or tag. Of a named
   * branch, take the last commit that is not later than `until`, if it has one.
   */
  readonly commit?: { readonly before: Date } | { readonly revision: string; readonly until?: Date };
  /** Whether a later commit is graded, too. A part that has work only there then needs no decision. */
  readonly hasLaterRival?: boolean;
  /**
   * Whether two versions of a file have the same code. A commit that changes no code is no change. Default: the bytes
   * must be equal. The caller provides it, so that the autograder for Gradescope needs no parser.
   */
  readonly isSameCode?: (left: string, right: string) => boolean;
  /** The JavaScript of a file. With it, a part does not use a file from which it imports only types. */
  readonly withoutTypes?: (text: string) => string;
  /** The file or folder that the instructor has chosen, if the hand-in has several readings. */
  readonly use?: string;
  /** List remote repositories without cloning them. The hand-in then has no files, no problem, and a note. */
  readonly skipsRemote?: boolean;
  /** Called for each repository that is cloned or lies on disk, even if none of its commits can be graded. */
  readonly opened?: (place: RepositoryPlace, takeSnapshot: TakeSnapshot) => Promise<void>;
  /** Who reads the reason of a problem, and must act on it. Default: the instructor. */
  readonly audience?: 'instructor' | 'student';
}

/** What became of an input file, or of a folder or an archive with all its files. */
export interface FileAccount {
  /** The path of the file, folder or archive. */
  readonly path: string;
  /** What became of it. */
  readonly use: 'used' | 'ignored' | 'ambiguous';
  /** Why it is ignored or ambiguous, or as what it is used. */
  readonly reason: string;
}

/** Where a repository was found. A bundle and a repository in an archive have no such place. */
export interface RepositoryPlace {
  /** See `RepositoryCommit.address`. */
  readonly address: string;
  /** The folder `.git`, or the bare repository. Missing if we have cloned it. */
  readonly folder?: string;
  /** The address from which that folder was cloned. */
  readonly origin?: string;
}

export interface RepositorySnapshot {
  /** It is equal for all clones of one repository. */
  readonly location: string;
  /** The last time at which this copy is known to have had all work, in ISO 8601. */
  readonly completeAt: string;
  /** For a shallow clone, the date before which it may lack commits. */
  readonly shallowUntil?: string;
  /** The commits of all branches and tags. See `shortHash`. */
  readonly commits: readonly string[];
}

/** @param readAt a time before the repository was opened, in ISO 8601 */
export type TakeSnapshot = (readAt: string) => Promise<RepositorySnapshot>;

export interface RepositoryCommit {
  /** The address of the repository, without credentials. */
  readonly address: string;
  /** The hash of the commit. */
  readonly commit: string;
  /** The committer's date, in ISO 8601. */
  readonly time: string;
  /** For each graded part, the last commit that changed the code that the part uses. Only if there is a deadline. */
  readonly lastChanges?: Readonly<Record<string, LastChange>>;
  /** Present if a deadline chose the commit, and no later commit of the default branch changes a graded file. */
  readonly isLatest?: true;
  /** If a commit that does not count changes a graded file: which one, and how to make it count. */
  readonly leftOut?: string;
  /** Present if all commits that `leftOut` is about were first made after the last day. */
  readonly isLeftOutLate?: true;
}

export interface LastChange {
  /** The hash of the commit. */
  readonly commit: string;
  /** The committer's date, in ISO 8601. */
  readonly time: string;
  /** When the work was first committed, if a rebase or a merge has given it another date. */
  readonly written?: string;
  /** Whether the commit before it already had work on the part. */
  readonly hasEarlierWork?: boolean;
  /** The latest date among the commit's ancestors, if that is later than its own. One of the two is wrong. */
  readonly ancestorTime?: string;
  /** Whether the history before the commit is missing, so that the files may be older. */
  readonly isShallow?: boolean;
}

export interface HandIn {
  /** The files to grade, keyed and sorted by paths such as `lab1/raw-api.ts` or `util.ts`. Empty after a problem. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Remarks for the instructor, in sentences. */
  readonly notes: readonly string[];
  readonly account: readonly FileAccount[];
  readonly repository?: RepositoryCommit;
  /** Present if the graded parts have only untouched stubs. */
  readonly isUntouched?: true;
  /** The names of the graded parts that have work. Missing after a problem. */
  readonly partsWithWork?: readonly string[];
  /** Present if the hand-in has nothing at the path `use`. */
  readonly lacksChoice?: true;
  /** Why the hand-in cannot be graded. The reason says what to do. */
  readonly problem?: { readonly state: 'unreadable' | 'ambiguous'; readonly reason: string };
}
