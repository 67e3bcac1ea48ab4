import { bytesOf } from '#kit/bytes';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { TypeKVError } from '#kit/errors';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { type RecordedWrite, changesData } from '#grader/parts/scenarios/store/recorded-engine';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { largeValue } from './field-case';
import { failsInLongRound } from './mixed-rounds';

const PROPERTY = 'number of writes';

export const failedWrite = gradedTest('lab2b', 'no-needless-write', {
  ...SCRIPTED_DEFAULTS,
  title:
    'A failed disk write is not repeated. If a round has nothing to persist, the round does not write a synced batch',
  points: 1,
  settings: [ALL_FIELDS, READY_PADDING],
  references: paper('figure 2'),
  docsAnchor: 'durability',
  casesAreParts: false,
  cases: () => [
    testCase('A round with only messages sends them, and writes no synced batch', nothingToPersist),
    testCase('After a failed write, a round does not write, answer or advance', failsOnce, {
      each: [
        { what: 'the synced write', which: ({ sync }: RecordedWrite) => sync },
        { what: 'the write that applies the command', which: changesData },
      ],
    }),
    testCase('After a failed write of 1 MiB, a round does not write, answer or advance', failsOnce, {
      each: [{ what: 'the write that applies 1 MiB', which: changesData, isLarge: true }],
      onlyWith: ALL_FIELDS,
    }),
    testCase('The failed write of a long ready is not repeated', failsInLongRound, {
      each: ['persists', 'applies'] as const,
      onlyWith: READY_PADDING,
    }),
  ],
});

interface FailingWrite {
  readonly what: string;
  readonly which: (write: RecordedWrite) => boolean;
  readonly isLarge?: boolean;
}

function message(peer: FakePeer, storeId: number): Message {
  return makeMessage(MessageType.MsgHeartbeat, peer.on(storeId), { from: peer.self.id, term: peer.raft.term });
}

/** An empty sync is as slow as any other, and every heartbeat would cause one. */
async function nothingToPersist(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peers = [new FakePeer(1), new FakePeer(2)];
  for (const { raft } of peers) raft.append();
  await store.handle(...peers);
  const before = store.engine.writes.length;
  for (const peer of peers) peer.raft.queue(message(peer, 2), message(peer, 3));
  await store.handle(...peers);
  const synced = store.engine.writes.slice(before).filter(({ sync }) => sync);
  check(
    synced.length === 0,
    PROPERTY,
    () =>
      `The readies of two peers had only messages. Expected no synced write, found ${synced.length}, with ` +
      `${synced.map(({ batch }) => batch.length).join()} operations.`,
  );
  for (const { sent, regionId } of peers)
    check(
      sent.length === 2,
      PROPERTY,
      () => `The ready of region ${regionId} had 2 messages. Expected that both are sent, found ${sent.length} sent.`,
    );
}

/** A failed write must not be retried. The state of the disk is then unknown, so a successful retry proves nothing. */
async function failsOnce(context: ScenarioContext, { what, which, isLarge }: FailingWrite): Promise<void> {
  const store = await ScriptedStore.start(context);
  const value = isLarge ? largeValue() : bytesOf('Io');
  const peer = new FakePeer(1);
  const callback = store.propose(
    peer,
    writeRequest({ type: 'put', cf: 'default', key: bytesOf('moon'), value }),
    'The put',
    'write failed',
  );
  const lost = store.propose(
    peer,
    writeRequest(putOperation('moon', 'lost')),
    'A put that another leader overwrites',
    'write failed',
  );
  await store.handle(peer);
  // Let another leader overwrite entry 2. The apply batch that fails then decides both commands: the first succeeded,
  // and the second was lost.
  peer.raft.follow(peer.on(2), 2, [makeEntry(2, 2)]);
  peer.raft.commit();
  let failedAt = 0;
  const advanced = { before: 0, after: 0 };
  peer.raft.onAdvance = () => advanced[failedAt === 0 ? 'before' : 'after']++;
  const error = new TypeKVError('DiskError', 'injected by the test');
  store.engine.fail(error, (write) => {
    if (failedAt > 0 || !which(write)) return false;
    failedAt = store.engine.writes.length;
    return true;
  });
  await store.expectFailure(error, peer);
  const later = store.engine.writes.length - failedAt;
  check(later === 0, 'write failed', () => `Once, ${what} failed. Expected no write after that, found ${later}.`);
  for (const [when, calls] of Object.entries(advanced))
    check(
      calls === 0,
      'write failed',
      () => `Once, ${what} failed. Expected no call of advance ${when} that write, found ${calls}.`,
    );
  callback.expectNothingYet(`${what} failed`, 'done');
  lost.expectNothingYet(`${what} failed`, 'refused');
}
