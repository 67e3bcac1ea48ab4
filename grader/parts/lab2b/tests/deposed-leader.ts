import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { makeEntry } from '#kit/raft/message';
import { adminCommand, encodeCommand } from '#kit/store/command';
import type { Entry } from '#kit/wire/raft';
import { AdminCmdType } from '#kit/wire/raft-command';
import {
  COMPACT,
  encodeWriteCommand,
  header,
  putOperation,
  readRequest,
  writeRequest,
} from '#grader/parts/scenarios/store/commands';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { type ScriptedStore, onNewStore, sharedStore } from '#grader/parts/scenarios/store/scripted-store';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { answerLikeTheModel } from './random-proposals';
import { waitsForManyRounds } from './long-waits';

export const deposedLeader = gradedTest('lab2b', 'deposed-leader-waits', {
  ...SCRIPTED_DEFAULTS,
  title:
    'When a leader steps down, each of its proposals keeps waiting until an applied entry decides ' +
    "the proposal's outcome",
  points: 1,
  settings: [CLUSTER_INPUTS, READY_PADDING],
  references: paper('sections 5.3 and 5.4.2, figure 8'),
  docsAnchor: 'callbacks',
  casesAreParts: false,
  cases() {
    const onStore = sharedStore();
    return [
      testCase('A proposal waits after its leader steps down, and can still succeed', onStore(committedByNextLeader)),
      testCase('An overwritten proposal waits, because it can still be committed', onStore(committedAfterOverwriting)),
      testCase('An applied entry of a later term makes the proposals after it stale', onStore(lostBeforeItsIndex)),
      testCase('A lost proposal is refused while older proposals still wait', onStore(lostBehindOthersThatWait)),
      testCase("A proposal after a snapshot's index waits until an entry decides it", onStore(followsSnapshot)),
      testCase('While leaders change at random, only applied entries decide proposals', answerLikeTheModel),
      testCase('An admin command decides proposals like any other entry', onNewStore(decidedByAdminCommands), {
        onlyWith: CLUSTER_INPUTS,
      }),
      testCase('A proposal keeps waiting, however many rounds pass', waitsForManyRounds, { onlyWith: READY_PADDING }),
    ];
  },
});

function propose(store: ScriptedStore, peer: FakePeer): FakeCallback {
  const place = `entry ${peer.raft.entries.length + 1} of term ${peer.raft.term}`;
  return store.propose(
    peer,
    writeRequest(putOperation(place, 'proposed here')),
    `The put that was proposed as ${place}`,
  );
}

function entryOfOther({ regionId }: FakePeer, term: number, index: number): Entry {
  return makeEntry(term, index, encodeWriteCommand(regionId, putOperation('other', `of term ${term}`)));
}

/** The leader steps down. Later leaders have its entries and commit them, so its commands succeed. */
async function committedByNextLeader(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const waiting = [1, 2, 3].map(() => propose(store, peer));
  const expectNothing = async (why: string): Promise<void> => {
    await store.handle(peer);
    for (const callback of waiting) callback.expectNothingYet(why);
  };
  await expectNothing('no entry is committed');
  peer.raft.follow(peer.on(2), 2);
  await expectNothing('this peer follows the leader of term 2, which may commit the entry');
  peer.raft.follow(0, 3);
  Object.assign(peer.raft, { role: 'candidate', vote: peer.self.id });
  await expectNothing('this peer is a candidate, and any leader may commit the entry');
  store.propose(peer, readRequest(), 'A read on a candidate').expectNotLeader('only a leader may propose');
  await expectNothing('this peer refused another command, which decides nothing about this one');
  peer.raft.follow(peer.on(3), 4, [entryOfOther(peer, 4, 4)]);
  peer.raft.commit(2);
  await store.handle(peer);
  for (const callback of waiting.slice(0, 2)) callback.expectDone('the leader of term 4 has committed its entry');
  waiting[2]!.expectNothingYet('entry 3 is not committed');
  peer.raft.commit();
  await store.handle(peer);
  for (const callback of waiting) callback.expectDone('the leader of term 4 has committed its entry');
}

/**
 * Figure 8 of the Raft paper: entries that were overwritten in this log survive on another store, which becomes leader
 * and commits them.
 */
async function committedAfterOverwriting(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(2);
  const waiting = [1, 2, 3].map(() => propose(store, peer));
  await store.handle(peer);
  const mine = [...peer.raft.entries];
  const why = 'its entry was overwritten here, but another store may have it';
  peer.raft.follow(peer.on(2), 2, [entryOfOther(peer, 2, 1)]);
  await store.handle(peer);
  for (const callback of waiting) callback.expectNothingYet(why);
  peer.raft.lead(3);
  const later = propose(store, peer);
  for (const callback of waiting)
    callback.expectNothingYet(`${why}. proposeCommand of a new command decides nothing about it`);
  await store.handle(peer);
  for (const callback of waiting)
    callback.expectNothingYet(`${why}, and the new entries of this leader are not committed`);
  peer.raft.follow(peer.on(3), 4, [...mine, entryOfOther(peer, 4, 4)]);
  await store.handle(peer);
  for (const callback of [...waiting, later]) callback.expectNothingYet('no entry is committed');
  peer.raft.commit();
  await store.handle(peer);
  for (const callback of waiting) callback.expectDone('the leader of term 4 had its entry and has committed it');
  later.expectStale('entry 3 is of term 1');
}

/**
 * The log ends before the indexes of the lost commands. They must be answered anyway: without new commands, the log
 * never reaches those indexes.
 */
async function lostBeforeItsIndex(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(3);
  const [kept, ...lost] = [1, 2, 3, 4].map(() => propose(store, peer));
  await store.handle(peer);
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 2)]);
  await store.handle(peer);
  for (const callback of [kept!, ...lost]) callback.expectNothingYet('no entry is committed');
  peer.raft.commit();
  await store.handle(peer);
  kept!.expectDone('entry 1 was not overwritten');
  for (const callback of lost)
    callback.expectStale('entry 2 of term 2 is applied, and no entry of term 1 can follow it');
}

/**
 * A command proposed in a later term gets a lower index than two earlier commands that are still pending. It must be
 * answered as soon as the entry at its index is applied, without waiting for those two.
 */
async function lostBehindOthersThatWait(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(5);
  const [first, second, third, ...waiting] = [1, 2, 3, 4, 5].map(() => propose(store, peer));
  const mine = [...peer.raft.entries];
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 1)]);
  peer.raft.lead(3);
  const later = propose(store, peer);
  peer.raft.follow(peer.on(3), 4, mine);
  peer.raft.commit(3);
  await store.handle(peer);
  for (const callback of [first!, second!, third!])
    callback.expectDone('the leader of term 4 had its entry and has committed it');
  later.expectStale('entry 3 of term 1 is applied at its index');
  for (const callback of waiting) callback.expectNothingYet('its entry is not committed');
}

/** A snapshot replaces entries 1 to 3, and ends their proposals. The later proposals continue to wait. */
async function followsSnapshot(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(4);
  const [fourth, fifth] = [1, 2, 3, 4, 5].map(() => propose(store, peer)).slice(3);
  await store.handle(peer);
  const own = peer.raft.entries[3]!;
  peer.raft.restore(peer.on(2), 2, { index: 3, term: 1 });
  await store.handle(peer);
  for (const callback of [fourth!, fifth!])
    callback.expectNothingYet('its index is after the snapshot, and no entry is applied there');
  peer.raft.follow(peer.on(2), 2, [own, entryOfOther(peer, 2, 5)]);
  peer.raft.commit(4);
  await store.handle(peer);
  fourth!.expectDone('its entry follows the snapshot');
  fifth!.expectNothingYet('only entries up to 4 are committed');
  peer.raft.commit();
  await store.handle(peer);
  fifth!.expectStale('entry 5 is of term 2');
}

/** This peer leads term 3, but the entries that are committed in the end are those of term 2. */
async function decidedByAdminCommands(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const compaction = adminCommand(header(), COMPACT);
  const compactionAt = (index: number): Entry => makeEntry(2, index, encodeCommand(compaction));
  peer.onAdmin = () => ({ response: { cmdType: AdminCmdType.CompactLog, compactLog: {} } });
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 1), compactionAt(2)]);
  peer.raft.lead(3);
  const put = propose(store, peer);
  const admin = store.propose(peer, compaction, 'The compaction that was proposed as entry 5 of term 3');
  await store.handle(peer);
  peer.raft.follow(peer.on(2), 4, [compactionAt(3), compactionAt(4), compactionAt(5), makeEntry(4, 6)]);
  peer.raft.commit(3);
  await store.handle(peer);
  for (const callback of [put, admin]) callback.expectNothingYet('only entries 1 to 3 of term 2 are applied');
  peer.raft.commit(4);
  await store.handle(peer);
  put.expectStale('entry 4 is a compaction of term 2');
  admin.expectNothingYet('only entries 1 to 4 of term 2 are applied');
  peer.raft.commit(5);
  await store.handle(peer);
  admin.expectStale('entry 5 is a compaction of term 2');
}
