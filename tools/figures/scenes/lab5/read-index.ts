import type { RaftNode } from '#cluster/raft-node';
import { bytesOf, textOf } from '#kit/bytes';
import type { Scene } from '#tools/figures/stage';
import { RaftNodes, labelMessage } from '#tools/figures/systems/raft-nodes';

export const scene: Scene = {
  title: 'Bob reads twice, without a log entry',
  freePlay: 'lab5b/simulated-reads',
  async run(stage) {
    const [alice, bob] = [stage.client('Alice'), stage.client('Bob')];
    const nodes = new RaftNodes(stage, {
      size: 3,
      config: () => ({ readsWithoutLog: true }),
      // The leaders' empty entries are left out.
      cell: ({ note, is }) => (note === undefined ? undefined : { text: `put ${note}`, is }),
      label: (message) => labelMessage(message, ({ data }) => textOf(data)),
      // Clients still reach a node that is cut off, so it is not drawn as off.
      box: (box, node) => ({
        ...box,
        isOff: false,
        standing: node.status().role,
        detail: box.isOff === true ? `${box.detail}, cut off` : box.detail,
        rows: { data: [{ text: appliedWrite(node) }], ...box.rows },
      }),
    });
    const electAndWrite = (id: number, write: string): void => {
      nodes.campaign(id);
      nodes.settle();
      nodes.propose(id, write);
      nodes.settle();
      nodes.tick(id);
      nodes.settle();
    };
    const ask = (id: number): void => {
      stage.message(bob.name, nodes.name(id), 'get x');
      bob.knows = 'waits';
      nodes.act(id, (node) => node.readIndex(bytesOf('get x')));
    };
    const answer = (id: number): string => {
      nodes.settle();
      if (nodes.act(id, (node) => node.takeReadable()).length === 0) return 'No answer';
      const value = appliedWrite(nodes.driver(id).node);
      stage.message(nodes.name(id), bob.name, value, 'ok');
      bob.knows = { text: `reads ${value}`, is: 'safe' };
      return value;
    };
    electAndWrite(1, 'x=1');
    stage.begin();

    ask(1);
    nodes.deliver();
    stage.step('Bob asks node 1 for `x`, and node 1 sends heartbeats before it answers.');

    answer(1);
    stage.step('A majority responds, so node 1 answers from its own data, and no log has grown.');

    nodes.cutOff(1);
    electAndWrite(2, 'x=2');
    stage.message(alice.name, nodes.name(2), 'put x=2');
    stage.check(appliedWrite(nodes.driver(2).node) === 'x=2', 'node 2 has applied the write');
    alice.knows = 'x=2 is done';
    stage.step('Node 1 is cut off from the other nodes, which elect node 2, and Alice puts `x=2` there.', {
      show: ['put x=2', 'Node 3: append x=2'],
      fault: 'node 1 is cut off',
    });

    ask(1);
    stage.step('Bob can still reach node 1, which believes that it leads, and asks it again.');
    const reply = 'Node 1 answers only after a majority has responded to new heartbeats, and it reaches nobody.';
    const verify = stage.ask('What does Bob get from node 1?', [
      { text: 'x=1', reply },
      { text: 'x=2', reply: 'Node 1 has not heard of `x=2`. It does not answer at all.' },
      { text: 'No answer', reply, isRight: true },
    ]);

    verify(answer(1));
    bob.knows = 'gets no answer';
    stage.step('No majority confirms that node 1 still leads, so it keeps its old value to itself.');

    ask(2);
    stage.check(answer(2) === 'x=2', 'the new leader answers with the new value');
    stage.step('Bob tries node 2, whose heartbeat does find a majority, and he reads `x=2`.', {
      show: ['Node 3 → Node 2: heartbeat response', 'Bob: x=2'],
    });
  },
};

/** The last write that a node has applied, such as `x=1`. */
function appliedWrite(node: RaftNode): string {
  const { entries, applied } = node.inspect().log;
  return textOf(entries.findLast(({ index, data }) => index <= applied && data.length > 0)!.data);
}
