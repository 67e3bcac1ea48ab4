/** The clauses of `applyCommitted`: first those about its batch, then those about its answers. */
import type { Clause } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';

export const ASKS_FIRST: Clause = {
  broken: 'did not call `checkApply` for a command just before applying that command',
  hint: 'An admin command can change the region at any entry. Which commands have to be checked, and when?',
};
export const APPLIES_ADMIN: Clause = {
  broken: 'called `applyAdmin` too many times, or with the wrong command',
  hint: 'If `checkApply` accepts an admin command, does every peer pass it to `applyAdmin`, with the right entry?',
};
export const APPLIES_ADMIN_IN_TIME: Clause = {
  broken: 'wrote the batch before it had called `applyAdmin` for an admin command',
  hint: '`applyAdmin` adds the effects of an accepted command to the batch. Which peers must call it, and when?',
};
export const INDEX_IS_CURRENT: Clause = {
  broken: 'called `applyAdmin` while `peer.applyState` had a wrong applied index',
  hint: 'An admin command reads `peer.applyState`. What is its applied index in the middle of your list of entries?',
};
export const WRITES_ONCE: Clause = {
  broken: 'did not use exactly one disk write to apply the entries',
  hint: 'What does a crash leave if the effects and the applied indexes are not all in one batch?',
};
export const WRITES_IN_TIME: Clause = {
  broken: 'returned before it had begun to write the applied entries',
  hint: 'What must be on the disk when your promise resolves, even if the entries change no data?',
};
export const DOES_NOT_SYNC: Clause = {
  courseRule: 'twoWrites',
  broken: 'synced the batch that applies the entries, although this batch must be unsynced',
  hint: 'Suppose that a crash loses this batch. Can the store compute it again, and from what?',
};
export const STORES_INDEX: Clause = {
  broken: 'did not add the correct new apply state to the batch',
  hint: 'After a restart, where does each peer continue? Do you count every entry, even one without an effect?',
  exam: {
    rule: 'The applied index is written in the same batch as the effects of its entries.',
    harm: 'After a crash, the store repeats or skips commands, and differs from the others.',
  },
};
export const SKIPS_IDLE_PEER: Clause = {
  courseRule: 'twoWrites',
  broken: 'wrote the apply state of a peer that had no entries to apply',
  hint: 'Which peers have an apply state that differs from the one on disk?',
};
export const UPDATES_STATE: Clause = {
  broken: 'left a wrong value in `peer.applyState`',
  hint: 'Which entries count as applied, and who else changes `peer.applyState` while you apply them?',
};
export const HAS_EFFECTS: Clause = {
  broken: 'wrote a batch whose changes differ from the commands in the committed entries',
  hint: 'Go through the entries by hand, request by request. Which change of this key is the last one that counts?',
};
export const SKIPS_REFUSED: Clause = {
  broken: 'applied a command although `checkApply` had refused it',
  hint: 'What does a refusal promise to the client, and what do the other peers do with this entry?',
  exam: {
    rule:
      'If `checkApply` refuses a committed command, the command has no effect, because the region has changed ' +
      'since it was proposed.',
    harm: 'It writes keys that may belong to another region now, although its client is told that it failed.',
  },
};
export const WAITS_FOR_WRITE: Clause = {
  broken: 'returned before the engine had finished writing the batch',
  hint: 'What does your caller assume about the disk when your promise resolves?',
  exam: notes.ANSWERS_AFTER_WRITE,
};
export const RUNS_AFTER_WRITE: Clause = {
  broken: 'did not call `afterWrite` exactly once between the disk write and the answer',
  hint: '`afterWrite` completes an admin command on this store. Which peers must call it, and when?',
};
export const ANSWERS_AFTER_WRITE: Clause = {
  broken: 'answered a proposal before the batch was written successfully',
  hint: 'What would a client read right after this answer? And what if the write fails?',
  exam: notes.ANSWERS_AFTER_WRITE,
};
export const ANSWERS_DECIDED: Clause = {
  courseRule: 'answerWhenKnown',
  broken: 'had not yet answered a decided proposal when `advance` was called',
  hint:
    'Any entry can decide a proposal, even a no-op or an entry at another index. Can this proposal still take ' +
    'effect? If not, when is its answer due?',
  exam: {
    rule:
      'A proposal is answered once its index is applied. An applied entry of a later term also decides it: it ' +
      'can never commit.',
    harm: 'The client hangs although the outcome is decided, instead of continuing or retrying.',
    question: 'Which answer does the proposal get now, if any?',
  },
};
export const ANSWERS_ONLY_DECIDED: Clause = {
  broken: 'answered a proposal before the applied entries had decided its outcome',
  hint: 'Can another store still have the entry of this proposal, and commit it?',
  exam: {
    rule:
      'A proposal waits until its index or an entry of a later term is applied. Until then it can still commit, or ' +
      'be lost.',
    harm:
      'After a false failure, the client retries, and its write is applied twice. After a false success, its write ' +
      'can be lost.',
    question: 'Which answer does the proposal get now, if any?',
  },
};
export const ANSWERS_TRULY: Clause = {
  broken: 'gave a proposal the wrong answer',
  hint: 'What identifies the entry of a proposal? What do the applied entries prove about its command?',
  exam: {
    rule:
      'A proposal gets the result of the entry with its index and term, which can be a refusal. It is stale if ' +
      'another term took its place.',
    question: 'Which answer does the proposal get now, if any?',
  },
};
export const ANSWERS_IN_ORDER: Clause = {
  broken: 'did not answer the proposals in the order of their log entries',
  hint: 'Which entry decides each of these proposals? Do refusals and reads wait for their turn too?',
};
export const ANSWERS_COMPLETELY: Clause = {
  broken: 'gave an answer with the wrong content',
  hint: 'What belongs in the answer to a write, to a read and to an admin command, and what does not?',
};
export const GIVES_FRESH_READER: Clause = {
  broken: 'did not answer a read with a new, open reader that sees the effects of all earlier entries',
  hint: 'A reader shows the data as they were when it was opened. When do you open it, and who closes it?',
};
