/** A position in a file. Lines count from 1, columns from 0. */
export interface CodePlace {
  readonly line: number;
  readonly column: number;
}
