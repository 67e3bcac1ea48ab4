import type { Scene } from '#tools/figures/stage';
import { RaftNodes, isVote } from '#tools/figures/systems/raft-nodes';

/** The election timeouts that nodes 1 and 2 draw, in ticks: the same until term 2, and different ones in term 2. */
const TIMEOUTS: Readonly<Record<number, readonly [first: number, second: number]>> = { 1: [14, 17], 2: [14, 12] };
const ELECTION_TICKS = 10;

export const scene: Scene = {
  title: 'Two candidates in one term',
  freePlay: 'lab2a',
  async run(stage) {
    let attempt: 0 | 1 = 0;
    const nodes = new RaftNodes(stage, {
      size: 3,
      config: (id) => ({ random: () => (TIMEOUTS[id]?.[attempt] ?? ELECTION_TICKS) - ELECTION_TICKS }),
      // The lesson has not introduced the notation of entries yet, and an election needs none.
      box(state, node) {
        const { vote, term } = node.status();
        return { ...state, rows: { vote: [{ text: `for node ${vote}`, note: `in term ${term}` }] } };
      },
    });
    const tickBoth = (times: number): void => [1, 2].forEach((id) => nodes.tick(id, times));
    nodes.campaign(3);
    nodes.settle();
    stage.begin();

    nodes.cutOff(3, 'dead');
    stage.step('Node 3 has led term 1, and dies, so nodes 1 and 2 get no more heartbeats.', { fault: 'node 3 dies' });

    tickBoth(TIMEOUTS[1]![0] - 1);
    attempt = 1;
    tickBoth(1);
    nodes.deliver();
    stage.step('Both time out at the same moment, so each starts term 2, votes for itself, and asks the other.', {
      show: [/Node [12]: vote for me/],
    });

    nodes.settle();
    stage.step('Each has already used its one vote of term 2, so each says no, and neither has two of three votes.');
    const verify = stage.ask('Nobody leads. What ends the tie?', [
      { text: 'Node 1 wins', reply: 'One vote of three is not a majority, so they have to vote again.' },
      {
        text: 'Both wait a random time',
        reply: 'One of them will probably wake up first, and get both votes of the next term.',
        isRight: true,
      },
      { text: 'One changes its vote', reply: 'A node that votes twice in one term could help to elect two leaders.' },
    ]);

    const [slow, fast] = [1, 2].map((id) => nodes.driver(id).node.inspect().electionTimeout) as [number, number];
    stage.given(slow, fast);
    tickBoth(fast);
    stage.step(
      `Both wait for a new random timeout, node 1 for ${slow} ticks of its clock ` +
        `and node 2 for ${fast}, so node 2 starts term 3 alone.`,
    );

    nodes.deliver();
    stage.step('Node 1 has not voted in term 3 yet, so it enters that term and votes for node 2.', {
      show: ['Node 1: vote for me'],
    });

    nodes.settle(isVote);
    const { role, term } = nodes.status(2);
    verify(role === 'leader' && term === 3 ? 'Both wait a random time' : 'Node 1 wins');
    stage.step('With two of three votes, node 2 becomes the leader of term 3.');
  },
};
