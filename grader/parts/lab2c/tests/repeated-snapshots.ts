/**
 * Goal: an installation does not depend on what the peer has seen before. Method: a peer begins as the right half of a
 * split, and gets writes, compactions and snapshots. They all use the same few keys and values.
 *
 * The model is the leader's copy of the region. After each snapshot, the peer must have exactly the data, the region
 * and the members of that copy: see `SnapshotHistory.install`.
 */
import type { Peer } from '#cluster/store/peer';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import type { ScriptedCode } from '#grader/parts/scenarios/raft/scripted-node';
import { COMPACT, deleteOperation, drawWrite, header } from '#grader/parts/scenarios/store/commands';
import { readData, readEngine } from '#grader/parts/scenarios/store/read-disk';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { printPosition } from '#grader/parts/lab2a/tests/read-log';
import { checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { describePeer } from '#harness/scenario/store/describe-peer';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { purpose } from '#harness/simulation/choices/choices';
import { describeInput } from '#harness/trace/describe-ready';
import { bytesOf, concatBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { ascending } from '#kit/raft/conf-state';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { adminCommand, encodeCommand, writeCommand } from '#kit/store/command';
import { initialLog, putInitialPeer } from '#kit/store/initial-peer';
import { encodeSnapshotEntries, encodeSnapshotRegion } from '#kit/store/snapshot-data';
import { type Message, MessageType } from '#kit/wire/raft';

import { snapshotMessage } from './compacted-log';
import { engineWith, loadPeer } from './load-peer';
import { checkData, checkRecords, readRecords } from './peer-records';
import { REGION } from './store-disk';

const PROPERTY = 'installing a snapshot';
const HISTORIES = purpose('repeated snapshots');
const [RUNS, STEPS, INITIAL_WRITES] = [8, 14, 8];
/** How many entries that will never be committed can follow the committed ones in an append. */
const UNCOMMITTED_COUNTS = [0, 6];
/** Each split gives the last of these keys to another region. */
const KEYS = ['b', 'c', 'd'];

export async function installsRepeatedly(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  await drawnRuns(context, HISTORIES, RUNS, async (draws) => {
    const [fresh, data] = [code.fresh(), Array.from({ length: INITIAL_WRITES }, () => drawWrite(draws, KEYS))];
    const engine = await engineWith([...putInitialPeer({ region: REGION, ...initialLog() }), ...data]);
    const history = new SnapshotHistory(fresh, engine, await loadPeer(fresh, engine.view()), draws, data);
    for (const _ of draws.steps('steps', STEPS)) await (draws.oneIn(3) ? history.append() : history.install());
  });
}

class SnapshotHistory {
  private readonly notes: SubjectNotes;
  private readonly keys = [...KEYS];
  private region = REGION;
  /** The region's data after each change. They can contain keys that the region has lost since. */
  private readonly states: MemTree[];
  private otherRegions = MemTree.empty();
  /** The last committed entry, the end of the peer's log, and the leader's term. */
  private committed = { index: initialLog().raftState.lastIndex, term: initialLog().raftState.lastTerm };
  private lastIndex = this.committed.index;
  private term = this.committed.term + 1;

  constructor(
    private readonly code: ScriptedCode,
    private readonly engine: RecordedEngine,
    private readonly peer: Peer,
    private readonly draws: Draws,
    data: WriteBatch,
  ) {
    this.notes = code.subject('peer on store 1');
    this.states = [MemTree.empty().apply(data)];
  }

  /** The leader sends a write and sometimes a compaction, which are committed, and entries that never will be. */
  async append(): Promise<void> {
    const { draws, committed } = this;
    const term = this.nextTerm();
    const fields = { ...header(), regionEpoch: this.region.regionEpoch };
    const batch = this.drawWrites(this.keys);
    const compactLog = { compactIndex: committed.index, compactTerm: committed.term };
    const commands = [writeCommand(fields, batch)];
    if (draws.oneIn(3)) commands.push(adminCommand(fields, { ...COMPACT, compactLog }));
    const commit = committed.index + commands.length;
    const entries = Array.from({ length: commands.length + draws.oneOf(UNCOMMITTED_COUNTS) }, (_, i) =>
      makeEntry(term, committed.index + 1 + i, encodeCommand(commands[i] ?? commands[0]!)),
    );
    const previous = { index: committed.index, logTerm: committed.term };
    this.receive(makeMessage(MessageType.MsgAppend, 1, { from: 2, term, ...previous, entries, commit }));
    await this.round();
    this.states.push(this.states.at(-1)!.apply(batch));
    this.committed = { index: commit, term };
    this.lastIndex = entries.at(-1)!.index;
  }

  /** One snapshot arrives, or two arrive before the next round. */
  async install(): Promise<void> {
    const { peer, engine } = this;
    const { truncatedIndex } = peer.applyState;
    if (this.draws.oneIn(4)) this.receiveSnapshot();
    this.receiveSnapshot();
    await this.round();
    const { region, committed } = this;
    const { index, term } = committed;
    const what = `A snapshot as of ${printPosition(committed)} was installed`;
    const tree = await readEngine(engine);
    checkData(tree, [this.states.at(-1)!, this.otherRegions].flatMap(readData), what, region);
    const stored = readRecords(tree, region.id);
    // Other tests check the hard state, and the entries that a compaction has left behind.
    const entries = stored.entries.filter((entry) => entry.index > truncatedIndex);
    const expected = {
      region,
      raftState: { ...stored.raftState, lastIndex: index, lastTerm: term },
      applyState: { appliedIndex: index, truncatedIndex: index, truncatedTerm: term },
    };
    checkRecords({ ...stored, entries }, expected, PROPERTY, (name) => `${what}. On disk, expected ${name}`);
    checkRecords(peer, expected, PROPERTY, (name) => `${what}. In the peer's fields, expected ${name}`);
    checkSame(ascending(peer.status().members), this.members, PROPERTY, {
      print: (ids) => ids.join(),
      message: (wanted, found) => `${what}. Expected the members ${wanted}, found ${found}.`,
    });
    if (this.keys.length === KEYS.length) return;
    // The new owner of the lost keys has a peer on this store too.
    const batch = this.drawWrites(KEYS.slice(this.keys.length));
    await engine.write(batch, { sync: false });
    this.otherRegions = this.otherRegions.apply(batch);
  }

  /** The snapshot has the data of a recent state, with or without some changes. */
  private receiveSnapshot(): void {
    const { draws } = this;
    const term = this.nextTerm();
    const index = this.committed.index + this.changeRegion() + draws.between(1, 4);
    const lost = KEYS.slice(this.keys.length).flatMap((key) =>
      DATA_COLUMN_FAMILIES.map((cf) => deleteOperation(key, cf)),
    );
    const changes = draws.oneIn(3) ? [] : this.drawWrites(this.keys);
    const state = draws.oneOf(this.states.slice(-3)).apply([...lost, ...changes]);
    const data = concatBytes(encodeSnapshotRegion(this.region), encodeSnapshotEntries(readData(state)));
    this.receive(snapshotMessage(term, { index, term, members: this.members, data }));
    this.states.push(state);
    this.committed = { index, term };
    this.lastIndex = index;
  }

  /**
   * Sometimes splits the region, or moves its third peer.
   * @returns the number of entries that this takes
   */
  private changeRegion(): number {
    const { region } = this;
    const { version, confVer } = region.regionEpoch!;
    if (this.keys.length > 1 && this.draws.oneIn(8)) {
      this.region = { ...region, endKey: bytesOf(this.keys.pop()!), regionEpoch: { version: version + 1, confVer } };
      return 1;
    }
    if (!this.draws.oneIn(4)) return 0;
    const id = this.members.at(-1)! + 1;
    const peers = region.peers.with(-1, { id, storeId: id });
    this.region = { ...region, peers, regionEpoch: { version, confVer: confVer + 2 } };
    return 2;
  }

  private get members(): number[] {
    return this.region.peers.map(({ id }) => id);
  }

  /** Only a leader of a later term can replace the uncommitted entries. */
  private nextTerm(): number {
    return this.lastIndex > this.committed.index ? ++this.term : this.term;
  }

  private drawWrites(keys: readonly string[]): WriteBatch {
    return Array.from({ length: this.draws.between(1, 3) }, () => drawWrite(this.draws, keys));
  }

  private receive(message: Message): void {
    this.notes.show(() => describePeer(this.peer));
    this.notes.call(() => `step: ${describeInput(message)}`);
    this.peer.raft.step(message);
  }

  private async round(): Promise<void> {
    this.notes.call(() => 'handleReadies');
    await this.code.load('#labs/lab2b/handle-readies').handleReadies(this.engine.view(), [this.peer]);
    this.notes.show(() => describePeer(this.peer));
  }
}
