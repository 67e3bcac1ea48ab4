import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { TypeKVError } from '#kit/errors';
import { describeMessage, makeEntry, makeMessage } from '#kit/raft/message';
import { unknownRegion } from '#kit/store/region';
import { type Message, MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { encodeWriteCommand, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { printData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { type RecordedWrite, changesData, changesLog } from '#grader/parts/scenarios/store/recorded-engine';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { failsToPersistLargeEntry, sendsEveryField, sendsNearDuplicates } from './ready-fields';
import { FIELD_SETTINGS } from './settings';
import { sendsManyMessages } from './long-waits';

const PROPERTY = 'durable before sent';
const REGIONS = 10;

export const oneSyncedBatch = gradedTest('lab2b', 'one-synced-batch', {
  ...SCRIPTED_DEFAULTS,
  title:
    'All peers use one synced batch. Messages wait until that batch is durable. If the write fails, ' +
    'no message is sent',
  points: 1,
  settings: [...FIELD_SETTINGS, CLUSTER_INPUTS],
  references: paper('figure 2'),
  docsAnchor: 'group-commit',
  cases: () => [
    testCase('A round persists all peers in one synced batch, and then sends their messages', persistThenSend),
    testCase('If the synced write fails, nothing is sent, applied or answered', failToPersist),
    testCase('If the write that applies commands fails, none of them is answered', failToApply),
    testCase('A message of each type is sent with all of its fields', sendsEveryField, { onlyWith: ALL_FIELDS }),
    testCase('Equal and similar messages are all sent, in order', sendsNearDuplicates, { onlyWith: ALL_FIELDS }),
    testCase('A large entry is not acknowledged if its write fails', failsToPersistLargeEntry, {
      onlyWith: ALL_FIELDS,
    }),
    testCase('Messages are also sent to a peer that the region does not list', sendToUnlisted, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A commit index is durable with the entries of its ready', commitsWithEntries, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A term, a vote, an entry or a snapshot needs a sync even if it comes alone', syncsEachChange, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A round sends any number of messages in order, after its write', sendsManyMessages, {
      onlyWith: READY_PADDING,
    }),
  ],
});

function makePeers(): FakePeer[] {
  return Array.from({ length: REGIONS }, (_, i) => new FakePeer(i + 1));
}

/** Gives the peer state to persist, and messages that depend on it. */
function fill(peer: FakePeer): void {
  const { raft, regionId } = peer;
  raft.term++;
  if (regionId % 3 !== 0) raft.append();
  if (regionId % 3 === 1) raft.append();
  raft.queue(...TYPES.map((type, i) => message(peer, 2 + (i % 2), type)));
}

/**
 * The types are deliberately unsorted: the messages of a ready must be sent in their original order, and only after the
 * ready's state is durable.
 */
const TYPES = [
  MessageType.MsgHeartbeat,
  MessageType.MsgAppendResponse,
  MessageType.MsgAppend,
  MessageType.MsgHeartbeatResponse,
  MessageType.MsgRequestVote,
  MessageType.MsgAppendResponse,
  MessageType.MsgRequestVoteResponse,
] as const;

function message(peer: FakePeer, storeId: number, type = MessageType.MsgAppendResponse): Message {
  const { term, entries } = peer.raft;
  return makeMessage(type, peer.on(storeId), { from: peer.self.id, term, index: entries.length });
}

/** A message is a promise that must survive a crash. So each call of `send` checks what is durable at that moment. */
async function persistThenSend(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peers = makePeers();
  for (const peer of peers) peer.onSend = (sent) => expectDurable(store, peer, sent);
  for (let round = 1; round <= 3; round++) {
    peers.forEach(fill);
    await expectOneBatch(store, peers);
    peers.forEach(expectSent);
  }
  // A peer with nothing to persist must still send its messages, and so must the peers after it.
  const idle = peers[1]!;
  idle.raft.queue({ ...message(idle, 2), reject: true });
  peers.filter((peer) => peer !== idle).forEach(fill);
  const before = store.engine.writes.length;
  await expectOneBatch(store, peers);
  peers.forEach(expectSent);
  expectNotWritten(store.engine.writes.slice(before), idle);
  idle.raft.queue({ ...message(idle, 3), reject: true });
  await store.handle(...peers);
  expectSent(idle);
}

/** A new peer, whose region lists nobody, and a peer with an outdated region both vote for a peer on store 4. */
async function sendToUnlisted(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const [created, outdated] = [new FakePeer(1), new FakePeer(2)];
  created.region = unknownRegion(1, { confVer: 2, version: 1 });
  created.raft.members = [];
  for (const peer of [created, outdated]) {
    const { raft, self, regionId } = peer;
    const [unlisted, term] = [regionId * 10 + 4, 6];
    peer.onSend = (sent) => expectDurable(store, peer, sent);
    raft.follow(unlisted, term);
    raft.vote = unlisted;
    raft.queue(
      makeMessage(MessageType.MsgRequestVoteResponse, unlisted, { from: self.id, term }),
      makeMessage(MessageType.MsgAppendResponse, unlisted, { from: self.id, term, reject: true }),
      makeMessage(MessageType.MsgHeartbeatResponse, unlisted, { from: self.id, term }),
    );
    await store.handle(peer);
    expectSent(peer);
  }
}

/** An append brings an entry, and commits the one before. lab3a relies on a crash keeping both or neither. */
async function commitsWithEntries(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 1)]);
  await store.handle(peer);
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 2, encodeWriteCommand(1, putOperation('k', 'v')))]);
  peer.raft.commit(1);
  peer.raft.queue(message(peer, 2));
  peer.onSend = (sent) => {
    expectDurable(store, peer, sent);
    const { commit } = readRegion(store.disk.durableTree, 1).raftState.hardState;
    checkEqual(commit, 1, PROPERTY, 'A ready had entry 2 and the commit index 1. Expected as the durable commit index');
  };
  await store.handle(peer);
  expectSent(peer);
}

/** Each round has just one reason for a sync. The peers before and after the changed one have only a message. */
async function syncsEachChange(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peers = makePeers().slice(0, 3);
  const peer = peers[1]!;
  const [{ raft }, leader] = [peer, peer.on(2)];
  const respondsTo = async (what: string, type: MessageType): Promise<void> => {
    for (const each of peers) each.raft.queue(message(each, 2, each === peer ? type : MessageType.MsgHeartbeat));
    peer.onSend = (sent) => expectSynced(store, peer, sent, `The only change in a round was ${what}`);
    await store.handle(...peers);
    expectSent(peer);
  };
  raft.follow(0, 2);
  await store.handle(...peers);

  raft.follow(0, 3);
  await respondsTo('a new term', MessageType.MsgHeartbeatResponse);
  raft.vote = leader;
  await respondsTo('a vote', MessageType.MsgRequestVoteResponse);
  raft.follow(leader, 3, [makeEntry(2, 1)]);
  await respondsTo('a new entry', MessageType.MsgAppendResponse);
  raft.restore(leader, 3, { index: 9, term: 3 });
  await respondsTo('a snapshot with its commit index', MessageType.MsgAppendResponse);
}

function expectSynced({ disk }: ScriptedStore, { regionId, raft }: FakePeer, sent: Message, what: string): void {
  const { hardState, lastIndex } = readRegion(disk.durableTree, regionId).raftState;
  const durable = { term: hardState.term, vote: hardState.vote, lastIndex };
  checkSame(durable, { term: raft.term, vote: raft.vote, lastIndex: raft.entries.length }, PROPERTY, {
    print: (state) => `term ${state.term}, vote ${state.vote} and last index ${state.lastIndex}`,
    message: (expected, found) =>
      `${what}. Expected ${expected} to be durable before "${describeMessage(sent)}" was sent, found ${found}.`,
    about: () => ({ actors: ['store 1'], region: regionId, rejects: 'message', unsafe: isPromise(sent) }),
  });
}

function expectNotWritten(writes: readonly RecordedWrite[], { regionId }: FakePeer): void {
  const isWritten = writes.some((write) => changesLog(write, [regionId]));
  check(
    !isWritten,
    'log on disk',
    () =>
      `The ready of region ${regionId} had only messages. ` +
      'Expected that it adds nothing to the batch, found its records there.',
  );
}

function expectDurable({ disk }: ScriptedStore, { regionId, raft }: FakePeer, sent: Message): void {
  const { raftState, entries } = readRegion(disk.durableTree, regionId);
  const isDurable = entries.length === raft.entries.length && raftState.hardState.term === raft.term;
  const has = `term ${raftState.hardState.term} and ${quantity(entries.length, 'entry', 'entries')}`;
  check(
    isDurable,
    PROPERTY,
    () =>
      `"${describeMessage(sent)}" of region ${regionId} was sent. Expected term ${raft.term} and ` +
      `${quantity(raft.entries.length, 'entry', 'entries')} to be durable before, found ${has}.`,
    () => ({ actors: ['store 1'], region: regionId, rejects: 'message', unsafe: isPromise(sent) }),
  );
}

/** Whether the receiver counts on the sender's disk. A leader's messages may leave early (thesis, section 10.2.1). */
function isPromise({ msgType, reject }: Message): boolean {
  return !reject && (msgType === MessageType.MsgAppendResponse || msgType === MessageType.MsgRequestVoteResponse);
}

async function expectOneBatch(store: ScriptedStore, peers: readonly FakePeer[]): Promise<void> {
  const { writes } = store.engine;
  const before = writes.length;
  await store.handle(...peers);
  const ids = peers.map(({ regionId }) => regionId);
  const persisting = writes.slice(before).filter((write) => changesLog(write, ids));
  const synced = persisting.filter(({ sync }) => sync).length;
  check(
    persisting.length === 1 && persisting[0]!.sync,
    'group commit',
    () =>
      `${quantity(peers.length, 'peer was', 'peers were')} handled together. ` +
      `Expected one synced write that persists the state of all; ` +
      `found ${quantity(persisting.length, 'write')}, ${synced} of them synced.`,
  );
}

function expectSent({ sent, regionId, raft }: FakePeer): void {
  checkSame(sent, raft.queued, 'group commit', {
    print: (messages) => messages.map((message) => describeMessage(message)).join('; ') || 'none',
    message: (expected, found) =>
      `The readies of region ${regionId} contained ${quantity(raft.queued.length, 'message')} so far. ` +
      `Expected that each is sent once, in this order: ${expected}. Found: ${found}.`,
  });
}

function diskError(): Error {
  return new TypeKVError('DiskError', 'injected by the test');
}

/**
 * Proposes and commits one command on each peer.
 * @param property the property that a wrong answer violates
 */
function proposeAll(store: ScriptedStore, peers: readonly FakePeer[], property?: Property): FakeCallback[] {
  return peers.map((peer) => {
    const callback = store.propose(
      peer,
      writeRequest(putOperation(`${peer.regionId}`, 'v')),
      `The put of region ${peer.regionId}`,
      property,
    );
    peer.raft.commit();
    return callback;
  });
}

async function failToPersist(context: ScenarioContext): Promise<void> {
  const { store, peers, callbacks } = await failWhen(context, () => true);
  for (const { sent, regionId } of peers) {
    check(
      sent.length === 0,
      PROPERTY,
      () =>
        `The synced write failed. Expected that region ${regionId} sends nothing, found ` +
        `"${describeMessage(sent[0]!)}".`,
      () => ({ unsafe: sent.some(isPromise) }),
    );
  }
  for (const callback of callbacks) callback.expectNothingYet('the synced write failed');
  const applying = store.engine.writes.slice(1).some(changesData);
  check(
    !applying,
    PROPERTY,
    () => `The synced write failed. Expected that no command is applied, found the data ${printData(store.disk.tree)}.`,
  );
}

async function failToApply(context: ScenarioContext): Promise<void> {
  const { callbacks } = await failWhen(context, changesData, 'write failed');
  for (const callback of callbacks) callback.expectNothingYet('the write that applies it failed', 'done');
}

interface FailedWrite {
  readonly store: ScriptedStore;
  readonly peers: readonly FakePeer[];
  readonly callbacks: readonly FakeCallback[];
}

async function failWhen(
  context: ScenarioContext,
  which: (write: RecordedWrite) => boolean,
  property?: Property,
): Promise<FailedWrite> {
  const store = await ScriptedStore.start(context);
  const peers = makePeers();
  peers.forEach(fill);
  const callbacks = proposeAll(store, peers, property);
  const error = diskError();
  store.engine.fail(error, which);
  await store.expectFailure(error, ...peers);
  return { store, peers, callbacks };
}
