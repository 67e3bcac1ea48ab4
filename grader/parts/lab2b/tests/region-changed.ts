import { check, checkBytes, checkSame } from '#harness/scenario/check';
import { bytesOf, equalBytes } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { adminCommand, encodeCommand } from '#kit/store/command';
import { RegionError } from '#kit/wire/error';
import { AdminCmdType, type Request } from '#kit/wire/raft-command';
import { APPLIED_STATE, expectIndex, expectNoReaders } from '#grader/parts/scenarios/store/applied-state';
import { COMPACT, header, putOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import { ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import type { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { alwaysUnsafe } from '#harness/verdict/cause';

const CHANGED = RegionError.create({ message: 'the region has changed', epochNotMatch: { currentRegions: [] } });

/**
 * Commands are checked again when they are applied. Entry 1 is the leader's no-op. The region changes before the other
 * entries are applied, so `checkApply` rejects all commands except two puts. A rejected command has no effect and is
 * answered with the error, but its index counts as applied. A read may share the entry of the preceding command.
 */
export async function refusedWhenApplied(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  peer.raft.lead(3);
  const first = store.propose(peer, writeRequest(putOperation('moon', 'Io')), 'The put before the change');
  const refused = [
    store.propose(
      peer,
      writeRequest(putOperation('moon', 'Europa'), putOperation('planet', 'Mars')),
      'The puts after the change',
    ),
    store.propose(peer, readRequest(), 'The read after the change'),
    store.propose(peer, adminCommand(header(), COMPACT), 'The admin command after the change'),
  ];
  const last = store.propose(peer, writeRequest(putOperation('star', 'Sirius')), 'The put that names the new region');
  refused.push(store.propose(peer, writeRequest(putOperation('star', 'Vega')), 'The last put'));
  const isAllowed = ({ put }: Request): boolean =>
    ['Io', 'Sirius'].some((text) => put !== undefined && equalBytes(put.value, bytesOf(text)));
  peer.onCheck = ({ requests }) => (requests.some(isAllowed) ? undefined : CHANGED);
  peer.onAdmin = () => {
    check(
      false,
      APPLIED_STATE,
      () => 'checkApply would refuse an admin command. Expected no call of applyAdmin, found one.',
      alwaysUnsafe,
    );
  };
  await store.handle(peer);
  peer.raft.commit();
  await store.handle(peer);
  expectIndex(
    store,
    peer,
    peer.raft.entries.length,
    'All entries were applied, and checkApply returns an error for some, also for the last',
  );
  const expected = { moon: 'Io', planet: undefined, star: 'Sirius' };
  for (const [key, value] of Object.entries(expected)) {
    const what = `checkApply returns an error for all commands but two puts. The value of "${key}"`;
    checkBytes(
      store.disk.tree.get('default', bytesOf(key)),
      value === undefined ? undefined : bytesOf(value),
      APPLIED_STATE,
      what,
      alwaysUnsafe,
    );
  }
  first.expectDone('checkApply returns no error for it');
  for (const callback of refused) callback.expectError('epochNotMatch', 'checkApply returns this error for it');
  last.expectDone('checkApply returns no error for it');
  expectNoReaders(store, 'A read was applied for which checkApply returns an error');
}

/** An admin command changes the region, and a put follows it in the same ready: it is checked in the changed region. */
export async function checkedInOrder(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  peer.raft.lead(3);
  let isChanged = false;
  peer.onCheck = () => (isChanged ? CHANGED : undefined);
  peer.onAdmin = () => {
    isChanged = true;
    return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} } };
  };
  peer.raft.append();
  const admin = store.propose(
    peer,
    adminCommand(header(), COMPACT),
    'The admin command that changes the region',
    APPLIED_STATE,
  );
  const put = store.propose(
    peer,
    writeRequest(putOperation('moon', 'Io')),
    'The put after it, in the same ready',
    APPLIED_STATE,
  );
  await store.handle(peer);
  peer.raft.commit();
  await store.handle(peer);
  admin.expectDone('checkApply returns no error for it');
  put.expectError('epochNotMatch', 'checkApply returns this error from when the admin command before it is applied');
}

/** A follower that did not propose the command must reject it too, so that all peers have the same data. */
export async function refusedOnFollower(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  const write = encodeCommand(writeRequest(putOperation('moon', 'Europa')));
  peer.raft.follow(peer.on(2), 2, [
    makeEntry(1, 1, write),
    makeEntry(2, 2, encodeCommand(adminCommand(header(), COMPACT))),
  ]);
  peer.raft.commit();
  peer.onCheck = () => CHANGED;
  peer.onAdmin = () => {
    check(
      false,
      APPLIED_STATE,
      () => 'On a follower, checkApply would refuse an admin command. Expected no call of applyAdmin, found one.',
      alwaysUnsafe,
    );
  };
  await store.handle(peer);
  const what = 'On a follower, checkApply returns an error for the put of "moon". The value of "moon"';
  checkBytes(store.disk.tree.get('default', bytesOf('moon')), undefined, APPLIED_STATE, what, alwaysUnsafe);
  expectIndex(store, peer, 2, 'A follower applied two entries, and checkApply returns an error for both');
}

/** A follower has no proposal for the command, but `afterWrite` completes the change on each peer. */
export async function afterWriteOnFollower(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  peer.raft.follow(peer.on(2), 2, [makeEntry(1, 1), makeEntry(2, 2, encodeCommand(adminCommand(header(), COMPACT)))]);
  peer.raft.commit();
  let calls = 0;
  peer.onAdmin = () => ({
    response: { cmdType: AdminCmdType.CompactLog, compactLog: {} },
    afterWrite: () => void calls++,
  });
  await store.handle(peer);
  check(
    calls === 1,
    APPLIED_STATE,
    () =>
      'A follower applied an admin command whose result had an afterWrite. ' +
      `Expected one call of afterWrite, found ${calls}.`,
  );
}

/** A client that gets the answer must find the whole change, including the part that `afterWrite` makes. */
export async function afterWriteInOrder(store: ScriptedStore): Promise<void> {
  const peer = new FakePeer(1);
  peer.raft.lead(3);
  const [putAnswer, adminAnswer] = ['the answer to entry 2', 'the answer to entry 3'];
  const onDisk = 'afterWrite of entry 3 with its batch on disk';
  const steps: string[] = [];
  const put = store.propose(peer, writeRequest(putOperation('moon', 'Io')), 'A put before the admin command');
  put.onAnswer = () => steps.push(putAnswer);
  const admin = store.propose(peer, adminCommand(header(), COMPACT), 'The admin command');
  admin.onAnswer = () => steps.push(adminAnswer);
  const isOnDisk = (): boolean => store.disk.tree.get('write', bytesOf('admin')) !== undefined;
  peer.onAdmin = (_, __, batch) => {
    batch.push(putOperation('admin', 'was here', 'write'));
    const afterWrite = (): void =>
      void steps.push(isOnDisk() ? onDisk : 'afterWrite of entry 3 before its batch is on disk');
    return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} }, afterWrite };
  };
  await store.handle(peer);
  peer.raft.commit();
  await store.handle(peer);
  // If afterWrite itself is right, the mistake is in the answers.
  const property = steps.filter((step) => step === onDisk).length === 1 ? ONE_ANSWER : APPLIED_STATE;
  checkSame(steps, [putAnswer, onDisk, adminAnswer], property, {
    print: (all) => all.join('; ') || 'nothing',
    message: (expected, found) =>
      `The result of applyAdmin for entry 3 had an afterWrite. Expected in this order: ${expected}. Found: ${found}.`,
  });
}
