import type { ActorState } from '#harness/report/story/story';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { EMPTY_BYTES } from '#kit/bytes';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, ConfChangeType, EntryType, MessageType } from '#kit/wire/raft';
import type { Scene, Stage } from '#tools/figures/stage';
import { RaftNodes, among, isVote, labelMessage } from '#tools/figures/systems/raft-nodes';

const ADD_4: ConfChange = { changeType: ConfChangeType.AddNode, nodeId: 4, context: EMPTY_BYTES };

export const scene: Scene = {
  title: 'A group adds node 4, and then the network splits',
  freePlay: 'lab3a/simulated-membership',
  async run(stage) {
    let isSplit = false;
    const nodes = startNodes(stage, () => isSplit);
    const counts = (): string => nodes.ids.map((id) => nodes.status(id).members.length).join(' ');
    nodes.campaign(3);
    nodes.settle();
    stage.begin();

    nodes.act(3, (node) => node.proposeConfChange(ADD_4, ConfChange.encode(ADD_4).finish()));
    nodes.deliver();
    stage.step('Node 3 leads a group of three, and sends the others the entry “add 4”, dashed until it is applied.');

    nodes.deliver();
    isSplit = true;
    nodes.tick(3);
    nodes.drop((message) => !among(3, 4)(message));
    stage.step(
      'Node 3 commits and applies the change, but before nodes 1 and 2 hear of that, ' +
        'the network cuts nodes 3 and 4 off.',
      { show: [/Node 3 → Node [12]: heartbeat/], fault: 'network splits' },
    );

    nodes.settle(among(3, 4));
    nodes.drop();
    stage.check(counts() === '3 3 4 4', 'just nodes 3 and 4 know the new members');
    stage.step('Node 4 is empty, so node 3 sends it a snapshot, from which it learns the four members.', {
      show: ['Node 3 → Node 4: snapshot'],
    });

    const campaign = (id: number, side: readonly number[]): void => {
      nodes.campaign(id);
      nodes.drop((message) => isVote(message) && !among(...side)(message));
    };
    campaign(1, [1, 2]);
    nodes.settle(isVote);
    stage.check(nodes.status(1).role === 'leader', 'node 1 wins');
    stage.step('Nodes 1 and 2 still count three members, so node 1 wins term 2 with its own vote and node 2’s.', {
      show: ['vote: yes'],
    });

    nodes.start(3);
    campaign(4, [3, 4]);
    nodes.deliver(isVote);
    stage.step('Node 3 restarts as a follower, so its side has no leader, and node 4 campaigns in the same term 2.', {
      show: ['Node 4 → Node 3'],
      fault: 'node 3 restarts',
    });
    const verify = stage.ask('Node 3 votes for node 4. Does term 2 get a second leader?', [
      { text: 'Yes', reply: 'Node 4 counts four members, and two votes of four are not a majority.' },
      { text: 'No', reply: 'Node 4 counts four members, and two of four are not a majority.', isRight: true },
    ]);

    nodes.deliver(isVote);
    verify(nodes.status(4).role === 'leader' ? 'Yes' : 'No');
    stage.step(
      'Node 4 needs three votes, and any three nodes include node 1 or node 2, which have already voted in term 2.',
      {
        blame: ['Node 4: 1 2 3 4'],
      },
    );

    isSplit = false;
    nodes.settle();
    nodes.tick(1);
    nodes.settle();
    stage.check(counts() === '4 4 4 4' && nodes.status(4).leader === 1, 'all count four members, and follow node 1');
    stage.step('The network heals, and all four nodes follow node 1 and agree on the members.', {
      show: [/Node 1 → Node \d: heartbeat/],
    });
  },
};

/** Nodes 1 to 3 start with a compacted log, as every group of the lesson does, and node 4 starts empty. */
function startNodes(stage: Stage, isSplit: () => boolean): RaftNodes {
  const nodes = new RaftNodes(stage, {
    size: 4,
    config: () => ({ members: [], changesMembers: true }),
    cell(_, { entryType, index }, { applied }) {
      if (entryType !== EntryType.EntryConfChange) return undefined;
      return { text: 'add 4', is: index > applied ? 'pending' : undefined };
    },
    box: (state, node) => nodeBox(state, node.status(), isSplit()),
    label(message) {
      if (message.msgType === MessageType.MsgSnapshot) return 'snapshot';
      return message.msgType === MessageType.MsgAppend ? labelMessage(message, () => '“add 4”') : undefined;
    },
  });
  for (const id of [1, 2, 3]) {
    const storage = new MemoryRaftStorage();
    storage.reset(1, 0, [1, 2, 3]);
    storage.setHardState({ term: 0, vote: 0, commit: 1 });
    nodes.start(id, new RaftDisk(storage));
  }
  return nodes;
}

/** Adds to the box of a node the members that it knows, and the nodes that it can reach. */
function nodeBox(
  state: ActorState,
  { id, members }: { readonly id: number; readonly members: readonly number[] },
  isSplit: boolean,
): ActorState {
  const isMember = members.includes(id);
  // All logs begin with a snapshot, but only the one that node 4 receives belongs to the story.
  const entries = state.rows!['log']!.filter(({ text }) => text !== 'snapshot');
  const hasReceivedSnapshot = id === 4 && isMember;
  // The split leaves nodes 1 and 2 on one side, and nodes 3 and 4 on the other.
  const neighbour = id % 2 === 1 ? id + 1 : id - 1;
  const isCutOff = isSplit && id > 2;

  const rows = {
    log: hasReceivedSnapshot ? [{ text: 'snapshot' }] : entries,
    members: isMember ? [{ text: members.join(' ') }] : [],
    reaches: [{ text: isSplit ? `node ${neighbour}` : 'all' }],
  };
  const detail = isCutOff ? `${state.detail}, cut off` : `${state.detail}`;
  const box = { ...state, detail, rows };
  return isMember ? box : { ...box, standing: 'new' };
}
