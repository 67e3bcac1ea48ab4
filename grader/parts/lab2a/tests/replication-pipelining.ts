import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { APPEND_BYTES, INFLIGHT_APPENDS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check, checkEqual } from '#harness/scenario/check';
import { type Message, MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { repeated } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { proposesPaddedLog, sendsPaddedLog } from './replication-huge-log';

const PROPERTY = 'pipelining';

/** The sizes in bytes of the entries that a follower lacks. Shrinking may remove some. */
const MISSED = [...repeated(40, 20), 500, 100, 0, 1, 99, 101, ...repeated(1, 300)];

/** More than enough ticks to detect a lost message by heartbeats. */
const ENOUGH = 60 * HEARTBEAT_TICKS;

/** The limits of the cases that test them. One drawn value is above the usual limit of appends in flight. */
const BATCH_BYTES = { ...APPEND_BYTES, default: 100, values: [99, 600] };
const WINDOW = { ...INFLIGHT_APPENDS, default: 4, values: [1, 70] };

export const pipelining = gradedTest('lab2ab', 'pipelining', {
  title:
    'A leader limits the size and number of appends. It resends lost entries, but does not resend acknowledged entries',
  points: 1,
  settings: [BATCH_BYTES, WINDOW],
  references: thesis('section 10.2.2'),
  docsAnchor: 'pipelining',
  cases: () => [
    testCase('A follower catches up through batches of at most maxAppendBytes, or of one entry', batches),
    testCase('A leader keeps maxInflightAppends appends in flight to a follower, but no more', inFlight),
    testCase('A follower catches up after one append or one response is lost', oneLost),
    testCase('An old response does not make the leader resend acknowledged entries', staleResponses),
    testCase('A leader sends a huge log within the limits of its appends', sendsPaddedLog, { onlyWith: PADDING }),
    testCase('A leader takes any number of proposals while followers are silent', proposesPaddedLog, {
      each: [true, false],
      onlyWith: PADDING,
    }),
  ],
});

async function leading(
  context: ScenarioContext,
  options: { maxAppendBytes?: number; maxInflightAppends?: number },
): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, { size: 3, ...options });
  await group.elect(1);
  propose(group, 1);
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  return group;
}

function propose(group: ScriptedGroup, bytes: number): number {
  return group.propose(1, new Uint8Array(bytes).fill(0x78)).index;
}

/** Node 2 is cut off while the leader gets the proposals of `MISSED`. Then the network heals. */
async function batches(context: ScenarioContext): Promise<void> {
  const maxAppendBytes = context.setting(BATCH_BYTES);
  const group = await leading(context, { maxAppendBytes });
  group.isolate(2);
  const missed = MISSED.filter((_, i) => context.shouldRun(1, i + 1));
  for (const bytes of missed) propose(group, bytes);
  await group.settle();
  group.heal();
  const before = group.sent.length;
  await expectCaughtUp(group, 'A follower that missed many entries');
  expectNoGap(group.sent.slice(before));
  for (const message of group.sent) if (message.msgType === MessageType.MsgAppend) expectBatch(message, maxAppendBytes);
  const together = group.sent.some(({ msgType, entries }) => msgType === MessageType.MsgAppend && entries.length > 1);
  // A shrunk run may have too few entries left for a batch.
  check(
    together || missed.length < MISSED.length,
    PROPERTY,
    () => 'A follower lacks many small entries. Expected an append with more than one entry, found none.',
  );
}

/** Nothing is lost, and messages arrive in order: once an append was accepted, the next one begins where it ended. */
function expectNoGap(sent: readonly Message[]): void {
  const responses = sent.filter(({ msgType, from }) => msgType === MessageType.MsgAppendResponse && from === 2);
  const firstMatch = responses.findIndex(({ reject }) => !reject);
  const refusals = responses.slice(firstMatch).filter(({ reject }) => reject).length;
  check(
    refusals === 0,
    PROPERTY,
    () =>
      'A follower missed many entries. Then no message was lost. ' +
      `Expected it to accept all appends after the first that it accepted, found ${quantity(refusals, 'refusal')}.`,
  );
}

function expectBatch({ index, entries }: Message, max: number): void {
  const bytes = entries.reduce((sum, { data }) => sum + data.length, 0);
  const fits = bytes <= max || entries.length === 1;
  check(
    fits,
    'log',
    () =>
      `maxAppendBytes is ${max}. Expected at most ${max} bytes or one entry in an append after entry ${index}, found ` +
      `${quantity(entries.length, 'entry', 'entries')} with ${quantity(bytes, 'byte')}.`,
  );
  const inOrder = entries.every((entry, i) => entry.index === index + 1 + i);
  check(
    inOrder,
    'appends',
    () =>
      `Expected entries without gaps from ${index + 1} on in an append after entry ${index}, found ` +
      `${entries.map((entry) => entry.index).join(', ')}.`,
  );
}

/** Each append has one entry, and the leader gets more proposals than fit into the window before any response. */
async function inFlight(context: ScenarioContext): Promise<void> {
  const limit = context.setting(WINDOW);
  const group = await leading(context, { maxInflightAppends: limit, maxAppendBytes: 1 });
  const proposals = 2 * limit + 42;
  for (let i = 0; i < proposals; i++) propose(group, 1);
  expectInFlightLimit(group, limit);
  const what = `maxInflightAppends is ${limit}, and ${proposals} entries were proposed`;
  checkEqual(appendsInFlight(group, 2).length, limit, PROPERTY, `${what}. Expected as appends in flight to node 2:`);
  // Each delivered response may make the leader send more appends.
  for (let i = 0; i < 10 * limit && group.inFlight.length > 0; i++) {
    group.deliver();
    expectInFlightLimit(group, limit);
  }
  group.takeInFlight();
  await expectCaughtUp(group, 'A follower after many appends to it were lost at once');
}

function appendsInFlight(group: ScriptedGroup, to: number): Message[] {
  return group.inFlight.flatMap(({ message }) => (message.to === to && message.entries.length > 0 ? message : []));
}

function expectInFlightLimit(group: ScriptedGroup, limit: number): void {
  for (const follower of [2, 3]) {
    const appends = appendsInFlight(group, follower);
    const indexes = (): string =>
      appends.map(({ entries }) => entries.map(({ index }) => index).join(' ') || 'none').join(', ');
    check(
      appends.length <= limit,
      PROPERTY,
      () =>
        `maxInflightAppends is ${limit}. ` +
        `Expected at most ${quantity(limit, 'append')} in flight to node ${follower}, found ` +
        `${appends.length}, with the entries ${indexes()}.`,
    );
  }
}

/** If no other append follows the lost message, only a heartbeat can reveal the loss. */
async function oneLost(context: ScenarioContext): Promise<void> {
  for (const type of [MessageType.MsgAppend, MessageType.MsgAppendResponse]) {
    const group = await leading(context, {});
    const what = `A follower after one ${type === MessageType.MsgAppend ? 'append to it' : 'response of it'} was lost`;
    let lost = 0;
    group.isDropped = ({ msgType, from, to }) => msgType === type && (from === 2 || to === 2) && lost++ === 0;
    propose(group, 1);
    await group.settle();
    await expectCaughtUp(group, `${what}, with no other after it,`);
    lost = 0;
    propose(group, 1);
    propose(group, 1);
    await group.settle();
    await expectCaughtUp(group, `${what}, with another one after it,`);
  }
}

/** After a follower caught up, each of its responses is delivered again. */
async function staleResponses(context: ScenarioContext): Promise<void> {
  const group = await leading(context, { maxAppendBytes: 1 });
  const { term } = group.status(1);
  for (let time = 0; time < 3; time++) {
    let lost = 0;
    group.isDropped = ({ msgType, to }) => msgType === MessageType.MsgAppend && to === 2 && lost++ === 0;
    for (let i = 0; i < 4; i++) propose(group, 1);
    await group.settle();
    await expectCaughtUp(group, 'A follower after one append to it was lost, with others after it,');
  }
  group.heal();
  const known = group.status(2).lastIndex;
  const responses = group.sent.filter((message) => message.from === 2 && message.term === term);
  for (const response of responses) {
    const before = group.sent.length;
    group.step(1, response);
    propose(group, 1);
    await group.settle();
    const again = group.sent
      .slice(before)
      .find(({ to, entries }) => to === 2 && entries.some(({ index }) => index <= known));
    check(
      again === undefined,
      response.reject ? 'backtracking' : PROPERTY,
      () =>
        `Node 2 acknowledged all entries up to ${known}. An old response of it was delivered again. ` +
        'Expected only later entries ' +
        `to be sent, found entries from ${again!.entries[0]!.index} on.`,
    );
  }
  await expectCaughtUp(group, 'A follower whose old responses were delivered again');
}

async function expectCaughtUp(group: ScriptedGroup, who: string): Promise<void> {
  const last = group.status(1).lastIndex;
  const hasCaughtUp = (): boolean => group.lagging(last).length === 0;
  for (let tick = 0; tick < ENOUGH && !hasCaughtUp(); tick++) await group.run(1, [1]);
  check(
    hasCaughtUp(),
    PROPERTY,
    () => `${who} did not catch up within ${ENOUGH / HEARTBEAT_TICKS} heartbeats. ${group.describeLagging(last)}`,
  );
}
