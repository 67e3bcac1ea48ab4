import { check } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import type { Property } from '#harness/scenario/property';

interface Shape {
  readonly property: Property;
  /** For people. */
  readonly expected: string;
  readonly isValid: (result: unknown) => boolean;
}

const isBytes = (value: unknown): boolean => value instanceof Uint8Array;
const fieldsOf = (result: unknown): Readonly<Record<string, unknown>> =>
  (result ?? {}) as Readonly<Record<string, unknown>>;

/** What the functions of the part return, by their names. A solution can return anything. */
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

/** The functions of the part, with a check that each result is what the types say. */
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
