import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { percolator } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, among, padding } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';
import type { WriteBatch } from '#kit/engine';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import { bytesOf } from '#kit/bytes';

import { type ExpectedChange, changeAt, isSameChange } from './scenarios/compare-changes';
import { FeedRegion } from './scenarios/feed-region';
import { followRandomRegion } from './scenarios/random-region';
import { otherKeys, valueToExceedBatch } from './scenarios/source-history';
import { twoRegions } from './several-feeds';

const DEFAULTS = { ...SCRIPTED_DEFAULTS, references: percolator('section 2.2') };

/** The records of some keys around the timestamp 20. */
const HISTORY: WriteBatch = [
  // Two versions after 20, and one at 20.
  ...committedPut('a', 'a1', 19n, 20n),
  ...committedPut('a', 'a2', 21n, 22n),
  ...committedPut('a', 'a3', 23n, 24n),
  // Begun before 20, and committed after it.
  ...committedPut('b', 'b1', 15n, 25n),
  ...committedPut('c', 'c1', 5n, 6n),
  committed('c', WriteKind.Delete, 26n, 27n),
  // These keys have no changes: their writes were rolled back, only locked the key, or are not committed yet.
  rolledBack('d', 28n),
  committed('e', WriteKind.Lock, 29n, 30n),
  storedValue('f', 'f1', 90n),
  lockedBy('f', 90n),
  // An empty value is not a deletion.
  ...committedPut('g', '', 31n, 32n),
];

const CHANGES_AFTER_20 = [
  changeAt('a', 'a2', 22n),
  changeAt('a', 'a3', 24n),
  changeAt('b', 'b1', 25n),
  changeAt('c', undefined, 27n),
  changeAt('g', '', 32n),
];

export const firstChanges = gradedTest('lab6c', 'first-changes', {
  ...DEFAULTS,
  title: 'A feed begins with all changes that were committed after its start, and with no others',
  points: 8,
  settings: [PADDING],
  docsAnchor: 'the-changes-of-a-region',
  async run(context) {
    for (const part of [history, manyKeys, largeTimestamps, anyBytes]) await context.part(part);
  },
});

async function history(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, HISTORY);
  await region.feed({ from: 20n }).expectNext({
    changes: CHANGES_AFTER_20,
    why:
      'The first call of a feed from 20. The region has versions of "a", "b", "c" and "g" after 20; ' +
      '"d" was rolled back, "e" only locked, and "f" is not committed.',
  });
  await region
    .feed({ from: 32n })
    .expectNext({ changes: [], why: 'The first call of a feed from 32. Nothing was committed after 32.' });
}

/** The records of `history` follow those of other keys, and the key "b" has many later records. */
async function manyKeys(context: ScenarioContext): Promise<void> {
  const others = otherKeys(padding(context, 'other keys'));
  const later = Array.from({ length: padding(context, 'later records of a key', MANY) }, (_, i) => BigInt(100 + 2 * i));
  const value = valueToExceedBatch(MANY);
  const records = [
    ...others.map((key) => committed(key, WriteKind.Delete, 33n, 34n)),
    ...later.flatMap((start) => committedPut('b', value, start, start + 1n)),
    ...later.map((start) => rolledBack('b', start + 2n * BigInt(MANY))),
    ...HISTORY,
  ];
  const region = await FeedRegion.start(context, records, 0);
  region.lastTimestamp += 4n * BigInt(MANY);
  await region.feed({ from: 20n }).expectNext({
    changes: [
      ...CHANGES_AFTER_20,
      ...later.map((start) => ({ ...changeAt('b', '', start + 1n), value })),
      ...others.map((key) => changeAt(key, undefined, 34n)),
    ],
    why:
      `The first call of a feed from 20. The region has ${quantity(others.length, 'other key')} before "a". ` +
      `After its version of 25, "b" has ${quantity(later.length, 'later version')}, and then as many rollbacks.`,
  });
}

async function largeTimestamps(context: ScenarioContext): Promise<void> {
  const at = (offset: bigint): bigint => LARGE + offset;
  const region = await FeedRegion.start(context, [
    ...committedPut('a', 'a1', at(0n), at(1n)),
    ...committedPut('a', 'a2', at(2n), at(3n)),
    ...committedPut('a', 'a3', at(4n), at(5n)),
  ]);
  region.lastTimestamp = at(6n);
  await region.feed({ from: at(3n) }).expectNext({
    changes: [changeAt('a', 'a3', at(5n))],
    why: 'The first call of a feed from 1700000000000.3. Only the last version of "a" is later.',
  });
}

/** One transaction that writes all awkward keys. */
function awkwardTransaction(
  start: bigint,
  commit: bigint,
): { readonly batch: WriteBatch; readonly changes: readonly ExpectedChange[] } {
  // The empty key must not be the one with the empty value, so that each of them is tested alone.
  const written = awkwardEntries().map(({ key }, i, all) => ({ key, value: all.at(-1 - i)!.value }));
  return {
    batch: written.flatMap(({ key, value }) => committedPut(key, value, start, commit)),
    changes: written.map((entry) => ({ ...entry, commitTimestamp: commit })),
  };
}

const ANY_BYTES =
  'Keys and values are any bytes: ' + 'some keys are equal as text, a key and a value are empty, and a value is large.';

async function anyBytes(context: ScenarioContext): Promise<void> {
  const { batch, changes } = awkwardTransaction(5n, 6n);
  const region = await FeedRegion.start(context, batch);
  await region
    .feed()
    .expectNext({ changes, why: `The first call of a feed from 0. Transaction 5 has committed at 6. ${ANY_BYTES}` });
}

export const laterChanges = gradedTest('lab6c', 'later-changes', {
  ...DEFAULTS,
  title: 'Later calls return what was committed since, however the transaction was committed',
  points: 8,
  settings: [PADDING],
  docsAnchor: 'following',
  async run(context) {
    for (const part of [twoPhases, onePhase, oldValue, noChanges, garbage, anyBytesLater, manyChanges])
      await context.part(part);
    for (const actor of [0, 1, 2]) await context.part((part) => followRandomRegion(part, actor, {}));
    await context.part(twoRegions);
  },
});

async function twoPhases(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.expectNext({ changes: [], why: 'The region is empty.' });
  await region.apply(storedValue('a', '1', 110n), lockedBy('a', 110n), lockedBy('b', 110n, { kind: WriteKind.Delete }));
  await feed.expectNext({ changes: [], why: 'Transaction 110 has locked "a" and "b". It is not committed.' });
  region.lastTimestamp = 120n;
  await region.apply(committed('a', WriteKind.Put, 110n, 120n), unlocked('a'));
  await region.apply(committed('b', WriteKind.Delete, 110n, 120n), unlocked('b'));
  await feed.expectNext({
    changes: [changeAt('a', '1', 120n), changeAt('b', undefined, 120n)],
    why: 'Transaction 110 has committed at 120. Its prewrite has stored the value of "a" earlier.',
  });
  await feed.expectNext({ changes: [], why: 'Nothing has happened since the last call.' });
}

async function onePhase(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 130n;
  await region.apply(...committedPut('a', '1', 110n, 111n));
  await region.apply(...committedPut('a', '2', 112n, 113n), committed('b', WriteKind.Delete, 112n, 113n));
  await feed.expectNext({
    changes: [changeAt('a', '1', 111n), changeAt('a', '2', 113n), changeAt('b', undefined, 113n)],
    why: 'Two transactions have committed in one phase each, without locks. Both have written "a".',
  });
}

async function oldValue(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [storedValue('a', '1', 90n), lockedBy('a', 90n)]);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 120n;
  await region.apply(committed('a', WriteKind.Put, 90n, 120n), unlocked('a'));
  await feed.expectNext({
    changes: [changeAt('a', '1', 120n)],
    why: 'The value of "a" was stored before the feed began, and committed at 120.',
  });
}

async function noChanges(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [
    ...committedPut('a', '1', 5n, 6n),
    ...committedPut('a', '2', 7n, 8n),
  ]);
  const feed = region.feed();
  await feed.next();
  await region.apply(rolledBack('b', 110n), committed('c', WriteKind.Lock, 111n, 112n));
  await region.apply(
    { type: 'delete', cf: 'write', key: versionKey(bytesOf('a'), 6n) },
    { type: 'delete', cf: 'default', key: versionKey(bytesOf('a'), 5n) },
  );
  await feed.expectNext({
    changes: [],
    why:
      'Since the last call, "b" was rolled back, "c" was only locked, and garbage collection has deleted an old ' +
      'version of "a".',
  });
}

/** Between two calls, a version is committed, superseded by a newer version, and garbage-collected. */
async function garbage(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 120n;
  await region.apply(...committedPut('a', '1', 110n, 111n));
  await region.apply(...committedPut('a', '2', 112n, 113n));
  await region.apply({ type: 'delete', cf: 'write', key: versionKey(bytesOf('a'), 111n) }, removedValue('a', 110n));
  const { changes, resolved } = await feed.next();
  // The collected version is optional: a feed that saw its value in the applied batches may return it.
  const found = changes.filter((change) => !isSameChange(changeAt('a', '1', 111n), change));
  const why =
    'Since the last call, "a" was written at 111 and at 113. ' +
    'Then garbage collection has deleted the version of 111, with its value. That is no delete of the key.';
  feed.checkChanges([changeAt('a', '2', 113n)], { changes: found, resolved }, 'changes of a region', why);
}

async function anyBytesLater(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 120n;
  const { batch, changes } = awkwardTransaction(110n, 111n);
  await region.apply(...batch);
  await feed.expectNext({ changes, why: `Since the last call, transaction 110 has committed at 111. ${ANY_BYTES}` });
}

/** The records of `history` arrive among many small batches, and at the end of a large one. */
async function manyChanges(context: ScenarioContext): Promise<void> {
  // The lock keeps the first call from promising more than 20.
  const region = await FeedRegion.start(context, [lockedBy('z', 14n)], 0);
  region.lastTimestamp = 20n;
  const feed = region.feed({ from: 20n });
  await feed.next();
  region.lastTimestamp = 120n;
  const deleted = otherKeys(padding(context, 'other batches'));
  const written = otherKeys(padding(context, 'keys of a batch', MANY));
  const large = written.flatMap((key) => committedPut(key, 'x', 110n, 111n));
  const small = deleted.map((key) => [committed(key, WriteKind.Delete, 33n, 34n)]);
  const own = HISTORY.map((operation) => [operation]);
  await region.applyAll([...among(own.slice(0, -2), small, 'around'), [...large, ...HISTORY.slice(-2)]]);
  await feed.expectNext({
    changes: [
      ...CHANGES_AFTER_20,
      ...deleted.map((key) => changeAt(key, undefined, 34n)),
      ...written.map((key) => changeAt(key, 'x', 111n)),
    ],
    why:
      `The feed is from 20. Since the last call, the keys "a" to "g" got records, among ` +
      `${quantity(small.length, 'other batch', 'other batches')}. The last batch has ` +
      `${quantity(written.length, 'other key')}.`,
  });
}

/** An upper bound for the reads per change that an efficient solution needs. */
export const READS_MAX = 5;

/** The number of keys in the region. It is far above `READS_MAX`, so that a full scan is detected. */
const SOME = 100;
const IDLE_CALLS = 20;

export const fewReads = gradedTest('lab6c', 'few-reads', {
  ...DEFAULTS,
  title: 'Only the first call reads the whole region',
  points: 4,
  docsAnchor: 'following',
  async run(context) {
    for (const lockCount of [SOME, 0])
      for (const from of [0n, 95n]) await context.part((part) => countReads(part, lockCount, from));
  },
});

/**
 * Checks that a feed scans the whole region only in its first call. This includes a feed that starts at timestamp 95
 * while there are locks at 90: its first call finds no change and cannot advance the resolved timestamp, but its second
 * call must still not scan again.
 */
async function countReads(context: ScenarioContext, lockCount: number, from: bigint): Promise<void> {
  const keys = otherKeys(SOME);
  const locks = keys.slice(0, lockCount).map((key) => lockedBy(key, 90n));
  locks.push(lockedBy('c', 80n));
  const region = await FeedRegion.start(context, [...keys.flatMap((key) => committedPut(key, 'x', 5n, 6n)), ...locks]);
  const feed = region.feed({ from });
  await feed.next();
  const expectFewReads = async (what: string, ...batch: WriteBatch): Promise<void> => {
    const before = feed.readers.length;
    if (batch.length > 0) await region.apply(...batch);
    await feed.next();
    const reads = feed.readers.slice(before).reduce((sum, reader) => sum + reader.reads, 0);
    check(
      reads <= READS_MAX,
      'needless reads',
      () =>
        `The region began with ${quantity(SOME, 'key')} and ${quantity(locks.length, 'lock')}. ` +
        `Since the last call of a feed from ${from}, ${what}. ` +
        `Expected that the next call reads at most ${READS_MAX} records, found ${reads}.`,
    );
  };
  await expectFewReads('one key was written', ...committedPut('a', '1', region.allocate(), region.allocate()));
  await expectFewReads('nothing has happened');
  const start = region.allocate();
  await expectFewReads('one key was locked', storedValue('b', '1', start), lockedBy('b', start));
  await expectFewReads(
    'one key was committed and unlocked',
    committed('b', WriteKind.Put, start, region.allocate()),
    unlocked('b'),
  );
  await expectFewReads('the oldest lock was rolled back', unlocked('c'), rolledBack('c', 80n), removedValue('c', 80n));
  await expectFewReads('one key was deleted', committed('a', WriteKind.Delete, region.allocate(), region.allocate()));
  for (let call = 0; call < IDLE_CALLS; call++) await expectFewReads('nothing has happened');
}
