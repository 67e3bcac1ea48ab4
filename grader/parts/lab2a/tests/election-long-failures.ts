/**
 * Goal: a node never gives up, and follows the same rules after a long time as at the start. Method: one node among
 * fake members stays in the same situation for thousands of ticks. Then the situation changes, and the node must react.
 */
import { SLOW_REPETITIONS_MAX, storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { PaddedLog } from '#grader/parts/scenarios/raft/padded-log';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import { type Message, MessageType } from '#kit/wire/raft';

function startNode(
  context: ScenarioContext,
  property: Property,
  checkQuorum = true,
  storage = storageWith([1, 1]),
): Promise<ScriptedNode> {
  const config = { replicates: false, heartbeatTicks: HEARTBEAT_TICKS, checkQuorum };
  return ScriptedNode.start(context, { storage, property, config });
}

function isSent(messages: readonly Message[], type: MessageType, receiver: number): boolean {
  return messages.some(({ msgType, to }) => msgType === type && to === receiver);
}

/**
 * A member that returns learns of the leader only from a heartbeat. Without `checkQuorum`, both followers are silent.
 */
export async function leadsSilentMember(context: ScenarioContext, checkQuorum: boolean): Promise<void> {
  const node = await startNode(context, 'quorum check', checkQuorum);
  node.win();
  const ticks = padding(context, 'silent ticks');
  const silence = `Node 3 was silent for ${quantity(ticks, 'tick')}`;
  lead(node, ticks, checkQuorum ? [2] : []);
  lead(node, 3 * ELECTION_TICKS, [3]);
  if (!checkQuorum) return;
  for (let tick = 0; tick < 2 * ELECTION_TICKS && node.status.role === 'leader'; tick++) node.tick(1);
  node.expectStatus({ role: 'follower' }, `${silence}. Later nobody responded for ${2 * ELECTION_TICKS} ticks`);
}

/** The size of a backlog changes no timer. Its entries are not committed, or they are committed and not applied. */
export async function leadsWithBacklog(context: ScenarioContext): Promise<void> {
  const entries = new PaddedLog(context, 1, { hasLargeEntries: true }).entries([1, 1]);
  for (const commit of [0, entries.length]) {
    const node = await startNode(context, 'quorum check', true, storageOfLog(entries, commit));
    const log = `Node 1 has ${entries.length} ${commit === 0 ? 'uncommitted' : 'unapplied'} entries`;
    awaitElection(node, () => `${log}, and no leader`);
    node.win();
    lead(node, 3 * ELECTION_TICKS, [2]);
    for (let tick = 0; tick < 2 * ELECTION_TICKS && node.status.role === 'leader'; tick++) node.tick(1);
    node.expectStatus({ role: 'follower' }, `${log}. While it led, nobody responded for ${2 * ELECTION_TICKS} ticks`);
  }
}

/** Node 1 must stay the leader, and send heartbeats to both followers in each interval. */
function lead(node: ScriptedNode, ticks: number, responding: readonly number[]): void {
  const { term } = node.status;
  const who = responding.length > 0 ? `only node ${responding[0]}` : 'no node';
  node.repeat(Math.floor(ticks / HEARTBEAT_TICKS), (intervals) => {
    node.tick(HEARTBEAT_TICKS);
    const sent = node.node.takeMessages();
    const when = (): string => `For ${intervals * HEARTBEAT_TICKS} ticks, ${who} has responded to node 1`;
    const { role } = node.node.inspect();
    check(role === 'leader', 'quorum check', () => `${when()}. Expected it to stay the leader, found a ${role}.`);
    const skipped = [2, 3].find((id) => !isSent(sent, MessageType.MsgHeartbeat, id));
    check(
      skipped === undefined,
      'heartbeats',
      () => `${when()}. Expected a heartbeat to node ${skipped} in the last ${HEARTBEAT_TICKS} ticks, found none.`,
    );
    for (const from of responding) node.step(MessageType.MsgHeartbeatResponse, from, { term });
  });
}

export async function followsForLong(context: ScenarioContext): Promise<void> {
  const node = await startNode(context, 'heartbeats');
  const heartbeats = 1 + padding(context, 'more heartbeats');
  node.repeat(heartbeats, (count) => {
    node.tick(1);
    node.step(MessageType.MsgHeartbeat, 2, { term: 2 });
    const isAnswered = isSent(node.node.takeMessages(), MessageType.MsgHeartbeatResponse, 2);
    check(isAnswered, 'heartbeats', () => `Expected a response to heartbeat ${count} of the same leader, found none.`);
  });
  awaitElection(node, () => `A follower received ${quantity(heartbeats, 'heartbeat')}, and then no more`);
}

/** In every other election, both members reject the candidate. In the others, they do not respond. */
export async function campaignsForLong(context: ScenarioContext): Promise<void> {
  const node = await startNode(context, 'elections');
  const elections = padding(context, 'failed elections', SLOW_REPETITIONS_MAX);
  node.repeat(elections, (count) => {
    awaitElection(node, () => `Node 1 has started ${quantity(count - 1, 'election')} without success`);
    if (count % 2 === 1) return;
    for (const from of [2, 3]) node.answer(MessageType.MsgRequestVoteResponse, from, { reject: true });
  });
  node.win();
  node.expectStatus({ role: 'leader' }, `After ${quantity(elections, 'failed election')}, node 1 received all votes`);
}

/** Ticks node 1, whose timer has just restarted, until it asks both other members for their votes. */
export function awaitElection(node: ScriptedNode, when: () => string): void {
  const state = node.node.inspect();
  const { term } = state;
  let ticks = 0;
  let sent: readonly Message[] = [];
  // A candidate may repeat the requests of its term. A follower's requests are a pre-vote.
  const hasStarted = (): boolean => state.term > term || (state.role === 'follower' && sent.length > 0);
  for (; ticks < 2 * ELECTION_TICKS && !hasStarted(); ticks++) {
    node.tick(1);
    sent = node.node.takeMessages();
  }
  check(
    ticks >= ELECTION_TICKS && ticks < 2 * ELECTION_TICKS,
    'election timeout',
    () =>
      `${when()}. Expected an election after ${ELECTION_TICKS} to ${2 * ELECTION_TICKS - 1} ticks, found ` +
      `${hasStarted() ? 'one' : 'none'} after ${ticks}.`,
  );
  const skipped = [2, 3].find((id) => !isSent(sent, MessageType.MsgRequestVote, id));
  check(skipped === undefined, 'elections', () => `${when()}. Expected a vote request to node ${skipped}, found none.`);
}

/** Nodes 2 and 3 campaign in term after term, and none of them wins. Node 2 always asks first. */
export async function votesForLong(context: ScenarioContext): Promise<void> {
  const node = await startNode(context, 'votes');
  const grants = (from: number, term: number): boolean => {
    node.step(MessageType.MsgRequestVote, from, { term, index: 2, logTerm: 1 });
    return node.node.takeMessages().some(({ reject }) => !reject);
  };
  node.repeat(1 + padding(context, 'more elections'), (count) => {
    const term = 1 + count;
    const when = (): string => `Node 1 has voted in ${quantity(count - 1, 'earlier term')}. Expected in term ${term}`;
    check(grants(2, term), 'votes', () => `${when()} its vote for node 2, found none.`);
    check(!grants(3, term), 'votes', () => `${when()} only one vote, found a second one for node 3.`, alwaysUnsafe);
  });
}
