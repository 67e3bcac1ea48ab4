import { commitTo, termAt } from '#labs/lab2a/log';
import type { RaftState } from '#kit/raft/state';
import type { CommittedEntry } from '#kit/wire/raft-server';

/**
 * Commits the log up to an entry that another node knows to be committed. Has no effect unless this log has the same
 * entry, because only then are the two logs identical up to it (Raft, section 5.3). Has no effect on a leader either,
 * which computes its own commit index.
 */
export function learnCommitted({ log, role }: RaftState, { index, term }: CommittedEntry): void {
  if (role !== 'leader' && index > log.committed && termAt(log, index) === term) commitTo(log, index);
}
