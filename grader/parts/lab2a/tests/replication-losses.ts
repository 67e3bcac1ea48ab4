/**
 * Goal: a leader recovers from lost messages with few extra messages. Method: the steps run without ticks, so that no
 * heartbeat repairs what a response should have triggered. Each append has one entry, so the number of appends is
 * known.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { type Message, MessageType } from '#kit/wire/raft';
import { appendRejection, heartbeatResponse, repeated, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { recoversEveryTime, rejectsForLong, resendsForLong } from './replication-long-failures';

const PROPERTY = 'pipelining';
/** The `maxInflightAppends` of all groups here. */
const WINDOW = 4;
const PROPOSALS = 40;
const HEARTBEATS = 10;

export const losses = gradedTest('lab2ab', 'losses', {
  title: 'A leader does not flood a silent follower with appends. When the follower responds, replication resumes',
  points: 1,
  references: thesis('section 10.2.2'),
  docsAnchor: 'pipelining',
  cases: () => [
    testCase('A new leader sends a follower one append, and waits for the response', newLeaderProbes),
    testCase('A leader that is elected again probes its followers again', leaderAgainProbes),
    testCase('After a full window, a silent follower gets about one append per heartbeat', unreachableFollower),
    testCase('After lost appends, a rejection makes the leader resend without a heartbeat', lostAppends),
    testCase('A response frees the slots of all appends that it acknowledges', windowOpens),
    testCase('After a rejection the leader probes, and heartbeats recover a lost probe', rejectionEmptiesWindow),
    testCase('The acceptance of a later append ends probing, even if the probe is lost', laterResponseEndsProbing),
    testCase('A leader ignores an old rejection of entries that are acknowledged by now', oldRefusalIsIgnored),
    testCase('An old conflict hint does not make the leader resend acknowledged entries', refusalOfEarlierTerm),
    testCase('A leader keeps sending appends, however many of them are lost', resendsForLong, {
      each: [true, false],
      onlyWith: PADDING,
    }),
    testCase('A leader recovers from each of many losses', recoversEveryTime, { onlyWith: PADDING }),
    testCase('A follower keeps responding, however many appends it rejects', rejectsForLong, { onlyWith: PADDING }),
  ],
});

function isAppendTo(to: number): (message: Message) => boolean {
  return (message) => message.msgType === MessageType.MsgAppend && message.to === to;
}

function appendsTo(group: ScriptedGroup, to: number, since: number): number {
  return group.sent.slice(since).filter(isAppendTo(to)).length;
}

function propose(group: ScriptedGroup, times: number): void {
  for (let i = 0; i < times; i++) group.propose(1, bytesOf('x'));
}

function expectAtMost(found: number, max: number, what: string, property: Property = 'messages'): void {
  check(found <= max, property, () => `${what}. Expected at most ${max} appends to it, found ${found}.`);
}

const ONE_ENTRY = { maxInflightAppends: WINDOW, maxAppendBytes: 1 } as const;

/** A new leader does not know where a follower's log matches its own, so further appends would probably be rejected. */
async function newLeaderProbes(context: ScenarioContext): Promise<void> {
  const storage = (): ReturnType<typeof storageWith> => storageWith(repeated(1, 10));
  const group = await ScriptedGroup.start(context, { size: 3, storage, ...ONE_ENTRY });
  group.isolate(2);
  await group.elect(1);
  propose(group, PROPOSALS);
  await group.settle();
  expectAtMost(
    appendsTo(group, 2, 0),
    1,
    `A new leader had ${PROPOSALS} proposals; node 2 never responded`,
    'backtracking',
  );
}

/** A leader must forget the progress of its followers, because other leaders may have changed their logs since. */
async function leaderAgainProbes(context: ScenarioContext): Promise<void> {
  const group = await leading(context);
  await group.elect(3);
  await group.elect(1);
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  // Make node 2 the leader and then isolate it, so that node 1 can be elected again. With pre-vote, a reachable leader
  // would refuse to vote for node 1.
  await group.elect(2);
  group.isolate(2);
  const before = group.sent.length;
  await group.elect(1);
  propose(group, PROPOSALS);
  await group.settle();
  const sent = group.sent.slice(before).filter((message) => isAppendTo(2)(message) && message.from === 1).length;
  expectAtMost(
    sent,
    1,
    `A node became leader again and had ${PROPOSALS} proposals; node 2 did not respond since then`,
    'backtracking',
  );
}

/** Starts three nodes with matching logs, so that the leader pipelines its appends. */
async function leading(context: ScenarioContext): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, { size: 3, ...ONE_ENTRY });
  await group.elect(1);
  propose(group, 1);
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  return group;
}

/** Node 2 receives no messages, or no appends. The leader cannot know whether they are lost or only slow. */
async function unreachableFollower(context: ScenarioContext): Promise<void> {
  for (const loses of ['everything', 'appends'] as const) {
    const group = await leading(context);
    if (loses === 'everything') group.isolate(2);
    else group.isDropped = isAppendTo(2);
    const before = group.sent.length;
    for (let heartbeat = 0; heartbeat < HEARTBEATS; heartbeat++) {
      propose(group, PROPOSALS / HEARTBEATS);
      await group.run(HEARTBEAT_TICKS, [1]);
    }
    const what =
      loses === 'everything' ? 'Node 2 was isolated' : 'All appends to node 2 were lost, but it answered heartbeats';
    // The limit allows a full window, one append per heartbeat, and a margin of two.
    const max = WINDOW + HEARTBEATS + 2;
    expectAtMost(
      appendsTo(group, 2, before),
      max,
      `${what}. The leader had ${PROPOSALS} proposals and sent ${HEARTBEATS} heartbeats`,
    );
  }
}

/**
 * The first appends of a full in-flight window are lost. The follower rejects the next append, and must catch up
 * through its responses alone.
 */
async function lostAppends(context: ScenarioContext): Promise<void> {
  for (let lost = 1; lost < WINDOW; lost++) {
    const group = await leading(context);
    propose(group, WINDOW);
    const sent = group.inFlight.filter(({ message }) => isAppendTo(2)(message)).length;
    group.takeInFlight(firstTo(2, lost));
    await group.settle();
    expectSameLog(
      group,
      `The leader sent ${quantity(sent, 'append')} to node 2 for ${WINDOW} proposals. ` +
        `The first ${lost} of them got lost`,
    );
  }
}

/** Returns a filter that matches the first `count` appends to node `to`. */
function firstTo(to: number, count: number): (message: Message) => boolean {
  const chosen = new Set<Message>();
  return (message) =>
    chosen.has(message) || (isAppendTo(to)(message) && chosen.size < count && chosen.add(message).size > 0);
}

function expectSameLog(group: ScriptedGroup, what: string): void {
  const [expected, found] = [group.status(1).lastIndex, group.status(2).lastIndex];
  check(
    found === expected,
    PROPERTY,
    () =>
      `${what}. No later message was lost. Expected it to have all ${expected} entries without a heartbeat, ` +
      `found ${found}.`,
  );
}

/**
 * More entries are pending than fit into the in-flight window, and the first responses of node 2 are lost. The next
 * response also confirms all earlier appends.
 */
async function windowOpens(context: ScenarioContext): Promise<void> {
  for (let lost = 0; lost < WINDOW; lost++) {
    const group = await leading(context);
    propose(group, 3 * WINDOW);
    group.takeInFlight(({ to }) => to === 3);
    while (group.inFlight.some(({ message }) => message.to === 2)) group.deliver();
    const [responses, opened] = [group.takeInFlight(), lost + 1];
    group.step(1, responses[lost]!);
    const sent = group.inFlight.map(({ message }) => message).filter(isAppendTo(2));
    // Do not count empty appends: a leader may send one to announce the commit index.
    const found = sent.filter(({ entries }) => entries.length > 0).length;
    check(
      found <= opened && sent.length >= opened,
      PROPERTY,
      () =>
        `${WINDOW} appends to node 2 were in flight, and ${2 * WINDOW} entries waited. ` +
        'The first response that arrived was to append ' +
        `${opened}: it confirms all before it. Expected ${quantity(opened, 'append')} at once, found ${found}.`,
    );
    for (const response of responses.slice(lost + 1)) group.step(1, response);
    await group.settle();
    expectSameLog(group, `The first ${lost} of node 2's responses to ${WINDOW} appends got lost`);
  }
}

/** A follower rejects appends, and the leader's next append is lost, too. */
async function rejectionEmptiesWindow(context: ScenarioContext): Promise<void> {
  const group = await leading(context);
  propose(group, WINDOW);
  group.takeInFlight(firstTo(2, 1));
  const rejected = group.takeInFlight(isAppendTo(2));
  for (const message of rejected) group.step(2, message);
  // From here on, appends are lost.
  group.isDropped = isAppendTo(2);
  const before = group.sent.length;
  await group.settle();
  propose(group, PROPOSALS);
  await group.settle();
  const what =
    `Node 2 rejected ${quantity(rejected.length, 'append')} and then received none ` + `of ${PROPOSALS} proposals`;
  // Each rejection may cause one probe, but the proposals must wait for a response.
  expectAtMost(appendsTo(group, 2, before), rejected.length, what);
  group.heal();
  const heartbeats = 2;
  await group.run(heartbeats * HEARTBEAT_TICKS, [1]);
  const [expected, found] = [group.status(1).lastIndex, group.status(2).lastIndex];
  check(
    found === expected,
    PROPERTY,
    () =>
      `Node 2 rejected ${quantity(rejected.length, 'append')}, and the append after that was lost. ` +
      `Expected all ${expected} entries after ` +
      `${quantity(heartbeats, 'heartbeat')}, found ${found}.`,
  );
}

/**
 * A follower never loses entries that it has acknowledged in this term. So a rejection below its match index must be a
 * delayed one, and the leader neither probes nor resends.
 */
async function oldRefusalIsIgnored(context: ScenarioContext): Promise<void> {
  const group = await leading(context);
  propose(group, WINDOW);
  await group.settle();
  const { term, lastIndex } = group.status(1);
  propose(group, 1);
  const before = group.sent.length;
  for (const index of [lastIndex - 1, 1, 0]) group.step(1, appendRejection({ from: 2, to: 1, term }, index));
  const what =
    `Node 2 has confirmed ${lastIndex} entries, and old refusals arrived, which ask for entries up to ` +
    `${lastIndex - 1}`;
  expectAtMost(appendsTo(group, 2, before), 0, what, 'backtracking');
  propose(group, WINDOW - 1);
  const found = appendsTo(group, 2, before);
  check(
    found === WINDOW - 1,
    'backtracking',
    () =>
      `${what}. Expected the next ${WINDOW - 1} proposals to be sent without waiting for a response, found ` +
      `${quantity(found, 'append')}.`,
  );
}

/** The leader receives a stale rejection at node 2's match index, whose conflict hint points to earlier entries. */
async function refusalOfEarlierTerm(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, storage: () => storageWith([1, 1, 1]), ...ONE_ENTRY });
  await group.elect(1);
  propose(group, WINDOW);
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  const { term, lastIndex } = group.status(1);
  const before = group.sent.length;
  group.step(1, { ...appendRejection({ from: 2, to: 1, term }, lastIndex), logTerm: 1 });
  propose(group, 1);
  await group.settle();
  const again = group.sent.slice(before).find((message) => isAppendTo(2)(message) && message.index < lastIndex);
  check(
    again === undefined,
    'backtracking',
    () =>
      `Node 2 has confirmed ${lastIndex} entries, and an old refusal names entry ${lastIndex} of term 1. ` +
      `Expected no append to it after an entry before ${lastIndex}, found one after entry ${again!.index}.`,
  );
}

/**
 * The second append overtakes the first, so node 2 rejects it, and the leader probes. Then node 2 accepts all appends
 * in order. Its last response tells the leader what the lost probe would have found out.
 */
async function laterResponseEndsProbing(context: ScenarioContext): Promise<void> {
  const group = await leading(context);
  propose(group, WINDOW);
  const appends = group.takeInFlight(isAppendTo(2));
  const refusals = group.responsesTo(2, appends[1]!);
  const acceptances = appends.flatMap((append) => group.responsesTo(2, append));
  for (const refusal of refusals) group.step(1, refusal);
  group.takeInFlight();
  group.step(1, acceptances.at(-1)!);
  propose(group, WINDOW);
  await group.settle();
  expectSameLog(
    group,
    `Node 2 refused an append, and later acknowledged all ${WINDOW} appends in flight, but the leader's probe was lost`,
  );
}

/** The probes were lost. The host is busy, so the leader's heartbeats are still queued when two responses arrive. */
export async function resumesWhileBusy(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3 });
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend;
  await group.elect(1);
  group.tick(1, group.heartbeatTicks);
  const since = group.sent.length;
  group.together(1, () => {
    group.tick(1, group.heartbeatTicks);
    for (const from of [2, 3]) group.step(1, heartbeatResponse({ from, to: 1, term: group.status(1).term }));
  });
  for (const id of [2, 3]) {
    const what = `Node ${id} has acknowledged nothing, and responded to a heartbeat while other messages were queued`;
    check(appendsTo(group, id, since) > 0, PROPERTY, () => `${what}. Expected an append to it, found none.`);
  }
}
