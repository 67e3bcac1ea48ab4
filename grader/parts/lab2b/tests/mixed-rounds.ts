/**
 * Goal: the work of one peer does not disturb that of the others, although they share the batches of a round. Method:
 * each peer draws its own work for each round. Afterwards, the disk must have the log of each Raft node, and the
 * effects of its committed entries.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { APPLIED_STATE, expectIndex, expectNoReaders } from '#grader/parts/scenarios/store/applied-state';
import { COMPACT, drawWrite, header, putOperation } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { readRegion } from '#grader/parts/scenarios/store/read-disk';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { isHarmfulLog } from '#harness/checkers/store/harm';
import { checkBytes, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printObject } from '#harness/scenario/print-object';
import { purpose } from '#harness/simulation/choices/choices';
import { describeIndexes } from '#harness/trace/describe-ready';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { adminCommand, decodeCommand, encodeCommand, readCommand, writeCommand } from '#kit/store/command';
import { deleteEntry } from '#kit/store/records';
import { epochNotMatch } from '#kit/store/region-errors';
import { type Entry, MessageType } from '#kit/wire/raft';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

const WORK = purpose('mixed rounds');
const [REGIONS, ROUNDS] = [6, 40];
/** `checkApply` returns an error for each command that puts this value. */
const REFUSED = 'refused';

export async function handlesMixedRounds(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const draws = new Draws(context, WORK);
  const regions = Array.from({ length: REGIONS }, (_, i) => new DrawnRegion(store, draws, i + 1));
  for (const _ of draws.steps('rounds', ROUNDS)) {
    for (const region of regions) region.drawWork();
    await store.handle(...regions.map(({ peer }) => peer));
    for (const region of regions) region.expectStored();
    for (const region of regions) region.expectApplied();
    expectNoReaders(store, 'Several regions were handled in one round');
  }
}

function isRefused({ requests }: RaftCmdRequest): boolean {
  return requests.some(({ put }) => put !== undefined && equalBytes(put.value, bytesOf(REFUSED)));
}

/** A peer, and a model of its data. The peers of odd regions lead, and the others follow. */
class DrawnRegion {
  readonly peer: FakePeer;
  /** The only key that this region changes. */
  private readonly key: string;
  private data = MemTree.empty();
  private applied = 0;
  private snapshotIndex = 0;
  private waiting: { readonly index: number; readonly callback: FakeCallback }[] = [];
  /** The indexes of the entries whose `afterWrite` is due, and of those whose `afterWrite` was called. */
  private readonly afterWrites = { due: [] as number[], called: [] as number[] };

  constructor(
    private readonly store: ScriptedStore,
    private readonly draws: Draws,
    regionId: number,
  ) {
    const peer = (this.peer = new FakePeer(regionId));
    this.key = `key of region ${regionId}`;
    if (regionId % 2 === 1) peer.raft.lead(2);
    else peer.raft.follow(peer.on(2), 2, [makeEntry(2, 1)]);
    peer.raft.commit();
    peer.onCheck = (command) => (isRefused(command) ? epochNotMatch([peer.region]) : undefined);
    peer.onAdmin = ({ index }, _, batch) => {
      batch.push(this.effectOf('admin command', index));
      const afterWrite = (): void => void this.afterWrites.called.push(index);
      return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} }, afterWrite };
    };
    // Like lab2c, the installation deletes the old log. The ready's entries can have the same indexes.
    peer.onInstall = ({ metadata }, batch) => {
      for (let index = peer.applyState.truncatedIndex + 1; index <= peer.raftState.lastIndex; index++)
        batch.push(deleteEntry(regionId, index));
      batch.push(this.effectOf('snapshot', metadata!.index));
    };
  }

  private effectOf(what: string, index: number): WriteOperation {
    return putOperation(this.key, `of the ${what} at ${index}`);
  }

  drawWork(): void {
    const { draws, peer } = this;
    const { raft } = peer;
    const { commit, lastIndex, role } = raft.status();
    if (role === 'follower' && draws.oneIn(8)) raft.follow(peer.on(2), raft.term + 1);
    if (role === 'follower' && draws.oneIn(5)) this.receiveSnapshot();
    else if (draws.oneIn(2)) raft.commit(draws.between(commit, lastIndex));
    if (draws.oneIn(2)) {
      const commands = Array.from({ length: draws.between(1, 4) }, () => this.drawCommand());
      if (role === 'leader') for (const command of commands) this.propose(command);
      else this.receiveEntries(commands);
    }
    const type = role === 'leader' ? MessageType.MsgHeartbeat : MessageType.MsgHeartbeatResponse;
    if (draws.oneIn(2)) raft.queue(makeMessage(type, peer.on(2), { from: peer.self.id, term: raft.term }));
  }

  private drawCommand(): RaftCmdRequest {
    const { draws, key } = this;
    const fields = header(this.peer.regionId);
    const commands = {
      write: () => writeCommand(fields, [drawWrite(draws, [key]), drawWrite(draws, [key])]),
      refused: () => writeCommand(fields, [putOperation(key, REFUSED)]),
      read: () => readCommand(fields),
      admin: () => adminCommand(fields, COMPACT),
    };
    return commands[draws.weighted({ write: 2, refused: 1, read: 1, admin: 2 })]();
  }

  private propose(command: RaftCmdRequest): void {
    const { peer } = this;
    const what = `Command ${peer.raft.entries.length + 1} of region ${peer.regionId}`;
    const callback = this.store.propose(peer, command, what);
    // A read may share the entry before it.
    this.waiting.push({ index: peer.raft.entries.length, callback });
  }

  /** Draws where new entries begin, or a snapshot ends. Only the leader of a later term can replace an entry. */
  private drawPosition(): { index: number; term: number } {
    const { commit, lastIndex, term } = this.peer.raft.status();
    const index = this.draws.oneIn(2) ? lastIndex + 1 : this.draws.between(commit + 1, lastIndex + 1);
    return { index, term: index <= lastIndex ? term + 1 : term };
  }

  private receiveEntries(commands: readonly RaftCmdRequest[]): void {
    const { index, term } = this.drawPosition();
    const entries = commands.map((command, i) => makeEntry(term, index + i, encodeCommand(command)));
    this.peer.raft.follow(this.peer.on(2), term, entries);
  }

  private receiveSnapshot(): void {
    const last = this.drawPosition();
    this.peer.raft.restore(this.peer.on(2), last.term, last);
    this.applied = this.snapshotIndex = last.index;
    this.data = this.data.apply([this.effectOf('snapshot', last.index)]);
  }

  expectStored(): void {
    const { regionId, raft, sent } = this.peer;
    const stored = readRegion(this.store.disk.tree, regionId);
    const entries = raft.entries.slice(this.snapshotIndex);
    const last = raft.entries.at(-1)!;
    const raftState = { hardState: raft.hardState, lastIndex: last.index, lastTerm: last.term };
    const unsafe = (): boolean => isHarmfulLog({ ...stored, raftState, entries }, stored);
    this.expect('the entries on disk', stored.entries, entries, describeIndexes, unsafe);
    this.expect('the RaftLocalState on disk', stored.raftState, raftState, printObject, unsafe);
    this.expect('the number of sent messages', sent.length, raft.queued.length, String);
  }

  expectApplied(): void {
    const { store, peer, afterWrites } = this;
    const { commit } = peer.raft.hardState;
    for (const entry of peer.raft.entries.slice(this.applied, commit)) this.applyToModel(entry);
    this.applied = commit;
    const what = `Several regions were handled in one round, and region ${peer.regionId} has committed ${commit}`;
    expectIndex(store, peer, commit, what);
    for (const cf of DATA_COLUMN_FAMILIES) {
      const [found, expected] = [store.disk.tree, this.data].map((tree) => tree.get(cf, bytesOf(this.key)));
      checkBytes(found, expected, APPLIED_STATE, `${what}. The disk at ${cf}/"${this.key}"`, alwaysUnsafe);
    }
    const [called, due] = [afterWrites.called.splice(0), afterWrites.due.splice(0)];
    this.expect('calls of afterWrite for the entries', called, due, (indexes) => indexes.join(', ') || 'none');
    for (const { index, callback } of this.waiting) {
      const command = decodeCommand(peer.raft.entries[index - 1]!.data);
      if (index > commit) callback.expectNothingYet('its entry is not committed');
      else if (isRefused(command)) callback.expectError('epochNotMatch', 'checkApply returns this error for it');
      else callback.expectDone('its entry is committed and applied');
    }
    this.waiting = this.waiting.filter(({ index }) => index > commit);
  }

  private applyToModel({ index, data }: Entry): void {
    if (data.length === 0) return;
    const command = decodeCommand(data);
    if (isRefused(command)) return;
    if (command.adminRequest !== undefined) {
      this.data = this.data.apply([this.effectOf('admin command', index)]);
      this.afterWrites.due.push(index);
    }
    for (const request of command.requests) {
      if (request.put !== undefined) this.data = this.data.apply([{ type: 'put', ...request.put }]);
      if (request.delete !== undefined) this.data = this.data.apply([{ type: 'delete', ...request.delete }]);
    }
  }

  private expect<Value>(
    what: string,
    actual: Value,
    expected: Value,
    print: (value: Value) => string,
    isUnsafe = (): boolean => false,
  ): void {
    const { regionId } = this.peer;
    checkSame(actual, expected, 'group commit', {
      print,
      message: (wanted, found) =>
        `Several regions were handled in one round. In region ${regionId}, expected ${what}: ${wanted}. ` +
        `Found: ${found}.`,
      about: () => ({ region: regionId, unsafe: isUnsafe() }),
    });
  }
}
