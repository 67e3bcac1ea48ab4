/**
 * Goal: ids, indexes and terms are compared as whole numbers, and a group may have any size. Method: give one node fake
 * messages whose numbers are equal modulo 2^32, and so modulo every smaller power of two.
 */
import { GROUP_SIZES, MODULUS, checkManyEntries, congruentIds } from '#grader/parts/scenarios/raft/extremes';
import { entriesOf } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedNode, type ScriptedNodeOptions } from '#grader/parts/scenarios/raft/scripted-node';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { lacksEntry } from '#harness/checkers/raft/harm';
import { type Message, MessageType } from '#kit/wire/raft';

import { storageAfter } from './log-settings';

/** Starts node 1 of a group that only elects leaders. */
function electing(context: ScenarioContext, options: ScriptedNodeOptions): Promise<ScriptedNode> {
  return ScriptedNode.start(context, { ...options, config: { replicates: false, ...options.config } });
}

/** The members of a group, the fewest other members that make a majority with node 1, and a non-member. */
function groupOf(size: number): { members: number[]; supporters: number[]; stranger: number } {
  const members = congruentIds(size);
  return { members, supporters: members.slice(-Math.floor(size / 2)), stranger: 1 + size * MODULUS };
}

/** Takes the node's messages, and checks that every other member gets one of this type. */
function expectBroadcast({ node, status }: ScriptedNode, type: MessageType, property: Property): void {
  const receivers = new Set(node.takeMessages().flatMap(({ msgType, to }) => (msgType === type ? to : [])));
  const missed = status.members.slice(1).find((id) => !receivers.has(id));
  check(
    missed === undefined,
    property,
    () =>
      `Expected a ${MessageType[type]} of node 1 to all others of the ${status.members.length} members, ` +
      `found none to node ${missed}.`,
  );
}

export async function countsCongruentVoters(context: ScenarioContext): Promise<void> {
  for (const size of GROUP_SIZES) {
    const { members, supporters, stranger } = groupOf(size);
    const node = await electing(context, { members, property: 'elections' });
    node.becomeCandidate();
    expectBroadcast(node, MessageType.MsgRequestVote, 'elections');
    for (const from of members.slice(1, -supporters.length))
      node.answer(MessageType.MsgRequestVoteResponse, from, { reject: true });
    for (const from of [stranger, ...supporters.slice(1)]) node.answer(MessageType.MsgRequestVoteResponse, from);
    const votes = (count: number): string =>
      `${count} of ${size} members, whose ids are equal modulo 2^32, have voted for node 1`;
    const leadsWithoutMajority = (): boolean => node.status.role === 'leader';
    node.expectStatus({ role: 'candidate' }, `${votes(supporters.length)}, and so has a non-member`, () => ({
      unsafe: leadsWithoutMajority(),
    }));
    node.answer(MessageType.MsgRequestVoteResponse, supporters[0]!);
    node.expectStatus({ role: 'leader' }, votes(supporters.length + 1));
  }
}

export async function hearsCongruentMembers(context: ScenarioContext): Promise<void> {
  for (const size of GROUP_SIZES) {
    const { members, supporters, stranger } = groupOf(size);
    const node = await electing(context, { members, property: 'quorum check', config: { checkQuorum: true } });
    node.win();
    expectBroadcast(node, MessageType.MsgHeartbeat, 'heartbeats');
    const period = (senders: readonly number[]): void => {
      for (const from of senders) node.answer(MessageType.MsgHeartbeatResponse, from);
      for (let tick = 0; tick < ELECTION_TICKS; tick++) node.node.tick();
    };
    const heard = (count: number): string =>
      `At its quorum check, node 1 has heard from ${count} of ${size} members, whose ids are equal modulo 2^32`;
    period(supporters);
    node.expectStatus({ role: 'leader' }, heard(supporters.length + 1));
    period([stranger, ...supporters.slice(1)]);
    node.expectStatus({ role: 'follower' }, `${heard(supporters.length)}, and from a non-member`);
  }
}

/** Delivers a message, and says whether the node accepts it. */
function accepts(node: ScriptedNode, msgType: MessageType, from: number, fields: Partial<Message>): boolean {
  node.step(msgType, from, fields);
  return node.node.takeMessages().some(({ to, reject }) => to === from && !reject);
}

export async function votesOncePerCongruentTerm(context: ScenarioContext): Promise<void> {
  const [first, second] = [MODULUS, 2 * MODULUS];
  const node = await electing(context, { members: [1, first, second], property: 'terms' });
  const requests = [
    [first, 4, true],
    [second, 4, false],
    [second, 4 + MODULUS, true],
    [second, 4, false],
    [first, 4 + MODULUS, false],
    [first, 4 + 3 * MODULUS, true],
  ] as const;
  for (const [from, term, isGranted] of requests) {
    const before = node.status;
    const what = `Node 1 is in term ${before.term}, with vote ${before.vote}. Node ${from} asks it in term ${term}`;
    const found = accepts(node, MessageType.MsgRequestVote, from, { term });
    const grantsForbiddenVote = found && !isGranted;
    checkEqual(found, isGranted, 'votes', `${what}. Expected that "it grants its vote" is`, undefined, () => ({
      unsafe: grantsForbiddenVote,
    }));
    node.expectStatus({ term: Math.max(before.term, term) }, what);
  }
}

export async function comparesCongruentLogs(context: ScenarioContext): Promise<void> {
  const own = { index: 2 * MODULUS + 4, term: 2 * MODULUS + 3 };
  const node = await electing(context, { storage: storageAfter(own) });
  const distances = [-MODULUS, 0, MODULUS, 2 ** 52];
  let term = own.term + 2 ** 52;
  for (const logTerm of distances.map((distance) => own.term + distance))
    for (const index of distances.map((distance) => own.index + distance)) {
      const isGranted = accepts(node, MessageType.MsgRequestVote, 2, { term: ++term, index, logTerm });
      const isUpToDate = logTerm > own.term || (logTerm === own.term && index >= own.index);
      const votesForStaleLog = isGranted && !isUpToDate;
      checkEqual(
        isGranted,
        isUpToDate,
        'votes',
        `The log of the voter ends with ${own.index}@${own.term}, the log of the candidate with ${index}@${logTerm}. ` +
          'Expected that "it grants its vote" is',
        undefined,
        () => ({ unsafe: votesForStaleLog }),
      );
    }
}

export async function commitsWithCongruentMembers(context: ScenarioContext): Promise<void> {
  for (const size of GROUP_SIZES) {
    const { members, supporters, stranger } = groupOf(size);
    const storage = storageAfter({ index: MODULUS, term: 1 });
    storage.append(entriesOf([1 + MODULUS], MODULUS + 1));
    storage.setHardState({ term: 3 * MODULUS, vote: 0, commit: MODULUS });
    const config = { sendsSnapshots: false };
    const node = await ScriptedNode.start(context, { members, storage, property: 'commit', config });
    node.win();
    expectBroadcast(node, MessageType.MsgAppend, 'appends');
    const { term, lastIndex } = node.status;
    const group = `Node 1 leads ${size} members, whose ids are equal modulo 2^32, in term ${term}`;
    for (const from of supporters) node.acknowledge(from, lastIndex - 1);
    node.expectStatus({ commit: MODULUS }, `${group}. A majority has ${lastIndex - 1}@${1 + MODULUS}`);
    for (const from of [stranger, ...supporters.slice(1)]) node.acknowledge(from, lastIndex);
    node.expectStatus({ commit: MODULUS }, `${group}. ${supporters.length} and a non-member have entry ${lastIndex}`);
    node.acknowledge(supporters[0]!, lastIndex);
    node.expectStatus({ commit: lastIndex }, `${group}. A majority has entry ${lastIndex}`);
  }
}

export async function appendsCongruentEntries(context: ScenarioContext): Promise<void> {
  const start = { index: MODULUS + 5, term: 1 };
  const node = await ScriptedNode.start(context, { storage: storageAfter(start), property: 'commit' });
  const [first, term] = [start.index + 1, 2 + 3 * MODULUS];
  node.append(2, [start.index, 1], entriesOf([2, 2, 2], first));
  node.node.takeMessages();
  const log = `The log of node 1 has entries ${first} to ${first + 2} of term 2, after ${start.index}@1`;
  for (const [index, logTerm] of [
    [first + MODULUS, 2],
    [start.index + MODULUS, 1],
    [first + 1, 2 + MODULUS],
    [start.index, 1 + MODULUS],
  ] as const) {
    const isAccepted = accepts(node, MessageType.MsgAppend, 2, { term, index, logTerm });
    check(
      !isAccepted,
      'appends',
      () => `${log}. Expected it to reject an append after ${index}@${logTerm}.`,
      alwaysUnsafe,
    );
  }
  const terms = [2, 2 + MODULUS, term];
  node.append(term, [start.index, 1], entriesOf(terms, first), first + MODULUS);
  const what = `${log}. It received entries of the terms ${terms.join(', ')} for these indexes`;
  const { entries, committed } = node.node.inspect().log;
  checkManyEntries(entries, entriesOf(terms, first), 'log matching', `${what}. Its log`, () => ({
    unsafe: lacksEntry(entries, entriesOf(terms, first).slice(0, committed - start.index)),
  }));
  node.expectStatus({ commit: first + 2 }, `${what}, and the commit index ${first + MODULUS}`);
}
