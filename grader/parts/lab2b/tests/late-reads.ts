/** A read arrives after another leader has acknowledged a put. No entry from before the read may answer it. */
import { putOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer, wholeRegion } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import type { ScenarioContext } from '#harness/scenario/context';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import { encodeCommand } from '#kit/store/command';

export const READ_PROOF = 'a read needs proof';

/** The leader's last entry when the read arrives: what it contains, and how far it has come. */
export const LAST_ENTRIES = (['read', 'put', 'no-op'] as const).flatMap((content) =>
  (['sent', 'committed', 'applied'] as const).map((stage) => ({ content, stage })),
);

type LastEntry = (typeof LAST_ENTRIES)[number];

export async function readsOnReplacedLeader(context: ScenarioContext, { content, stage }: LastEntry): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  peer.raft.lead(1);
  if (content === 'read') store.propose(peer, readRequest(), 'The first command');
  if (content === 'put') store.propose(peer, writeRequest(putOperation('moon', 'Io')), 'The first command');
  peer.raft.queueAppends();
  await store.handle(peer);
  const sent = peer.raft.entries.length;
  if (stage !== 'sent') peer.raft.commit(sent);
  if (stage === 'applied') await store.handle(peer);
  const read = proposeLateRead(store, peer);
  // The acceptances of the sent entries were delayed. The other stores accept no further entry of this term.
  peer.raft.commit(sent);
  await store.handle(peer);
  read.expectNothingYet(
    `the last committed entry, ${sent}@1, was sent before the read arrived. ` +
      'In between, the other stores elected a new leader, which acknowledged a put',
  );
}

/** @param size the number of peers */
export async function readsOnNewLeader(context: ScenarioContext, size: number): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1, wholeRegion(1, size))];
  const put = encodeCommand(writeRequest(putOperation('moon', 'Io')));
  peer.raft.follow(peer.on(2), 1, [makeEntry(1, 1), makeEntry(1, 2, put)]);
  peer.raft.commit(1);
  await store.handle(peer);
  peer.raft.lead(2);
  await store.handle(peer);
  const read = proposeLateRead(store, peer);
  await store.handle(peer);
  read.expectNothingYet(
    `this new leader of ${quantity(size, 'peer')} has not applied the put 2@1, which the old leader has acknowledged`,
  );
}

function proposeLateRead(store: ScriptedStore, peer: FakePeer): FakeCallback {
  return store.propose(peer, readRequest(), 'The late read', READ_PROOF);
}
