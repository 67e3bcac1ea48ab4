import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType, type Snapshot, type SnapshotMetadata } from '#kit/wire/raft';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { snapshotReplacesAppends } from './appends-in-flight';
import { TERMS, compactedLog } from './compacted-log';
import { SENDING_SETTINGS, sendsDrawnSnapshots } from './drawn-snapshots';
import { sendsFromLongLog } from './long-logs';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'sending snapshots';

/** The leader has compacted its log up to `DISCARDED` and applied it up to `APPLIED`. One more entry is committed. */
const DISCARDED = 10;
const APPLIED = 11;

export const snapshotWhenLogIsGone = gradedTest('lab2c', 'snapshot-when-log-is-gone', {
  ...SNAPSHOT_DEFAULTS,
  title:
    "If the leader has discarded a follower's next entry, the follower gets one snapshot, and then the later entries",
  points: 1,
  settings: [...SENDING_SETTINGS, CLUSTER_INPUTS],
  docsAnchor: 'sending',
  cases: () => [
    testCase('A follower whose next entry is discarded gets a snapshot', endsTooEarly, { each: [0, 4, 9] }),
    testCase('A follower whose log conflicts with discarded entries gets a snapshot', conflictsTooEarly),
    testCase('A follower whose next entry is in the log gets no snapshot', needsNoSnapshot, { each: [10, 11] }),
    testCase('Every follower that needs a snapshot gets one', twoNeedSnapshots),
    testCase('After it has sent a snapshot, the leader waits for a response', waitsForAnswer),
    testCase('The leader sends a lost snapshot again if the follower answers heartbeats', sendsAgain),
    testCase('Lost appends do not keep the leader from sending snapshots', snapshotReplacesAppends),
    testCase('The later entries follow a snapshot at once', continuesAfterSnapshot, { each: [APPLIED, TERMS.length] }),
    testCase('Sending snapshots works for any ids, indexes and terms', sendsDrawnSnapshots, { onlyWith: ALL_FIELDS }),
    testCase('A follower that lags far behind gets no snapshot if entries suffice', sendsFromLongLog, {
      onlyWith: LOG_PADDING,
    }),
    testCase('A follower that was silent for long gets a snapshot when it answers', returnsAfterSilence, {
      onlyWith: LOG_PADDING,
    }),
  ],
});

/**
 * Starts a group in which node 1 leads, node 2 has a log with these terms, and node 3 has all entries. Snapshots are
 * dropped, so that the test can deliver them itself.
 */
async function startLeader(context: ScenarioContext, terms: readonly number[]): Promise<ScriptedGroup> {
  const storage = [compactedLog(DISCARDED, APPLIED), storageWith(terms), compactedLog(DISCARDED, APPLIED)];
  const group = await ScriptedGroup.start(context, { size: 3, storage: (id) => storage[id - 1], sendsSnapshots: true });
  group.isDropped = isSnapshot;
  await group.elect(1);
  return group;
}

function isSnapshot({ msgType }: Message): boolean {
  return msgType === MessageType.MsgSnapshot;
}

function snapshotsTo(group: ScriptedGroup, id: number, since = 0): readonly Message[] {
  return group.sent.slice(since).filter((message) => isSnapshot(message) && message.to === id);
}

async function endsTooEarly(context: ScenarioContext, lastIndex: number): Promise<void> {
  await needsSnapshot(context, TERMS.slice(0, lastIndex), `that ends at ${lastIndex}`);
}

async function conflictsTooEarly(context: ScenarioContext): Promise<void> {
  await needsSnapshot(context, [1, 1, 1, 1, 1, 1, 1, 1, 1, 1], 'whose entries from 5 on are different, of term 1');
}

async function needsSnapshot(context: ScenarioContext, terms: readonly number[], which: string): Promise<void> {
  const group = await startLeader(context, terms);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what = `The leader's log begins after ${DISCARDED}@2, and a follower has a log ${which}`;
  const snapshots = snapshotsTo(group, 2);
  check(snapshots.length > 0, PROPERTY, () => `${what}. Expected a snapshot for it, found none.`);
  for (const { snapshot } of snapshots) expectContent(snapshot, what);
  const others = snapshotsTo(group, 3).length;
  check(
    others === 0,
    PROPERTY,
    () => `${what}. Another follower has all entries. Expected no snapshot for it, found ${others}.`,
  );
}

/** Checks the snapshot that Raft passes to the host. The host adds the data as of the applied index. */
function expectContent(snapshot: Snapshot | undefined, what: string): void {
  const { index, term, confState } = snapshot?.metadata ?? { index: 0, term: 0 };
  const isRight = index === APPLIED && term === 2;
  check(
    isRight,
    PROPERTY,
    () =>
      `${what}. Expected a snapshot as of ${APPLIED}@2, which the leader has applied; ` +
      `found one as of ${index}@${term}.`,
  );
  const members = [...(confState?.nodes ?? [])].sort((left, right) => left - right);
  check(
    equalValues(members, [1, 2, 3]),
    PROPERTY,
    () => `${what}. Expected the members 1,2,3 in the snapshot, found ${members.join() || 'none'}.`,
  );
  const length = snapshot?.data.length;
  check(length === 0, PROPERTY, () => `${what}. Expected a snapshot without data, found ${length} bytes.`);
}

/** Three of five nodes have all entries. The two others need snapshots. */
async function twoNeedSnapshots(context: ScenarioContext): Promise<void> {
  const isBehind = (id: number): boolean => id === 2 || id === 5;
  const members = [1, 2, 3, 4, 5];
  const storage = (id: number): MemoryRaftStorage =>
    isBehind(id) ? storageWith(TERMS.slice(0, 4)) : compactedLog(DISCARDED, APPLIED, members);
  const group = await ScriptedGroup.start(context, { size: 5, storage, sendsSnapshots: true });
  group.isDropped = isSnapshot;
  await group.elect(1);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const found = members.filter((id) => snapshotsTo(group, id).length > 0);
  const what = `The leader's log begins after ${DISCARDED}@2, and the logs of nodes 2 and 5 end at 4`;
  check(
    equalValues(found, [2, 5]),
    PROPERTY,
    () => `${what}. Expected snapshots for nodes 2 and 5, found some for ${found.join(' and ') || 'none'}.`,
  );
}

async function needsNoSnapshot(context: ScenarioContext, lastIndex: number): Promise<void> {
  const group = await startLeader(context, TERMS.slice(0, lastIndex));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what = `The leader's log begins after ${DISCARDED}@2, and a follower has a log that ends at ${lastIndex}`;
  const { length } = snapshotsTo(group, 2);
  check(length === 0, PROPERTY, () => `${what}, so entries are enough. Expected no snapshot for it, found ${length}.`);
  expectEqualLogs(group, what);
}

/** The follower does not answer, so the leader must not assume that the snapshot has arrived. */
async function waitsForAnswer(context: ScenarioContext): Promise<void> {
  const group = await startLeader(context, TERMS.slice(0, 4));
  group.isDropped = ({ from, to }) => from === 2 || to === 2;
  const before = group.sent.length;
  for (let tick = 1; tick <= 20; tick++) {
    await group.run(1, [1]);
    if (tick % 5 === 0) group.propose(1, bytesOf(`proposal ${tick}`));
  }
  const what = 'A follower was sent a snapshot and does not answer';
  const again = snapshotsTo(group, 2, before).length;
  // A leader may repeat the snapshot now and then, but not at every tick or proposal.
  check(again <= 2, PROPERTY, () => `${what}. Expected at most 2 more snapshots for it in 20 ticks, found ${again}.`);
  const appends = group.sent.slice(before).filter(({ to, entries }) => to === 2 && entries.length > 0).length;
  check(
    appends === 0,
    PROPERTY,
    () => `${what}, so it cannot accept entries. Expected no appends with entries for it, found ${appends}.`,
  );
  const [beyond] = group.sent.slice(before).filter(({ to, commit }) => to === 2 && commit > 4);
  check(
    beyond === undefined,
    PROPERTY,
    () => `${what}. It has no entry after 4. Expected no message with a commit index above 4, found ${beyond?.commit}.`,
    alwaysUnsafe,
  );
}

/** Node 2 answers each heartbeat, but gets no snapshot. The other nodes continue to commit entries. */
async function sendsAgain(context: ScenarioContext): Promise<void> {
  const group = await startLeader(context, TERMS.slice(0, 4));
  await group.run(HEARTBEAT_TICKS, [1]);
  const lost = 1 + runLeader(group, padding(context, 'heartbeats without a snapshot') * HEARTBEAT_TICKS, 2);
  await expectAnotherSnapshot(group, lost > 1 ? `${lost} snapshots were lost` : 'A snapshot was lost');
}

async function returnsAfterSilence(context: ScenarioContext): Promise<void> {
  const group = await startLeader(context, TERMS.slice(0, 4));
  const ticks = padding(context, 'silent ticks');
  const what = `A follower that needs a snapshot was silent for ${quantity(ticks, 'tick')}`;
  // A leader may repeat the snapshot now and then, as in `waitsForAnswer`.
  const [again, limit] = [runLeader(group, ticks, 3), 2 * Math.ceil(ticks / 20)];
  check(again <= limit, PROPERTY, () => `${what}. Expected at most ${limit} more snapshots for it, found ${again}.`);
  await expectAnotherSnapshot(group, what);
}

/**
 * Ticks the leader, and proposes an entry now and then. It is much faster than `group.run`, because a report shows it
 * as one call.
 * @param answering the follower that gets the heartbeats. Node 3 also gets the appends
 * @returns the number of lost snapshots
 */
function runLeader(group: ScriptedGroup, ticks: number, answering: number): number {
  let lost = 0;
  const what = `${quantity(ticks, 'tick')}, with proposals, and heartbeat responses from node ${answering}`;
  group.repeat(1, what, ticks, (leader, i) => {
    if (i % 100 === 99) leader.propose(bytesOf('proposal'));
    leader.tick();
    for (const message of leader.takeMessages()) {
      if (isSnapshot(message)) lost++;
      const isReceived = message.to === answering || (message.to === 3 && message.msgType === MessageType.MsgAppend);
      if (isSnapshot(message) || !isReceived) continue;
      const follower = group.driver(message.to).node;
      follower.step(message);
      for (const response of follower.takeMessages()) leader.step(response);
    }
  });
  return lost;
}

async function expectAnotherSnapshot(group: ScriptedGroup, what: string): Promise<void> {
  await group.settle();
  const before = group.sent.length;
  await group.run(10 * HEARTBEAT_TICKS, [1]);
  const { length } = snapshotsTo(group, 2, before);
  check(
    length > 0,
    PROPERTY,
    () =>
      `${what}, and the follower answered 10 heartbeats after that. ` +
      'Expected that the leader sends a snapshot again, found none.',
  );
}

/** The follower receives a snapshot as of `index`: the one that was sent, or a later one. */
async function continuesAfterSnapshot(context: ScenarioContext, index: number): Promise<void> {
  const group = await startLeader(context, TERMS.slice(0, 4));
  group.propose(1, bytesOf('proposal'));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const [snapshot] = snapshotsTo(group, 2);
  check(snapshot !== undefined, PROPERTY, () => 'A follower needs a snapshot. Expected one for it, found none.');
  const term = TERMS[index - 1]!;
  const what = `A follower received a snapshot as of ${index}@${term}`;
  const metadata = { ...snapshot.snapshot!.metadata!, index, term };
  group.step(2, { ...snapshot, snapshot: { data: new Uint8Array(0), metadata } });
  expectRestored(group, metadata, what);
  await group.settle();
  const [end, found] = [group.status(1).lastIndex, group.status(2).lastIndex];
  check(
    found === end,
    PROPERTY,
    () =>
      `${what} and answered. Expected that the leader sends the entries up to ${end} at once, without waiting ` +
      `for a tick; found the follower's log to end at ${found}.`,
  );
  const before = group.sent.length;
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  const again = snapshotsTo(group, 2, before).length;
  check(again === 0, PROPERTY, () => `${what} and answered. Expected no more snapshots for it, found ${again}.`);
  expectEqualLogs(group, what);
}

/**
 * Checks that the follower's log ends at the snapshot's last entry and is committed up to it, so that the next append
 * can follow.
 */
function expectRestored(
  group: ScriptedGroup,
  { index, term }: Pick<SnapshotMetadata, 'index' | 'term'>,
  what: string,
): void {
  const { lastIndex, commit } = group.status(2);
  const lastTerm = group.driver(2).node.termAt(lastIndex);
  const isRight = lastIndex === index && lastTerm === term && commit === index;
  const found = `${lastIndex}@${lastTerm}, committed to ${commit}`;
  check(
    isRight,
    'receiving snapshots',
    () => `${what}. Expected its log to end with ${index}@${term}, committed to ${index}; found ${found}.`,
  );
}

function expectEqualLogs(group: ScriptedGroup, what: string): void {
  const [leader, follower] = [group.status(1), group.status(2)];
  const isEqual = follower.lastIndex === leader.lastIndex && follower.commit === leader.commit;
  const message = (): string =>
    `${what}. Expected its log to end at ${leader.lastIndex}, committed to ${leader.commit}, as the leader's ` +
    `does; found ${follower.lastIndex}, committed to ${follower.commit}.`;
  check(isEqual, PROPERTY, message);
}
