/** The fields of a ready must reach the disk and the network unchanged: see `field-case.ts`. */
import { TypeKVError } from '#kit/errors';
import { nearMessages } from '#grader/parts/scenarios/near-duplicates';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { encodeCommand, writeCommand } from '#kit/store/command';
import { type Entry, EntryType, type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import { readRegion } from '#grader/parts/scenarios/store/read-disk';
import type { ScenarioContext } from '#harness/scenario/context';
import { type Diagnosis, alwaysUnsafe } from '#harness/verdict/cause';
import { isHarmfulLog } from '#harness/checkers/store/harm';

import { FieldCase, largeValue } from './field-case';

/** A snapshot, entries of each type, a vote, and a conflict that shortens the log. */
export async function persistsEveryField(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'log on disk');
  const { store, peer, other, index, term, value } = test;
  const { raft } = peer;
  const expectStored = async (when: string, entries: readonly Entry[]): Promise<void> => {
    await test.handle();
    const stored = readRegion(store.disk.tree, peer.regionId);
    const state = { hardState: raft.hardState, lastIndex: entries.at(-1)!.index, lastTerm: entries.at(-1)!.term };
    const about = (): Diagnosis => ({ unsafe: isHarmfulLog({ ...stored, raftState: state, entries }, stored) });
    test.expect(`After ${when}, on disk, entries`, stored.entries, entries, about);
    test.expect(`After ${when}, on disk, raftState`, stored.raftState, state, about);
  };
  const put = (value: Uint8Array): Uint8Array =>
    encodeCommand(writeCommand(test.header(0), [{ type: 'put', cf: 'lock', key: test.key('k'), value }]));
  const types = [EntryType.EntryNormal, EntryType.EntryConfChange, EntryType.EntryConfChangeV2];
  const entries = [6, 7, 8, 9, 10, 11].map((i) => makeEntry(term(2), index(i), put(value(`entry ${i}`)), types[i % 3]));
  entries.push(makeEntry(term(9), index(12), put(largeValue())));
  raft.follow(other.id, term(10), entries);
  const snapshot = structuredClone(raft.pending().snapshot);
  peer.onInstall = (given) => test.expect('In the call of installSnapshot, snapshot', given, snapshot);
  await expectStored('a snapshot and seven entries', entries);
  raft.vote = other.id;
  await expectStored('a vote', entries);
  const replacement = makeEntry(term(11), index(9), put(value('replacement')));
  raft.follow(other.id, term(12), [replacement]);
  await expectStored('one entry replaced the last four', [...entries.slice(0, 3), replacement]);
}

export async function sendsEveryField(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'group commit');
  const { peer, other, index, term, value } = test;
  const snapshot: Snapshot = peer.raft.pending().snapshot!;
  const messages = Object.values(MessageType)
    .filter((type): type is MessageType => typeof type === 'number' && type >= 0)
    .map((msgType, i): Message => {
      const entries = [makeEntry(term(1), index(4), value(`of message ${i + 1}`), EntryType.EntryConfChange)];
      const numbers = { term: term(2), logTerm: term(1), index: index(3), commit: index(5) };
      const rest = { entries, snapshot, reject: i % 2 === 0, context: value('context') };
      return { msgType, to: other.id, from: peer.self.id, ...numbers, ...rest };
    });
  peer.raft.queue(...structuredClone(messages));
  await test.handle();
  test.expect('A ready had one message of each type. Of those that were sent, messages', peer.sent, messages);
}

export async function sendsNearDuplicates(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'group commit');
  const { peer, other, id } = test;
  const messages = (): Message[] => nearMessages(peer.self.id, other.id, id(73));
  peer.raft.queue(...messages());
  await test.handle();
  test.expect('A ready had equal and similar messages. Of those that were sent, messages', peer.sent, messages());
}

/** The response to a large entry leaves only when the entry is durable, so not after a failed write. */
export async function failsToPersistLargeEntry(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'group commit');
  const { store, peer, other, index, term } = test;
  await test.handle();
  peer.raft.follow(other.id, term(2), [makeEntry(term(2), index(6), largeValue())]);
  const fields = { from: peer.self.id, term: term(2), index: index(6) };
  peer.raft.queue(makeMessage(MessageType.MsgAppendResponse, other.id, fields));
  const error = new TypeKVError('DiskError', 'injected by the test');
  store.engine.fail(error, ({ sync }) => sync);
  await store.expectFailure(error, peer);
  test.expect('The write of an entry of 1 MiB failed. The number of sent messages', peer.sent.length, 0, alwaysUnsafe);
}
