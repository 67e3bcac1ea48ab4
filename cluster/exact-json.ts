/**
 * Like `JSON.stringify`, but it refuses what that would silently change. Only a field that is `undefined` may be left
 * out.
 *
 * @param refuse gets the first value that JSON cannot represent
 */
export function exactJson(whole: unknown, refuse: (value: unknown) => never): string {
  return JSON.stringify(whole, function (this: Record<string, unknown>, name: string): unknown {
    const value = this[name];
    const isAbsentField = value === undefined && name !== '' && !Array.isArray(this);
    return isAbsentField || isJson(value) ? value : refuse(value);
  });
}

function isJson(value: unknown): boolean {
  if (typeof value !== 'object')
    return typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  return value === null || Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value));
}
