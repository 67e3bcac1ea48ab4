import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import {
  ConfChangeTransition,
  ConfChangeType,
  ConfChangeV2,
  EntryType,
  type Message,
  MessageType,
} from '#kit/wire/raft';

import { RaftNode } from '#cluster/raft-node';

const { AddNode, AddLearnerNode, RemoveNode } = ConfChangeType;

function change(...changes: (readonly [ConfChangeType, number])[]): ConfChangeV2 {
  return {
    transition: ConfChangeTransition.Auto,
    changes: changes.map(([changeType, nodeId]) => ({ changeType, nodeId })),
    context: EMPTY_BYTES,
  };
}

const REPLACE_3_BY_4 = change([AddNode, 4], [RemoveNode, 3]);

function makeNode(config: Partial<RaftConfig> = {}, storage = new MemoryRaftStorage()): RaftNode {
  const ticks = { electionTicks: 10, heartbeatTicks: 1 };
  return new RaftNode(
    { id: 1, members: [1, 2, 3], ...ticks, changesMembers: true, jointConsensus: true, random: () => 0, ...config },
    storage,
  );
}

function answer(node: RaftNode, msgType: MessageType, from: number, fields: Partial<Message> = {}): void {
  node.step(makeMessage(msgType, node.status().id, { from, term: node.status().term, ...fields }));
}

/** Handles all readies as a host does. @returns the messages */
function settle(node: RaftNode): Message[] {
  const sent: Message[] = [];
  while (node.hasReady()) {
    const ready = node.ready();
    sent.push(...ready.messages);
    for (const { entryType, data } of ready.committedEntries)
      if (entryType === EntryType.EntryConfChangeV2) node.applyConfChangeV2(ConfChangeV2.decode(data));
    node.advance(ready);
  }
  return sent;
}

/** The followers acknowledge the leader's whole log. */
function acknowledge(node: RaftNode, ...followers: readonly number[]): void {
  for (const follower of followers)
    answer(node, MessageType.MsgAppendResponse, follower, { index: node.status().lastIndex });
}

/** Node 1 leads, and the learners are members. */
function makeLeader(learners: readonly number[] = [], config: Partial<RaftConfig> = {}): RaftNode {
  const node = makeNode(config);
  node.campaign();
  for (const { msgType, to, term, context } of settle(node))
    if (msgType === MessageType.MsgPreVote) answer(node, MessageType.MsgPreVoteResp, to, { term, context });
  answer(node, MessageType.MsgRequestVoteResponse, 2);
  settle(node);
  acknowledge(node, 2);
  settle(node);
  for (const learner of learners) {
    node.proposeConfChangeV2(change([AddLearnerNode, learner]));
    acknowledge(node, 2);
    settle(node);
  }
  return node;
}

test('the entries that learners have are not committed', () => {
  const node = makeLeader([4, 5, 6]);
  const { index } = node.propose(bytesOf('x'));
  acknowledge(node, 4, 5, 6);
  const sent = settle(node);
  expect(node.status()).toMatchObject({ members: [1, 2, 3, 4, 5, 6], commit: index - 1 });
  expect(sent.filter(({ commit }) => commit >= index)).toEqual([]);
  acknowledge(node, 3);
  expect(node.status().commit).toBe(index);
});

test('a joint configuration needs both majorities, and the leader leaves it by itself', () => {
  const node = makeLeader();
  const { index } = node.proposeConfChangeV2(REPLACE_3_BY_4);
  acknowledge(node, 2);
  settle(node);
  expect(node.inspect().confState).toEqual({
    voters: [1, 2, 4],
    votersOutgoing: [1, 2, 3],
    learners: [],
    learnersNext: [],
    autoLeave: true,
  });
  expect(node.status()).toMatchObject({ commit: index, lastIndex: index + 1 });
  acknowledge(node, 3);
  expect(node.status().commit).toBe(index);
  acknowledge(node, 4);
  settle(node);
  expect(node.status()).toMatchObject({ commit: index + 1, members: [1, 2, 4] });
});

test('votes of learners do not elect a leader, and no vote of theirs is needed', () => {
  const node = makeLeader([4, 5, 6, 7]);
  answer(node, MessageType.MsgHeartbeat, 2, { term: node.status().term + 1 });
  node.campaign();
  for (const learner of [4, 5, 6, 7]) answer(node, MessageType.MsgRequestVoteResponse, learner);
  expect(node.status().role).toBe('candidate');
  answer(node, MessageType.MsgRequestVoteResponse, 3);
  expect(node.status().role).toBe('leader');
});

test('a learner does not campaign, and gets no transfer', () => {
  const leader = makeLeader([4]);
  acknowledge(leader, 4);
  leader.transferLeader(4);
  expect(settle(leader).map(({ msgType }) => msgType)).not.toContain(MessageType.MsgTimeoutNow);
  const storage = new MemoryRaftStorage();
  storage.setConfState({ nodes: [...leader.status().members], v2: leader.inspect().confState });
  const learner = makeNode({ id: 4, members: [] }, storage);
  for (let i = 0; i < 30; i++) learner.tick();
  learner.campaign();
  learner.step(makeMessage(MessageType.MsgTimeoutNow, 4, { from: 1 }));
  expect(learner.status()).toMatchObject({ role: 'follower', term: 0 });
});

test('the quorum check counts voters only', () => {
  const [hearsLearners, hearsVoter] = [0, 1].map(() => makeLeader([4, 5, 6], { checkQuorum: true })) as [
    RaftNode,
    RaftNode,
  ];
  for (let i = 0; i < 30; i++) {
    for (const learner of [4, 5, 6])
      if (hearsLearners.status().role === 'leader') answer(hearsLearners, MessageType.MsgHeartbeatResponse, learner);
    answer(hearsVoter, MessageType.MsgHeartbeatResponse, 3);
    hearsLearners.tick();
    hearsVoter.tick();
  }
  expect([hearsLearners.status().role, hearsVoter.status().role]).toEqual(['candidate', 'leader']);
});

test('a pre-vote needs a majority of the voters', () => {
  const node = makeLeader([4, 5, 6], { checkQuorum: true, preVote: 'asks' });
  const term = node.status().term;
  // Wait for two quorum checks. The leader passes the first one, because the answers from its election still count.
  for (let i = 0; i < 20; i++) node.tick();
  expect(node.status().role).toBe('follower');
  settle(node);
  node.campaign();
  const [{ context }] = settle(node) as [Message];
  for (const learner of [4, 5, 6]) answer(node, MessageType.MsgPreVoteResp, learner, { term: term + 1, context });
  expect(node.status()).toMatchObject({ role: 'follower', term });
  answer(node, MessageType.MsgPreVoteResp, 2, { term: term + 1, context });
  expect(node.status()).toMatchObject({ role: 'candidate', term: term + 1 });
});

test('reads without the log need a majority of the voters', () => {
  const node = makeLeader([4, 5, 6], { readsWithoutLog: true });
  node.readIndex(bytesOf('read'));
  const { context } = settle(node).find(({ msgType }) => msgType === MessageType.MsgHeartbeat)!;
  for (const learner of [4, 5, 6]) answer(node, MessageType.MsgHeartbeatResponse, learner, { context });
  expect(node.takeReadable()).toEqual([]);
  answer(node, MessageType.MsgHeartbeatResponse, 3, { context });
  expect(node.takeReadable()).toEqual([bytesOf('read')]);
});

test('a node with learners only leads and commits alone', () => {
  const node = makeNode({ members: [1], checkQuorum: true, preVote: 'asks', readsWithoutLog: true });
  node.campaign();
  settle(node);
  for (const learner of [2, 3]) {
    node.proposeConfChangeV2(change([AddLearnerNode, learner]));
    settle(node);
  }
  answer(node, MessageType.MsgHeartbeat, 2, { term: node.status().term + 1 });
  node.campaign();
  const { index } = node.propose(bytesOf('x'));
  expect(node.status()).toMatchObject({ role: 'leader', commit: index, members: [1, 2, 3] });
  node.readIndex(bytesOf('read'));
  settle(node);
  expect(node.takeReadable()).toEqual([bytesOf('read')]);
});

test('a snapshot has the configuration, and restores it; one without it makes all nodes voters', () => {
  const leader = makeLeader([4]);
  leader.compact(leader.status().applied);
  answer(leader, MessageType.MsgHeartbeatResponse, 4);
  answer(leader, MessageType.MsgAppendResponse, 4, { reject: true });
  const sent = settle(leader).find(({ msgType }) => msgType === MessageType.MsgSnapshot)!;
  const learner = makeNode({ id: 4, members: [] });
  learner.step(sent);
  expect(learner.inspect().confState).toEqual({
    voters: [1, 2, 3],
    votersOutgoing: [],
    learners: [4],
    learnersNext: [],
    autoLeave: false,
  });
  expect(learner.status().members).toEqual([1, 2, 3, 4]);
  const { data, metadata } = sent.snapshot!;
  const follower = makeNode({ id: 4, members: [] });
  follower.step({ ...sent, snapshot: { data, metadata: { ...metadata!, confState: { nodes: [4, 1, 2] } } } });
  expect(follower.inspect().confState.voters).toEqual([1, 2, 4]);
});

test('needs membership changes', () => {
  expect(() => makeNode({ changesMembers: false })).toThrow('jointConsensus needs changesMembers');
});

test('a change that is applied after a newer snapshot has arrived does not change its configuration', () => {
  const confState = { voters: [1, 2, 4], votersOutgoing: [1, 2, 3], learners: [], learnersNext: [], autoLeave: false };
  const storage = new MemoryRaftStorage();
  storage.setConfState({ nodes: [1, 2, 3, 4], v2: confState });
  const node = makeNode({ members: [] }, storage);
  const leave = makeEntry(1, 1, ConfChangeV2.encode(change()).finish(), EntryType.EntryConfChangeV2);
  node.step(makeMessage(MessageType.MsgAppend, 1, { from: 2, term: 1, entries: [leave], commit: 1 }));
  const ready = node.ready();
  expect(ready.committedEntries).toHaveLength(1);
  const later = { ...confState, voters: [1, 2, 5] };
  const metadata = { index: 9, term: 1, confState: { nodes: [1, 2, 3, 5], v2: later } };
  node.step(makeMessage(MessageType.MsgSnapshot, 1, { from: 2, term: 1, snapshot: { data: EMPTY_BYTES, metadata } }));
  node.applyConfChangeV2(change());
  node.advance(ready);
  settle(node);
  expect(node.inspect()).toMatchObject({ confState: later, members: [1, 2, 3, 5], log: { applied: 9 } });
});
