import type { RaftConfig } from '#kit/raft/config';
import { MessageType } from '#kit/wire/raft';
import type { Scene, Stage } from '#tools/figures/stage';
import { RaftNodes } from '#tools/figures/systems/raft-nodes';

const TIMEOUTS = 5;

export const scene: Scene = {
  title: 'A follower is cut off, and comes back',
  freePlay: 'lab5a/simulated-return',
  async run(stage) {
    const nodes = startNodes(stage, 'none');
    stage.begin();

    nodes.cutOff(3);
    heartbeat(nodes);
    stage.step('Node 1 leads term 4, and node 3 loses its network.', {
      show: ['Node 3: heartbeat'],
      fault: 'node 3 is cut off',
    });

    write(nodes);
    stage.check(nodes.status(2).commit === 2, 'nodes 1 and 2 commit the write');
    stage.step('Nodes 1 and 2 are a majority, so they commit `x=2` without it.', { show: ['Node 2: append'] });

    timeOut(nodes, TIMEOUTS);
    stage.step('Node 3 hears no leader, so it starts one election after another, each in a new term.', {
      show: ['vote for me, term 9'],
    });
    const reply = 'A node that sees a higher term becomes a follower, even if it leads a working majority.';
    const verify = stage.ask(
      'Now the network heals, and node 3 gets a heartbeat. Who leads right after its response?',
      [
        { text: 'Node 1', reply },
        { text: 'Node 3', reply: 'Node 3 has won no election, but its term is enough to make node 1 step down.' },
        { text: 'Nobody', reply, isRight: true },
      ],
    );

    nodes.connect(3);
    heartbeat(nodes);
    verify(nodes.ids.some((id) => nodes.status(id).role === 'leader') ? 'Somebody' : 'Nobody');
    stage.step('Node 3 rejects the heartbeat with its higher term, which deposes a healthy leader, so nobody leads.', {
      show: ['Node 3: heartbeat', 'Node 1: rejected'],
    });

    timeOut(nodes, 1);
    stage.step('Node 3 cannot even win, because it lacks `x=2`, so clients must wait for another election.', {
      show: ['vote: no'],
    });

    const polite = startNodes(stage, 'asks');
    polite.cutOff(3);
    write(polite);
    timeOut(polite, TIMEOUTS);
    stage.step('Back to step 2, with PreVote: node 3 first asks if it could win, gets no answer, and keeps its term.', {
      after: 2,
      show: [/^Node 3 → .*would you vote/],
    });

    polite.connect(3);
    heartbeat(polite);
    stage.check(polite.status(3).leader === 1 && polite.status(3).term === 4, 'node 3 follows node 1 in term 4');
    stage.step('So it returns in term 4, follows node 1 and catches up, and no client notices anything.', {
      show: ['Node 1 → Node 3: append'],
    });
  },
};

function startNodes(stage: Stage, preVote: NonNullable<RaftConfig['preVote']>): RaftNodes {
  const nodes = new RaftNodes(stage, {
    size: 3,
    initial: () => ({ term: 3, log: [], commit: 0 }),
    config: () => ({ preVote, checkQuorum: true }),
    label({ msgType, term, reject }) {
      if (msgType === MessageType.MsgPreVote) return 'would you vote for me?';
      if (msgType === MessageType.MsgRequestVote) return `vote for me, term ${term}`;
      if (msgType === MessageType.MsgHeartbeat) return `heartbeat, term ${term}`;
      if (msgType === MessageType.MsgAppendResponse && reject) return `rejected, term ${term}`;
      return undefined;
    },
  });
  nodes.campaign(1);
  nodes.settle();
  heartbeat(nodes);
  return nodes;
}

function heartbeat(nodes: RaftNodes): void {
  nodes.tick(1);
  nodes.settle();
}

function write(nodes: RaftNodes): void {
  nodes.propose(1, 'x=2');
  nodes.settle();
  heartbeat(nodes);
}

/** Ticks node 3 until its election timeout has elapsed so many times. */
function timeOut(nodes: RaftNodes, times: number): void {
  for (let i = 0; i < times; i++) {
    while (nodes.inFlight.length === 0) nodes.tick(3);
    nodes.settle();
  }
}
