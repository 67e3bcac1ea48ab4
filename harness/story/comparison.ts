/**
 * A small table of what was expected and what the solution did. It is plain JSON, and its values are printed already.
 */
export type Comparison = readonly ComparedValue[];

export interface ComparedValue {
  /** What the values are: `state.members`, or `4` for a position in a log. May be empty if the table has one value. */
  readonly label: string;
  /** The value before the call. */
  readonly before?: string;
  readonly expected: string;
  readonly yours: string;
}

export function differs({ expected, yours }: ComparedValue): boolean {
  return expected !== yours;
}
