import { makeEntry, makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { type NodeState, type Receipt, isHarmfulReceipt } from './snapshot-harm';

/** A follower whose log has entries of term 1 after the snapshot at `start`. */
function follower(start: number, length: number, committed: number): NodeState {
  const entries = Array.from({ length }, (_, i) => makeEntry(1, start + 1 + i));
  const log = { snapshotIndex: start, snapshotTerm: 1, entries, committed, applied: committed, stable: start + length };
  return { term: 2, vote: 2, members: [1, 2], log };
}

const BEFORE = follower(0, 5, 2);

function isHarmful(index: number, change: Partial<Receipt>): boolean {
  const snapshot = { index, term: 1, confState: { nodes: [2, 1] } };
  return isHarmfulReceipt({ snapshot, before: BEFORE, after: BEFORE, messages: [], installed: undefined, ...change });
}

test('a node may ignore a snapshot, unless it acknowledges it', () => {
  expect(isHarmful(9, {})).toBe(false);
  expect(isHarmful(9, { messages: [makeMessage(MessageType.MsgAppendResponse, 2, { index: 9 })] })).toBe(true);
});

test('a snapshot that replaces the log must be installed', () => {
  expect(isHarmful(9, { after: follower(9, 0, 9), installed: 9 })).toBe(false);
  expect(isHarmful(9, { after: follower(9, 0, 9) })).toBe(true);
});

test('a snapshot whose last entry is in the log must not cost the entries after it', () => {
  expect(isHarmful(5, { after: follower(5, 0, 5), installed: 5 })).toBe(false);
  expect(isHarmful(4, { after: follower(4, 0, 4), installed: 4 })).toBe(true);
});
