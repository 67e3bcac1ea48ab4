/**
 * The coverage point that a complete exploration reports in addition to those of its test. If the count changes, the
 * exploration or the solution has changed.
 */
export function allStates(count: number): string {
  return `all ${count} states`;
}
