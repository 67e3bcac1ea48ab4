/**
 * What a complete exploration covers, beside the coverage points of its test. If the number changes, the exploration or
 * the solution has changed.
 */
export function allStates(count: number): string {
  return `all ${count} states`;
}
