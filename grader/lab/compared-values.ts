/** Reduces the data of a failed check to the values that its story follows. */
import { valuesIn } from '#harness/trace/print-message';
import type { CheckSubject } from '#harness/verdict/subject';

import { NO_ANSWER } from './api';

type Difference = NonNullable<CheckSubject['difference']>;

const VISITS_MAX = 2_000;

/** The number of equal characters that stay around a difference, so that an appended value is not cut. */
const CONTEXT = 60;

interface Compared {
  readonly asked: unknown;
  /** The correct results. Empty if the check cannot name them. */
  readonly allowed: readonly unknown[];
  readonly found: unknown;
}

/** If several results are correct, the expected one is the most similar to the one that was found. */
export function comparedValues({ asked, allowed, found }: Compared): Pick<CheckSubject, 'values' | 'difference'> {
  const distance = (each: unknown): number =>
    Object.values(differenceOf(each, found, 0))
      .flat()
      .join('').length;
  const [expected] = allowed.toSorted((one, other) => distance(one) - distance(other));
  const values = { asked: valuesIn(asked).map(String), expected: valuesIn(expected).map(String) };
  if (found === NO_ANSWER) return { values };
  return {
    values: { ...values, yours: valuesIn(found).map(String) },
    ...(allowed.length > 0 && { difference: differenceOf(expected, found, CONTEXT) }),
  };
}

function differenceOf(right: unknown, found: unknown, context: number): Difference {
  const texts = (data: unknown): string[] => valuesIn(data, VISITS_MAX, Infinity).map(String);
  const [expected, yours] = [texts(right), [] as string[]];
  for (const text of texts(found)) {
    if (expected.includes(text)) expected.splice(expected.indexOf(text), 1);
    else yours.push(text);
  }
  if (expected.length !== 1 || yours.length !== 1) return { expected, yours };

  const [one, other] = [expected[0]!, yours[0]!];
  const shorter = Math.min(one.length, other.length);
  let [start, end] = [0, 0];
  while (start < shorter && one[start] === other[start]) start++;
  while (start + end < shorter && one.at(-1 - end) === other.at(-1 - end)) end++;
  const cut = (text: string): string => text.slice(Math.max(0, start - context), text.length - end + context);
  return { expected: [cut(one)], yours: [cut(other)] };
}
