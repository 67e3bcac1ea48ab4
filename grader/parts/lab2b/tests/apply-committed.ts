/** The early check of `applyCommitted`. No proposal waits in it, so the function need not answer clients yet. */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import {
  APPLIED_STATE,
  expectAppliedUpTo,
  expectIndex,
  expectNoReaders,
} from '#grader/parts/scenarios/store/applied-state';
import {
  COMPACT,
  addressedTo,
  deleteOperation,
  header,
  putOperation,
  readRequest,
  writeRequest,
} from '#grader/parts/scenarios/store/commands';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { printDatum, readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import type { RecordedWrite } from '#grader/parts/scenarios/store/recorded-engine';
import { type ScriptedStore, onNewStore } from '#grader/parts/scenarios/store/scripted-store';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { paper } from '#grader/parts/scenarios/references';
import { check, checkSame } from '#harness/scenario/check';
import { share } from '#harness/simulation/own-data';
import { describeIndexes } from '#harness/trace/describe-ready';
import { equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { adminCommand, encodeCommand } from '#kit/store/command';
import { applyStateKey } from '#kit/store/layout';
import { putEntry, putRaftState } from '#kit/store/records';
import { RegionError } from '#kit/wire/error';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';
import type * as Apply from '#labs/lab2b/apply';

/** This early check needs no other function of the part. `applied-with-index` has the points for this work. */
export const applyCommittedAlone = gradedTest('lab2b', 'apply-committed', {
  ...SCRIPTED_DEFAULTS,
  title: 'applyCommitted writes the effects of the entries and the applied index of each peer in one batch',
  points: 0,
  seeds: 1,
  references: paper('section 5.3'),
  docsAnchor: 'applying',
  casesAreParts: false,
  cases: () => [
    testCase('Entries and their requests take effect in order', onNewStore(appliesInOrder)),
    testCase('A no-op and a read change only the applied index', onNewStore(countsEveryEntry)),
    testCase('All peers share one write, and a peer without entries adds nothing', onNewStore(appliesSeveralPeers)),
    testCase('An admin command takes effect in log order, and afterWrite follows the write', onNewStore(appliesAdmin)),
    testCase('A command that checkApply rejects changes only the applied index', onNewStore(skipsRejected)),
  ],
});

const NO_OP = undefined;
const COMPACTED = { cmdType: AdminCmdType.CompactLog, compactLog: {} };

async function appliesInOrder(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const writes = [
    [putOperation('moon', 'Io'), putOperation('planet', 'Mars'), putOperation('star', 'Vega')],
    [deleteOperation('moon'), putOperation('moon', 'Europa'), putOperation('moon', 'Titan', 'lock')],
    [putOperation('star', 'Sirius'), deleteOperation('star'), putOperation('planet', '')],
  ];
  await commit(store, peer, ...writes.map((operations) => writeRequest(...operations)));
  await apply(store, [peer], writes.flat(), 'Three entries with puts and deletes were applied');
}

async function countsEveryEntry(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  await commit(store, peer, NO_OP);
  await apply(store, [peer], [], 'Entry 1, a no-op, was applied');
  await commit(store, peer, readRequest());
  await apply(store, [peer], [], 'Entry 2, a read, was applied');
  expectNoReaders(store, 'A read was applied for which no client waits');
}

async function appliesSeveralPeers(store: ScriptedStore): Promise<void> {
  const [first, idle, last] = [new FakePeer(1), new FakePeer(2), new FakePeer(3)];
  const [moon, planet] = [putOperation('moon', 'Io'), putOperation('planet', 'Mars')];
  await commit(store, first, writeRequest(moon));
  await commit(store, last, NO_OP, writeRequest(planet));
  await apply(
    store,
    [first, idle, last],
    [moon, planet],
    'Regions 1 and 3 had entries to apply, and region 2 had none',
  );
  await apply(store, [first, idle, last], [], 'No peer had entries to apply');
}

async function appliesAdmin(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const [before, after] = [putOperation('moon', 'Io'), putOperation('planet', 'Mars')];
  const ofAdmin = [putOperation('moon', 'by applyAdmin'), putOperation('planet', 'by applyAdmin')];
  const steps: string[] = [];
  const [called, written, finished] = ['applyAdmin for entry 2', 'the write completes', 'afterWrite'];
  await commit(store, peer, writeRequest(before), adminCommand(header(), COMPACT), writeRequest(after));
  peer.onAdmin = ({ index }, _, batch) => {
    steps.push(`applyAdmin for entry ${index}`);
    expectAppliedUpTo(peer, index);
    batch.push(...ofAdmin);
    peer.applyState = { ...peer.applyState, truncatedIndex: 1, truncatedTerm: 1 };
    return { response: COMPACTED, afterWrite: () => void steps.push(finished) };
  };
  store.engine.onWritten = () => void steps.push(written);
  const what = 'Entries 1 to 3 were applied. Entry 2 has an admin command, whose result has an afterWrite';
  await apply(store, [peer], [before, ...ofAdmin, after], what);
  checkSame(steps, [called, written, finished], APPLIED_STATE, {
    print: (all) => all.join('; '),
    message: (expected, found) => `${what}. Expected in this order: ${expected}. Found: ${found}.`,
  });
  const { truncatedIndex, truncatedTerm } = readRegion(store.disk.tree, peer.regionId).applyState;
  check(
    truncatedIndex === 1 && truncatedTerm === 1,
    APPLIED_STATE,
    () =>
      'applyAdmin set `truncatedIndex` and `truncatedTerm` in `peer.applyState` to 1. ' +
      `Expected the same on disk, found ${truncatedIndex} and ${truncatedTerm}.`,
  );
}

/** The first admin command changes the region, so the commands after it in the same list are rejected. */
async function skipsRejected(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const changed = RegionError.create({ message: 'the region has changed', epochNotMatch: { currentRegions: [] } });
  const [accepted, rejected] = [putOperation('moon', 'Io'), putOperation('moon', 'Europa')];
  const admin = adminCommand(header(), COMPACT);
  let adminCalls = 0;
  peer.onCheck = () => (adminCalls > 0 ? changed : undefined);
  peer.onAdmin = () => {
    adminCalls++;
    return { response: COMPACTED };
  };
  await commit(store, peer, writeRequest(accepted), admin, admin, writeRequest(rejected));
  const what = 'Entries 1 to 4 were applied. After the admin command in entry 2, checkApply returns an error';
  await apply(store, [peer], [accepted], what);
  check(
    adminCalls === 1,
    APPLIED_STATE,
    () => `${what}, also for the admin command in entry 3. Expected one call of applyAdmin, found ${adminCalls}.`,
  );
}

/** Appends, commits and persists one entry per command, as the other functions of the part would. */
async function commit(
  { engine }: ScriptedStore,
  peer: FakePeer,
  ...commands: (RaftCmdRequest | typeof NO_OP)[]
): Promise<void> {
  const { raft, regionId } = peer;
  for (const command of commands) raft.append(command && encodeCommand(addressedTo(regionId, command)));
  raft.commit();
  peer.raftState = { hardState: raft.hardState, lastIndex: raft.entries.length, lastTerm: raft.term };
  const entries = raft.pending().entries.map((entry) => putEntry(regionId, entry));
  await engine.write([...entries, putRaftState(regionId, peer.raftState)], { sync: true });
}

/**
 * Passes the committed entries of the peers to `applyCommitted`, and checks the write.
 * @param effects the changes to the data that the entries must make
 */
async function apply(
  store: ScriptedStore,
  peers: readonly FakePeer[],
  effects: readonly WriteOperation[],
  what: string,
): Promise<void> {
  const { engine, disk, notes } = store;
  const expected = readData(disk.tree.apply(effects));
  const writesBefore = engine.writes.length;
  const code = peers.map((peer) => store.codeFor(peer)).at(-1)!;
  const taken = peers.map((peer) => ({ peer, ready: peer.raft.ready() }));
  const work = taken.map(({ peer, ready }) => ({ peer: peer.view, entries: ready.committedEntries }));
  for (const { peer, ready } of taken)
    notes.calls(
      peer,
      () => 'applyCommitted',
      () => ({ input: describeIndexes(ready.committedEntries), method: 'applyCommitted' }),
    );
  const checkBytes = share({ entries: work.map(({ entries }) => entries) });
  await code.load<typeof Apply>('#labs/lab2b/apply').applyCommitted(engine.view(), work);
  checkBytes('applyCommitted');
  notes.returned(peers, 'applyCommitted');

  checkSame(readData(disk.tree), expected, APPLIED_STATE, {
    print: (all) => all.map(printDatum).join(' ') || 'nothing',
    message: (wanted, found) => `${what}. Expected the data ${wanted} when applyCommitted completes, found ${found}.`,
  });
  const writes = engine.writes.slice(writesBefore);
  for (const { peer, ready } of taken) {
    expectIndex(store, peer, peer.raft.entries.length, what);
    if (ready.committedEntries.length === 0) expectNoApplyState(writes, peer, what);
    peer.raft.advance(ready);
  }
  const hasEntries = work.some(({ entries }) => entries.length > 0);
  const synced = writes.filter(({ sync }) => sync).length;
  check(
    writes.length === (hasEntries ? 1 : 0) && synced === 0,
    APPLIED_STATE,
    () =>
      `${what}. Expected ${hasEntries ? 'one write without a sync' : 'no write'}, ` +
      `found ${quantity(writes.length, 'write')}, ${synced} of them synced.`,
  );
}

function expectNoApplyState(writes: readonly RecordedWrite[], { regionId }: FakePeer, what: string): void {
  const record = applyStateKey(regionId);
  check(
    !writes.some(({ batch }) => batch.some(({ key }) => equalBytes(key, record))),
    APPLIED_STATE,
    () => `${what}. Expected that the batch has no record of region ${regionId}, found its apply state.`,
  );
}
