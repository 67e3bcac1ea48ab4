import { newRaftState } from '#kit/raft/new-state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { Entry } from '#kit/wire/raft';

import { type NodeFacts, isPossible, readCallState } from './exam-state';

test.each<[string, NodeFacts]>([
  ['an entry of a later term than its own', { term: 0, lastTerm: 3 }],
  ['a commit index beyond its log', { commit: 3, lastIndex: 2 }],
  ['applied entries that are not committed', { applied: 2, commit: 1 }],
  ['applied entries beyond its log', { applied: 2, lastIndex: 1 }],
  ['the leadership of term 0', { role: 'leader', term: 0 }],
])('no node can have %s', (_, facts) => {
  expect(isPossible(facts)).toBe(false);
});

test.each<[string, NodeFacts]>([
  ['a new node', { role: 'follower', term: 0, lastIndex: 0, lastTerm: 0, commit: 0, applied: 0 }],
  ['a leader that has applied its log', { role: 'leader', term: 3, lastIndex: 4, lastTerm: 3, commit: 4, applied: 4 }],
  ['a node whose term is unknown', { lastTerm: 3 }],
])('the state of %s is possible', (_, facts) => {
  expect(isPossible(facts)).toBe(true);
});

test('a call can get a node with an entry of term 3 in term 3, but not in term 0', () => {
  const config = { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  const state = newRaftState(config, new MemoryRaftStorage());
  state.log.entries = [Entry.create({ index: 1, term: 3 })];
  expect(readCallState([{ ...state, term: 3 }]).isPossible).toBe(true);
  expect(readCallState([{ ...state, term: 0 }]).isPossible).toBe(false);
});
