import { RaftNode } from '#cluster/raft-node';
import { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { EMPTY_BYTES } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChangeTransition, ConfChangeV2, EntryType, MessageType } from '#kit/wire/raft';

const CONFIG = {
  id: 1,
  members: [],
  electionTicks: 10,
  heartbeatTicks: 1,
  changesMembers: true,
  jointConsensus: true,
  random: () => 0,
};
const JOINT = { voters: [1, 2, 4], votersOutgoing: [1, 2, 3], learners: [], learnersNext: [], autoLeave: false };

test('after a crash before a newer snapshot is installed, the configuration on disk matches its applied index', () => {
  const storage = new MemoryRaftStorage();
  storage.setConfState({ nodes: [1, 2, 3, 4], v2: JOINT });
  const disk = new RaftDisk(storage);
  const driver = new RaftDriver(RaftNode, CONFIG, disk);
  const leave = ConfChangeV2.encode({
    transition: ConfChangeTransition.Auto,
    changes: [],
    context: EMPTY_BYTES,
  }).finish();
  const entries = [makeEntry(1, 1, leave, EntryType.EntryConfChangeV2)];
  driver.node.step(makeMessage(MessageType.MsgAppend, 1, { from: 2, term: 1, entries, commit: 1 }));
  const ready = driver.node.ready();
  const metadata = { index: 9, term: 1, confState: { nodes: [1, 2, 3, 5], v2: { ...JOINT, voters: [1, 2, 5] } } };
  driver.node.step(
    makeMessage(MessageType.MsgSnapshot, 1, { from: 2, term: 1, snapshot: { data: EMPTY_BYTES, metadata } }),
  );
  driver.finish(ready);
  const restarted = new RaftDriver(RaftNode, CONFIG, disk);
  restarted.settle();
  expect(restarted.node.inspect()).toMatchObject({ members: [1, 2, 4], log: { applied: 1 } });
});
