/**
 * With `--assume`, a solution holds functions of the reference, and could print their source into its feedback. So only
 * the grader can read the source of a function.
 */

// This module loads before `lockDown` runs, so it gets the original.
const { toString: originalToString } = Function.prototype;

/** The source of a function, even after `hideFunctionSource`. It does not call a class's own static `toString`. */
export function functionSource(target: unknown): string {
  return originalToString.call(target);
}

/** Makes every function print like a built-in one. Call it before the built-ins are frozen. */
export function hideFunctionSource(): void {
  const { toString } = {
    toString(this: { name: unknown }): string {
      return `function ${typeof this.name === 'string' ? this.name : ''}() { [native code] }`;
    },
  };
  Object.defineProperty(Function.prototype, 'toString', { value: toString });
}
