/**
 * Part 2c, in Raft: snapshots (Raft, section 7). If a follower needs entries that the leader has
 * discarded, the leader sends a snapshot, and the follower replaces its state with the snapshot's.
 * Import the helpers that you wrote in lab2a from `#labs/lab2a/election` and `#labs/lab2a/log`.
 */
import { commitTo, resetTo, termAt } from '#labs/lab2a/log';
import { recognizeLeader, others } from '#labs/lab2a/election';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType, type Snapshot, type SnapshotMetadata } from '#kit/wire/raft';

/**
 * A leader sends a snapshot to each follower whose next entry was discarded, unless one is already
 * in flight to it. The host can call this after any event of a leader whose log was compacted.
 *
 * The message's metadata has the index and term of the last applied entry, and the members. Its
 * data is empty: the host adds the data when it sends the message. If the data is newer by then,
 * the host also updates the metadata.
 *
 * The snapshot counts as a probe: afterwards the follower's `probing` is true, and its `inflight`
 * has just the snapshot's index. Its `next` stays at or before `log.snapshotIndex`.
 *
 * @hint
 * Compare the follower's `next` with `log.snapshotIndex`. Set `probing` and `inflight`, and leave
 * `next` alone. Your lab2a does the rest: a response completes the snapshot, and if it is lost, a
 * response to a heartbeat allows a retry (`resumeAppends`).
 */
export function sendSnapshots(state: RaftState): void {
  for (const to of others(state)) if (needsSnapshot(state, to)) sendSnapshot(state, to);
}

function needsSnapshot({ log, progress }: RaftState, to: number): boolean {
  const { next, probing, inflight } = progress.get(to)!;
  // There is no separate state for a snapshot in flight. It counts as the one probe that a leader
  // may have in flight, so lab2a sends no appends meanwhile, and allows a retry if it is lost.
  // Pipelined appends are no reason to wait, because the entries after them were discarded.
  return next <= log.snapshotIndex && !(probing && inflight.length > 0);
}

function sendSnapshot(state: RaftState, to: number): void {
  const { log, members } = state;
  const progress = state.progress.get(to)!;
  const metadata: SnapshotMetadata = {
    index: log.applied,
    term: termAt(log, log.applied)!,
    confState: { nodes: [...members] },
  };
  state.messages.push(
    makeMessage(MessageType.MsgSnapshot, to, { snapshot: { data: new Uint8Array(0), metadata } }),
  );
  progress.probing = true;
  progress.inflight = [metadata.index];
}

/**
 * Handles a snapshot of the current term. As with an append, the node follows the sender.
 * Afterwards everything up to the snapshot's index is committed. The snapshot replaces the log
 * (`restore`) only if the follower lacks an entry that the snapshot stands for. The commit index
 * never decreases.
 *
 * The follower always responds with a `MsgAppendResponse` that has its commit index after the call.
 * For a stale snapshot, the snapshot's index is correct too.
 *
 * @hint
 * Recognize the leader. Then there are three cases:
 *
 * - The index is not above the commit index: the snapshot is stale (late or duplicated) and is
 *   ignored.
 * - The log has the snapshot's last entry, with the same term: only the commit index moves to it.
 *   The log stays, because the leader may have counted this node's copies of the entries after it.
 * - Otherwise the snapshot replaces the log.
 */
export function handleSnapshot(state: RaftState, message: Message): void {
  recognizeLeader(state, message.from);
  const snapshot = message.snapshot!;
  const { index, term } = snapshot.metadata!;
  if (index > state.log.committed) {
    if (termAt(state.log, index) === term) commitTo(state.log, index);
    else restore(state, snapshot);
  }
  state.messages.push(
    makeMessage(MessageType.MsgAppendResponse, message.from, { index: state.log.committed }),
  );
}

/**
 * Restores this node's state from `snapshot`: the log is empty and starts after the snapshot's last
 * entry, the members are those of the snapshot in ascending order, and `pendingSnapshot` holds the
 * snapshot for the next ready, so that the store installs it.
 */
export function restore(state: RaftState, snapshot: Snapshot): void {
  const { index, term, confState } = snapshot.metadata!;
  resetTo(state.log, index, term);
  state.members = [...confState!.nodes].sort((left, right) => left - right);
  state.pendingSnapshot = snapshot;
}
