import type { Scene } from '#tools/figures/stage';
import { RaftNodes, among, isVote } from '#tools/figures/systems/raft-nodes';

export const scene: Scene = {
  title: 'Node 2 votes, and its disk is slow',
  freePlay: 'lab2a',
  async run(stage) {
    const nodes: RaftNodes = new RaftNodes(stage, {
      size: 3,
      box(state, node) {
        const { id, vote } = node.status();
        const cells = (voted: number): { text: string }[] => [{ text: voted === 0 ? 'no vote' : `for node ${voted}` }];
        return { ...state, rows: { memory: cells(vote), disk: cells(nodes.driver(id).disk.hardState().vote) } };
      },
    });
    stage.begin();

    nodes.campaign(1);
    nodes.campaign(3);
    stage.step('Nodes 1 and 3 time out together, so both are candidates in term 1, and each needs the vote of node 2.');

    // Node 2 handles the request without a ready, so nothing reaches its disk.
    const { node: voter } = nodes.driver(2);
    const request = nodes.inFlight.find(among(1, 2))!;
    nodes.inFlight = nodes.inFlight.filter(among(2, 3));
    voter.step(request);
    stage.message('Node 1', 'Node 2', 'vote for me');
    stage.step('Node 2 votes for node 1, but so far that vote is only in its memory.');
    const verify = stage.ask('May node 2 send its response while the disk is still writing?', [
      { text: 'Yes', reply: 'Node 1 would count a vote that node 2 can still forget.' },
      { text: 'No', reply: 'After a crash, node 2 could vote a second time in the same term.', isRight: true },
    ]);

    nodes.inFlight.push(...voter.takeMessages());
    nodes.deliver(among(1, 2));
    nodes.inFlight = nodes.inFlight.filter(isVote);
    stage.step('If node 2 responds at once, node 1 has two of three votes, and becomes the leader of term 1.');

    nodes.start(2);
    stage.step('Node 2 crashes before the write ends, and restarts without its vote.', { fault: 'node 2 crashes' });

    nodes.settle(isVote);
    verify([1, 3].every((id) => nodes.status(id).role === 'leader') ? 'No' : 'Yes');
    stage.step('The request of node 3 arrives, and node 2 votes again, so term 1 has two leaders.');
  },
};
