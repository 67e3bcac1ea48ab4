import { RaftNode } from '#cluster/raft-node';
import { makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, ConfChangeType, MessageType } from '#kit/wire/raft';
import type * as Election from '#labs/lab2a/election';
import type * as Membership from '#labs/lab3a/membership';

// The lesson allows a candidate to count its votes again when it applies a removal. The reference does not.
jest.mock('#labs/lab3a/membership', () => {
  const reference = jest.requireActual<typeof Membership>('#labs/lab3a/membership');
  const { becomeLeader } = jest.requireActual<typeof Election>('#labs/lab2a/election');
  const applyConfChange: typeof reference.applyConfChange = (state, change) => {
    reference.applyConfChange(state, change);
    becomeLeader(state);
  };
  return { ...reference, applyConfChange };
});

test('a candidate that wins its election by a removal starts its term with a no-op', () => {
  const config = { id: 1, members: [1, 2, 3, 4], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  const node = new RaftNode({ ...config, changesMembers: true }, new MemoryRaftStorage());
  node.campaign();
  node.step(makeMessage(MessageType.MsgRequestVoteResponse, 1, { from: 2, term: 1 }));
  node.applyConfChange(ConfChange.create({ changeType: ConfChangeType.RemoveNode, nodeId: 4 }));
  expect(node.status().role).toBe('leader');
  expect(node.ready().entries.map(({ index, term, data }) => [index, term, data.length])).toEqual([[1, 1, 0]]);
});
