/**
 * Removes the globals that only a browser has, such as `name` and `close`. So a solution that forgot to declare such a
 * variable fails as it does in Node. Code that has already imported a global keeps it.
 */
export function hideGlobals(): void {
  for (
    let owner: object | null = globalThis;
    owner !== null && owner !== Object.prototype;
    owner = Object.getPrototypeOf(owner) as object | null
  ) {
    for (const name of Object.getOwnPropertyNames(owner))
      if (BROWSER_ONLY.has(name)) Reflect.deleteProperty(owner, name);
  }
}

const BROWSER_ONLY: ReadonlySet<string> = new Set([
  'name',
  'self',
  'origin',
  'close',
  'location',
  'status',
  'caches',
  'fonts',
  'isSecureContext',
]);
