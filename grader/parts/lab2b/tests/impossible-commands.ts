import { gradedTest, testCase } from '#grader/catalogue/define-test';
import type { RawMethods } from '#cluster/services/store-methods';
import type { ScenarioContext } from '#harness/scenario/context';
import { check, checkRefused } from '#harness/scenario/check';
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { deleteOperation, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { type ScriptedStore, sharedStore } from '#grader/parts/scenarios/store/scripted-store';
import { startCluster } from '#grader/parts/scenarios/store/simulate-cluster';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { LeaderClient } from './leader-client';
import { validatesLongCommand } from './long-commands';

const PROPERTY = 'impossible commands';
const TOO_LONG = 'k'.repeat(MAX_KEY_BYTES + 1);

export const impossibleCommands = gradedTest('lab2b', 'impossible-commands', {
  ...STORE_DEFAULTS,
  title: 'If a column family is invalid or a key is too large, the command fails and never enters the log',
  points: 1,
  settings: [READY_PADDING],
  references: '',
  docsAnchor: 'command-validation',
  casesAreParts: false,
  cases() {
    const onStore = sharedStore();
    return [
      testCase('A running group refuses invalid commands, and still serves requests', sendToGroup),
      testCase('A command with an unknown column family throws, and is not proposed', onStore(refusesFamilies)),
      testCase('A command with a key that is too large throws, and is not proposed', onStore(refusesLongKeys)),
      testCase('Every request of a long command is validated', validatesLongCommand),
      testCase('The longest key, the empty key and a long value are accepted', onStore(acceptsLongest)),
    ];
  },
});

const VALID = putOperation('moon', 'Io');

/** Every peer must apply a committed command, so an invalid one has to be stopped before it enters the log. */
async function refusesFamilies(store: ScriptedStore): Promise<void> {
  const code = 'UnknownColumnFamily';
  for (const cf of ['nobody', 'Default', '', 'constructor'])
    await refuse(store, code, `a put to the family "${cf}"`, putOperation('k', 'v', cf));
  const [putToRaft, deleteFromRaft] = [putOperation('k', 'v', 'raft'), deleteOperation('k', 'raft')];
  await refuse(store, code, 'a put to the family "raft", which belongs to the store', putToRaft);
  await refuse(store, code, 'a delete from the family "raft", which belongs to the store', deleteFromRaft);
  const unknownDelete = deleteOperation('k', 'nobody');
  await refuse(store, code, 'a command whose last delete names an unknown family', VALID, unknownDelete);
  await refuse(store, code, 'a command whose second of three puts names "raft"', VALID, putToRaft, VALID);
}

async function refusesLongKeys(store: ScriptedStore): Promise<void> {
  await refuse(store, 'KeyTooLarge', `a put of a key of ${TOO_LONG.length} bytes`, putOperation(TOO_LONG, 'v'));
  await refuse(store, 'KeyTooLarge', `a delete of a key of ${TOO_LONG.length} bytes`, deleteOperation(TOO_LONG));
  const last = putOperation(TOO_LONG, 'v', 'lock');
  await refuse(store, 'KeyTooLarge', `a command whose last key has ${TOO_LONG.length} bytes`, VALID, last);
}

async function acceptsLongest(store: ScriptedStore): Promise<void> {
  for (const operation of LONGEST) await accept(store, operation);
}

async function refuse(store: ScriptedStore, code: string, what: string, ...batch: WriteOperation[]): Promise<void> {
  const peer = new FakePeer(1);
  const callback = new FakeCallback(`The callback of ${what}`);
  await checkRefused(code, PROPERTY, `proposeCommand with ${what}`, () =>
    store.proposeFor(peer, writeRequest(...batch), callback),
  );
  check(
    peer.raft.proposed === 0,
    PROPERTY,
    () =>
      `proposeCommand with ${what}: expected an error before the command is proposed, found it in the log, where ` +
      'every peer would apply it.',
  );
  callback.expectNothingYet('proposeCommand threw an error');
}

/** A key may have the maximum length, and a value has no limit here. */
const LONGEST = [
  putOperation(TOO_LONG.slice(1), 'v', 'write'),
  deleteOperation(TOO_LONG.slice(1), 'lock'),
  putOperation('', TOO_LONG),
  deleteOperation(''),
];

async function accept(store: ScriptedStore, operation: WriteOperation): Promise<void> {
  const peer = new FakePeer(1);
  const callback = new FakeCallback(`A ${operation.type} of a key of ${operation.key.length} bytes`);
  let error: unknown;
  try {
    store.proposeFor(peer, writeRequest(operation), callback);
  } catch (thrown) {
    error = thrown;
  }
  check(error === undefined, PROPERTY, () => `${callback.what}: expected that it is proposed, found ${String(error)}.`);
  peer.raft.commit();
  await store.handle(peer);
  callback.expectDone('a key may have this length');
}

async function sendToGroup(context: ScenarioContext): Promise<void> {
  const group = await startCluster(context, { stores: 3 });
  const client = new LeaderClient(context, group);
  const [key, value, long] = [bytesOf('moon'), bytesOf('Io'), bytesOf(TOO_LONG)];
  const expectRefused = async <Method extends 'rawPut' | 'rawDelete'>(
    code: string,
    what: string,
    method: Method,
    request: RawMethods[Method]['request'],
  ): Promise<void> => {
    const { error } = (await client.ask(group.leader()!, method, request))!;
    check(
      error.startsWith(`${code}: `),
      PROPERTY,
      () =>
        `${what}, sent to the leader: expected a response whose error begins with "${code}: ` +
        `", found ${error === '' ? 'one without an error' : JSON.stringify(error)}.`,
      () => ({ error }),
    );
  };
  await client.put('moon', 'Europa');
  await expectRefused('UnknownColumnFamily', 'put to the family "raft"', 'rawPut', { key, value, cf: 'raft' });
  await expectRefused('UnknownColumnFamily', 'delete from the family "nobody"', 'rawDelete', { key, cf: 'nobody' });
  await expectRefused('KeyTooLarge', 'put of a key that is too large', 'rawPut', { key: long, value, cf: '' });
  await client.expectScan('', 10, [['moon', 'Europa']]);
}
