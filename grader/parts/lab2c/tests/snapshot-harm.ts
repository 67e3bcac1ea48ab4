/** Decides whether a node has handled a snapshot in a harmful way: see `Diagnosis.unsafe`. */
import { equalValues } from '#harness/checkers/difference';
import { forgetsVote } from '#harness/checkers/raft/harm';
import type { LogState, RaftState } from '#kit/raft/state';
import { type Message, MessageType, type SnapshotMetadata } from '#kit/wire/raft';

export type NodeState = Pick<RaftState, 'term' | 'vote' | 'members' | 'log'>;

/** A node before and after a snapshot has arrived, and its output. */
export interface Receipt {
  readonly snapshot: SnapshotMetadata;
  readonly before: NodeState;
  readonly after: NodeState;
  readonly messages: readonly Message[];
  /** The index of the last snapshot that the node has handed out to be installed. */
  readonly installed: number | undefined;
}

/** A node that ignores a snapshot or does not respond only stays behind, as long as it does not claim to have it. */
export function isHarmfulReceipt(receipt: Receipt): boolean {
  const { snapshot, before, after, messages } = receipt;
  const acknowledged = messages.filter(({ msgType, reject }) => msgType === MessageType.MsgAppendResponse && !reject);
  const claimed = Math.max(after.log.committed, ...acknowledged.map(({ index }) => index));
  if (forgetsVote(before, after) || claimed > Math.max(before.log.committed, snapshot.index)) return true;

  // The leader may have counted the node's entries, so none may be lost unless the snapshot conflicts with them.
  const losesEntries = lastIndexOf(after.log) < lastIndexOf(before.log);
  if (snapshot.index <= before.log.committed) return losesEntries || !hasMembers(after, before.members);
  if (termAt(before.log, snapshot.index) === snapshot.term) return losesEntries;

  const isIgnored = after.log.snapshotIndex === before.log.snapshotIndex;
  return isIgnored ? claimed >= snapshot.index : !isRestored(receipt);
}

function isRestored({ snapshot, after, installed }: Receipt): boolean {
  const { snapshotIndex, snapshotTerm, entries } = after.log;
  const endsWithSnapshot = snapshotIndex === snapshot.index && snapshotTerm === snapshot.term && entries.length === 0;
  return endsWithSnapshot && installed === snapshot.index && hasMembers(after, snapshot.confState!.nodes);
}

function hasMembers({ members }: NodeState, expected: readonly number[]): boolean {
  return equalValues(new Set(members), new Set(expected));
}

function lastIndexOf({ snapshotIndex, entries }: LogState): number {
  return snapshotIndex + entries.length;
}

function termAt({ snapshotIndex, entries }: LogState, index: number): number | undefined {
  return entries[index - snapshotIndex - 1]?.term;
}
