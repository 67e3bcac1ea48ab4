/** Compares plain data, and says where two values differ if their printed texts do not show it. */
import { equalBytes, printBytes } from '#kit/bytes';

/** Deep equality of plain data, maps and sets. A field that is `undefined` equals a missing one. */
export function equalValues(left: unknown, right: unknown): boolean {
  return firstDifference(left, right) === undefined;
}

/** The innermost place at which two values differ. */
interface Difference {
  /** The way from the whole value to that place: `.entries[2].data`. Empty for the value itself. */
  readonly path: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

function firstDifference(expected: unknown, actual: unknown): Difference | undefined {
  if (expected === actual) return undefined;
  const kind = kindOf(expected);
  if (kind === 'primitive' || kind !== kindOf(actual)) return { path: '', expected, actual };
  if (kind === 'bytes')
    return equalBytes(expected as Uint8Array, actual as Uint8Array) ? undefined : { path: '', expected, actual };
  if (kind === 'list') return listDifference(expected as unknown[], actual as unknown[]);
  if (kind === 'object') return fieldDifference(expected as Fields, actual as Fields);
  return memberDifference(new Map((expected as Members).entries()), new Map((actual as Members).entries()));
}

type Fields = Readonly<Record<string, unknown>>;
type Members = ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>;

// Invariants compare lists and objects at every event, so the next two functions allocate nothing for equal ones.

function listDifference(expected: readonly unknown[], actual: readonly unknown[]): Difference | undefined {
  for (let i = 0; i < expected.length || i < actual.length; i++) {
    const inner = firstDifference(expected[i], actual[i]);
    if (inner !== undefined) return { ...inner, path: `[${i}]${inner.path}` };
  }
  return sizeDifference(expected.length, actual.length);
}

function fieldDifference(expected: Fields, actual: Fields): Difference | undefined {
  for (const name in expected) {
    const inner = firstDifference(expected[name], actual[name]);
    if (inner !== undefined) return { ...inner, path: `.${name}${inner.path}` };
  }
  for (const name in actual)
    if (expected[name] === undefined && actual[name] !== undefined)
      return { path: `.${name}`, expected: undefined, actual: actual[name] };
  return undefined;
}

function memberDifference(expected: Map<unknown, unknown>, actual: Map<unknown, unknown>): Difference | undefined {
  for (const key of [...expected.keys(), ...actual.keys()]) {
    const inner = firstDifference(expected.get(key), actual.get(key));
    if (inner !== undefined) return { ...inner, path: `[${String(key)}]${inner.path}` };
  }
  return sizeDifference(expected.size, actual.size);
}

function sizeDifference(expected: number, actual: number): Difference | undefined {
  return expected === actual ? undefined : { path: '.length', expected, actual };
}

function kindOf(value: unknown): 'primitive' | 'bytes' | 'list' | 'map' | 'set' | 'object' {
  if (typeof value !== 'object' || value === null) return 'primitive';
  if (value instanceof Uint8Array) return 'bytes';
  if (Array.isArray(value)) return 'list';
  if (value instanceof Map) return 'map';
  return value instanceof Set ? 'set' : 'object';
}

/** The number of bytes that are shown from the first one that differs. */
const DIFFERING_BYTES_MAX = 8;

/**
 * Prints two values for a message. A printer shortens long values and may omit fields. If it gives different values the
 * same text, both texts also show the first place that differs: `"kkk"… (41 bytes) (key from byte 40: "1")`.
 */
export function printBoth<Value>(
  expected: Value,
  actual: Value,
  print: (value: Value) => string,
): [expected: string, actual: string] {
  const [wanted, found] = [print(expected), print(actual)];
  const difference = wanted === found ? firstDifference(expected, actual) : undefined;
  if (difference === undefined) return [wanted, found];
  const [place, left, right] = describeDifference(difference);
  const label = place === '' ? '' : `${place}: `;
  return [`${wanted} (${label}${left})`, `${found} (${label}${right})`];
}

function describeDifference({ path, expected, actual }: Difference): [place: string, expected: string, actual: string] {
  const place = path.replace(/^\./, '');
  if (!(expected instanceof Uint8Array && actual instanceof Uint8Array))
    return [place, printInner(expected), printInner(actual)];
  let at = 0;
  while (at < expected.length && expected[at] === actual[at]) at++;
  const rest = (bytes: Uint8Array): string =>
    at === bytes.length ? 'nothing' : printBytes(bytes.subarray(at, at + DIFFERING_BYTES_MAX));
  return [`${place} from byte ${at}`.trim(), rest(expected), rest(actual)];
}

/** Values of different types get different texts: `5`, `5n`, `"5"`. */
function printInner(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value instanceof Uint8Array) return `the bytes ${printBytes(value)}`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  const kind = kindOf(value);
  // eslint-disable-next-line typescript/no-base-to-string -- the value is not an object
  return kind === 'primitive' ? String(value) : `${kind === 'object' ? 'an' : 'a'} ${kind}`;
}
