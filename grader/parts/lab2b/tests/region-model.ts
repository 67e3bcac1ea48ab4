/** What a round must do for one peer, whatever its ready has. The checks take linear time. */
import { APPLIED_STATE, expectAppliedUpTo, expectIndex } from '#grader/parts/scenarios/store/applied-state';
import { putOperation } from '#grader/parts/scenarios/store/commands';
import { type FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import type { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import type { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { equalValues } from '#harness/checkers/difference';
import { check, checkEqual } from '#harness/scenario/check';
import { milestones } from '#harness/simulation/milestones';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import { RAFT_COLUMN_FAMILY, raftStateKey } from '#kit/store/layout';
import { decodeRaftState, deleteEntry } from '#kit/store/records';
import { confVerOf } from '#kit/store/region';
import { epochNotMatch } from '#kit/store/region-errors';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Entry, HardState } from '#kit/wire/raft';
import { AdminCmdType, CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { expectLog, expectResponses, expectSentInOrder, storedApplyState } from './one-round';

/** `checkApply` refuses such a command after an odd number of admin commands, so the time of the check matters. */
export function atRisk(command: RaftCmdRequest): RaftCmdRequest {
  return { ...command, header: { ...command.header!, regionEpoch: { confVer: 2, version: 1 } } };
}

function isRefused({ header }: RaftCmdRequest, admins: number): boolean {
  return admins % 2 === 1 && confVerOf(header!) === 2;
}

interface Waiting {
  readonly entry: Entry;
  readonly command: RaftCmdRequest;
  readonly callback: FakeCallback;
}

export class RegionModel {
  /** Whether the last ready needs a synced write. */
  needsSync = false;
  private readonly commands = new Map<Entry, RaftCmdRequest>();
  private readonly refused = new Set<Entry>();
  private readonly readers = new Set<EngineSnapshot>();
  private waiting: Waiting[] = [];
  /** The entries of this round whose commands `checkApply` has not seen yet. The next one is last. */
  private unchecked: Entry[] = [];
  /** The last ready, and Raft's state at its time. Raft continues during a round. */
  private ready!: Ready;
  private taken: { entries: readonly Entry[]; hardState: HardState };
  private snapshotIndex = 0;
  private readonly expected = { admins: 0, truncatedTerm: 0 };
  private readonly calls = { applyAdmin: 0, afterWrite: 0, advance: 0 };
  /** The last entry whose `afterWrite` was called, or whose client was told of its success. */
  private finished = { index: 0, isAnswered: false };

  /** @param key is changed by admin commands and snapshots */
  constructor(
    private readonly store: ScriptedStore,
    private readonly peer: FakePeer,
    private readonly key: string,
  ) {
    this.taken = { entries: [], hardState: peer.raftState.hardState };
    peer.onCheck = (command) => this.checkApply(command);
    peer.onAdmin = ({ index }, _, batch) => this.applyAdmin(index, batch);
    // Like lab2c, the installation deletes the old log. The ready's entries can have the same indexes.
    peer.onInstall = ({ metadata }, batch) => {
      for (let old = peer.applyState.truncatedIndex + 1; old <= peer.raftState.lastIndex; old++)
        batch.push(deleteEntry(peer.regionId, old));
      batch.push(this.effectOf('snapshot', metadata!.index));
    };
    peer.raft.onAdvance = ({ committedEntries }) => {
      this.calls.advance++;
      this.expectWritten(committedEntries.at(-1)?.index ?? 0, 'advance');
    };
  }

  private effectOf(what: string, index: number): WriteOperation {
    return putOperation(this.key, `of the ${what} at ${index}`);
  }

  /** A real peer also counts the bytes of the command, and passes its writes to change feeds. */
  private checkApply(command: RaftCmdRequest): RegionError | undefined {
    const next = this.commands.get(this.unchecked.at(-1)!);
    if (next !== undefined && haveSameSize(command, next)) this.unchecked.pop();
    return isRefused(command, this.calls.applyAdmin) ? epochNotMatch([this.peer.region]) : undefined;
  }

  private applyAdmin(index: number, batch: WriteOperation[]): AppliedAdmin {
    const { peer, calls } = this;
    expectAppliedUpTo(peer, index);
    batch.push(this.effectOf('admin command', index));
    peer.applyState = { ...peer.applyState, truncatedTerm: ++calls.applyAdmin };
    const afterWrite = (): void => {
      calls.afterWrite++;
      this.expectTurn(index, 'afterWrite');
    };
    return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} }, afterWrite };
  }

  remember(entry: Entry, command: RaftCmdRequest): Entry {
    this.commands.set(entry, command);
    return entry;
  }

  /** @param before the length of the log before the call. A read may share the last entry instead of adding one */
  proposed(command: RaftCmdRequest, callback: FakeCallback, before: number): void {
    const { entries } = this.peer.raft;
    const [entry, added] = [entries.at(-1)!, entries.length - before];
    callback.expectNothingYet('a leader has got it, and its entry is not committed');
    callback.mayTakeEffect = !isRead(command);
    if (!isRead(command)) checkEqual(added, 1, 'one entry each', `${callback.what}. Expected as its number of entries`);
    if (added > 0) this.remember(entry, command);
    callback.onAnswer = (reader) => {
      if (callback.last!.response.header?.error === undefined) this.expectTurn(entry.index, 'The answer');
      if (reader === undefined) return;
      check(!this.readers.has(reader), 'one reader per answer', () => `${callback.what} got another read's reader.`);
      this.readers.add(reader);
    };
    this.waiting.push({ entry, command, callback });
  }

  /** Call it just before a round. @returns the changes that the round must make to the data */
  beginRound(): WriteOperation[] {
    const { raft } = this.peer;
    const before = this.taken.hardState;
    const { snapshot, entries, committedEntries } = (this.ready = raft.pending());
    this.taken = { entries: [...raft.entries], hardState: raft.hardState };
    this.unchecked = committedEntries.filter((entry) => this.commands.has(entry)).reverse();
    // Drawing, applying and checking an entry causes no event, but takes about as long. Shrinking must pay for that.
    milestones.steps += entries.length + committedEntries.length + this.ready.messages.length;
    const isNew = before.term !== raft.term || before.vote !== raft.vote;
    this.needsSync = isNew || entries.length > 0 || snapshot !== undefined;
    this.calls.advance = raft.hasReady() ? 0 : 1;
    this.peer.onSend = this.needsSync ? () => this.expectDurable() : () => undefined;
    if (snapshot === undefined) return committedEntries.flatMap((entry) => this.apply(entry));
    ({ index: this.snapshotIndex, term: this.expected.truncatedTerm } = snapshot.metadata!);
    return [this.effectOf('snapshot', this.snapshotIndex), ...committedEntries.flatMap((entry) => this.apply(entry))];
  }

  private apply(entry: Entry): WriteOperation[] {
    const command = this.commands.get(entry);
    if (command === undefined) return [];
    if (isRefused(command, this.expected.admins)) {
      this.refused.add(entry);
      return [];
    }
    if (command.adminRequest === undefined) return writesOf(command);
    this.expected.truncatedTerm = ++this.expected.admins;
    return [this.effectOf('admin command', entry.index)];
  }

  /** Only the first message of a round needs this check. */
  private expectDurable(): void {
    const { regionId } = this.peer;
    this.peer.onSend = () => undefined;
    const stored = decodeRaftState(this.store.disk.durableTree.get(RAFT_COLUMN_FAMILY, raftStateKey(regionId)));
    const { entries, hardState } = this.taken;
    const found = [stored.hardState.term, stored.hardState.vote, `${stored.lastIndex}@${stored.lastTerm}`].join(', ');
    const expected = [hardState.term, hardState.vote, `${entries.length}@${entries.at(-1)!.term}`].join(', ');
    const what = `Region ${regionId} sent a message. Expected as its durable term, vote and last entry`;
    checkEqual(found, expected, 'durable before sent', what, ', found', alwaysUnsafe);
  }

  private expectWritten(index: number, what: string): void {
    const { appliedIndex } = storedApplyState(this.store, this.peer);
    check(
      appliedIndex >= index,
      ONE_ANSWER,
      () => `${what} for entry ${index} came before its write: the applied index on disk was ${appliedIndex}.`,
    );
  }

  /** Answers and calls of `afterWrite` come after the write, in the order of the entries. */
  private expectTurn(index: number, what: 'afterWrite' | 'The answer'): void {
    this.expectWritten(index, what);
    const { index: last, isAnswered } = this.finished;
    check(
      index > last || (index === last && what === 'The answer'),
      ONE_ANSWER,
      () =>
        `${what} for entry ${index} came after ${isAnswered ? 'the answer' : 'afterWrite'} for entry ${last}. ` +
        'Expected the order of the entries, and each afterWrite before its answer.',
    );
    this.finished = { index, isAnswered: what === 'The answer' };
  }

  expectRound(round: string): void {
    const { store, peer, taken, calls, expected } = this;
    const what = `${round}. Region ${peer.regionId} has committed ${taken.hardState.commit}`;
    expectLog(store, { regionId: peer.regionId, raft: taken }, what, this.snapshotIndex);
    expectSentInOrder(peer.sent.splice(0), this.ready.messages, what);
    expectIndex(store, peer, taken.hardState.commit, what);
    const skipped = this.unchecked.at(-1);
    check(
      skipped === undefined,
      APPLIED_STATE,
      () => `${what}. Expected a call of checkApply with the whole command of entry ${skipped!.index}, found none.`,
    );
    const wanted = { applyAdmin: expected.admins, afterWrite: expected.admins, advance: 1 };
    for (const name of ['applyAdmin', 'afterWrite', 'advance'] as const)
      checkEqual(calls[name], wanted[name], APPLIED_STATE, `${what}. Expected as the number of calls of ${name}`);
    const kept = `${what}. Expected as the truncated term on disk, which applyAdmin has set`;
    const { truncatedTerm } = storedApplyState(store, peer);
    checkEqual(truncatedTerm, expected.truncatedTerm, APPLIED_STATE, kept, ', found', alwaysUnsafe);
    for (const one of this.waiting) this.expectAnswer(one);
    this.waiting = this.waiting.filter(({ entry }) => !this.isDecided(entry));
    const decided = peer.proposals.find((proposal) => this.isDecided(proposal));
    check(decided === undefined, ONE_ANSWER, () => `${what}. The answered proposal ${decided!.index} is still listed.`);
  }

  /** A round whose write fails must not answer, nor finish anything else. */
  expectFailedRound(what: string): void {
    for (const { callback } of this.waiting) callback.expectNothingYet(what, 'done');
    for (const name of ['afterWrite', 'advance'] as const)
      checkEqual(this.calls[name], 0, 'write failed', `Once, ${what}. Expected as the number of calls of ${name}`);
  }

  /** A snapshot decides the proposals up to its index. An applied entry also decides those of earlier terms. */
  private isDecided({ index, term }: Pick<Entry, 'index' | 'term'>): boolean {
    return index <= this.taken.hardState.commit || term < (this.ready.committedEntries.at(-1)?.term ?? 0);
  }

  private expectAnswer({ entry, command, callback }: Waiting): void {
    const isOwn = entry.index <= this.taken.hardState.commit && this.taken.entries[entry.index - 1] === entry;
    if (entry.index <= this.snapshotIndex) callback.expectUnknown('a snapshot has skipped its index');
    else if (!this.isDecided(entry)) callback.expectNothingYet('no applied entry decides it');
    else if (!isOwn) callback.expectStale('another entry is applied at its index, or one of a later term before it');
    else if (this.refused.has(entry)) callback.expectError('epochNotMatch', 'checkApply returns this error for it');
    else return this.expectSuccess({ entry, command, callback });
    check(callback.last?.hasReader !== true, 'complete answers', () => `${callback.what} failed, but got a reader.`);
  }

  private expectSuccess({ entry, command, callback }: Waiting): void {
    callback.expectDone('its entry is committed and applied');
    const { response, hasReader } = callback.last!;
    const expect = (name: string, found: number | boolean | undefined, expected: number | boolean): void =>
      checkEqual(found, expected, 'complete answers', `${callback.what}. Expected ${name}`);
    expect('as the term of its answer', response.header?.currentTerm, entry.term);
    expect('for "its answer has a reader"', hasReader, isRead(command));
    const isAdmin = command.adminRequest !== undefined;
    expect('for "its answer has the response of applyAdmin"', response.adminResponse !== undefined, isAdmin);
    if (!isRead(command)) return expectResponses(callback, writesOf(command));
    expect('for "its answer has the region"', equalValues(response.responses[0]?.snap?.region, this.peer.region), true);
  }
}

function isRead({ requests }: RaftCmdRequest): boolean {
  return requests[0]?.cmdType === CmdType.Snap;
}

function haveSameSize(left: RaftCmdRequest, right: RaftCmdRequest): boolean {
  return (
    left.requests.length === right.requests.length &&
    left.requests.every(({ put }, i) => put?.value.length === right.requests[i]!.put?.value.length)
  );
}

function writesOf({ requests }: RaftCmdRequest): WriteOperation[] {
  return requests.flatMap(({ put, delete: remove }): WriteOperation[] => {
    if (put !== undefined) return [{ type: 'put', ...put }];
    return remove === undefined ? [] : [{ type: 'delete', ...remove }];
  });
}
