import { bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChangeType, type Message, MessageType } from '#kit/wire/raft';

import { RaftNode } from './raft-node';

/** Three nodes, and the messages between them. Time passes only by `tick`. */
class Group {
  readonly nodes = new Map<number, RaftNode>();
  /** The messages that arrive; the others are lost. */
  passes: (message: Message) => boolean = () => true;
  readonly sent: Message[] = [];

  constructor(members: readonly number[] = [1, 2, 3], config: Partial<RaftConfig> = {}) {
    for (const id of members) {
      const options = {
        id,
        members,
        electionTicks: 10,
        heartbeatTicks: 1,
        random: () => 0,
        readsWithoutLog: true,
        ...config,
      };
      this.nodes.set(id, new RaftNode(options, new MemoryRaftStorage()));
    }
    this.node(1).campaign();
    this.settle();
  }

  node(id: number): RaftNode {
    return this.nodes.get(id)!;
  }

  /** Each node does its pending work, until there is none. */
  settle(): void {
    while ([...this.nodes.values()].some((node) => node.hasReady()))
      for (const node of this.nodes.values()) {
        if (!node.hasReady()) continue;
        const ready = node.ready();
        node.advance(ready);
        for (const message of ready.messages) this.deliver(message);
      }
  }

  private deliver(message: Message): void {
    this.sent.push(message);
    if (this.passes(message)) this.nodes.get(message.to)?.step(message);
  }

  read(id: number, name = 'r'): string[] {
    this.node(id).readIndex(bytesOf(name));
    this.settle();
    return this.readable(id);
  }

  readable(id: number): string[] {
    return this.node(id)
      .takeReadable()
      .map((context) => new TextDecoder().decode(context));
  }
}

const without =
  (...ids: readonly number[]) =>
  ({ from, to }: Message): boolean =>
    !ids.includes(from) && !ids.includes(to);

test('a snapshot that is queued during a read waits for the ready, and does not leave with the heartbeats', () => {
  const group = new Group([1, 2, 3], { maxInflightAppends: 1 });
  const leader = group.node(1);
  group.passes = without(3);
  for (const data of ['a', 'b', 'c']) {
    leader.propose(bytesOf(data));
    group.settle();
  }
  leader.compact(leader.status().applied);
  const typesOf = (messages: readonly Message[]): MessageType[] => messages.map(({ msgType }) => msgType);
  const { length } = leader.inspect().messages;
  leader.readIndex(bytesOf('r'));
  const early = leader.takeMessagesFrom(length);
  expect(typesOf(early)).toEqual([MessageType.MsgHeartbeat, MessageType.MsgHeartbeat]);
  expect(typesOf(leader.ready().messages)).toEqual([MessageType.MsgSnapshot]);
});

test('a leader reads after a majority has answered its heartbeats, and nothing is added to a log', () => {
  const group = new Group();
  const { lastIndex } = group.node(1).status();
  group.node(1).readIndex(bytesOf('a'));
  expect(group.readable(1)).toEqual([]);
  group.settle();
  expect(group.readable(1)).toEqual(['a']);
  expect(group.readable(1)).toEqual([]);
  expect(group.node(1).status().lastIndex).toBe(lastIndex);
});

test('reads that arrive during a round share the next one', () => {
  const group = new Group();
  group.sent.length = 0;
  for (const name of ['a', 'b', 'c', 'd']) group.node(1).readIndex(bytesOf(name));
  group.settle();
  expect(group.readable(1)).toEqual(['a', 'b', 'c', 'd']);
  expect(group.sent.filter(({ msgType }) => msgType === MessageType.MsgHeartbeat)).toHaveLength(4);
});

test('rounds of reads do not postpone the periodic heartbeats', () => {
  const group = new Group([1, 2], { heartbeatTicks: 3 });
  const heartbeatsPerTick = Array.from({ length: 6 }, () => {
    group.read(1);
    group.node(1).tick();
    return group.node(1).takeMessages().length;
  });
  expect(heartbeatsPerTick).toEqual([0, 0, 1, 0, 0, 1]);
});

test('a leader that was replaced does not read, and drops what waits', () => {
  const group = new Group();
  group.passes = without(1);
  expect(group.read(1)).toEqual([]);
  group.node(2).campaign();
  group.settle();
  expect(group.node(2).status().role).toBe('leader');
  group.passes = () => true;
  for (let i = 0; i < 3; i++) {
    group.node(2).tick();
    group.settle();
  }
  expect(group.node(1).status().role).toBe('follower');
  group.node(1).campaign();
  group.settle();
  expect(group.node(1).status().role).toBe('leader');
  expect(group.readable(1)).toEqual([]);
  expect(group.read(1, 'later')).toEqual(['later']);
});

test('a new leader waits for the first committed entry of its term', () => {
  const group = new Group();
  const isAppend = ({ msgType }: Message): boolean => msgType === MessageType.MsgAppend;
  group.passes = (message) => !isAppend(message);
  group.node(2).campaign();
  group.settle();
  expect(group.node(2).status().role).toBe('leader');
  expect(group.read(2)).toEqual([]);
  group.passes = () => true;
  for (let i = 0; i < 3; i++) {
    group.node(2).tick();
    group.settle();
  }
  expect(group.readable(2)).toEqual(['r']);
});

test('lost heartbeats are repeated with the next tick', () => {
  const group = new Group();
  group.passes = () => false;
  expect(group.read(1)).toEqual([]);
  group.passes = () => true;
  group.node(1).tick();
  group.settle();
  expect(group.readable(1)).toEqual(['r']);
});

test('a follower reads at the index of its leader, as soon as it has applied it', () => {
  const group = new Group();
  group.passes = ({ to, msgType }) => to !== 3 || msgType === MessageType.MsgReadIndexResp;
  group.node(1).propose(bytesOf('x'));
  group.settle();
  expect(group.read(3)).toEqual([]);
  group.passes = () => true;
  for (let i = 0; i < 3; i++) {
    group.node(1).tick();
    group.settle();
  }
  expect(group.node(3).status().applied).toBe(group.node(1).status().commit);
  expect(group.readable(3)).toEqual(['r']);
});

test('the only member reads at once, also if the others were removed while it waited', () => {
  expect(new Group([1]).read(1)).toEqual(['r']);
  const group = new Group([1, 2], { changesMembers: true });
  group.passes = () => false;
  expect(group.read(1)).toEqual([]);
  group.node(1).applyConfChange({ changeType: ConfChangeType.RemoveNode, nodeId: 2, context: bytesOf('') });
  group.node(1).tick();
  expect(group.readable(1)).toEqual(['r']);
});

test('without the configuration, heartbeats have no context, and a leader ignores the question of a follower', () => {
  const group = new Group([1, 2, 3], { readsWithoutLog: false });
  group.node(1).tick();
  group
    .node(1)
    .step({ ...group.sent[0]!, msgType: MessageType.MsgReadIndex, from: 2, to: 1, term: 1, context: bytesOf('x') });
  group.settle();
  expect(group.sent.filter(({ context }) => context !== undefined)).toEqual([]);
});

/** Three nodes with leases. All clocks show the same time, and do not drift. */
class LeasedGroup extends Group {
  constructor(private readonly clock: { ms: number }) {
    const lease = { now: () => clock.ms, tickMs: 100, maxDrift: 0.01 };
    super([1, 2, 3], { lease, checkQuorum: true });
  }

  wait(ms: number): void {
    this.clock.ms += ms;
  }
}

function leased(): LeasedGroup {
  // A node that has just started does not know whether it promised a lease to a leader before. So the group waits until
  // any such promise has expired before it holds an election.
  const clock = { ms: 0 };
  const group = new LeasedGroup(clock);
  group.wait(1000);
  group.node(1).campaign();
  group.settle();
  expect(group.read(1)).toEqual(['r']);
  return group;
}

test('while a leader has a lease, it reads without messages; after that, it asks again', () => {
  const group = leased();
  group.sent.length = 0;
  group.wait(882);
  expect(group.read(1, 'a')).toEqual(['a']);
  expect(group.sent).toEqual([]);
  group.wait(1);
  expect(group.read(1, 'b')).toEqual(['b']);
  expect(group.sent).toHaveLength(4);
});

test('a node keeps its promise to a leader that it has forgotten, because it has heard of a later term', () => {
  const group = leased();
  group.passes = without(1);
  const response = { ...group.sent[0]!, msgType: MessageType.MsgHeartbeatResponse, from: 1, term: 7 };
  for (const to of [2, 3]) group.node(to).step({ ...response, to });
  expect(group.node(2).status()).toMatchObject({ term: 7, leader: 0 });
  const campaign = (): string => {
    group.node(3).campaign();
    group.settle();
    return group.node(3).status().role;
  };
  group.wait(899);
  expect(campaign()).toBe('candidate');
  group.wait(1);
  expect(campaign()).toBe('leader');
  expect(group.read(1, 'late')).toEqual([]);
});

test('a node that has just started does not know what it has promised, and votes for nobody', () => {
  const group = new LeasedGroup({ ms: 0 });
  expect(group.node(1).status().role).toBe('candidate');
  group.wait(900);
  group.node(1).campaign();
  group.settle();
  expect(group.node(1).status().role).toBe('leader');
});

test('leases need reads without the log, the quorum check, and marked transfers', () => {
  const lease = { now: () => 0, tickMs: 100, maxDrift: 0 };
  const start = (config: Partial<RaftConfig>): unknown => new Group([1], { lease, checkQuorum: true, ...config });
  expect(() => start({ readsWithoutLog: false })).toThrow(/lease needs readsWithoutLog/);
  expect(() => start({ checkQuorum: false })).toThrow(/checkQuorum/);
  expect(() => start({ changesMembers: true })).toThrow(/lease needs preVote/);
  expect(() => start({ changesMembers: true, preVote: 'answers' })).not.toThrow();
});
