import { LEAVE, add, changeOf, learn, remove } from '#grader/parts/lab5c/tests/joint-changes';
import type { Cell } from '#harness/report/story/story';
import { textOf } from '#kit/bytes';
import { ConfChangeTransition, ConfChangeV2, type ConfStateV2, type Entry, EntryType } from '#kit/wire/raft';
import type { Scene, Stage } from '#tools/figures/stage';
import { RaftNodes, labelMessage } from '#tools/figures/systems/raft-nodes';

/** The entries of the preparation are not shown: the leader's empty entry, and the one that makes node 4 a learner. */
const HIDDEN_ENTRIES = 2;
const ENTER = changeOf([add(4), remove(3)], ConfChangeTransition.Explicit);

export const scene: Scene = {
  title: 'Node 4 replaces node 3, and a building loses power',
  freePlay: 'lab5c/simulated-joint-changes',
  async run(stage) {
    const nodes = startNodes(stage);
    stage.begin();
    stage.step(
      'Nodes 1, 2 and 3 vote, and node 4, in the same building as node 3, is a learner: it gets the log, but no vote.',
    );

    change(nodes, ENTER);
    stage.step('One entry enters the joint configuration, in which both the old voters and the new ones have a say.', {
      show: ['append enter'],
    });

    writeWithout(nodes, 3, 4);
    stage.step('The building of nodes 3 and 4 loses power, so the next write reaches only node 2.', {
      show: ['Node 2: append x=1'],
      fault: 'power fails',
    });
    const reply = 'What counts is a majority of each group of voters, not a majority of all four nodes.';
    const verify = stage.ask('`x=1` is on two of the four nodes. Can node 1 commit it?', [
      { text: 'Yes', reply, isRight: true },
      { text: 'No', reply },
    ]);

    finish(nodes);
    verify(isAllCommitted(nodes) ? 'Yes' : 'No');
    stage.step('Nodes 1 and 2 are two of the three old voters and two of the three new ones, so `x=1` is committed.', {
      show: ['Node 2 → Node 1: ok'],
    });

    change(nodes, LEAVE);
    stage.check(isAllCommitted(nodes), 'the group leaves the joint configuration');
    stage.step('A second entry leaves the joint configuration, and from now on only the new voters count.', {
      show: ['Node 2: append leave'],
    });

    const again = startNodes(stage);
    change(again, ENTER);
    writeWithout(again, 2, 4);
    finish(again);
    stage.check(!isAllCommitted(again), 'the write waits');
    stage.step('Back to step 2: with nodes 2 and 4 down instead, `x=1` waits, because just one new voter has it.', {
      after: 2,
      show: ['Node 3 → Node 1: ok'],
      blame: ['Node 1: 1 2 4'],
    });
  },
};

function startNodes(stage: Stage): RaftNodes {
  const nodes = new RaftNodes(stage, {
    size: 4,
    config: () => ({ changesMembers: true, jointConsensus: true }),
    cell: ({ is }, entry) =>
      entry.index > HIDDEN_ENTRIES ? { text: describe(entry), is, index: entry.index - HIDDEN_ENTRIES } : undefined,
    box(box, node) {
      const { confState, config } = node.inspect();
      const isLearner = confState.learners.includes(config.id);
      return {
        ...box,
        ...(isLearner && { standing: 'learner' }),
        detail: '',
        rows: { voters: voters(confState), ...box.rows },
      };
    },
    label: (message) => labelMessage(message, describe).replace(/^match.*/, 'ok'),
  });
  nodes.campaign(1);
  finish(nodes);
  change(nodes, changeOf([learn(4)]));
  return nodes;
}

function voters({ voters: current, votersOutgoing }: ConfStateV2): Cell[] {
  if (votersOutgoing.length === 0) return [{ text: current.join(' ') }];
  return [
    { text: votersOutgoing.join(' '), note: 'old' },
    { text: current.join(' '), note: 'new' },
  ];
}

function describe({ entryType, data }: Entry): string {
  if (entryType === EntryType.EntryNormal) return textOf(data);
  return ConfChangeV2.decode(data).changes.length === 0 ? 'leave' : 'enter';
}

function change(nodes: RaftNodes, confChange: ConfChangeV2): void {
  nodes.act(1, (node) => node.proposeConfChangeV2(confChange));
  finish(nodes);
}

/** Proposes `x=1` while some nodes are down. The responses stay in flight. */
function writeWithout(nodes: RaftNodes, ...down: readonly number[]): void {
  for (const id of down) nodes.cutOff(id, 'down');
  nodes.propose(1, 'x=1');
  nodes.deliver();
}

/** Delivers all messages, and then a heartbeat with the new commit index. */
function finish(nodes: RaftNodes): void {
  nodes.settle();
  nodes.tick(1);
  nodes.settle();
}

function isAllCommitted(nodes: RaftNodes): boolean {
  return nodes.status(1).commit === nodes.status(1).lastIndex;
}
