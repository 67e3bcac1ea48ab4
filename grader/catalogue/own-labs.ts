/**
 * An **own lab** is a part that an instructor has written. Its page and its stubs are plain data that travel with its
 * tests: see `ExtraTestFiles`. Its solution is never among them.
 */

export interface OwnLab {
  /** The name of the part, and of its folder in a solution. */
  readonly name: string;
  readonly title: string;
  /** The lab's folder, as a path among the sources of the extra tests. */
  readonly folder: string;
  /** The folders of the parts that the course file lists under `needs`. Own labs among them precede this one. */
  readonly needs?: readonly string[] | undefined;
  /** The Markdown of the page, without the answers for instructors. */
  readonly page: string;
  /** The stubs with their hints, by their paths in the part's folder. */
  readonly stubs: Readonly<Record<string, string>>;
}

/** The absolute paths of a lab's files, on the machine of its author. */
export interface OwnLabSource {
  readonly name: string;
  readonly title: string;
  readonly folder: string;
  readonly page: string;
  readonly tests: string;
  readonly solution: string;
  /** See `OwnLab.needs`. */
  readonly needs?: readonly string[] | undefined;
  /** Why the lab cannot be loaded. Its files may then be missing. Only the commands that need the lab report it. */
  readonly mistake?: string | undefined;
}

/** The folder in a lab that has its solution. */
export const SOLUTION_FOLDER = 'solution';
