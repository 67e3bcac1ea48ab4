import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { TRANSFER_CONTEXT } from '#kit/raft/context';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChangeTransition, ConfChangeType, EntryType, type Message, MessageType } from '#kit/wire/raft';

import { RaftNode } from './raft-node';

/** Node 1 of three. Its election timeout never elapses. */
function makeNode(config: Partial<RaftConfig> = {}): RaftNode {
  return new RaftNode(
    { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0, ...config },
    new MemoryRaftStorage(),
  );
}

function from(sender: number, msgType: MessageType, fields: Partial<Message> = {}): Message {
  return makeMessage(msgType, 1, { from: sender, term: 1, ...fields });
}

/** Node 1, elected in term 1 with the vote of node 2. Entry 1 is its no-op. */
function makeLeader(config: Partial<RaftConfig> = {}): RaftNode {
  const node = makeNode(config);
  node.campaign();
  node.step(from(2, MessageType.MsgRequestVoteResponse));
  settle(node);
  return node;
}

/** Processes all readies of the node. @returns the messages that it sends */
function settle(node: RaftNode): Message[] {
  const sent: Message[] = [];
  while (node.hasReady()) {
    const ready = node.ready();
    sent.push(...ready.messages);
    node.advance(ready);
  }
  return sent;
}

/** A follower says that it has the log up to `index`. */
function acknowledge(node: RaftNode, follower: number, index: number): void {
  node.step(from(follower, MessageType.MsgAppendResponse, { index }));
}

function snapshot(index: number): Partial<Message> {
  return { snapshot: { data: EMPTY_BYTES, metadata: { index, term: 1, confState: { nodes: [1, 2, 3] } } } };
}

function kept(node: RaftNode): number {
  return node.inspect().log.entries.length;
}

test('a follower is handed a snapshot to install; a leader takes none', () => {
  const [follower, leader] = [makeNode(), makeLeader()];
  follower.step(from(2, MessageType.MsgSnapshot, snapshot(5)));
  expect(follower.ready().snapshot!.metadata!.index).toBe(5);
  leader.step(from(2, MessageType.MsgSnapshot, snapshot(5)));
  expect(leader.hasReady()).toBe(false);
  expect(leader.status()).toMatchObject({ role: 'leader', lastIndex: 1 });
});

test('a ready that was not called done is not followed by another one', () => {
  const node = makeNode();
  node.campaign();
  const first = node.ready();
  expect(() => node.ready()).toThrow('before advance');
  node.advance(first);
  node.step(from(2, MessageType.MsgRequestVoteResponse));
  expect(node.ready().entries).toHaveLength(1);
});

describe('a leader that has discarded what a follower needs', () => {
  function discarding(config: Partial<RaftConfig> = {}): RaftNode {
    const node = makeLeader(config);
    node.propose(bytesOf('x'));
    acknowledge(node, 2, 2);
    settle(node);
    node.compact(2);
    // Node 3 has received no append. Now it responds to a heartbeat.
    node.step(from(3, MessageType.MsgHeartbeatResponse));
    return node;
  }

  test('sends a snapshot, with its name and term on it', () => {
    const [message, ...others] = settle(discarding()).filter(({ msgType }) => msgType === MessageType.MsgSnapshot);
    expect(message).toMatchObject({ from: 1, to: 3, term: 1, snapshot: { metadata: { index: 2, term: 1 } } });
    expect(others).toEqual([]);
  });

  test('sends none unless it is configured to', () => {
    expect(
      settle(discarding({ sendsSnapshots: false })).filter(({ msgType }) => msgType === MessageType.MsgSnapshot),
    ).toEqual([]);
  });
});

describe('the log', () => {
  test('is discarded only when that is applied, and then at once', () => {
    const node = makeLeader();
    node.propose(bytesOf('x'));
    acknowledge(node, 2, 2);
    const ready = node.ready();
    expect(ready.committedEntries.map(({ index }) => index)).toEqual([1, 2]);
    node.compact(2);
    expect(kept(node)).toBe(2);
    node.advance(ready);
    expect(kept(node)).toBe(0);
    expect([node.termAt(1), node.termAt(2), node.termAt(3)]).toEqual([undefined, 1, undefined]);
  });

  test('is discarded as far as was asked last, and never back', () => {
    const node = makeLeader();
    for (const data of ['x', 'y']) node.propose(bytesOf(data));
    acknowledge(node, 2, 3);
    settle(node);
    node.compact(2);
    node.compact(1);
    expect(kept(node)).toBe(1);
  });

  test('defers a compaction until its index is applied', () => {
    const node = makeLeader();
    node.compact(2);
    acknowledge(node, 2, 1);
    settle(node);
    expect(kept(node)).toBe(1);
    node.propose(bytesOf('x'));
    acknowledge(node, 2, 2);
    settle(node);
    expect(kept(node)).toBe(0);
  });
});

test('the slowest member is the one that is known to have the least', () => {
  const node = makeLeader();
  node.propose(bytesOf('x'));
  settle(node);
  expect(node.minMatch()).toBe(0);
  acknowledge(node, 2, 2);
  expect(node.minMatch()).toBe(0);
  acknowledge(node, 3, 1);
  expect(node.minMatch()).toBe(1);
});

test('a new leader announces itself at once, by the entry that begins its term; without a log, by a heartbeat', () => {
  for (const [replicates, msgType] of [
    [true, MessageType.MsgAppend],
    [false, MessageType.MsgHeartbeat],
  ] as const) {
    const node = makeNode({ replicates });
    node.campaign();
    node.takeMessages();
    node.step(from(2, MessageType.MsgRequestVoteResponse));
    expect(node.takeMessages()).toEqual([2, 3].map((to) => expect.objectContaining({ msgType, from: 1, to, term: 1 })));
  }
});

test('a node that has lost its log answers a heartbeat, and commits nothing that it lacks', () => {
  const node = makeNode();
  node.step(from(2, MessageType.MsgHeartbeat, { commit: 5 }));
  expect(node.status()).toMatchObject({ leader: 2, commit: 0 });
  expect(settle(node).map(({ msgType }) => msgType)).toEqual([MessageType.MsgHeartbeatResponse]);
});

test('a leader takes no append and no heartbeat of its own term, and a follower no answer to one', () => {
  const leader = makeLeader();
  leader.step(from(2, MessageType.MsgAppend, { index: 0, entries: [makeEntry(1, 1, bytesOf('other'))] }));
  leader.step(from(2, MessageType.MsgHeartbeat, { commit: 1 }));
  expect(leader.hasReady()).toBe(false);
  const follower = makeNode();
  follower.step(from(2, MessageType.MsgHeartbeat));
  settle(follower);
  acknowledge(follower, 3, 1);
  follower.step(from(3, MessageType.MsgHeartbeatResponse));
  expect(follower.hasReady()).toBe(false);
});

test('a follower commits up to an entry that another node knows is committed, if it has it; a leader does not', () => {
  const [follower, leader] = [makeNode(), makeLeader()];
  const entries = [1, 1, 2].map((term, i) => makeEntry(term, i + 1, bytesOf('x')));
  follower.step(from(2, MessageType.MsgAppend, { term: 2, entries }));
  const learn = (index: number, term: number): number => {
    follower.learnCommitted({ index, term });
    return follower.status().commit;
  };
  expect([learn(3, 3), learn(4, 2), learn(2, 1), learn(1, 1), learn(3, 2)]).toEqual([0, 0, 2, 2, 3]);
  leader.learnCommitted({ index: 1, term: 1 });
  expect(leader.status().commit).toBe(0);
});

test('without replication, append responses and appends reach no function of part 2ab', () => {
  const leader = makeLeader({ replicates: false });
  leader.step(from(2, MessageType.MsgAppendResponse, { reject: true }));
  expect(leader.inspect().progress.get(2)!.active).toBe(false);
  const follower = makeNode({ replicates: false });
  follower.step(from(2, MessageType.MsgAppend));
  // The append is not processed, but part 2aa still takes the term and the leader from it.
  expect(follower.status()).toMatchObject({ term: 1, leader: 2 });
  expect(follower.takeMessages()).toEqual([]);
});

test('a message of a later part, or of an unknown type, changes nothing', () => {
  const node = makeLeader();
  for (const msgType of [MessageType.MsgTimeoutNow, MessageType.MsgTransferLeader, 99]) node.step(from(2, msgType));
  expect(node.hasReady()).toBe(false);
});

describe('membership changes and leader transfer', () => {
  const add4 = { changeType: ConfChangeType.AddNode, nodeId: 4, context: EMPTY_BYTES };
  const remove1 = { changeType: ConfChangeType.RemoveNode, nodeId: 1, context: EMPTY_BYTES };

  test('are switched off by default: a node that is not a member can end a term', () => {
    const node = makeLeader();
    node.transferLeader(2);
    expect(node.hasReady()).toBe(false);
    node.step(from(9, MessageType.MsgRequestVote, { term: 5 }));
    expect(node.status()).toMatchObject({ role: 'follower', term: 5 });
  });

  test('messages of a change and of a transfer have sender and term', () => {
    const node = makeLeader({ changesMembers: true });
    acknowledge(node, 2, 1);
    acknowledge(node, 3, 1);
    settle(node);
    expect(node.proposeConfChange(add4, bytesOf('change'))).toEqual({ index: 2, term: 1 });
    expect(settle(node)).toContainEqual(
      expect.objectContaining({ msgType: MessageType.MsgAppend, from: 1, to: 2, term: 1 }),
    );
    acknowledge(node, 3, 2);
    settle(node);
    node.transferLeader(3);
    expect(settle(node)).toEqual([
      expect.objectContaining({ msgType: MessageType.MsgTimeoutNow, from: 1, to: 3, term: 1 }),
    ]);
    node.applyConfChange(remove1);
    const heartbeats = [2, 3].map((to) =>
      expect.objectContaining({ msgType: MessageType.MsgHeartbeat, from: 1, to, term: 1 }),
    );
    expect(settle(node)).toEqual(heartbeats);
  });

  test('a request for the leadership is handled by the leader only', () => {
    const [leader, follower] = [makeLeader({ changesMembers: true }), makeNode({ changesMembers: true })];
    acknowledge(leader, 2, 1);
    settle(leader);
    leader.step(from(2, MessageType.MsgTransferLeader));
    expect(settle(leader)).toEqual([expect.objectContaining({ msgType: MessageType.MsgTimeoutNow, to: 2 })]);
    follower.step(from(2, MessageType.MsgTransferLeader));
    follower.transferLeader(2);
    expect(settle(follower)).toEqual([]);
  });

  test('a change that is applied after a newer snapshot has arrived does not change its members', () => {
    const node = makeNode({ changesMembers: true });
    const entry = makeEntry(1, 1, bytesOf('change'), EntryType.EntryConfChange);
    node.step(from(2, MessageType.MsgAppend, { entries: [entry], commit: 1 }));
    const ready = node.ready();
    expect(ready.committedEntries).toHaveLength(1);
    const metadata = { index: 9, term: 1, confState: { nodes: [1, 2, 5] } };
    node.step(from(2, MessageType.MsgSnapshot, { snapshot: { data: EMPTY_BYTES, metadata } }));
    node.applyConfChange(add4);
    node.advance(ready);
    expect(node.inspect().members).toEqual([1, 2, 5]);
  });
});

describe('pre-vote', () => {
  const preVote = (fields: Partial<Message> = {}): Message =>
    from(2, MessageType.MsgPreVote, { term: 5, index: 9, logTerm: 4, ...fields });

  test('is switched off by default: a node campaigns at once, and ignores the question', () => {
    const node = makeNode();
    node.step(preVote());
    expect(node.takeMessages()).toEqual([]);
    expect(node.status()).toMatchObject({ role: 'follower', term: 0 });
    node.campaign();
    expect(node.status()).toMatchObject({ role: 'candidate', term: 1 });
  });

  test('its messages have the sender, and the term that the part gives them', () => {
    const node = makeNode({ preVote: 'asks', checkQuorum: true });
    node.campaign();
    const request = { msgType: MessageType.MsgPreVote, from: 1, term: 1 };
    expect(node.takeMessages()).toEqual([2, 3].map((to) => expect.objectContaining({ ...request, to })));
    node.step(preVote());
    expect(node.takeMessages()).toEqual([
      expect.objectContaining({ msgType: MessageType.MsgPreVoteResp, from: 1, to: 2, term: 5, reject: false }),
    ]);
    expect(node.status()).toMatchObject({ role: 'follower', term: 0, vote: 0 });
  });

  test('a node that only answers campaigns without asking', () => {
    const node = makeNode({ preVote: 'answers', checkQuorum: true });
    for (let i = 0; i < 10; i++) node.tick();
    expect(node.status()).toMatchObject({ role: 'candidate', term: 1 });
  });

  test('an election timeout starts a round of questions, and a majority that agrees an election', () => {
    const node = makeNode({ preVote: 'asks', checkQuorum: true });
    for (let i = 0; i < 10; i++) node.tick();
    const [{ context }] = node.takeMessages() as [Message];
    expect(node.status()).toMatchObject({ role: 'follower', term: 0 });
    node.step(from(3, MessageType.MsgPreVoteResp, { context }));
    expect(node.status()).toMatchObject({ role: 'candidate', term: 1 });
  });

  test('a transfer target gets a vote even from a node that does not know it; other non-members are ignored', () => {
    const node = makeNode({ preVote: 'asks', checkQuorum: true, changesMembers: true });
    node.step(from(2, MessageType.MsgHeartbeat));
    node.takeMessages();
    node.step(from(4, MessageType.MsgRequestVote, { term: 2 }));
    expect(node.takeMessages()).toEqual([]);
    node.step(from(4, MessageType.MsgRequestVote, { term: 2, context: TRANSFER_CONTEXT }));
    expect(node.status()).toMatchObject({ term: 2, vote: 4 });
  });

  test('needs the quorum check', () => {
    expect(() => makeNode({ preVote: 'answers' })).toThrow(/preVote 'answers' needs checkQuorum/);
  });
});

test('a tick without a campaign reports the election timeout, and starts no election', () => {
  const node = makeNode({ changesMembers: true });
  const timeouts = Array.from({ length: 10 }, () => node.tickWithoutCampaign());
  expect(timeouts.indexOf(true)).toBe(9);
  expect([node.status().role, node.takeMessages()]).toEqual(['follower', []]);
});

test('an expedited heartbeat response makes the leader repeat no append', () => {
  const leader = makeLeader();
  leader.stepExpedited(from(2, MessageType.MsgHeartbeatResponse));
  expect(settle(leader)).toEqual([]);
  leader.stepExpedited(from(2, MessageType.MsgHeartbeatResponse, { term: 2 }));
  expect(leader.status()).toMatchObject({ role: 'follower', term: 2 });
});

test('a majority is more than half of the members; with joint consensus, learners do not count', () => {
  const agreeing = (node: RaftNode, ...ids: number[]): boolean => node.hasMajority((id) => ids.includes(id));
  const four = makeNode({ members: [1, 2, 3, 4] });
  expect([agreeing(four, 1, 2), agreeing(four, 1, 2, 4)]).toEqual([false, true]);
  const node = makeNode({ changesMembers: true, jointConsensus: true });
  const changes = [{ changeType: ConfChangeType.AddLearnerNode, nodeId: 4, context: EMPTY_BYTES }];
  node.applyConfChangeV2({ transition: ConfChangeTransition.Auto, changes, context: EMPTY_BYTES });
  expect([agreeing(node, 1, 4), agreeing(node, 1, 2)]).toEqual([false, true]);
});

test('an expedited rejection does not count as a heartbeat response', () => {
  const leader = makeLeader();
  leader.stepExpedited(from(3, MessageType.MsgAppendResponse, { reject: true }));
  expect(leader.inspect().progress.get(3)!.active).toBe(false);
});

test('a follower drops an append that conflicts with a learned commit, even after it has discarded the entry', () => {
  const config = { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  const storage = new MemoryRaftStorage();
  storage.reset(2, 1, config.members);
  storage.setHardState({ term: 1, vote: 0, commit: 2 });
  const follower = new RaftNode({ ...config, changesMembers: true }, storage);
  const entries = [makeEntry(2, 2), makeEntry(2, 3)];
  follower.step(from(2, MessageType.MsgAppend, { term: 2, index: 1, logTerm: 1, entries }));
  expect([follower.status().lastIndex, follower.inspect().messages]).toEqual([2, []]);
});
