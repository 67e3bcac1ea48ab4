import { commitTo, termAt } from '#labs/lab2a/log';
import type { RaftState } from '#kit/raft/state';
import type { CommittedEntry } from '#kit/wire/raft-server';

/**
 * Commits the log up to an entry that another node knows to be committed. Has no effect if this log does not have the
 * entry: only up to a common entry are two logs the same (Raft, section 5.3). A leader decides by itself what is
 * committed.
 */
export function learnCommitted({ log, role }: RaftState, { index, term }: CommittedEntry): void {
  if (role !== 'leader' && index > log.committed && termAt(log, index) === term) commitTo(log, index);
}
