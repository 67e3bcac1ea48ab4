/** Calls and checks that are fast enough for the cases with padding. */
import { APPLIED_STATE } from '#grader/parts/scenarios/store/applied-state';
import { equalLargeBytes } from '#grader/parts/scenarios/store/check-data';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import type { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import type { FakeRaft } from '#grader/parts/scenarios/store/fake-raft';
import { readRegion } from '#grader/parts/scenarios/store/read-disk';
import { changesData } from '#grader/parts/scenarios/store/recorded-engine';
import type { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { equalValues } from '#harness/checkers/difference';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import { milestones } from '#harness/simulation/milestones';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { WriteOperation } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { describeMessage } from '#kit/raft/message';
import { RAFT_COLUMN_FAMILY, applyStateKey } from '#kit/store/layout';
import { type DurableApplyState, decodeApplyState } from '#kit/store/records';
import type { Message } from '#kit/wire/raft';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/** Unlike `store.propose`, it does not copy the command, nor describe the peer's log for the report. */
export function proposeDirectly(
  store: ScriptedStore,
  peer: FakePeer,
  command: RaftCmdRequest,
  callback: FakeCallback,
): void {
  store.reportProgress();
  // The call leaves no note, so the budget of shrinking would not count it.
  milestones.steps++;
  store.codeFor(peer).load('#labs/lab2b/propose').proposeCommand(peer.view, command, callback.view());
}

/** Handles one ready. It expects one synced write, and accepts one more write that applies the entries. */
export async function handleAtOnce(store: ScriptedStore, peer: FakePeer, what: string): Promise<void> {
  const before = store.engine.writes.length;
  await store.handle(peer);
  const writes = store.engine.writes.slice(before).filter(({ batch }) => batch.length > 0);
  const synced = writes.filter(({ sync }) => sync).length;
  check(
    writes.length <= 2 && synced === 1 && writes[0]!.sync,
    'group commit',
    () =>
      `${what}. Expected one synced write, and after it at most one other write; ` +
      `found ${quantity(writes.length, 'write')}, ${synced} of them synced.`,
  );
  const last = writes.findLastIndex(changesData);
  check(
    last === -1 || (last === writes.length - 1 && last === writes.findIndex(changesData)),
    APPLIED_STATE,
    () => `${what}. Expected their effects and the applied index in one write, found them in two.`,
  );
}

/** Compares the log on disk with Raft's entries after `snapshotIndex`. */
export function expectLog(
  { disk }: ScriptedStore,
  { regionId, raft }: { readonly regionId: number; readonly raft: Pick<FakeRaft, 'entries' | 'hardState'> },
  what: string,
  snapshotIndex = 0,
): void {
  const { entries, raftState } = readRegion(disk.tree, regionId);
  const expected = raft.entries.slice(snapshotIndex);
  checkEqual(
    entries.length,
    expected.length,
    'log on disk',
    `${what}. Expected as the number of entries on disk`,
    ', found',
    alwaysUnsafe,
  );
  const wrong = expected.find(({ index, term, data }, i) => {
    const stored = entries[i]!;
    return stored.index !== index || stored.term !== term || !equalLargeBytes(stored.data, data);
  });
  check(
    wrong === undefined,
    'log on disk',
    () => `${what}. Entry ${wrong!.index} on disk differs from the ready's.`,
    alwaysUnsafe,
  );
  const last = raft.entries.at(-1)!;
  const state = { hardState: raft.hardState, lastIndex: last.index, lastTerm: last.term };
  checkSame(raftState, state, 'log on disk', {
    print: printObject,
    message: (wanted, found) => `${what}. Expected the RaftLocalState ${wanted} on disk, found ${found}.`,
  });
}

/** Unlike `readRegion`, it does not read the log. */
export function storedApplyState({ disk }: ScriptedStore, { regionId }: FakePeer): DurableApplyState {
  return decodeApplyState(disk.tree.get(RAFT_COLUMN_FAMILY, applyStateKey(regionId)));
}

export function expectResponses({ last, what }: FakeCallback, batch: readonly WriteOperation[]): void {
  const { responses } = last!.response;
  checkEqual(responses.length, batch.length, 'complete answers', `${what}. Expected as the number of responses`);
  const wrong = batch.findIndex(({ type }, i) => {
    const response = responses[i]!;
    return response.cmdType !== (type === 'put' ? CmdType.Put : CmdType.Delete) || response[type] === undefined;
  });
  check(
    wrong === -1,
    'complete answers',
    () => `${what}. Request ${wrong + 1} is a ${batch[wrong]!.type}. Expected a response of that type, found another.`,
  );
}

export function expectSentInOrder(sent: readonly Message[], queued: readonly Message[], what: string): void {
  checkEqual(sent.length, queued.length, 'group commit', `${what}. Expected as the number of sent messages`);
  const wrong = queued.findIndex((message, i) => message !== sent[i] && !equalValues(message, sent[i]));
  check(
    wrong === -1,
    'group commit',
    () =>
      `${what}. Expected as message ${wrong + 1}: ${describeMessage(queued[wrong]!)}. ` +
      `Found: ${describeMessage(sent[wrong]!)}.`,
  );
}
