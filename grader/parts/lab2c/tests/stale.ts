import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import type { Ready } from '#kit/raft/ready';
import { MessageType } from '#kit/wire/raft';

import { type SnapshotFields, compactedLog, snapshotMessage } from './compacted-log';
import { receivesManySnapshots, receivesWithLongLog } from './long-logs';
import { SnapshotNode, installed, installedIndexes, messagesOf } from './snapshot-node';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'stale snapshots';
/** The property to report if a node mishandles a snapshot that is not stale, i.e. that goes beyond its commit index. */
const RECEIVING = 'receiving snapshots';

/** Node 1's log. The entries up to 12 are committed and applied. */
const LOG = '11@2 12@2 13@3 after 10@2';
const UNCHANGED = { lastIndex: 13, commit: 12, applied: 12, members: [1, 2, 3] };

export const staleSnapshots = gradedTest('lab2c', 'stale-snapshots', {
  ...SNAPSHOT_DEFAULTS,
  title:
    "A stale snapshot changes nothing. If a snapshot's last entry is in the log but not yet committed, " +
    'only the commit index rises',
  points: 2,
  settings: [LOG_PADDING],
  docsAnchor: 'stale-snapshots',
  cases: () => [
    testCase('A snapshot at or below the commit index changes nothing, but gets a response', hasNothingNew),
    testCase('A snapshot that ends with an entry of the log only raises the commit index', fastForwards),
    testCase('A snapshot whose last entry conflicts with the log replaces the whole log', conflicts),
    testCase('A duplicated or late snapshot gets a response, but is not installed', arrivesTwice),
    testCase('A newer snapshot replaces one that was not handed out yet', overtaken),
    testCase('A snapshot of committed entries is stale even if they are not applied yet', hasCommittedEntries),
    testCase('A snapshot from the leader of an earlier term changes nothing', hasLowerTerm),
    testCase('A snapshot is compared with a long log as with a short one', receivesWithLongLog, {
      onlyWith: LOG_PADDING,
    }),
    testCase('Each of many snapshots in a row is handled like the first', receivesManySnapshots, {
      onlyWith: LOG_PADDING,
    }),
  ],
});

function start(context: ScenarioContext, property: Property = PROPERTY): Promise<SnapshotNode> {
  return SnapshotNode.start(context, { property, storage: compactedLog(10, 12) });
}

async function hasNothingNew(context: ScenarioContext): Promise<void> {
  for (const { index, term } of [
    { index: 8, term: 2 },
    { index: 10, term: 2 },
    { index: 11, term: 2 },
    { index: 12, term: 2 },
  ]) {
    const node = await start(context);
    const readies = node.snapshot(4, { index, term, members: [1, 2] });
    const what = `The log is ${LOG}, committed to 12, and a snapshot as of ${index}@${term} arrived`;
    expectNotInstalled(node, readies, what);
    node.expectLog(LOG, what);
    node.expectStatus(UNCHANGED, what);
    // The response may name the commit index, 12, or the snapshot's index.
    node.expectResponse(readies, 12, what, index);
  }
}

async function fastForwards(context: ScenarioContext): Promise<void> {
  const node = await start(context, RECEIVING);
  const readies = node.snapshot(4, { index: 13, term: 3 });
  const what = `The log is ${LOG}, committed to 12, and a snapshot as of 13@3 arrived`;
  expectNotInstalled(node, readies, what, RECEIVING);
  node.expectLog(LOG, what);
  node.expectStatus({ ...UNCHANGED, commit: 13, applied: 13 }, what);
  node.expectResponse(readies, 13, what);
  const applied = readies.flatMap(({ committedEntries }) => committedEntries.map(({ index }) => index));
  const skipsCommittedEntry = !applied.includes(13);
  check(
    equalValues(applied, [13]),
    RECEIVING,
    () => `${what}, which commits entry 13. Expected entry 13 to apply, found ${applied.join() || 'none'}.`,
    () => ({ unsafe: skipsCommittedEntry }),
  );
  await keepsLaterEntries(context);
}

/**
 * If the log already has the snapshot's last entry, the later entries must stay: the leader may count them towards a
 * majority.
 */
async function keepsLaterEntries(context: ScenarioContext): Promise<void> {
  const storage = compactedLog(10, 10);
  storage.setHardState({ term: 3, vote: 0, commit: 10 });
  const node = await SnapshotNode.start(context, { property: RECEIVING, storage });
  const readies = node.snapshot(4, { index: 11, term: 2 });
  const what = `The log is ${LOG}, committed to 10, and a snapshot as of 11@2 arrived`;
  expectNotInstalled(node, readies, what, RECEIVING);
  node.expectLog(LOG, what);
  node.expectStatus({ ...UNCHANGED, commit: 11, applied: 11 }, what);
  node.expectResponse(readies, 11, what);
}

async function conflicts(context: ScenarioContext): Promise<void> {
  const storage = compactedLog(10, 10);
  storage.setHardState({ term: 3, vote: 0, commit: 10 });
  const node = await SnapshotNode.start(context, { property: RECEIVING, storage });
  const readies = node.snapshot(4, { index: 12, term: 4 });
  const what = `The log is ${LOG}, committed to 10, and a snapshot as of 12@4 arrived`;
  check(
    equalValues(installedIndexes(readies), [12]),
    RECEIVING,
    () => `${what}. Expected it in the readies once, found ${installed(readies)}.`,
    node.harm,
  );
  node.expectLog('nothing after 12@4', what);
  node.expectStatus({ lastIndex: 12, commit: 12, applied: 12 }, what);
  node.expectResponse(readies, 12, what);
  await conflictsWithLaterTerm(context);
}

/**
 * The entry in the log has a later term than the snapshot's last entry: the leader that wrote it was deposed before
 * committing it.
 */
async function conflictsWithLaterTerm(context: ScenarioContext): Promise<void> {
  const node = await start(context, RECEIVING);
  const readies = node.snapshot(4, { index: 13, term: 2 });
  const what = `The log is ${LOG}, committed to 12, and a snapshot as of 13@2 arrived`;
  check(
    equalValues(installedIndexes(readies), [13]),
    RECEIVING,
    () => `${what}. Expected it in the readies once, found ${installed(readies)}.`,
    node.harm,
  );
  node.expectLog('nothing after 13@2', what);
  node.expectResponse(readies, 13, what);
}

/** Snapshots arrive duplicated and late, before and after the first one was installed. */
async function arrivesTwice(context: ScenarioContext): Promise<void> {
  const node = await start(context);
  const late: readonly SnapshotFields[] = [
    { index: 20, term: 3 },
    { index: 20, term: 3 },
    { index: 15, term: 3, members: [1, 2] },
  ];
  for (const fields of late) node.node.step(snapshotMessage(4, fields));
  const what = 'A snapshot as of 20@3 arrived twice, then one as of 15@3';
  const readies = node.settleUnpersisted('three snapshots');
  const installsOlderSnapshot = installedIndexes(readies).at(-1) === 15;
  check(
    equalValues(installedIndexes(readies), [20]),
    PROPERTY,
    () => `${what}. Expected one snapshot in the readies, as of 20; found ${installed(readies)}.`,
    () => ({ unsafe: installsOlderSnapshot }),
  );
  const answers = messagesOf(readies).filter(
    ({ msgType, reject }) => msgType === MessageType.MsgAppendResponse && !reject,
  ).length;
  check(answers === 3, PROPERTY, () => `${what}. Expected 3 answers, found ${answers}.`);
  for (const fields of late)
    expectNotInstalled(node, node.snapshot(4, fields), `${what}; when it was installed, all arrived once more`);
  node.expectLog('nothing after 20@3', what);
  node.expectStatus({ lastIndex: 20, commit: 20, applied: 20, members: [1, 2, 3] }, what);
}

/** The readies may also have the older snapshot, as long as the newer one comes last. */
async function overtaken(context: ScenarioContext): Promise<void> {
  const node = await start(context);
  node.node.step(snapshotMessage(4, { index: 20, term: 3 }));
  const readies = node.snapshot(4, { index: 25, term: 4 });
  const what = 'A snapshot as of 20@3 arrived, and at once one as of 25@4';
  check(
    installedIndexes(readies).at(-1) === 25,
    PROPERTY,
    () => `${what}. Expected the last one in the readies, found ${installed(readies)}.`,
    node.harm,
  );
  node.expectLog('nothing after 25@4', what);
  node.expectResponse(readies, 25, what);
}

async function hasCommittedEntries(context: ScenarioContext): Promise<void> {
  for (const index of [11, 12]) {
    const node = await SnapshotNode.start(context, { property: PROPERTY, storage: compactedLog(10, 10) });
    const readies = node.snapshot(4, { index, term: 2 });
    const what = `The log is ${LOG}, committed to 12 and applied to 10, and a snapshot as of ${index}@2 arrived`;
    expectNotInstalled(node, readies, what);
    node.expectLog(LOG, what);
    node.expectStatus(UNCHANGED, what);
    // The response may name the commit index, 12, or the snapshot's index.
    node.expectResponse(readies, 12, what, index);
  }
}

async function hasLowerTerm(context: ScenarioContext): Promise<void> {
  const node = await start(context);
  const readies = node.snapshot(2, { index: 20, term: 2 });
  const what = 'Term 3 has begun, and a snapshot arrived from the leader of term 2';
  expectNotInstalled(node, readies, what);
  node.expectLog(LOG, what);
  node.expectStatus({ ...UNCHANGED, term: 3, leader: 0 }, what);
}

function expectNotInstalled(
  node: SnapshotNode,
  readies: readonly Ready[],
  what: string,
  property: Property = PROPERTY,
): void {
  check(
    installedIndexes(readies).length === 0,
    property,
    () => `${what}. Expected no snapshot in the readies, found one as of ${installed(readies)}.`,
    node.harm,
  );
}
