/**
 * Goal: compaction and installation work for any ids, indexes, terms and keys. Method: a peer whose numbers all differ
 * from each other and follow the run's settings compacts its log, or installs a snapshot. As in a real round, the
 * batch already has operations, and the Raft node is ahead of the disk.
 */
import type { Peer } from '#cluster/store/peer';
import { repeated } from '#grader/parts/scenarios/raft/fake-messages';
import type { ScriptedCode } from '#grader/parts/scenarios/raft/scripted-node';
import { EPOCH_OFFSET } from '#grader/parts/scenarios/regions/settings';
import { ALL_FIELDS, KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { readEngine } from '#grader/parts/scenarios/store/read-disk';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { ID_OFFSET, INDEX_OFFSET, type Position, TERM_OFFSET } from '#grader/parts/lab2a/tests/log-settings';
import { printPosition } from '#grader/parts/lab2a/tests/read-log';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import type { Setting } from '#harness/scenario/settings';
import { describePeer } from '#harness/scenario/store/describe-peer';
import { equalValues } from '#harness/checkers/difference';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import { bytesOf, concatBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { makeEntry } from '#kit/raft/message';
import { describeKey } from '#kit/store/describe-record';
import { deleteEntry, putApplyState, putEntry, putRaftState, putRegion } from '#kit/store/records';
import { type SnapshotEntry, encodeSnapshotEntries, encodeSnapshotRegion } from '#kit/store/snapshot-data';
import { PeerRole, type Region } from '#kit/wire/meta';
import { addsToBatch } from '#harness/trace/record-facts';

import { engineWith, loadPeer } from './load-peer';
import { checkData, checkInstalled, checkRecords, readRecords } from './peer-records';
import { PendingProposals } from './pending-proposals';
import { restoreRaft } from './snapshots-to-install';
import { installAmongKeys } from './padded-install';
import { StretchedLog } from './stretched-log';

export const PEER_SETTINGS: readonly Setting[] = [
  ALL_FIELDS,
  INDEX_OFFSET,
  TERM_OFFSET,
  ID_OFFSET,
  { ...EPOCH_OFFSET, values: ID_OFFSET.values },
  KEY_PREFIX,
  VALUE_PREFIX,
];

/** The terms of the entries from 1 on, before the offsets are added. Entry 1 is discarded, and 6 applied. */
const TERMS = [1, 2, 2, 4, 5, 5, 6, 7];
const PEERS = 12;
const LATER_PROPOSALS = 110;

class DrawnPeer {
  private readonly log: StretchedLog;

  constructor(private readonly context: ScenarioContext) {
    this.log = new StretchedLog(context, TERMS);
  }

  position(number: number, term?: number): Position {
    return this.log.position(number, term);
  }

  id(number: number): number {
    return this.context.setting(ID_OFFSET) + number;
  }

  /** The first peer is on store 1, where `loadPeer` runs. */
  region(start: string, end: string, version: number, count: number): Region {
    const peers = Array.from({ length: count }, (_, i) => ({
      id: this.id(20 + i),
      storeId: i === 0 ? 1 : this.id(40 + i),
    }));
    const offset = this.context.setting(EPOCH_OFFSET);
    const regionEpoch = { confVer: offset + version + 1, version: offset + version };
    return { id: this.id(9), startKey: this.key(start), endKey: this.key(end), regionEpoch, peers };
  }

  /** These keys in each column family. Every value is different. */
  data(keys: readonly string[], note: string): SnapshotEntry[] {
    const value = (text: string): Uint8Array => withPrefix(this.context, VALUE_PREFIX, bytesOf(text));
    return DATA_COLUMN_FAMILIES.flatMap((cf) =>
      keys.map((key) => ({ cf, key: this.key(key), value: value(`${note} ${cf} ${key}`) })),
    );
  }

  private key(text: string): Uint8Array {
    return withPrefix(this.context, KEY_PREFIX, bytesOf(text));
  }

  /** What the region before this one adds to a batch: it installs a snapshot with the key "a", and stores an entry. */
  neighbourOperations(): WriteOperation[] {
    const [id, { index, term }] = [this.id(8), this.position(3)];
    const data = this.data(['a'], 'old');
    return [
      ...data.map(deletion),
      ...data.map(put),
      ...repeated(put(data[0]!), padding(this.context, 'earlier operations in the batch')),
      ...[index, index + 1, index + 2].map((old) => deleteEntry(id, old)),
      putRegion({ ...this.region('a', 'b', 13, 3), id }),
      putApplyState(id, { appliedIndex: index, truncatedIndex: index, truncatedTerm: term }),
      putEntry(id, makeEntry(term, index + 1)),
      putRaftState(id, { hardState: { term, vote: 0, commit: index }, lastIndex: index + 1, lastTerm: term }),
    ];
  }

  async load(code: ScriptedCode): Promise<{ engine: RecordedEngine; peer: Peer }> {
    const region = this.region('b', 'm', 13, 3);
    const [truncated, kept] = [this.position(1), this.log.entriesAfter(1)];
    const [last, { index: commit, term }] = [kept.at(-1)!, this.position(7, 10)];
    const engine = await engineWith([
      putRegion(region),
      putRaftState(region.id, {
        hardState: { term, vote: this.id(21), commit },
        lastIndex: last.index,
        lastTerm: last.term,
      }),
      putApplyState(region.id, {
        appliedIndex: this.position(6).index,
        truncatedIndex: truncated.index,
        truncatedTerm: truncated.term,
      }),
      ...kept.map((entry) => putEntry(region.id, entry)),
      ...this.data(['a', 'b', 'c', 'l', 'm'], 'old').map(put),
    ]);
    return { engine, peer: await loadPeer(code, engine.view()) };
  }
}

function put(entry: SnapshotEntry): WriteOperation {
  return { type: 'put', ...entry };
}

function deletion({ cf, key }: SnapshotEntry): WriteOperation {
  return { type: 'delete', cf, key };
}

/** The Raft node accepts one more entry, which is not on disk yet, and commits its log. */
function acceptEntry(peer: Peer): void {
  const { log, term } = peer.inspect();
  const index = peer.status().lastIndex + 1;
  log.entries.push(makeEntry(term, index));
  log.committed = index;
}

/** Runs a call that adds to a batch, and shows it in the report. The `earlier` operations must keep their effect. */
async function fillBatch(
  code: ScriptedCode,
  peer: Peer,
  { call, earlier, property }: { call: string; earlier: WriteBatch; property: Property },
  fill: (batch: WriteOperation[]) => unknown,
): Promise<WriteOperation[]> {
  const [notes, batch] = [code.subject('peer on store 1'), [...earlier]];
  notes.show(() => describePeer(peer));
  notes.call(() => call);
  await fill(batch);
  const distinct = new Set(earlier);
  notes.result(() => addsToBatch(batch.filter((operation) => !distinct.has(operation))));
  notes.show(() => describePeer(peer));
  for (const { cf, key } of distinct) {
    const [expected, found] = [earlier, batch].map((operations) =>
      operations.findLast((operation) => operation.cf === cf && equalBytes(operation.key, key)),
    );
    const message = (): string =>
      `The batch had ${earlier.length} operations before ${call}. Expected that its ${expected!.type} of ` +
      `${describeKey(cf, key)} still takes effect, found that it is ${found === undefined ? 'gone' : 'overridden'}.`;
    check(equalValues(found, expected), property, message, alwaysUnsafe);
  }
  return batch;
}

export async function compactsDrawnLog(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  const drawn = new DrawnPeer(context);
  const { engine, peer } = await drawn.load(code);
  const { applyCompactLog } = code.load('#labs/lab2c/compact-log');
  let expected = readRecords(await readEngine(engine), peer.regionId);
  acceptEntry(peer);
  const waiting = waitForEntries(peer);
  // The entries before the command have put two keys, and deleted one of them again.
  const writes = [...drawn.data(['c', 'd'], 'new').map(put), ...drawn.data(['c'], 'new').map(deletion)];
  // The third command is out of date.
  for (const { index, term } of [2, 5, 2, 6].map((number) => drawn.position(number))) {
    const { appliedIndex, truncatedIndex } = expected.applyState;
    const what =
      `The log of region ${peer.regionId} begins after ${truncatedIndex} and is applied up to ${appliedIndex}, and a ` +
      `command says to discard the entries up to ${index}@${term}`;
    if (truncatedIndex < index) {
      const entries = expected.entries.filter((entry) => entry.index > index);
      expected = { ...expected, entries, applyState: { appliedIndex, truncatedIndex: index, truncatedTerm: term } };
    }
    // The previous compaction can be in the same batch.
    const earlier = [...drawn.neighbourOperations(), deleteEntry(peer.regionId, truncatedIndex), ...writes];
    const call = `applyCompactLog to ${index}`;
    const batch = await fillBatch(code, peer, { call, earlier, property: 'compaction' }, (into) =>
      applyCompactLog(peer, { compactIndex: index, compactTerm: term }, into),
    );
    await engine.write([...batch, putApplyState(peer.regionId, peer.applyState)], { sync: false });
    const found = readRecords(await readEngine(engine), peer.regionId);
    checkRecords(found, expected, 'compaction', (name) => `${what}. Expected ${name} on disk`);
    const inMemory = peer.raft.inspect().log.snapshotIndex;
    checkEqual(
      inMemory,
      expected.applyState.truncatedIndex,
      'compaction',
      `${what}. Expected the log in memory to begin after`,
    );
    const lead = `${what}. Expected as the number of waiting proposals`;
    checkEqual(peer.proposals.length, waiting, ONE_ANSWER, lead);
  }
}

/** The peer has proposed the entries that it has not applied yet. @returns their number */
function waitForEntries(peer: Peer): number {
  const callback = new FakeCallback('A command that is not applied').view();
  const { entries } = peer.inspect().log;
  for (const { index, term } of entries)
    if (index > peer.applyState.appliedIndex) peer.proposals.push({ index, term, callback });
  return peer.proposals.length;
}

export async function installsDrawnSnapshot(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  const drawn = new DrawnPeer(context);
  const { engine, peer } = await drawn.load(code);
  const before = readRecords(await readEngine(engine), peer.regionId);
  const region = drawn.region('b', 'k', 23, PEERS);
  region.peers.at(-1)!.role = PeerRole.Learner;
  const [snapshot, entries] = [drawn.position(9, 8), drawn.data(['c', 'd'], 'new')];
  const data = concatBytes(encodeSnapshotRegion(region), encodeSnapshotEntries(entries));
  const proposals = new PendingProposals(peer, snapshot, LATER_PROPOSALS);
  const toInstall = restoreRaft(peer, snapshot, region, data);
  // While the neighbour was installed, a newer snapshot and an entry have arrived. They belong to the next ready.
  restoreRaft(peer, drawn.position(21, 10), region, data);
  acceptEntry(peer);
  const [call, earlier] = [`installSnapshot as of ${printPosition(snapshot)}`, drawn.neighbourOperations()];
  const batch = await fillBatch(code, peer, { call, earlier, property: 'installing a snapshot' }, (into) =>
    installAmongKeys(context, { engine, peer, snapshot: toInstall, batch: into }),
  );
  await engine.write(batch, { sync: true });
  const tree = await readEngine(engine);
  const what = `A snapshot of region ${region.id} as of ${printPosition(snapshot)} was installed`;
  checkData(tree, [...drawn.data(['a', 'm'], 'old'), ...entries], what, region);
  // The commit index may be the old one or the snapshot's.
  checkInstalled(tree, peer, { before, snapshot, region }, what);
  // A proposal that is certainly lost may get any answer except success.
  proposals.expectAnswers(what);
}
