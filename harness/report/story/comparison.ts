/**
 * A small table of what was expected and what the solution did. It is plain JSON, and its values are printed already.
 */
export type Comparison = readonly ComparedValue[];

export interface ComparedValue {
  /** What the values are: `state.members`, or `4` for a position in a log. May be empty if the table has one value. */
  readonly label: string;
  /** The value before the call. */
  readonly before?: string;
  /** The value that is right. */
  readonly expected: string;
  /** The value of the solution. */
  readonly yours: string;
}

/** A longer value is shown only around its difference. It would need more than two lines of a terminal. */
const WHOLE_MAX = 130;
/** The number of characters of such a value that are shown, and how many of them precede the difference. */
const [SHOWN, BEFORE] = [64, 24];

/** The index of the first character that differs. */
export function firstDifference({ expected, yours }: ComparedValue): number {
  let at = 0;
  while (at < expected.length && expected[at] === yours[at]) at++;
  return at;
}

/** Shortens long values to the same range of characters, which contains their first difference. */
export function aroundDifference(value: ComparedValue): ComparedValue {
  const { before, expected, yours } = value;
  if (Math.max(expected.length, yours.length) <= WHOLE_MAX) return value;
  const from = differs(value) ? Math.max(0, firstDifference(value) - BEFORE) : 0;
  const part = (text: string): string =>
    `${from > 0 ? '…' : ''}${text.slice(from, from + SHOWN)}${text.length > from + SHOWN ? '…' : ''}`;
  return {
    ...value,
    expected: part(expected),
    yours: part(yours),
    ...(before !== undefined && { before: part(before) }),
  };
}

export function differs({ expected, yours }: ComparedValue): boolean {
  return expected !== yours;
}
