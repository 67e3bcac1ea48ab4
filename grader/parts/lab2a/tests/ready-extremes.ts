/**
 * Goal: the readies omit nothing, and their functions compare whole numbers. Method: set the state directly, to
 * numbers that are equal modulo 2^32, or to almost equal contents. The readies are checked after the last call.
 */
import { printObject } from '#harness/scenario/print-object';
import { nearMessages, nearValues } from '#grader/parts/scenarios/near-duplicates';
import { MODULUS, checkManyEntries } from '#grader/parts/scenarios/raft/extremes';
import { checkEqual, checkSame } from '#harness/scenario/check';
import type { Modules } from '#harness/simulation/modules';
import { appliesWrongEntry, forgetsVote, lacksEntry } from '#harness/checkers/raft/harm';
import { withSubject } from '#harness/verdict/subject';
import { EMPTY_BYTES } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { makeEntry } from '#kit/raft/message';
import { newRaftState } from '#kit/raft/new-state';
import type { RaftState } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import type { Entry, Snapshot } from '#kit/wire/raft';

import { READY, entries, expectEntries, expectHardState } from './ready-expectations';

export type ReadyFunctions = Modules['#labs/lab2a/ready'];
/** Loads the solution's ready.ts. The trace shows each call of its functions, and `state` after it. */
export type LoadFunctions = (state: RaftState) => ReadyFunctions;

export function newState(limits: Partial<RaftConfig> = {}): RaftState {
  const config = { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  return newRaftState({ ...config, ...limits }, new MemoryRaftStorage());
}

/** Changes the state as lab2c does when it receives a snapshot: it is pending, and the log begins after it. */
export function setPendingSnapshot(state: RaftState, snapshot: Snapshot): void {
  const { term, index } = snapshot.metadata!;
  const indexes = { snapshotIndex: index, committed: index, applied: index, stable: index };
  Object.assign(state.log, { ...indexes, snapshotTerm: term, entries: [] });
  Object.assign(state, { term, pendingSnapshot: snapshot });
}

export function receiveSnapshot(state: RaftState, index: number, data: Uint8Array): void {
  setPendingSnapshot(state, { data, metadata: { index, term: state.term, confState: { nodes: [1, 2, 3] } } });
}

/** A solution may divide the committed entries among several readies. Adds those of the later readies to `first`. */
export function withRest(
  { ready, advance }: Omit<ReadyFunctions, 'hasReady'>,
  state: RaftState,
  first: readonly Entry[],
): Entry[] {
  const all = [...first];
  for (let last = first; last.length > 0 && all.length < state.log.committed; all.push(...last)) {
    const next = ready(state);
    last = next.committedEntries;
    advance(state, next);
  }
  return all;
}

export function expectToPersist(found: readonly Entry[], expected: readonly Entry[], what: string): void {
  checkManyEntries(found, expected, READY, what, () => ({ unsafe: lacksEntry(found, expected) }));
}

export function expectToApply(found: readonly Entry[], expected: readonly Entry[], what: string): void {
  checkManyEntries(found, expected, READY, what, () => ({ unsafe: appliesWrongEntry(found, expected) }));
}

export function noticesCongruentChanges(load: LoadFunctions): void {
  const state = newState();
  const { hasReady, ready, advance } = load(state);
  const expectChange = (what: string): void => {
    checkEqual(hasReady(state), true, READY, `${what}. Expected hasReady to return`);
    const done = ready(state);
    withSubject(
      () => ({ unsafe: forgetsVote(state, done.hardState ?? state.persisted) }),
      () => expectHardState(done.hardState, { term: state.term, vote: state.vote, commit: state.log.committed }, what),
    );
    advance(state, done);
  };
  state.term = MODULUS;
  expectChange('The term rose by 2^32');
  state.vote = MODULUS;
  expectChange('The node voted for node 2^32');
  receiveSnapshot(state, MODULUS, EMPTY_BYTES);
  expectChange('A snapshot raised the commit index by 2^32');

  receiveSnapshot(state, 2 * MODULUS, EMPTY_BYTES);
  const first = ready(state);
  receiveSnapshot(state, 3 * MODULUS, EMPTY_BYTES);
  advance(state, first);
  const moved = 'A second snapshot raised the commit index between ready and advance';
  const [index, { term }] = [3 * MODULUS, state];
  state.log.entries = entries(term, index + 1, index + 2);
  const second = ready(state);
  expectHardState(second.hardState, { term, vote: state.vote, commit: index }, moved);
  const later = `A second snapshot arrived before the one as of ${2 * MODULUS} was installed`;
  checkEqual(second.snapshot?.metadata?.index, index, 'pending snapshot', `${later}. Expected in the next ready`);

  state.term += MODULUS;
  const replacement = entries(state.term, index + 2, index + 2);
  state.log.entries = [state.log.entries[0]!, ...replacement];
  advance(state, second);
  const what = `Before advance, a new leader replaced ${index + 2}@${term}. To persist then`;
  const third = ready(state);
  expectEntries(third.entries, replacement, what, READY, () => ({ unsafe: lacksEntry(third.entries, replacement) }));
}

/** Nothing is merged or left out because it resembles something else, in the same ready or in the one before. */
export function handsOutNearDuplicates(load: LoadFunctions): void {
  const state = newState();
  const { ready, advance } = load(state);
  const written = nearValues().map((data, i) => makeEntry(3, i + 1, data));
  state.term = 3;
  state.log.entries = [...written];
  for (const field of ['entries', 'committedEntries'] as const) {
    state.messages = nearMessages(1, 2, 3);
    const done = ready(state);
    for (const [i, expected] of nearMessages(1, 2, 3).entries())
      checkSame(done.messages[i], expected, READY, {
        print: (message) => (message === undefined ? 'none' : printObject(message)),
        message: (wanted, found) => `Similar messages wait. Expected ${wanted} as message ${i + 1}, found ${found}.`,
      });
    advance(state, done);
    const found = field === 'entries' ? done.entries : withRest({ ready, advance }, state, done.committedEntries);
    const expectEqual = field === 'entries' ? expectToPersist : expectToApply;
    expectEqual(found, written, `Four entries have equal or similar data. The ${field} of the ready`);
    state.log.committed = written.length;
  }
}
