/** No count and no size is too large for one ready, one command or one round. */
import { deleteOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { APPLIED_STATE, expectIndex } from '#grader/parts/scenarios/store/applied-state';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { MIB, itemCount, largeEntry, numberedEntries, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { changesData } from '#grader/parts/scenarios/store/recorded-engine';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { check, checkAccepted, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { equalBytes } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { encodeCommand } from '#kit/store/command';
import { MessageType } from '#kit/wire/raft';
import { alwaysUnsafe } from '#harness/verdict/cause';

/** Handles one ready. It expects one synced write, and accepts one more write that applies the entries. */
async function handleAtOnce(store: ScriptedStore, peer: FakePeer, what: string): Promise<void> {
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

function expectLog({ disk }: ScriptedStore, { regionId, raft }: FakePeer, what: string): void {
  const { entries } = readRegion(disk.tree, regionId);
  checkEqual(
    entries.length,
    raft.entries.length,
    'log on disk',
    `${what}. Expected as the number of entries on disk`,
    ', found',
    alwaysUnsafe,
  );
  const wrong = raft.entries.find(({ index, term, data }, i) => {
    const stored = entries[i]!;
    return stored.index !== index || stored.term !== term || !equalBytes(stored.data, data);
  });
  check(
    wrong === undefined,
    'log on disk',
    () => `${what}. Entry ${wrong!.index} on disk differs from the ready's.`,
    alwaysUnsafe,
  );
}

/** One ready has a command with megabytes and thousands of puts, and thousands of entries after it. */
export async function appliesMany(context: ScenarioContext): Promise<void> {
  const [store, peer, count] = [await ScriptedStore.start(context), new FakePeer(1), itemCount(context)];
  const [small, later] = [numberedEntries('b', count), numberedEntries('c', count)];
  const first = [largeEntry('a', 4 * MIB + 1), ...small];
  const puts = putsOf('write', first);
  const invalid = writeRequest(...puts.slice(1), deleteOperation('k', 'raft'));
  const name = `proposeCommand with ${quantity(count, 'valid put')} and a delete from the family "raft"`;
  await checkRefused('UnknownColumnFamily', 'impossible commands', name, () => store.propose(peer, invalid, name));
  const callback = store.propose(peer, writeRequest(...puts), `A command with ${puts.length} puts and 4 MiB`);
  for (const put of putsOf('write', later)) peer.raft.append(encodeCommand(writeRequest(put)));
  peer.raft.commit();
  const what = `A ready had ${count + 1} new and committed entries, the first with ${puts.length} puts and 4 MiB`;
  await handleAtOnce(store, peer, what);
  expectLog(store, peer, what);
  expectIndex(store, peer, count + 1, what);
  checkScan(readData(store.disk.tree), [...first, ...later], APPLIED_STATE, `${what}. The data on disk`);
  callback.expectDone('its entry is committed and applied');
  const { length } = callback.last!.response.responses;
  checkEqual(length, puts.length, 'complete answers', `${callback.what}. Expected as the number of responses`);
}

export async function proposesLargest(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const command = writeRequest(...putsOf('lock', [largeEntry('k', MAX_BATCH_BYTES - 1)]));
  const what = 'A put of 16 MiB';
  const callback = new FakeCallback(what);
  // A direct call, because `store.propose` would compare all bytes of the command.
  const { proposeCommand } = store.codeFor(peer).load('#labs/lab2b/propose');
  checkAccepted('impossible commands', what, () => proposeCommand(peer.view, command, callback.view()));
  callback.expectNothingYet('values can have any length');
  checkEqual(peer.raft.proposed, 1, 'impossible commands', `${what}. Expected as the number of its entries`);
  // The limit is for one command. The entries of a ready can exceed it together.
  peer.raft.append(encodeCommand(writeRequest(...putsOf('lock', [largeEntry('l', 1)]))));
  peer.raft.commit();
  await handleAtOnce(store, peer, `${what} and a small put were committed together`);
}

/** Thousands of proposals wait, and thousands of messages leave. Then one entry replaces most of the long log. */
export async function replacesMany(context: ScenarioContext): Promise<void> {
  const [store, peer, count] = [await ScriptedStore.start(context), new FakePeer(1), itemCount(context)];
  const { raft } = peer;
  const callbacks = Array.from({ length: count }, (_, i) =>
    store.propose(peer, writeRequest(deleteOperation('k')), `Delete ${i + 1}`),
  );
  raft.append();
  const entries = [makeEntry(1, 1, largeEntry('', MIB).value)];
  const messages = Array.from({ length: count }, (_, index) =>
    makeMessage(MessageType.MsgAppend, peer.on(2), {
      from: peer.self.id,
      term: 1,
      index,
      ...(index < 5 && { entries }),
    }),
  );
  raft.queue(...messages);
  const what = `A ready had ${count + 1} entries and ${quantity(count, 'message')}, the first ones with 1 MiB each`;
  await handleAtOnce(store, peer, what);
  checkEqual(peer.sent.length, count, 'group commit', `${what}. Expected as the number of sent messages`);
  const wrong = peer.sent.findIndex(({ index, entries }, i) => index !== i || entries.length !== (i < 5 ? 1 : 0));
  check(wrong === -1, 'group commit', () => `${what}. Sent message ${wrong + 1} differs from the ready's.`);
  const kept = Math.min(count, 10);
  raft.follow(peer.on(2), 2, [makeEntry(2, kept + 1)]);
  raft.commit();
  const replaced = `One entry replaced the entries ${kept + 1} to ${count + 1}`;
  await handleAtOnce(store, peer, replaced);
  expectLog(store, peer, replaced);
  for (const callback of callbacks.slice(0, kept)) callback.expectDone('its entry is committed and applied');
  for (const callback of callbacks.slice(kept)) callback.expectStale('an entry of a later term is applied before it');
}
