/** One row of the table: a step of the run, or a summary of several steps. */
export interface Row {
  readonly at: number;
  /** The number of the row's first event, counted from 1. */
  readonly event: number;
  /** Whether the row stands for all routine events from `at` to the next row. */
  readonly folded: boolean;
  readonly cells: readonly Cell[];
}

export interface Cell {
  readonly actor: string;
  readonly text: string;
  /** What the cell says, without the numbers that differ between repetitions. Default: its text. */
  readonly essence?: string;
  /** Whether the cell is a step of an iterator, and not its end. */
  readonly iterates?: boolean;
}
