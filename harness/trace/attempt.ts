/** Returns `undefined` if `compute` throws. It reads values of the solution, which may be invalid. */
export function attempt<Value>(compute: () => Value): Value | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
