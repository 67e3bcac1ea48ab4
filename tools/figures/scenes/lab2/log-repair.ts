import { MessageType } from '#kit/wire/raft';
import type { Scene } from '#tools/figures/stage';
import { RaftNodes, isVote } from '#tools/figures/systems/raft-nodes';

export const scene: Scene = {
  title: 'Alice and Bob want the last seat',
  freePlay: 'lab2a',
  async run(stage) {
    const [alice, bob] = [stage.client('Alice'), stage.client('Bob')];
    const nodes = new RaftNodes(stage, {
      size: 3,
      cell(cell, _, { id }) {
        const hasReplaced = id === 1 && cell.text === '3@2';
        return { ...cell, note: hasReplaced ? 'was Alice' : (cell.note ?? 'no-op') };
      },
      label: ({ msgType, reject }) => (msgType === MessageType.MsgAppendResponse && !reject ? 'accepted' : undefined),
      // A leader that is cut off keeps running, and still calls itself leader.
      box: ({ isOff, detail, rows }, node) => ({
        standing: node.status().role,
        detail: isOff ? `${detail}, cut off` : detail,
        rows,
      }),
    });
    const book = (client: typeof alice, id: number): number => {
      stage.message(client.name, nodes.name(id), 'book the seat');
      client.knows = 'waits';
      const { index } = nodes.propose(id, client.name);
      nodes.deliver();
      return index;
    };
    const heartbeat = (id: number): void => {
      nodes.tick(id);
      nodes.settle();
    };
    nodes.campaign(1);
    nodes.settle();
    nodes.propose(1, 'free');
    nodes.settle();
    heartbeat(1);
    stage.begin();

    nodes.cutOff(1);
    heartbeat(1);
    stage.step(
      'Node 1 leads term 1, and entry `2@1` (index 2, term 1) says that the seat is free, ' +
        'when the network cuts node 1 off.',
    );

    const ofAlice = book(alice, 1);
    stage.step('Alice books at node 1, but the copies of her entry `3@1` are lost, so it is not committed (dashed).');

    while (nodes.status(2).role === 'follower') nodes.tick(2);
    nodes.settle(isVote);
    nodes.settle();
    heartbeat(2);
    stage.step(
      'Node 2 misses the heartbeats, wins term 2 with the vote of node 3, ' +
        'and begins with `3@2`, a no-op: an entry without a command.',
      { show: ['Node 3: vote for me', 'vote: yes'] },
    );

    const ofBob = book(bob, 2);
    nodes.settle();
    heartbeat(2);
    stage.check(nodes.status(2).applied >= ofBob, 'the entry of Bob is committed and applied');
    stage.message(nodes.name(2), bob.name, 'done', 'ok');
    bob.knows = { text: 'has the seat', is: 'safe' };
    stage.step('Bob books at node 2, and his entry `4@2` is committed, because two of three nodes have it.', {
      show: ['Bob'],
    });
    const verify = stage.ask('Now the network is repaired. What becomes of Alice’s entry `3@1`?', [
      { text: 'It wins: she was first', reply: 'Her entry was never committed, and Bob’s was, so his has to stay.' },
      {
        text: 'It moves to the end',
        reply: 'An entry keeps its index, and a leader takes no entries from a follower.',
      },
      {
        text: 'It is deleted',
        reply: 'Her entry was never committed, so nobody was promised anything.',
        isRight: true,
      },
    ]);

    nodes.connect(1);
    nodes.tick(2);
    nodes.deliver();
    stage.step(
      'Node 1 hears of the later term and becomes a follower, but its `3@1` conflicts with the leader’s `3@2`.',
      { show: ['Node 1: heartbeat'], blame: ['Node 1: 3@1', 'Node 2: 3@2'] },
    );

    nodes.settle();
    const isReplaced = nodes.driver(1).disk.termAt(ofAlice) === 2 && nodes.status(1).lastIndex === ofBob;
    verify(isReplaced ? 'It is deleted' : 'It moves to the end');
    alice.knows = 'never heard "done"';
    stage.step('Node 1 deletes `3@1` and takes the leader’s entries, so all logs are equal, and Bob has the seat.', {
      show: ['Node 1: append', 'Node 1 → Node 2: accepted'],
    });
  },
};
