/**
 * Goal: a proposal waits until an applied entry decides it, however many others wait, and however long that takes.
 * A round sends all its messages after its write, however many it has.
 */
import { deleteOperation, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { MIB, largeEntry } from '#grader/parts/scenarios/store/extreme-data';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { inAllPlaces } from '#grader/parts/scenarios/store/padded-writes';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { quantity } from '#kit/quantity';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { expectLog, expectSentInOrder, handleAtOnce, proposeDirectly } from './one-round';

/**
 * A leader without a majority collects proposals, which replace a short log on its disk. The next leader keeps the
 * first two, and replaces the others with one entry. Then this peer leads again, so a new proposal has the index of a
 * lost one.
 */
export async function replacesLongLog(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const { raft } = peer;
  const command = writeRequest(deleteOperation('k'));
  raft.follow(
    peer.on(2),
    1,
    [1, 2, 3, 4].map((index) => makeEntry(1, index)),
  );
  await store.handle(peer);
  raft.follow(peer.on(3), 2, [makeEntry(2, 1)]);
  raft.lead(3);
  const old = Array.from({ length: 3 + padding(context, 'other proposals') }, (_, i) => {
    const callback = new FakeCallback(`The delete that was proposed as ${i + 3}@3`);
    proposeDirectly(store, peer, command, callback);
    return callback;
  });
  const written = `A ready with ${raft.entries.length} entries replaced the 4 entries on disk`;
  await handleAtOnce(store, peer, written);
  raft.follow(peer.on(2), 4, [makeEntry(4, 5)]);
  const replaced = `${written}. Then one entry replaced those from 5 on`;
  await handleAtOnce(store, peer, replaced);
  expectLog(store, peer, replaced);
  raft.lead(5);
  const later = store.propose(peer, command, 'The delete that was proposed as 7@5');
  for (const callback of old) callback.expectNothingYet('nothing is committed, and another store can have its entry');
  raft.commit(6);
  await store.handle(peer);
  for (const callback of old.slice(0, 2)) callback.expectDone('its entry is committed and applied');
  for (const callback of old.slice(2)) callback.expectStale('an entry of a later term is applied before it');
  later.expectNothingYet('its entry is not committed');
  raft.commit();
  await store.handle(peer);
  later.expectDone('its entry is committed and applied');
}

/**
 * A leader is cut off and steps down. Its put waits for many rounds, in which the terms rise and clients are refused.
 * In the end, another leader commits the put.
 */
export async function waitsForManyRounds(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const { raft } = peer;
  const command = writeRequest(putOperation('moon', 'Io'));
  const waiting = store.propose(peer, command, 'The put that was proposed as 1@1');
  const rounds = padding(context, 'rounds without a commit', MANY);
  for (let round = 1; round <= rounds; round++) {
    if (round % 8 === 0) {
      raft.follow(0, raft.term + 1);
      store.propose(peer, command, 'A later put').expectNotLeader('the peer does not lead');
    }
    raft.queue(makeMessage(MessageType.MsgHeartbeatResponse, peer.on(2), { from: peer.self.id, term: raft.term }));
    await store.handle(peer);
    waiting.expectNothingYet('its entry is not committed, but still can be');
  }
  const what = `Each of ${quantity(rounds, 'round')} had one message for a silent peer. Expected as the number sent`;
  checkEqual(peer.sent.length, rounds, 'group commit', what);
  raft.follow(peer.on(2), raft.term + 1, [makeEntry(raft.term + 1, 2)]);
  raft.commit();
  await store.handle(peer);
  waiting.expectDone('its entry is committed and applied');
}

/** The messages that matter look redundant, or are large. */
export async function sendsManyMessages(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const message = (type: MessageType, storeId: number, fields: Partial<Message> = {}): Message =>
    makeMessage(type, peer.on(storeId), { from: peer.self.id, term: 1, ...fields });
  const entries = [makeEntry(1, 1, largeEntry('', 2 * MIB).value)];
  const hard = (): Message[] => [
    message(MessageType.MsgAppend, 2, { entries }),
    message(MessageType.MsgHeartbeat, 3),
    message(MessageType.MsgHeartbeat, 3),
    message(MessageType.MsgAppendResponse, 2, { index: 2 }),
    message(MessageType.MsgAppendResponse, 2, { index: 1, reject: true }),
    message(MessageType.MsgRequestVoteResponse, 3),
  ];
  const fillers = Array.from({ length: padding(context, 'other messages') }, (_, index) =>
    message(index % 3 === 0 ? MessageType.MsgAppendResponse : MessageType.MsgAppend, 2 + (index % 2), { index }),
  );
  const messages = inAllPlaces(hard, fillers);
  const what = `A ready had an entry and ${messages.length} messages`;
  peer.raft.append();
  peer.raft.queue(...messages);
  let isDurable = false;
  store.engine.onWritten = () => (isDurable = true);
  const early = (): string => `${what}. Expected no message before the entry is durable, found one.`;
  peer.onSend = () => check(isDurable, 'durable before sent', early, alwaysUnsafe);
  await handleAtOnce(store, peer, what);
  expectSentInOrder(peer.sent, messages, what);
}
