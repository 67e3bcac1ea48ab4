/** A **slip** is code that JavaScript accepts, but that does something else than its author expects. */
export interface Slip extends Advice {
  /** An absolute path. */
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
}

export interface Advice {
  /** Says what the code does, and what to write instead. */
  readonly message: string;
  /** The heading in `docs/javascript.md` that explains the slip. */
  readonly anchor: string;
}

/** The input of `findSlips`. It is plain data, because it is sent to another process. */
export interface SlipSearch {
  /** The content of a `tsconfig.json` that includes the parts to search. */
  readonly project: object;
  /** The folder of the solution. Its other files are searched too, if a part imports them. */
  readonly home: string;
}
