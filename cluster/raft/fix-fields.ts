/**
 * Makes the named fields of `host` read-only, and forbids new fields. A solution gets the host object, and must not be
 * able to replace the fields and methods on which the checkers rely.
 */
export function fixFields<Host extends object>(host: Host, names: readonly (keyof Host)[]): void {
  for (const name of names) Object.defineProperty(host, name, { writable: false, configurable: false });
  Object.preventExtensions(host);
}
