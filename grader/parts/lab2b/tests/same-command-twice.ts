import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { readData } from '#grader/parts/scenarios/store/read-disk';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { MemTree } from '#kit/engines/mem-tree';
import type { WriteBatch } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { deleteOperation, putOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { LAST_ENTRIES, readsOnNewLeader, readsOnReplacedLeader } from './late-reads';
import { HISTORY_KINDS, repeatsCommands } from './repeated-commands';

export const sameCommandTwice = gradedTest('lab2b', 'same-command-twice', {
  ...SCRIPTED_DEFAULTS,
  title: 'Two equal commands get two log entries, take effect twice, and are answered separately',
  points: 1,
  seeds: 3,
  settings: [ALL_FIELDS, CLUSTER_INPUTS, READY_PADDING],
  references: paper('section 8'),
  docsAnchor: 'callbacks',
  cases: () => [
    testCase('Equal commands each get an entry, an effect and an answer', proposeEqualCommands, {
      each: ['together', 'one by one'] as const,
      isPart: false,
    }),
    testCase('Commands that are almost equal each have their own effect', proposeSimilarCommands, {
      onlyWith: ALL_FIELDS,
      isPart: false,
    }),
    testCase('A read waits for an entry that was sent after the read arrived', readsOnReplacedLeader, {
      each: LAST_ENTRIES,
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A new leader answers no read before it has applied an entry of its term', readsOnNewLeader, {
      each: [2, 3],
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('Repeated commands are handled correctly across leader changes and snapshots', repeatsCommands, {
      each: HISTORY_KINDS,
      onlyWith: CLUSTER_INPUTS,
    }),
  ],
});

/** Two clients can send the same command, and a delete between two equal puts makes the second put necessary. */
async function proposeEqualCommands(context: ScenarioContext, commits: 'together' | 'one by one'): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  const [set, unset] = [writeRequest(putOperation('moon', 'Io')), writeRequest(deleteOperation('moon'))];
  const commands = [set, set, unset, set, unset, unset, set];
  const answers = commands.map((command, i) =>
    store.propose(peer, command, `Command ${i + 1} of ${commands.length}, some of which are equal`),
  );
  check(
    peer.raft.entries.length === commands.length,
    'one entry each',
    () =>
      `${commands.length} commands were proposed, some of which are equal. ` +
      `Expected ${commands.length} log entries, found ${peer.raft.entries.length}.`,
  );
  for (let index = commits === 'together' ? commands.length : 1; index <= commands.length; index++) {
    peer.raft.commit(index);
    await store.handle(peer);
    for (const [i, answer] of answers.entries())
      if (i < index) answer.expectDone(`entry ${i + 1} is committed and applied`);
    for (const answer of answers.slice(index)) answer.expectNothingYet(`only entries up to ${index} are committed`);
  }
  const reads = ['first', 'second'].map((which) =>
    store.propose(peer, readRequest(), `The ${which} of two equal reads`),
  );
  peer.raft.commit();
  await store.handle(peer);
  for (const reading of reads) reading.expectDone('all entries are committed and applied');
  checkBytes(
    store.disk.tree.get('default', bytesOf('moon')),
    bytesOf('Io'),
    'one entry each',
    'The last command was a put of moon=Io, like some commands before it. After it, the value of "moon"',
    alwaysUnsafe,
  );
}

/** Each list is one ready. Its commands differ from earlier ones in a single byte, in the family, or in the type. */
async function proposeSimilarCommands(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  const [first, , second, third] = nearValues(70_000);
  const [key, , otherKey] = nearValues(MAX_KEY_BYTES);
  const put = { type: 'put', cf: 'default', key: key!, value: first! } as const;
  const readies: readonly WriteBatch[] = [
    [put, { ...put, key: otherKey! }, { ...put, cf: 'lock' }],
    [{ ...put, value: second! }],
    [
      { ...put, value: second! },
      { ...put, value: third! },
    ],
    [put, { type: 'delete', cf: put.cf, key: put.key }, { type: 'delete', cf: 'lock', key: put.key }],
    [put],
  ];
  let expected = MemTree.empty();
  for (const [i, batch] of readies.entries()) {
    const what = `Ready ${i + 1} had commands that resemble earlier ones`;
    const answers = batch.map((operation) =>
      store.propose(peer, writeRequest(operation), `A similar ${operation.type}`),
    );
    peer.raft.commit();
    await store.handle(peer);
    for (const answer of answers) answer.expectDone('its entry is committed and applied');
    expected = expected.apply(batch);
    checkScan(readData(store.disk.tree), readData(expected), 'one entry each', `${what}. The data on disk`);
  }
}
