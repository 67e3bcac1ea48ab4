import { gradedTest } from '#grader/catalogue/define-test';
import { storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { type Message, MessageType } from '#kit/wire/raft';

import { compactedLog } from './compacted-log';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'sending snapshots';
const PROPOSALS = 3;
const WINDOW = 6;
/** How many times the test makes the leader resend a lost snapshot. */
const AGAIN = 3;
/** Node 2 is slow. Node 5 never runs, so the leader has to compact the log without it. */
const [SLOW, DOWN] = [2, 5] as const;

export const appendsInFlight = gradedTest('lab2c', 'no-snapshot-for-a-slow-follower', {
  ...SNAPSHOT_DEFAULTS,
  title: 'A follower gets no snapshot if the leader discards entries that are already in flight to that follower',
  points: 1,
  docsAnchor: 'sending',
  async run(context) {
    const storage = (id: number): ReturnType<typeof compactedLog> =>
      id === DOWN ? storageWith([]) : compactedLog(4, 12, [1, 2, 3, 4, 5]);
    const group = await ScriptedGroup.start(context, { size: 5, storage, sendsSnapshots: true });
    const isOfDown = ({ from, to }: Message): boolean => from === DOWN || to === DOWN;
    group.isDropped = isOfDown;
    await group.elect(1);
    await group.run(2 * HEARTBEAT_TICKS, [1]);
    const before = group.sent.length;
    // The test delivers the messages to the slow follower later.
    group.isDropped = (message) => isOfDown(message) || message.to === SLOW;
    for (let i = 1; i <= PROPOSALS; i++) group.propose(1, bytesOf(`proposal ${i}`));
    await group.settle();
    const { lastIndex } = group.status(1);
    applyAndCompact(group);
    // Tick the leader, because `sendSnapshots` runs only after an event.
    group.tick(1);
    const late = group.sent.slice(before).filter(({ to, entries }) => to === SLOW && entries.length > 0);
    expectNoSnapshot(
      group,
      before,
      `The appends up to entry ${lastIndex} are in flight to a follower, and the leader has discarded these entries`,
    );
    group.isDropped = isOfDown;
    for (const message of late) group.step(SLOW, message);
    await group.settle();
    await group.run(2 * HEARTBEAT_TICKS, [1]);
    const what = 'A slow follower has received its appends';
    expectNoSnapshot(group, before, what);
    const found = group.status(SLOW).lastIndex;
    checkEqual(found, lastIndex, PROPERTY, `${what}. Expected its log to end at`);
  },
});

/**
 * The appends in flight to a follower are lost, and the leader compacts later entries that it has not sent yet, so it
 * must send a snapshot.
 */
export async function snapshotReplacesAppends(context: ScenarioContext): Promise<void> {
  const options = { sendsSnapshots: true, maxInflightAppends: WINDOW, maxAppendBytes: 1 };
  const group = await ScriptedGroup.start(context, { size: 3, storage: () => storageWith([1, 1]), ...options });
  await group.elect(1);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.isDropped = ({ msgType, to }) => to === SLOW && msgType !== MessageType.MsgHeartbeat;
  for (let i = 0; i < 2 * WINDOW; i++) group.propose(1, bytesOf('x'));
  await group.settle();
  applyAndCompact(group);
  const snapshots = (): number =>
    group.sent.filter(({ msgType, to }) => msgType === MessageType.MsgSnapshot && to === SLOW).length;
  // Allow several heartbeats for the first snapshot: a leader may wait until no append is in flight.
  for (let tick = 0; tick < (WINDOW + 2) * HEARTBEAT_TICKS && snapshots() === 0; tick++) await group.run(1, [1]);
  const first = snapshots();
  await group.run((1 + AGAIN) * HEARTBEAT_TICKS, [1]);
  const again = snapshots() - first;
  check(
    first > 0 && again >= AGAIN,
    PROPERTY,
    () =>
      `${WINDOW} appends to node ${SLOW} were lost, and the entries after them were discarded. ` +
      'All snapshots were lost, too, and the node answered ' +
      `each heartbeat. Expected a snapshot, and ${AGAIN} more after ${AGAIN + 1} heartbeats, since nothing else ` +
      `is in flight any more; found ${first}, and ${again} more.`,
  );
}

/** The leader applies all committed entries and discards them. */
function applyAndCompact(group: ScriptedGroup): void {
  const { node } = group.driver(1);
  const { commit, lastIndex } = group.status(1);
  checkEqual(commit, lastIndex, PROPERTY, 'A majority has all entries. Expected them committed up to');
  // A solution may hand out an entry to apply only in the ready after the one that has stored it.
  for (let i = 0; i <= lastIndex && node.status().applied < lastIndex; i++) node.advance(node.ready());
  node.compact(lastIndex);
}

function expectNoSnapshot(group: ScriptedGroup, since: number, what: string): void {
  const { length } = group.sent
    .slice(since)
    .filter(({ msgType, to }) => msgType === MessageType.MsgSnapshot && to === SLOW);
  check(length === 0, PROPERTY, () => `${what}. Expected no snapshot for it, found ${length}.`);
}
