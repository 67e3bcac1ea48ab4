import { EMPTY_BYTES } from '#kit/bytes';
import { ConfChange, ConfChangeType, EntryType, MessageType } from '#kit/wire/raft';
import type { Scene, Stage } from '#tools/figures/stage';
import { RaftNodes, among, isVote, labelMessage } from '#tools/figures/systems/raft-nodes';

const ADD_4: ConfChange = { changeType: ConfChangeType.AddNode, nodeId: 4, context: EMPTY_BYTES };

export const scene: Scene = {
  title: 'A group adds node 4, and then the network splits',
  freePlay: 'lab3a/simulated-membership',
  async run(stage) {
    const nodes = startNodes(stage);
    const counts = (): string => nodes.ids.map((id) => nodes.status(id).members.length).join(' ');
    nodes.campaign(3);
    nodes.settle();
    stage.begin();

    nodes.act(3, (node) => node.proposeConfChange(ADD_4, ConfChange.encode(ADD_4).finish()));
    nodes.deliver();
    stage.step('Node 3 leads a group of three, and sends the others the entry “add 4”, dashed until it is applied.');

    nodes.deliver();
    nodes.tick(3);
    nodes.settle(among(3, 4));
    nodes.drop();
    stage.check(counts() === '3 3 4 4', 'just nodes 3 and 4 have applied the change');
    stage.step(
      'Node 3 commits the change and tells node 4, but from now on the network separates them from nodes 1 and 2.',
      { show: [/Node 3 → Node [12]: heartbeat/], fault: 'network splits' },
    );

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
    stage.step('On the other side node 3 restarts, and node 4 campaigns in the same term 2.', {
      show: ['Node 4 → Node 3'],
    });
    const verify = stage.ask('Node 3 votes for node 4. Does term 2 get a second leader?', [
      { text: 'Yes', reply: 'Node 4 counts four members, and two votes of four are not a majority.' },
      { text: 'No', reply: 'Node 4 counts four members, and two of four are not a majority.', isRight: true },
    ]);

    nodes.deliver(isVote);
    verify(nodes.status(4).role === 'leader' ? 'Yes' : 'No');
    stage.step('Node 4 needs a third vote, but nodes 1 and 2 have both given theirs to node 1.', {
      blame: ['Node 4: 1 2 3 4'],
    });

    nodes.settle();
    nodes.tick(1);
    nodes.settle();
    stage.check(counts() === '4 4 4 4' && nodes.status(4).leader === 1, 'all count four members, and follow node 1');
    stage.step('The network heals, and all four nodes follow node 1 and agree on the members.', {
      show: [/Node 1 → Node \d: heartbeat/],
    });
  },
};

function startNodes(stage: Stage): RaftNodes {
  return new RaftNodes(stage, {
    size: 4,
    config: () => ({ members: [1, 2, 3], changesMembers: true }),
    cell: (_, { entryType, index }, { applied }) =>
      entryType === EntryType.EntryConfChange
        ? { text: 'add 4', is: index > applied ? 'pending' : undefined }
        : undefined,
    box(state, node) {
      const { id, members } = node.status();
      const rows = { ...state.rows, members: [{ text: members.join(' ') }] };
      return members.includes(id) ? { ...state, rows } : { ...state, standing: 'new', detail: 'not in yet', rows };
    },
    label: (message) =>
      message.msgType === MessageType.MsgAppend ? labelMessage(message, () => '“add 4”') : undefined,
  });
}
