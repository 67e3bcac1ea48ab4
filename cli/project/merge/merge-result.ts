/** A place that the student and TypeKV have both changed. The student's version stays. */
export interface Conflict {
  /**
   * Names the place: `rawGet`, `the comment above rawGet`, `scripts.test`. `undefined` in a file that is merged line by
   * line.
   */
  readonly name: string | undefined;
  /** The text as the older TypeKV provided it. */
  readonly before: string;
  /** The text as the newer TypeKV provides it. */
  readonly now: string;
}

export interface Merge {
  /** The merged file; `undefined` if there is none. */
  readonly text: string | undefined;
  readonly conflicts: readonly Conflict[];
}
