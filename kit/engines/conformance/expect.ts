/** The assertions of the conformance suite. They need no test runner, because the grader runs the suite, too. */
import { printBytes } from '#kit/bytes';

/** What an assertion compares: keys and values, or a detail such as the code of an error. */
type Topic = 'data' | 'detail';

/** An engine has answered differently from the contract. */
export class ConformanceFailure extends Error {
  override readonly name = 'ConformanceFailure';

  constructor(
    message: string,
    readonly topic: Topic = 'data',
  ) {
    super(message);
  }
}

/** Compares arrays, bytes and plain objects by their content. Of two arrays, it names the first difference. */
export function expectEqual(actual: unknown, expected: unknown, topic?: Topic): void {
  if (print(actual) === print(expected)) return;
  let [where, found, wanted] = ['', actual, expected];
  if (Array.isArray(actual) && Array.isArray(expected) && Math.max(actual.length, expected.length) > 8) {
    let at = 0;
    while (at < actual.length && print(actual[at]) === print(expected[at])) at++;
    [where, found, wanted] = [` as entry ${at + 1} of ${expected.length}`, actual[at], expected[at]];
  }
  throw new ConformanceFailure(`Expected ${print(wanted)}${where}, found ${print(found)}.`, topic);
}

export function expectOneOf(actual: unknown, allowed: readonly unknown[]): void {
  if (allowed.some((expected) => print(expected) === print(actual))) return;
  throw new ConformanceFailure(`Expected ${allowed.map(print).join(' or ')}, found ${print(actual)}.`);
}

export function expectThat(condition: boolean, otherwise: string): void {
  if (!condition) throw new ConformanceFailure(otherwise);
}

function print(value: unknown): string {
  if (ArrayBuffer.isView(value)) return printBytes(value as Uint8Array, Infinity);
  if (Array.isArray(value)) return `[${value.map(print).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${print(field)}`);
  return `{ ${fields.sort().join(', ')} }`;
}
