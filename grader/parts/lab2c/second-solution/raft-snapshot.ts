// Snapshots in Raft: when a leader sends one, and what a follower does with it.
import { assert } from '#kit/assert';
import { ascending } from '#kit/raft/conf-state';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import { others, recognizeLeader } from '#labs/lab2a/election';
import { commitTo, resetTo, termAt } from '#labs/lab2a/log';

export function sendSnapshots(state: RaftState): void {
  const { log } = state;
  for (const to of others(state).toReversed()) {
    const progress = state.progress.get(to);
    if (!progress || progress.next > log.snapshotIndex) continue;
    // Choice: "you may send the snapshot instead of waiting" for pipelined appends. Only a probe or a snapshot is
    // awaited.
    if (progress.probing && progress.inflight.length > 0) continue;
    const term = termAt(log, log.applied);
    assert(term !== undefined, `the applied entry ${log.applied} is not in the log`);
    const metadata = { index: log.applied, term, confState: { nodes: [...state.members] } };
    state.messages.push(makeMessage(MessageType.MsgSnapshot, to, { snapshot: { data: new Uint8Array(0), metadata } }));
    state.progress.set(to, { ...progress, probing: true, inflight: [log.applied] });
  }
}

export function handleSnapshot(state: RaftState, message: Message): void {
  const { log } = state;
  const { snapshot, from } = message;
  assert(snapshot?.metadata !== undefined, 'a snapshot message has no metadata');
  const { index, term } = snapshot.metadata;
  recognizeLeader(state, from);
  if (termAt(log, index) === term) commitTo(log, index);
  else if (index > log.committed) restore(state, snapshot);
  state.messages.push(makeMessage(MessageType.MsgAppendResponse, from, { index: log.committed }));
}

export function restore(state: RaftState, snapshot: Snapshot): void {
  const { metadata } = snapshot;
  assert(metadata !== undefined, 'a snapshot has no metadata');
  resetTo(state.log, metadata.index, metadata.term);
  state.members = ascending(metadata.confState?.nodes ?? []);
  state.pendingSnapshot = snapshot;
}
