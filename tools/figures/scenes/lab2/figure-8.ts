import type { Scene, Stage } from '#tools/figures/stage';
import { RaftNodes, among, isVote } from '#tools/figures/systems/raft-nodes';

export const scene: Scene = {
  title: 'How many copies make an entry safe?',
  freePlay: 'lab2a',
  async run(stage) {
    const nodes = startNodes(stage);
    stage.begin();
    reachThreeCopies(nodes, (say, show) => stage.step(say, { show }));
    const verify = stage.ask('`2@2` is on three of five disks. May node 1 call it committed?', [
      { text: 'Yes', reply: 'Node 5 can still win an election, and it does not have `2@2`.' },
      { text: 'No', reply: 'Node 5 can still win an election, and it does not have `2@2`.', isRight: true },
    ]);
    verify(nodes.status(1).commit >= 2 ? 'Yes' : 'No');

    letNode5Campaign(nodes);
    stage.check(nodes.status(5).role === 'leader', 'node 5 wins');
    stage.step(
      'Node 1 is cut off, and node 5 returns and wins term 5, because voters compare last entries, ' +
        'and its `2@3` has a later term than theirs.',
      { show: ['Node 5: vote: yes'] },
    );

    nodes.connect(1);
    nodes.settle();
    stage.check(
      nodes.ids.every((id) => nodes.driver(id).disk.termAt(2) === 3),
      'all logs have 2@3',
    );
    stage.step(
      'Node 5 adds `3@5` and overwrites every log, including that of node 1 when it returns, ' +
        'so `2@2` is gone although a majority had it.',
      { show: ['append 2@3'] },
    );

    const again = startNodes(stage);
    reachThreeCopies(again, () => undefined);
    again.settle(among(1, 2, 3));
    stage.check(again.status(1).commit === 3, 'node 1 commits 3@4');
    letNode5Campaign(again);
    stage.check(again.status(5).role === 'candidate', 'node 5 loses');
    stage.step(
      'Back to step 4: once a majority also has `3@4`, of node 1’s own term, `2@2` is safe and committed, ' +
        'because these nodes reject node 5, whose last entry has an earlier term.',
      {
        after: 4,
        show: [/Node [23] → Node 5: vote: no/, 'Node 4 → Node 5: vote: yes'],
      },
    );
  },
};

function startNodes(stage: Stage): RaftNodes {
  const holders = new Set<number>();
  return new RaftNodes(stage, {
    size: 5,
    initial: () => ({ term: 1, log: [1], commit: 1 }),
    cell(cell, _, { id, commit }) {
      if (cell.text === '2@2') holders.add(id);
      const isCommitted = cell.text === '2@2' && commit >= 2;
      const hasReplaced = cell.text === '2@3' && holders.has(id);
      // No entry is dashed, because that would answer the question.
      return { ...cell, is: undefined, note: isCommitted ? 'safe' : hasReplaced ? 'was 2@2' : undefined };
    },
  });
}

/** Steps 1 to 4. Each of these entries is the no-op with which a leader begins its term. */
function reachThreeCopies(nodes: RaftNodes, step: (say: string, show: readonly (string | RegExp)[]) => void): void {
  const elect = (id: number): void => {
    nodes.campaign(id);
    nodes.settle(isVote);
  };
  elect(1);
  nodes.settle(among(1, 2));
  nodes.drop();
  step('Node 1 leads term 2, and its entry `2@2` (index 2, term 2) reaches only node 2.', ['Node 2: append 2@2']);

  elect(5);
  step('Nodes 3 and 4 hear nothing from node 1, so they elect node 5 in term 3, and it writes `2@3`.', [
    'Node 5: vote: yes',
  ]);

  nodes.cutOff(5);
  nodes.settle();
  step('Node 5 is cut off before anyone gets a copy of `2@3`.', ['append 2@3']);

  elect(1);
  nodes.deliver(among(1, 3));
  nodes.deliver(among(1, 3));
  // Node 3 has rejected the first append. A leader splits the next one if its entries are large. Ours are empty, so
  // the scene cuts it after `2@2`.
  nodes.inFlight.find(among(1, 3))!.entries.length = 1;
  nodes.deliver(among(1, 3));
  step('The others elect node 1 in term 4, and it writes `3@4`, but first copies its old `2@2` to node 3.', [
    'Node 3: append 2@2',
  ]);
}

function letNode5Campaign(nodes: RaftNodes): void {
  nodes.cutOff(1);
  nodes.connect(5);
  // The responses to its heartbeat tell node 5 that its term is over.
  nodes.tick(5);
  nodes.settle();
  nodes.campaign(5);
  nodes.settle(isVote);
}
