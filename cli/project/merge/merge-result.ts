/** What both have changed. The student's version stays. */
export interface Conflict {
  /** `rawGet`, `the comment above rawGet`, `scripts.test`; `undefined` for lines of another file. */
  readonly name: string | undefined;
  /** As TypeKV gave it. */
  readonly before: string;
  /** As the newer TypeKV gives it. */
  readonly now: string;
}

export interface Merge {
  /** The merged file; `undefined` if there is none. */
  readonly text: string | undefined;
  readonly conflicts: readonly Conflict[];
}
