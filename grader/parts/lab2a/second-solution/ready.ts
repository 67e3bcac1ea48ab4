// What a Raft node hands to its host, and what it learns when the host is done.
import type { Ready } from '#kit/raft/ready';
import type { RaftState } from '#kit/raft/state';
import { entriesBetween, lastIndex, termAt } from '#labs/lab2a/log';

function hasNewHardState({ term, vote, log, persisted }: RaftState): boolean {
  return term !== persisted.term || vote !== persisted.vote || log.committed !== persisted.commit;
}

export function hasReady(state: RaftState): boolean {
  const { log, messages, pendingSnapshot } = state;
  const hasEntries = log.stable < lastIndex(log) || log.applied < log.committed;
  return hasEntries || messages.length > 0 || pendingSnapshot !== undefined || hasNewHardState(state);
}

export function ready(state: RaftState): Ready {
  const { term, vote, log, pendingSnapshot } = state;
  return {
    hardState: hasNewHardState(state) ? { term, vote, commit: log.committed } : undefined,
    entries: entriesBetween(log, log.stable, lastIndex(log)),
    snapshot: pendingSnapshot,
    committedEntries: pendingSnapshot ? [] : entriesBetween(log, log.applied, log.committed),
    // Choice: `state.messages` only has to be empty afterwards. It is emptied in place, and the ready gets a new array.
    messages: state.messages.splice(0),
  };
}

export function advance(state: RaftState, done: Ready): void {
  const { log, pendingSnapshot } = state;
  if (done.hardState) state.persisted = { ...done.hardState };
  // Choice: "the same snapshot" is recognized by its index, not by the identity of the object.
  if (pendingSnapshot && pendingSnapshot.metadata?.index !== done.snapshot?.metadata?.index) return;
  state.pendingSnapshot = undefined;
  const written = done.entries.findLast(({ index, term }) => termAt(log, index) === term);
  log.stable = Math.max(log.stable, written?.index ?? 0);
  log.applied = Math.max(log.applied, done.committedEntries.at(-1)?.index ?? 0);
}
