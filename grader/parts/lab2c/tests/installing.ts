import { gradedTest, testCase } from '#grader/catalogue/define-test';
import type { Peer } from '#cluster/store/peer';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { check, checkBytes, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { describePeer } from '#harness/scenario/store/describe-peer';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { bytesOf } from '#kit/bytes';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { readEngine } from '#grader/parts/scenarios/store/read-disk';
import { addsToBatch } from '#harness/trace/record-facts';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';

import { DELETIONS_MORE, countDeletedEntries, deletesNoEntryAgain } from './counted-deletes';
import { PEER_SETTINGS, installsDrawnSnapshot } from './drawn-peer';
import { installsOnNewPeer } from './extreme-peers';
import { checkData, checkInstalled, checkRecords, readRecords } from './peer-records';
import { engineWith, loadPeer } from './load-peer';
import { SNAPSHOTS, diskBefore, readyWithSnapshot } from './snapshots-to-install';
import { PendingProposals } from './pending-proposals';
import { installsRepeatedly } from './repeated-snapshots';
import type { SnapshotFields } from './compacted-log';
import { NEW_DATA, NEW_REGION, installedData } from './store-disk';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';
import { installsOverLongLog } from './long-logs';
import { installAmongKeys } from './padded-install';

const PROPERTY = 'installing a snapshot';

export const installReplaces = gradedTest('lab2c', 'install-replaces', {
  ...SNAPSHOT_DEFAULTS,
  title: 'Installing a snapshot replaces the log and all data of its region. Other regions do not change',
  points: 1,
  settings: [...PEER_SETTINGS, CLUSTER_INPUTS, LOG_PADDING],
  docsAnchor: 'installing',
  casesAreParts: false,
  async cases(context) {
    const code = await loadCode(context);
    return [
      testCase(
        "A snapshot replaces the region's data, log and records, and answers proposals",
        (_, fields: SnapshotFields) => replaces(context, code.fresh(), fields, NEW_DATA),
        { each: SNAPSHOTS },
      ),
      testCase('A snapshot without data leaves its region empty', () =>
        replaces(context, code.fresh(), SNAPSHOTS[0]!, []),
      ),
      testCase('A snapshot replaces any number of entries and keys', () => installsOverLongLog(context, code.fresh())),
      testCase('Installing works for any ids, terms and keys', () => installsDrawnSnapshot(context, code.fresh()), {
        onlyWith: ALL_FIELDS,
      }),
      testCase(
        'A new peer without records installs its first snapshot',
        () => installsOnNewPeer(context, code.fresh()),
        {
          onlyWith: CLUSTER_INPUTS,
        },
      ),
      testCase("An installation does not depend on the peer's history", () => installsRepeatedly(context, code), {
        onlyWith: CLUSTER_INPUTS,
      }),
      testCase('Compactions and snapshots do not delete entries that were discarded before', () =>
        deletesNoEntryAgain(context, code.fresh()),
      ),
    ];
  },
});

/**
 * A store has region 1 and its neighbour, region 2 (see store-disk.ts). The peer of region 1 has pending proposals, and
 * installs a snapshot with this `content`.
 */
async function replaces(
  context: ScenarioContext,
  code: ScriptedCode,
  fields: SnapshotFields,
  content: typeof NEW_DATA,
): Promise<void> {
  const engine = await engineWith(diskBefore());
  const before = await readEngine(engine);
  const peer = await loadPeer(code, engine.view());
  const notes = code.subject('peer on store 1');
  const proposals = new PendingProposals(peer, fields);
  await install(context, engine, peer, fields, content, notes);
  const withoutData = content.length === 0 ? ' without data' : '';
  const what = `A snapshot as of ${fields.index}@${fields.term}${withoutData} was installed`;
  const tree = await readEngine(engine);
  // A snapshot does not list deletions, so an old key of the region that it lacks must be gone.
  checkData(tree, installedData(content), what, NEW_REGION);
  // The log is empty, and the snapshot's last entry is applied. The commit index may be the old one or the snapshot's.
  checkInstalled(tree, peer, { before: readRecords(before, 1), snapshot: fields, region: NEW_REGION }, what);
  checkRecords(
    readRecords(tree, 2),
    readRecords(before, 2),
    PROPERTY,
    (name) => `${what}. In another region, expected ${name}`,
  );
  // The peer will never apply the entries up to the snapshot's index, so their proposals get `outcomeUnknown`. Later
  // ones still wait. A proposal that is certainly lost may get any answer except success.
  proposals.expectAnswers(what);
  await expectAfterRestart(code.fresh(), engine, fields, what);
}

async function install(
  context: ScenarioContext,
  engine: RecordedEngine,
  peer: Peer,
  fields: SnapshotFields,
  content: typeof NEW_DATA,
  notes: SubjectNotes,
): Promise<void> {
  const ready = readyWithSnapshot(peer, PROPERTY, fields, content);
  const batch: WriteOperation[] = [];
  const onDisk = peer.raftState.lastIndex - peer.applyState.truncatedIndex;
  notes.show(() => describePeer(peer));
  notes.call(
    () => `installSnapshot as of ${fields.index}@${fields.term}`,
    () => ({ method: 'installSnapshot' }),
  );
  const hasLargeValue = fields === SNAPSHOTS[0];
  await installAmongKeys(context, { engine, peer, snapshot: ready.snapshot!, batch, hasLargeValue });
  notes.result(() => addsToBatch(batch));
  notes.show(() => describePeer(peer));
  expectNoOldHistory(batch, onDisk);
  await engine.write(batch, { sync: true });
  peer.raft.advance(ready);
}

/** @param onDisk the number of log entries on disk before the installation */
function expectNoOldHistory(batch: readonly WriteOperation[], onDisk: number): void {
  const deleted = countDeletedEntries(batch);
  check(
    deleted <= onDisk + DELETIONS_MORE,
    PROPERTY,
    () =>
      `A snapshot was installed on a store with ${quantity(onDisk, 'entry', 'entries')} on disk. ` +
      `Expected no deletions of the entries that were discarded before, found ${quantity(deleted, 'deletion')}.`,
  );
}

async function expectAfterRestart(
  code: ModuleScope,
  engine: RecordedEngine,
  { index }: SnapshotFields,
  what: string,
): Promise<void> {
  const { lastIndex, applied, members } = (await loadPeer(code, engine.view())).status();
  const expected = { lastIndex: index, applied: index, members: NEW_REGION.peers.map(({ id }) => id) };
  checkSame({ lastIndex, applied, members }, expected, PROPERTY, {
    print: (peer) => `log to ${peer.lastIndex}, applied ${peer.applied}, members ${peer.members.join() || 'none'}`,
    message: (wanted, found) => `${what}, and the store restarted. Expected a peer with ${wanted}. Found: ${found}.`,
  });
}

export const readersKeepTheirView = gradedTest('lab2c', 'readers-keep-their-view', {
  ...SNAPSHOT_DEFAULTS,
  title:
    'A reader that was opened before an installation still sees the old data. The installation closes ' +
    'every reader that it opens',
  points: 1,
  settings: [LOG_PADDING],
  references: 'Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), section 4.2',
  docsAnchor: 'installing',
  async run(context) {
    const engine = await engineWith(diskBefore());
    const code = await loadCode(context);
    const peer = await loadPeer(code, engine.view());
    const reader = engine.snapshot();
    const iterator = reader.iterator('default', { start: bytesOf('b') });
    const first = await iterator.next();
    await install(context, engine, peer, SNAPSHOTS[0]!, NEW_DATA, code.subject('peer on store 1'));
    const keys = [first, await iterator.next(), await iterator.next()].map((entry) => entry?.key);
    checkSame(keys, ['b', 'c', 'd'].map(bytesOf), 'snapshot', {
      print: (all) => all.map((key) => (key === undefined ? 'the end' : printEnds(key))).join(),
      message: (expected, found) =>
        `An iterator was opened before a snapshot was installed. Expected the keys ${expected}, found ${found}.`,
    });
    await expectValue(reader, 'c', 'old', 'A reader that was opened before');
    await expectValue(reader, 'b', 'old', 'A reader that was opened before');
    reader.close();
    const later = engine.snapshot();
    await expectValue(later, 'c', 'new', 'A reader that was opened after');
    await expectValue(later, 'b', undefined, 'A reader that was opened after');
    later.close();
    const message = (): string =>
      `A snapshot was installed. Expected no open readers of the engine, found ${engine.describeOpenReaders()}.`;
    check(engine.openReaders === 0, 'snapshot', message, () => engine.leak());
  },
});

async function expectValue(
  reader: EngineSnapshot,
  key: string,
  expected: string | undefined,
  who: string,
): Promise<void> {
  const value = await reader.get('default', bytesOf(key));
  const bytes = expected === undefined ? undefined : bytesOf(expected);
  checkBytes(value, bytes, 'snapshot', `${who} a snapshot was installed, get "${key}"`);
}
