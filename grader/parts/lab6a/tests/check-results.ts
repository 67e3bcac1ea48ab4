import { check } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import { attempt } from '#harness/trace/attempt';
import type { Property } from '#harness/verdict/property';
import { equalBytes } from '#kit/bytes';

interface Shape {
  readonly property: Property;
  /** A description of the expected shape, for failure messages. */
  readonly expected: string;
  readonly isValid: (result: unknown) => boolean;
}

const isBytes = (value: unknown): boolean => value instanceof Uint8Array;
const fieldsOf = (result: unknown): Readonly<Record<string, unknown>> =>
  (result ?? {}) as Readonly<Record<string, unknown>>;

/** The expected shape of each function's result, keyed by function name. A solution can return anything. */
const SHAPES: Readonly<Record<string, Shape>> = {
  encodeKeyValue: { property: 'order of keys', expected: 'bytes', isValid: isBytes },
  encodeColumns: { property: 'order of keys', expected: 'bytes', isValid: isBytes },
  decodeKeyValue: {
    property: 'values in keys',
    expected: 'a value and the bytes after it',
    isValid: (result) => isBytes(fieldsOf(result).rest),
  },
  encodeRow: { property: 'stored rows', expected: 'bytes', isValid: isBytes },
  decodeRow: { property: 'stored rows', expected: 'an array', isValid: Array.isArray },
  entryOf: {
    property: 'index entries',
    expected: 'an entry whose key and value are bytes',
    isValid: (result) => isBytes(fieldsOf(result).key) && isBytes(fieldsOf(result).value),
  },
};

/** Wraps the solution's functions with a runtime check that each result has its declared type. */
export function withCheckedResults<Code extends object>(code: Code): Code {
  const functions = Object.entries(code).map(([name, call]: [string, (...args: unknown[]) => unknown]) => {
    const shape = SHAPES[name];
    if (shape === undefined) return [name, call];
    const checked = (...args: unknown[]): unknown => {
      const result = call(...args);
      check(
        shape.isValid(result),
        shape.property,
        () => `${name} was called. Expected ${shape.expected}, found ${printObject(result)}.`,
      );
      return result;
    };
    return [name, checked];
  });
  return Object.fromEntries(functions) as Code;
}

/**
 * If a value comes back changed, either the encoder or the decoder is wrong. To find out which, a test encodes the
 * changed value too. If that gives the same bytes, the encoder has lost the difference, and no decoder can restore it.
 *
 * @returns a sentence to append to the failure's message, or an empty text
 */
export function explainRoundTrip(bytes: Uint8Array, encodeDecoded: () => Uint8Array): string {
  const hasSameBytes = attempt(() => equalBytes(bytes, encodeDecoded())) === true;
  return hasSameBytes ? ' The wrong result is encoded to the same bytes.' : '';
}
