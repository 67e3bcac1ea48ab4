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
    /** What each box says about its timer. The new timeouts would answer the question, so they come after it. */
    const timers = new Map<number, string>();
    const nodes = new RaftNodes(stage, {
      size: 3,
      config: (id) => ({ random: () => (TIMEOUTS[id]?.[attempt] ?? ELECTION_TICKS) - ELECTION_TICKS }),
      // The lesson has not introduced the notation of entries yet, and an election needs none.
      box(state, node) {
        const { id, vote, term } = node.status();
        const timer = timers.has(id) ? [{ text: timers.get(id)! }] : [];
        return { ...state, rows: { vote: [{ text: `for node ${vote}`, note: `in term ${term}` }], timer } };
      },
    });
    const tickBoth = (times: number): void => [1, 2].forEach((id) => nodes.tick(id, times));
    const readTimeouts = (): number[] =>
      [1, 2].map((id) => {
        const { electionTimeout } = nodes.driver(id).node.inspect();
        timers.set(id, `${electionTimeout} ticks`);
        return electionTimeout;
      });
    nodes.campaign(3);
    nodes.settle();
    readTimeouts();
    stage.begin();

    nodes.cutOff(3, 'dead');
    stage.step('Node 3 has led term 1, and dies, so nodes 1 and 2 get no more heartbeats.', { fault: 'node 3 dies' });

    tickBoth(TIMEOUTS[1]![0] - 1);
    attempt = 1;
    tickBoth(1);
    timers.set(1, 'expired').set(2, 'expired');
    nodes.deliver();
    stage.step('Both time out at the same moment, so each starts term 2, votes for itself, and asks the other.', {
      show: [/Node [12]: vote for me/],
    });

    nodes.settle();
    stage.step('Each has already used its one vote of term 2, so each says no, and neither has two of three votes.');
    const verify = stage.ask('Nobody leads. What ends the tie?', [
      { text: 'The lower id wins', reply: 'One vote of three is not a majority, so they have to vote again.' },
      {
        text: 'Random timeouts',
        reply: 'One candidate will probably time out first, and get both votes of the next term.',
        isRight: true,
      },
      {
        text: 'One votes twice',
        reply: 'A node that votes twice in one term could help to elect two leaders.',
      },
    ]);

    const [slow, fast] = readTimeouts() as [number, number];
    stage.step(`Each draws a new random timeout: node 1 waits for ${slow} ticks, and node 2 for ${fast}.`);

    tickBoth(fast);
    timers.set(1, `${slow} ticks, running`).set(2, 'expired');
    stage.step('The timer of node 2 expires first, so it is the only candidate of term 3.');

    nodes.deliver();
    timers.set(1, 'restarted');
    stage.step('A new term brings a new vote, so node 1 enters term 3 and votes for node 2.', {
      show: ['Node 1: vote for me'],
    });

    nodes.settle(isVote);
    const { role, term } = nodes.status(2);
    verify(role === 'leader' && term === 3 ? 'Random timeouts' : 'The lower id wins');
    stage.step('With two of three votes, node 2 becomes the leader of term 3.');
  },
};
