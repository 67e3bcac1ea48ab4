/**
 * Removes the names that only a browser has, such as `name` and `close`: a solution that forgot to declare one of them
 * fails as in Node. The rest of the program keeps what it has imported before.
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
