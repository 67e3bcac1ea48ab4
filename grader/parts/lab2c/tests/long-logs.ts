/**
 * Goal: the rules of compaction and of snapshots do not depend on the length of a log, or on the size of a region.
 * Method: the hard cases of the other tests, with as many more entries, keys and proposals as a real peer can have.
 */
import type { Position } from '#grader/parts/lab2a/tests/log-settings';
import { repeated, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { checkSameData } from '#grader/parts/scenarios/store/check-data';
import { MIB, keysWithPrefixes, largeEntry, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { readEngine } from '#grader/parts/scenarios/store/read-disk';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, hasLargest, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { compareBytes, keyId } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { KeyValue, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { makeEntry } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { newRaftState } from '#kit/raft/new-state';
import { RAFT_COLUMN_FAMILY, entryKey } from '#kit/store/layout';
import type { SnapshotEntry } from '#kit/store/snapshot-data';

import { engineWith, loadPeer, peerWithLog } from './load-peer';
import { checkInstalled, printPositions } from './peer-records';
import { PendingProposals } from './pending-proposals';
import { SnapshotNode, installed } from './snapshot-node';
import { restoreRaft } from './snapshots-to-install';
import { NEW_DATA, NEW_REGION, installedData, snapshotBytes, storeDisk } from './store-disk';

/**
 * One batch has three commands: one discards the first entry of a long log, one discards all but the last two entries,
 * and one is stale. The last entries are applied in this batch, so Raft's applied index has not advanced yet. A
 * compaction cannot read the disk, so we save the time to fill one, and look only at the batch.
 */
export async function compactsLongLog(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  const terms = [1, 1, ...repeated(2, 2 + padding(context, 'other entries')), 3, 4, 4];
  const last = terms.length;
  const peer = peerWithLog(code, (await engineWith([])).view(), terms, last - 3);
  peer.applyState = { ...peer.applyState, appliedIndex: last };
  const { applyCompactLog } = code.load('#labs/lab2c/compact-log');
  const batch: WriteOperation[] = [];
  let what = `A log has entries 1 to ${last}, and the last 3 are applied in this batch`;
  for (const [compactIndex, index] of [
    [1, 1],
    [last - 2, last - 2],
    [2, last - 2],
  ] as const) {
    applyCompactLog(peer, { compactIndex, compactTerm: terms[compactIndex - 1]! }, batch);
    what += `. A command says to discard the entries up to ${compactIndex}`;
    const truncated = `${peer.applyState.truncatedIndex}@${peer.applyState.truncatedTerm}`;
    checkEqual(truncated, `${index}@${terms[index - 1]}`, 'compaction', `${what}. Expected the truncated entry`);
  }
  const deletes = batch.filter(({ type, cf }) => type === 'delete' && cf === RAFT_COLUMN_FAMILY);
  const deleted = new Set(deletes.map(({ key }) => keyId(key)));
  const all = terms.map((term, i) => ({ index: i + 1, term }));
  const left = all.filter(({ index }) => !deleted.has(keyId(entryKey(peer.regionId, index))));
  checkSame(left, all.slice(-2), 'compaction', {
    print: printPositions,
    message: (expected, found) => `${what}. Expected the entries on disk: ${expected}. Found: ${found}.`,
    about: alwaysUnsafe,
  });
}

/** A region can have far more keys, but those need a fake engine: see `huge-region.ts`. */
const KEYS_MAX = 3_300;

/**
 * Of the other keys, a third is only on the store, a third only in the snapshot, and a third in both. The log goes
 * beyond the snapshot, and proposals wait on both sides of its index.
 */
export async function installsOverLongLog(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  const count = padding(context, 'other entries and proposals');
  const keys = keysWithPrefixes(padding(context, 'other keys', KEYS_MAX));
  const largeBytes = hasLargest(context, LOG_PADDING) ? 4 * MIB : 0;
  const old = [largeEntry('f', largeBytes + 1), ...keys.filter((_, i) => i % 3 !== 0)];
  const kept = keys.filter((_, i) => i % 3 !== 1).map(({ key, value }, i) => ({ key, value: i % 4 < 2 ? value : key }));
  const entries = withLocks(NEW_DATA, [largeEntry('f', 2), ...kept]);
  const terms = repeated(1, count + 8);
  const applyState = { appliedIndex: 2, truncatedIndex: 1, truncatedTerm: 1 };
  const engine = await engineWith([...storeDisk({ terms, applyState, commit: 2 }), ...putsOf('lock', old)]);
  const peer = await loadPeer(code, engine.view());
  const before = { region: peer.region, raftState: peer.raftState, applyState: peer.applyState };
  const snapshot = { index: count + 6, term: 3 };
  const proposals = new PendingProposals(peer, snapshot, 1 + Math.min(count, MANY));
  const [batch, writes] = [[] as WriteOperation[], engine.writes.length];
  await peer.installSnapshot(restoreRaft(peer, snapshot, NEW_REGION, snapshotBytes(entries)), batch);

  const what = `A snapshot with ${entries.length} keys replaced as many keys, and ${count + 7} entries`;
  const property = 'installing a snapshot';
  checkEqual(engine.writes.length - writes, 0, property, `${what}. Expected as the number of its own writes`);
  checkEqual(engine.openReaders, 0, property, `${what}. Expected as the number of open readers`);
  await engine.write(batch, { sync: true });
  const tree = await readEngine(engine);
  checkInstalled(tree, peer, { before, snapshot, region: NEW_REGION }, what);
  const expected = MemTree.empty().apply(installedData(entries).map((entry) => ({ type: 'put', ...entry })));
  checkSameData(tree, expected, property, what);
  proposals.expectAnswers(what);
}

/** @returns the entries in the order of a snapshot: by family, then by key */
function withLocks(entries: readonly SnapshotEntry[], locks: readonly KeyValue[]): SnapshotEntry[] {
  const all = [...entries, ...locks.map((lock) => ({ cf: 'lock', ...lock }))];
  return DATA_COLUMN_FAMILIES.flatMap((cf) =>
    all.filter((entry) => entry.cf === cf).sort((left, right) => compareBytes(left.key, right.key)),
  );
}

/** Only the first entry of the log decides who needs a snapshot. The size of a follower's lag does not matter. */
export async function sendsFromLongLog(context: ScenarioContext): Promise<void> {
  const last = 14 + padding(context, 'other entries');
  const [members, storage] = [[1, 2, 3], new MemoryRaftStorage()];
  storage.reset(10, 1, members);
  storage.append(Array.from({ length: last - 10 }, (_, i) => makeEntry(i + 11 < last ? 2 : 3, i + 11)));
  storage.setAppliedIndex(last - 1);
  storage.setHardState({ term: 3, vote: 1, commit: last - 1 });
  const state = newRaftState({ id: 1, members, electionTicks: 10, heartbeatTicks: 1, random: () => 0 }, storage);
  Object.assign(state, { role: 'leader', leader: 1 });
  for (const [i, next] of [last + 1, 10, 11].entries())
    state.progress.set(i + 1, { match: next - 1, next, probing: false, inflight: [], active: true });
  (await loadCode(context)).load('#labs/lab2c/raft-snapshot').sendSnapshots(state);
  const sent = state.messages.map(
    ({ to, snapshot }) => `one for node ${to} as of ${snapshot?.metadata?.index}@${snapshot?.metadata?.term}`,
  );
  const what =
    `The leader has the entries 11 to ${last}, and has applied all but the last. The next entry of node 2 is 10, ` +
    'and that of node 3 is 11. Expected as the snapshots';
  checkEqual(sent.join(', ') || 'none', `one for node 2 as of ${last - 1}@2`, 'sending snapshots', what);
}

const RECEIVING = 'receiving snapshots';

/** Only the term at the snapshot's index decides, however far that is from the commit index or the end of the log. */
export async function receivesWithLongLog(context: ScenarioContext): Promise<void> {
  const terms = [1, 1, ...repeated(2, 2 + padding(context, 'other entries')), 3];
  const last = terms.length;
  const start = (): Promise<SnapshotNode> =>
    SnapshotNode.start(context, { property: RECEIVING, storage: storageWith(terms, { commit: 1 }) });

  const node = await start();
  keepsLog(node, { index: 2, term: 1 }, { lastIndex: last, commit: 2 });
  keepsLog(node, { index: last - 1, term: 2 }, { lastIndex: last, commit: last - 1 });
  keepsLog(node, { index: 2, term: 1 }, { lastIndex: last, commit: last - 1 });
  replacesLog(node, { index: last, term: 2 });
  replacesLog(await start(), { index: 3, term: 4 });
}

/** A leader sends the same snapshot again and again, because the responses are lost. Then many newer ones follow. */
export async function receivesManySnapshots(context: ScenarioContext): Promise<void> {
  const count = padding(context, 'snapshots in a row');
  const node = await SnapshotNode.start(context, { property: RECEIVING, storage: storageWith([1]) });
  replacesLog(node, { index: 20, term: 3 });
  node.receiveMany(4, count, () => ({ index: 20, term: 3 }));
  keepsLog(node, { index: 20, term: 3 }, { lastIndex: 20, commit: 20 });
  replacesLog(node, { index: 21, term: 3 });
  node.receiveMany(4, count, (i) => ({ index: 22 + i, term: 3 }));
  keepsLog(node, { index: 21 + count, term: 3 }, { lastIndex: 21 + count, commit: 21 + count });
  replacesLog(node, { index: 22 + count, term: 3 });
}

function describeArrival({ status }: SnapshotNode, { index, term }: Position): string {
  const log = `The log ends at ${status.lastIndex} and is committed to ${status.commit}`;
  return `${log}, and a snapshot as of ${index}@${term} arrived`;
}

function keepsLog(node: SnapshotNode, last: Position, expected: { lastIndex: number; commit: number }): void {
  const what = `${describeArrival(node, last)}. The node has all entries of that snapshot`;
  const property = last.index <= node.status.commit ? 'stale snapshots' : RECEIVING;
  const readies = node.snapshot(4, last);
  check(installed(readies) === 'none', property, () => `${what}. Expected no snapshot in the readies.`, node.harm);
  node.expectStatus(expected, what);
  node.expectResponse(readies, expected.commit, what, last.index);
}

function replacesLog(node: SnapshotNode, last: Position): void {
  const what = `${describeArrival(node, last)}. The log does not have that entry`;
  const readies = node.snapshot(4, last);
  const found = installed(readies);
  check(found === `${last.index}`, RECEIVING, () => `${what}. Expected it in the readies, found ${found}.`, node.harm);
  node.expectStatus({ lastIndex: last.index, commit: last.index, applied: last.index }, what);
  node.expectResponse(readies, last.index, what);
}
