/** Checks that a value from JSON has the shape of a type. Unknown fields are allowed, because versions may add some. */

/** @param trail gets the path to the first wrong value, from the outside in */
export type Check = (value: unknown, trail?: string[]) => boolean;

export const anything: Check = () => true;
export const text: Check = (value) => typeof value === 'string';
export const flag: Check = (value) => typeof value === 'boolean';
export const count: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
/** The bound keeps sums and products finite. */
export const number: Check = (value) => typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER;
export const isObject: Check = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

export function matching(pattern: RegExp): Check {
  return (value) => typeof value === 'string' && pattern.test(value);
}

export function oneOf(...values: readonly unknown[]): Check {
  return (value) => values.includes(value);
}

export function optional(check: Check): Check {
  return (value, trail) => value === undefined || check(value, trail);
}

export function nullable(check: Check): Check {
  return (value, trail) => value === null || check(value, trail);
}

export function list(item: Check, max = Infinity, min = 0): Check {
  return (value, trail) =>
    Array.isArray(value) &&
    value.length >= min &&
    value.length <= max &&
    value.every((each, i) => checkField(item, each, String(i), trail));
}

/** An object with any names of fields. */
export function table(entry: Check, max = Infinity): Check {
  return (value, trail) =>
    isObject(value) &&
    Object.keys(value as object).length <= max &&
    Object.entries(value as object).every(([name, each]) => checkField(entry, each, name, trail));
}

/** With `Shape`, the compiler notices a field that has no check. */
export function fields<Shape = Record<string, unknown>>(checks: NoInfer<Record<keyof Shape, Check>>): Check {
  const entries = Object.entries<Check>(checks);
  return (value, trail) =>
    isObject(value) &&
    entries.every(([name, check]) => checkField(check, (value as Record<string, unknown>)[name], name, trail));
}

/** Adds a rule between the parts of a value that has passed `check`. */
export function withRule<Shape>(check: Check, name: string, holds: (value: Shape) => boolean): Check {
  return (value, trail) => check(value, trail) && checkField(() => holds(value as Shape), value, name, trail);
}

/** What is wrong with a value, as a clause; `undefined` if it passes. */
export function whyInvalid(value: unknown, check: Check): string | undefined {
  const trail: string[] = [];
  if (check(value, trail)) return undefined;
  return trail.length === 0 ? 'it has other content' : `the field ${trail.join('.')} is missing or invalid`;
}

function checkField(check: Check, value: unknown, name: string, trail: string[] | undefined): boolean {
  const isValid = check(value, trail);
  if (!isValid) trail?.unshift(name);
  return isValid;
}
