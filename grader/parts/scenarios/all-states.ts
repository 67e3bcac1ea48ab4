/**
 * Returns the name of the coverage point that an exploration reports when it has visited all `count` states, in
 * addition to the test's own coverage points. If the count changes, the exploration or the solution has changed.
 */
export function allStates(count: number): string {
  return `all ${count} states`;
}
