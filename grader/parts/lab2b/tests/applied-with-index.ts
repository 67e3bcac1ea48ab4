import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { ALL_FIELDS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { paper } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check, checkBytes, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { encodeCommand } from '#kit/store/command';
import { quantity } from '#kit/quantity';
import { APPLIED_STATE, expectIndex, expectNoReaders } from '#grader/parts/scenarios/store/applied-state';
import { deleteOperation, putOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import { ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore, onNewStore } from '#grader/parts/scenarios/store/scripted-store';
import { hasHarmfulData, printDatum, readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { printEnds } from '#kit/print-ends';

import { applyAdminEntries } from './admin-entries';
import { appliesExtremeKeys, decidesDistantNumbers } from './extreme-values';
import { handlesLargestEvents, handlesLongEvents } from './mixed-rounds';
import {
  afterWriteInOrder,
  afterWriteOnFollower,
  checkedInOrder,
  refusedOnFollower,
  refusedWhenApplied,
} from './region-changed';

/** The operations of a write. `undefined` means an entry without data. */
type Command = readonly WriteOperation[] | 'read' | undefined;

/** The effect of each command depends on the commands before it. */
const COMMANDS: readonly Command[] = [
  undefined,
  [putOperation('moon', 'Io'), putOperation('planet', 'Mars')],
  [deleteOperation('moon'), putOperation('moon', 'Europa'), putOperation('moon', 'Titan', 'lock')],
  [putOperation('moon', 'Ganymede'), deleteOperation('moon'), deleteOperation('nobody')],
  undefined,
  'read',
  [putOperation('planet', 'Venus', 'write'), putOperation('moon', 'Callisto')],
  [deleteOperation('moon', 'lock'), putOperation('planet', '')],
];

const PADDED = { onlyWith: READY_PADDING, isPart: true };

export const appliedWithIndex = gradedTest('lab2b', 'applied-with-index', {
  ...SCRIPTED_DEFAULTS,
  title:
    'Entries are applied in order. Their effects and the applied index are in the same batch. Answers wait ' +
    'until that batch is written',
  points: 2,
  settings: [ALL_FIELDS, EXTREME_KEYS, READY_PADDING],
  references: paper('sections 5.3 and 8'),
  docsAnchor: 'applying',
  casesAreParts: false,
  cases: () => [
    testCase('After each write, the data on disk match the applied index', appliesFewAtOnce, {
      each: [COMMANDS.length, 1, 2],
    }),
    testCase('Similar keys of arbitrary bytes keep their own values in each column family', appliesAnyBytes),
    testCase('Commands are answered in order, after their batch is written', answersWhenApplied),
    testCase('An admin command takes effect in log order, together with its index', onNewStore(applyAdminEntries)),
    testCase('A command that checkApply rejects changes only the applied index', onNewStore(refusedWhenApplied)),
    testCase('A follower checks a command before it applies it', onNewStore(refusedOnFollower)),
    testCase('afterWrite runs after the batch is written, and before the answer', onNewStore(afterWriteInOrder)),
    testCase('A follower calls afterWrite too', onNewStore(afterWriteOnFollower)),
    testCase('A command is checked only after the entries before it are applied', onNewStore(checkedInOrder)),
    testCase('Ids, terms and indexes above 32 bits stay distinct', decidesDistantNumbers, { onlyWith: ALL_FIELDS }),
    testCase('Extreme keys are applied, and too long ones refused', appliesExtremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('A whole log, and commands of up to 16 MiB, are applied by the same rules', handlesLargestEvents, PADDED),
    testCase('Every rule of a round also holds for long logs, readies and commands', handlesLongEvents, PADDED),
  ],
});

async function appliesFewAtOnce(context: ScenarioContext, entriesPerReady: number): Promise<void> {
  await applyInSteps(await ScriptedStore.start(context), COMMANDS, entriesPerReady);
}

/**
 * Persists one entry per command, and then commits `step` entries per round. After each round, the applied index must
 * be the commit index. After each write, the data must match the applied index, because a restart continues there.
 */
async function applyInSteps(store: ScriptedStore, commands: readonly Command[], step: number): Promise<void> {
  const peer = new FakePeer(1);
  const expected = dataAfterEach(commands);
  store.engine.onWritten = () => expectConsistentDisk(store, peer, commands, expected);
  for (const command of commands)
    peer.raft.append(command && encodeCommand(command === 'read' ? readRequest() : writeRequest(...command)));
  await store.handle(peer);
  const { length } = readRegion(store.disk.tree, peer.regionId).entries;
  check(
    length === commands.length,
    APPLIED_STATE,
    () =>
      `A ready had ${quantity(commands.length, 'entry', 'entries')}. Expected all of them on disk, found ${length}.`,
  );
  for (let index = step; index < commands.length + step; index += step) {
    peer.raft.commit(Math.min(index, commands.length));
    await store.handle(peer);
    const last = Math.min(index, commands.length);
    const command = commands[last - 1];
    const content = command === undefined ? 'no data' : command === 'read' ? 'a read' : 'a command';
    expectIndex(store, peer, last, `Entries 1 to ${last} were committed and applied; entry ${last} has ${content}`);
  }
  expectNoReaders(store, 'Commands were applied that no client of this store has sent');
}

/**
 * The first batch puts all keys in two column families. The second batch deletes every second key in one of the
 * families.
 */
async function appliesAnyBytes(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  const entries = awkwardEntries();
  const families = ['default', 'write'];
  const puts = families.flatMap((cf) => entries.map((entry): WriteOperation => ({ type: 'put', cf, ...entry })));
  const deletes = entries
    .filter((_, i) => i % 2 === 1)
    .map(({ key }): WriteOperation => ({ type: 'delete', cf: 'write', key }));
  let expected = MemTree.empty();
  for (const [batch, what] of [
    [puts, 'A command that puts similar keys was applied'],
    [deletes, 'A command that deletes some of these similar keys from the family "write" was applied'],
  ] as const) {
    const callback = store.propose(peer, writeRequest(...batch), 'A command with keys and values of arbitrary bytes');
    peer.raft.commit();
    await store.handle(peer);
    callback.expectDone('its entry is committed and applied');
    expected = expected.apply(batch);
    for (const { cf, key } of puts)
      checkBytes(
        store.disk.tree.get(cf, key),
        expected.get(cf, key),
        APPLIED_STATE,
        `${what}. The disk at ${cf}/${printEnds(key)}`,
        alwaysUnsafe,
      );
  }
}

/** Returns the expected data after each entry, indexed by the entry's index. */
function dataAfterEach(commands: readonly Command[]): MemTree[] {
  const trees = [MemTree.empty()];
  for (const command of commands) trees.push(trees.at(-1)!.apply(writesOf(command)));
  return trees;
}

function writesOf(command: Command): readonly WriteOperation[] {
  return command === 'read' ? [] : (command ?? []);
}

/**
 * Checks that the data on disk matches the applied index. Runs after every write, because the store could crash at that
 * point.
 */
function expectConsistentDisk(
  { disk }: ScriptedStore,
  { regionId, raft }: FakePeer,
  commands: readonly Command[],
  expected: readonly MemTree[],
): void {
  const { appliedIndex } = readRegion(disk.tree, regionId).applyState;
  const data = expected[appliedIndex] ?? MemTree.empty();
  checkSame(readData(disk.tree), readData(data), APPLIED_STATE, {
    print: (all) => all.map(printDatum).join(' ') || 'nothing',
    message: (wanted, found) =>
      `After a write the applied index on disk is ${appliedIndex}. Expected the data ${wanted}, found ${found}.`,
    about: () => {
      const later = commands.slice(appliedIndex, raft.hardState.commit).flatMap(writesOf);
      return { unsafe: hasHarmfulData(data, disk.tree, later) };
    },
  });
}

/**
 * A client that gets an answer can read its write. A read sees the writes before it in the log. `advance` is called
 * last.
 */
async function answersWhenApplied(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peer = new FakePeer(1);
  const first = store.propose(peer, writeRequest(putOperation('moon', 'Io')), 'The first put');
  const reading = store.propose(peer, readRequest(), 'The read after it');
  const removal = store.propose(
    peer,
    writeRequest(deleteOperation('planet'), putOperation('gone', 'yes')),
    'The delete after the read',
  );
  const callbacks = [first, reading, removal];
  const answered: number[] = [];
  let reader: EngineSnapshot | undefined;
  first.onAnswer = () => {
    answered.push(1);
    checkBytes(
      store.disk.tree.get('default', bytesOf('moon')),
      bytesOf('Io'),
      ONE_ANSWER,
      'A put of moon=Io was answered as done. A reader that is opened then, at "moon"',
      alwaysUnsafe,
    );
  };
  removal.onAnswer = () => {
    answered.push(3);
    checkBytes(
      store.disk.tree.get('default', bytesOf('gone')),
      bytesOf('yes'),
      ONE_ANSWER,
      'A put of gone=yes was answered as done. A reader that is opened then, at "gone"',
      alwaysUnsafe,
    );
  };
  const seen = new Promise<Uint8Array | undefined>((resolve, reject) => {
    reading.onAnswer = (given) => {
      answered.push(2);
      reader = given;
      given?.get('default', bytesOf('moon')).then(resolve, reject);
    };
  });
  let advanced = 0;
  peer.raft.onAdvance = () => {
    advanced++;
    const [expected, found] = [peer.raft.entries.length, readRegion(store.disk.tree, 1).applyState.appliedIndex];
    check(
      found >= expected,
      'group commit',
      () => `advance was called for the ready. Expected the applied index ${expected} on disk, found ${found}.`,
    );
    expectIndex(store, peer, expected, 'advance was called for the ready');
  };
  peer.raft.commit();
  await store.handle(peer);
  for (const callback of callbacks) callback.expectDone('its entry is committed and applied');
  check(
    equalValues(answered, [1, 2, 3]),
    ONE_ANSWER,
    () =>
      'Commands 1, 2 and 3 of one peer were applied in one round. ' +
      `Expected their answers in this order, found ${answered.join(', ') || 'none'}.`,
  );
  check(reader !== undefined, 'requests', () => 'Expected a reader in the answer to a read, found none.');
  checkBytes(
    await seen,
    bytesOf('Io'),
    'requests',
    'A put of moon=Io is in the log before a read. The reader in the answer to the read, which must be opened ' +
      'after the batch is written, at "moon"',
    alwaysUnsafe,
  );
  check(
    advanced === 1,
    'group commit',
    () => `One ready was handled. Expected one call of advance, found ${advanced}.`,
  );
}
