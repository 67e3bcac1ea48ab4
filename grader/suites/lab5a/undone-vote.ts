import type { RaftStatus } from '#kit/raft/state';

type Vote = Pick<RaftStatus, 'term' | 'vote'>;

/**
 * Whether a node has taken back its term or its vote, so that it can vote twice in one term. A later term, or a vote
 * that it need not have given, only disturbs the group.
 */
export function undoesVote(before: Vote, after: Vote): boolean {
  if (after.term !== before.term) return after.term < before.term;
  return before.vote !== 0 && after.vote !== before.vote;
}
