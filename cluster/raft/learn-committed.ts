import { commitTo, termAt } from '#labs/lab2a/log';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type { CommittedEntry } from '#kit/wire/raft-server';

/**
 * Commits the log up to an entry that another node knows to be committed. Has no effect unless this log has the same
 * entry, because only then are the two logs identical up to it (Raft, section 5.3). Has no effect on a leader either,
 * which computes its own commit index.
 */
export function learnCommitted({ log, role }: RaftState, { index, term }: CommittedEntry): void {
  if (role !== 'leader' && index > log.committed && termAt(log, index) === term) commitTo(log, index);
}

/**
 * Whether a message is an append that conflicts with a committed entry. The host drops it.
 *
 * In plain Raft, a node learns of a commit together with the term of a leader that has the entry, and then rejects all
 * earlier leaders. `learnCommitted` brings no term. So the node can still accept a deposed leader that was elected
 * without the entry, before a later leader committed it (figure 8).
 */
export function conflictsWithCommitted({ log }: RaftState, { msgType, index, logTerm, entries }: Message): boolean {
  if (msgType !== MessageType.MsgAppend || index >= log.committed) return false;
  // By Log Matching, it is enough to compare the last committed entry that the append has.
  const last = entries.findLast((entry) => entry.index <= log.committed) ?? { index, term: logTerm };
  return last.index >= log.snapshotIndex && termAt(log, last.index) !== last.term;
}
