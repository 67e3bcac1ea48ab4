/** Names one attempt of a proposer. No two attempts have the same ballot, even after a restart of their server. */
export type Ballot = readonly [counter: number, server: number, incarnation: number];

/** Smaller than every ballot of a proposer. */
export const NO_BALLOT: Ballot = [0, 0, 0];

export function compareBallots(left: Ballot, right: Ballot): number {
  return left[0] - right[0] || left[1] - right[1] || left[2] - right[2];
}
