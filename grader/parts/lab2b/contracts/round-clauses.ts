/** The clauses of `handleReadies`, in the order of a round. */
import type { Clause } from '#grader/diagnosis/contracts/contract';

export const TAKES_ONE_READY: Clause = {
  broken: 'did not take exactly one ready from a peer',
  hint: 'Raft hands out its work only once, and keeps changing while you wait. Which readies belong to this round?',
};
export const INSTALLS_FIRST: Clause = {
  broken: 'did not install the snapshot of a ready before handling the rest of that ready',
  hint: 'A snapshot replaces the whole log, and installing it takes time. What has to wait until it is in the batch?',
  exam: {
    rule:
      "A snapshot is installed completely before the rest of its ready, because the ready's entries come after " +
      'the snapshot.',
  },
};
export const PERSISTS_ALL: Clause = {
  broken: 'wrote a synced batch in which a part of a ready is missing',
  hint: 'Imagine a crash after this write. Does the disk have the snapshot, entries and hard state of each ready?',
};
export const SYNCS: Clause = {
  broken: 'wrote entries, a term, a vote or a snapshot without a sync',
  hint: 'What can a crash do to this write, and what have your messages promised by then?',
  exam: {
    rule:
      'Entries, a term, a vote and a snapshot are synced, because the messages of the ready promise that they are ' +
      'durable.',
    harm:
      'After a power failure, the node can vote twice in a term, or lack an entry that the leader has counted as ' +
      'committed.',
    question: 'Is the write of this ready synced?',
  },
};
export const SYNCS_ONCE: Clause = {
  courseRule: 'twoWrites',
  broken: 'wrote more synced batches than the round needs',
  hint: 'A sync is slow. How many does a round need for all of its peers, and when does it need none?',
};
export const SENDS_WHEN_DURABLE: Clause = {
  broken: 'sent a message before all readies of the round were durable',
  hint: 'If the power fails right after this message has left, what does the restarted store still know?',
  exam: {
    rule: 'A message is a promise about the sender’s disk, so it leaves only when term, vote and entries are durable.',
    harm:
      'A crash in between lets the node vote twice in a term, or lose an entry that the leader has counted as ' +
      'committed.',
  },
};
export const SENDS_ALL: Clause = {
  broken: 'did not send exactly the messages of a ready, in the same order as in the ready',
  hint: 'Do you pass each message to `send` of its own peer, exactly once? What if the ready has nothing else?',
};
export const SENDS_IN_TIME: Clause = {
  broken: 'returned before it had sent all messages of a ready',
  hint: 'Does each message reach `send`, even if the ready has nothing else? Do you await every step before that?',
};
export const APPLIES_COMMITTED: Clause = {
  broken: 'applied a list of entries that differs from the committed entries of the ready',
  hint: 'Which field of a ready has the entries to apply? Does every round apply each of them exactly once?',
};
export const APPLIES_TOGETHER: Clause = {
  broken: 'did not pass the committed entries of all peers to one call of `applyCommitted`',
  hint: 'Each call makes its own disk write. How many writes may a round use to apply the entries of all its peers?',
};
export const APPLIES_WHEN_STORED: Clause = {
  broken: 'applied an entry before that entry was in the log on disk',
  hint: 'An entry can be new and committed in the same ready. What does a crash between your two writes leave?',
  exam: {
    rule: 'An entry is applied only when it is durable in the stored log.',
    harm: 'After a crash, the applied index can be beyond the end of the log, and the peer cannot restart.',
  },
};
export const LEAVES_WAITING: Clause = {
  courseRule: 'answerWhenKnown',
  broken: 'answered a proposal before an applied entry had decided its outcome',
  hint: 'Can another store still have the entry of this proposal, and commit it?',
};
export const ADVANCES_LAST: Clause = {
  broken: 'called `advance` before the work of the ready was done',
  hint: 'What does `advance` tell Raft? Has each of these steps run, and have you waited for it?',
  exam: {
    rule: '`advance` tells Raft that the ready is persisted and applied, so it comes after both have completed.',
    harm:
      'Raft relies on work that can still fail, and the next round or a snapshot uses data that lack these ' +
      'entries.',
  },
};
export const ADVANCES_ONCE: Clause = {
  broken: "did not call `advance` exactly once, with the peer's ready",
  hint: 'How does each Raft node learn which work is done, even if its ready had little to do?',
};
export const ADVANCES_IN_TIME: Clause = {
  broken: 'returned before it had called `advance` for a ready',
  hint: 'The next round can begin when you return. Does each Raft node know by then which work is done?',
};
export const STORES_COMMIT: Clause = {
  broken: 'returned before it had stored the hard state of a ready',
  hint: 'A hard state has three fields. Does it reach the disk in this round, even if just one of them has changed?',
};
