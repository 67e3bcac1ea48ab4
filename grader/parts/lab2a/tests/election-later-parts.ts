/**
 * Goal: the promises of part 2aa on which only later parts rely are graded in part 2aa. Method: the test changes the
 * state of one node, and calls its functions, as those parts will.
 */
import { heartbeatResponse, repeated, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes } from '#grader/parts/scenarios/raft/node-among-fakes';
import { ID_OFFSET, raftSettings } from '#grader/parts/scenarios/settings';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { quantity } from '#kit/quantity';
import { ascending } from '#kit/raft/conf-state';
import type { RaftState } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';

import { changeMembers } from './drawn-group';
import { compactedStorage, storageWithOffsets, withOffsets } from './election-logs';

export const LATER_PARTS: Setting<boolean> = {
  name: 'actsAsLaterParts',
  meaning:
    'Whether a test also does what later parts will do: it sets the indexes of the log, `match`, `inflight` and ' +
    '`transferTarget` of a leader, and calls `becomeFollower` with the current term.',
  default: false,
  values: [true],
};

const MANY_TIMES = 20;

function startNode(context: ScenarioContext): Promise<NodeAmongFakes> {
  const members = NODE_IDS.map((id) => id + context.setting(ID_OFFSET));
  const config = { ...raftSettings(context), id: members[3]!, members, replicates: false, checkQuorum: true };
  return NodeAmongFakes.of(context, config, storageWithOffsets(context, repeated(1, members.length)));
}

function change(node: NodeAmongFakes, what: string, action: (state: RaftState) => void): void {
  node.handle(what, 'elections', (raft) => action(raft.inspect()));
}

/** All other members grant every request, so the node also wins if it begins with a pre-vote. */
function win(node: NodeAmongFakes): void {
  const { id } = node;
  const requests = [...node.handle('campaign', 'elections', (raft) => raft.campaign())];
  for (let answered = 0; answered < 2 * node.peers.length && answered < requests.length; answered++) {
    const { msgType, to, term } = requests[answered]!;
    if (msgType === MessageType.MsgRequestVote)
      requests.push(...node.receive(vote({ from: to, to: id, term }), 'elections'));
  }
  node.flush();
}

/**
 * A new leader has a record for each member. After `match`, a follower's entries can differ from the leader's, so a
 * heartbeat must not commit them.
 */
export async function heartbeatsOfLeader(context: ScenarioContext): Promise<void> {
  const node = await startNode(context);
  const { commit: first, lastIndex } = node.status(node.id);
  const indexes = { applied: first + 1, committed: first + 2, stable: first + 3 };
  change(node, `the test commits entry ${first + 2}, and makes those after ${first + 3} unstable`, ({ log }) =>
    Object.assign(log, indexes),
  );
  win(node);
  // A solution with a pre-vote of its own does not understand the fake answers.
  if (node.state.role === 'follower') return;
  node.expect(node.id, { role: 'leader' }, 'elections', 'All members have granted the vote requests that they got');
  for (const id of node.state.members) expectNewRecord(node, id, lastIndex);
  const { size } = new Set(node.peers.map((id) => node.state.progress.get(id)!.inflight));
  checkEqual(size, node.peers.length, 'elections', 'Expected one inflight array per follower of a new leader, that is');

  const committed = first + 5;
  const matches = new Map(node.peers.map((id, i) => [id, i === 0 ? 0 : first + i]));
  change(node, `the test commits entry ${committed}, and sets each match`, ({ log, progress }) => {
    log.committed = committed;
    for (const [id, match] of matches) progress.get(id)!.match = match;
  });
  change(node, 'the test fills inflight of every second follower', ({ config, progress }) => {
    for (const id of node.peers.filter((_, i) => i % 2 === 1))
      Object.assign(progress.get(id)!, { probing: false, inflight: repeated(lastIndex, config.maxInflightAppends) });
  });
  node.tick(node.id, node.heartbeatTicks);
  for (const [id, match] of matches) {
    const found = node.state.messages.find(({ msgType, to }) => msgType === MessageType.MsgHeartbeat && to === id);
    const lead = `The leader has committed up to ${committed}, and node ${id} has match ${match}.`;
    check(found !== undefined, 'heartbeats', () => `${lead} Expected a heartbeat to it, found none.`);
    const safeCommit = Math.min(match, committed);
    const commitsTooFar = found.commit > safeCommit;
    checkEqual(found.commit, safeCommit, 'heartbeats', `${lead} Expected a heartbeat with commit`, undefined, () => ({
      unsafe: commitsTooFar,
    }));
  }
}

/** A node with a wholly compacted log is elected. Then members join and leave, and at last the leader leaves. */
export async function heartbeatsAfterChanges(context: ScenarioContext): Promise<void> {
  const end = withOffsets(context, { index: 5, logTerm: 2 });
  const config = { ...raftSettings(context), id: 2, members: [], replicates: false, checkQuorum: true };
  const node = await NodeAmongFakes.of(context, config, compactedStorage(end, [1, 2, 3]));
  const { broadcastHeartbeat, quorum } = node.member(2).code.load('#labs/lab2a/election');
  win(node);
  // A solution with a pre-vote of its own does not understand the fake answers.
  if (node.state.role !== 'leader') return;
  for (const id of node.state.members) expectNewRecord(node, id, end.index);
  for (const members of [
    [1, 2, 3, 4],
    [1, 2, 4],
    [1, 2, 4, 5],
    [1, 4, 5],
  ]) {
    change(node, `the test sets the members to ${members.join(', ')}`, (state) => changeMembers(state, members));
    const lead = `Node 2 leads, and the members are now ${members.join(', ')}. Expected`;
    checkEqual(
      node.onState(2, 'quorum', (state) => quorum(state)),
      Math.floor(members.length / 2) + 1,
      'elections',
      `${lead} a quorum of`,
    );
    node.onState(2, 'broadcastHeartbeat', (state) => broadcastHeartbeat(state));
    checkSame(ascending(node.state.messages.map(({ to }) => to)), node.peers, 'heartbeats', {
      print: (ids) => ids.join(', ') || 'none',
      message: (expected, found) => `${lead} heartbeats to ${expected}, found ${found}.`,
    });
    if (members.includes(2)) passesQuorumChecks(node);
    node.flush();
  }
}

/** The smallest majority responds, with the newest members. Only in the first check is a new member active anyway. */
function passesQuorumChecks(node: NodeAmongFakes): void {
  const { id, peers, state } = node;
  const active = peers.slice(-Math.floor(state.members.length / 2));
  for (let checks = 0; checks < 2; checks++) {
    for (const from of active) node.step(id, heartbeatResponse({ from, to: id, term: state.term }));
    node.tick(id, node.electionTicks);
    const when = `The members are now ${state.members.join(', ')}, and the leader has heard from ${active.join(', ')}`;
    node.expect(id, { role: 'leader' }, 'quorum check', when);
  }
}

function expectNewRecord(node: NodeAmongFakes, id: number, lastIndex: number): void {
  const lead = `The log of a new leader ends at ${lastIndex}. In its record of node ${id} in progress, expected`;
  const record = node.state.progress.get(id);
  const countsUnconfirmedEntries = id !== node.id && (record?.match ?? 0) > 0;
  checkEqual(record?.match, id === node.id ? lastIndex : 0, 'elections', `${lead} match`, undefined, () => ({
    unsafe: countsUnconfirmedEntries,
  }));
  checkEqual(record?.next, lastIndex + 1, 'elections', `${lead} next`);
  if (id === node.id) return;
  checkEqual(record?.probing, true, 'elections', `${lead} probing`);
  checkEqual(record?.inflight.length, 0, 'elections', `${lead} an inflight of length`);
}

/** A leader steps down during a transfer: because of a later term, and then at a quorum check. */
export async function forgetsLeadership(context: ScenarioContext): Promise<void> {
  const node = await startNode(context);
  const { id, peers, state } = node;
  // A tick of the host would also call part 3a, because a transfer is running.
  const { tickHeartbeat } = node.member(id).code.load('#labs/lab2a/election');
  for (const stepDown of [
    () => node.step(id, heartbeatResponse({ from: peers[0]!, to: id, term: state.term + 1 })),
    () => {
      for (let tick = 0; tick < node.electionTicks && state.role === 'leader'; tick++)
        change(node, 'tickHeartbeat', tickHeartbeat);
    },
  ]) {
    win(node);
    if (state.role !== 'leader') return;
    change(node, `the test sets transferTarget to ${peers[0]!}`, (leader) => (leader.transferTarget = peers[0]!));
    stepDown();
    // The tests of terms and of the quorum check report a leader that has not stepped down.
    if (node.status(id).role === 'leader') return;
    checkSame([state.transferTarget, state.progress.size], [0, 0], 'terms', {
      print: ([target, records]) => `transferTarget ${target} and ${quantity(records!, 'record')} in progress`,
      message: (expected, found) => `A leader has stepped down. Expected ${expected}, found ${found}.`,
    });
  }
}

/** Parts 3a and 5a restart the timer of a follower or candidate with `becomeFollower`. */
export async function restartsInSameTerm(context: ScenarioContext): Promise<void> {
  const node = await startNode(context);
  const { id, state } = node;
  const { becomeFollower } = node.member(id).code.load('#labs/lab2a/election');
  for (const role of ['follower', 'candidate']) {
    const what = `becomeFollower with the current term on a ${role}`;
    let hasChanged = false;
    for (let time = 0; time < MANY_TIMES; time++) {
      if (role === 'candidate') node.campaign(id);
      node.tick(id);
      const { electionTimeout } = state;
      const leader = time % 2 === 0 ? 0 : node.peers[0]!;
      change(node, `${what}, and leader ${leader}`, (current) => becomeFollower(current, current.term, leader));
      node.expect(id, { role: 'follower', leader }, 'terms', `After ${what}`);
      checkEqual(state.electionElapsed, 0, 'election timeout', `After ${what}, expected electionElapsed`);
      hasChanged ||= state.electionTimeout !== electionTimeout;
      node.flush();
    }
    check(hasChanged, 'election timeout', () => `Expected a new random timeout after ${what}, found the old one.`);
  }
}
