/** The notes for exams that several clauses have in common. */
import type { ExamNote } from './contract';

export const ANSWERS_AFTER_WRITE: ExamNote = {
  rule: 'A success may be reported only when the write has completed.',
  harm: 'The client trusts a write that may still fail, and its next read can miss it.',
};

export const PASSES_DISK_ERROR: ExamNote = {
  rule: 'After an error of the disk, nothing is known about the data. So the code stops, and throws the error.',
};

export const APPEND_FITS: ExamNote = {
  rule: 'An append fits exactly if the log has its previous entry with the same term, or has compacted it.',
  harm: 'If a gap or a conflict is accepted, logs diverge unnoticed. If a match is refused, the follower lags.',
  question: 'Does the append fit?',
};

export const PROVES_ONLY_SENT: ExamNote = {
  rule: 'An append proves a match only up to its last entry. Later entries of the follower may be stale.',
  harm: 'If the index is too high, the leader commits entries that a majority lacks. If too low, commits stall.',
};

export const COMMIT_BOUNDS: ExamNote = {
  rule: 'The commit index follows the given one, but never falls, and never passes the entries known to match.',
  harm:
    'If it is too high, entries are applied that are missing or get replaced. If it is too low, the node lags, or ' +
    'lets applied entries be replaced.',
  question: 'What is the commit index afterwards?',
};

export const FINDS_MATCH: ExamNote = {
  rule: 'A rejection names the last entry that can still match: its index and term are not above those of the append.',
  harm:
    'If it names an earlier one, the leader resends what the follower has. With a later one, the repair is slow or ' +
    'never ends.',
};
