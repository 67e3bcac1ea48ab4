import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, padding } from '#harness/scenario/padding';
import { WriteKind } from '#kit/mvcc/write';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { idleHistory } from '#grader/parts/scenarios/mvcc/padded-keys';
import { committed, committedPut, lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';

import { ScriptedTransaction } from './scripted-transaction';

export const readByTimestamp = gradedTest('lab4a', 'read-by-timestamp', {
  title: 'getValue returns the newest version that was committed at or before the start timestamp',
  points: 3,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  cases: () => [
    testCase('getValue returns the newest version up to the start timestamp', threeVersions, { each: [0n, LARGE] }),
    testCase('getValue does not return the version of a longer or shorter key', otherKeys),
    testCase('getValue keeps similar keys of any bytes apart', anyBytes),
    testCase('getValue finds any of the many versions of a key', manyVersions, { onlyWith: PADDING }),
  ],
});

/** A version is visible from its commit timestamp on, not from its start timestamp. */
async function threeVersions(context: ScenarioContext, base: bigint): Promise<void> {
  const region = await MvccRegion.start(context, [
    ...committedPut('k', 'first', base + 3n, base + 5n),
    ...committedPut('k', 'second', base + 7n, base + 10n),
    ...committedPut('k', '', base + 11n, base + 12n),
    lockedBy('k', base + 13n),
  ]);
  await expectValueAt(region, base + 1n, undefined);
  await expectValueAt(region, base + 4n, undefined);
  await expectValueAt(region, base + 5n, 'first');
  await expectValueAt(region, base + 9n, 'first');
  await expectValueAt(region, base + 10n, 'second');
  await expectValueAt(region, base + 11n, 'second');
  // An empty value is still a value, and getValue ignores the lock.
  await expectValueAt(region, base + 12n, '');
  await expectValueAt(region, base + 99n, '');
}

/** A key's versions must not be confused with those of adjacent keys that have it as a prefix. */
async function otherKeys(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, [
    ...committedPut('', 'of the empty key', 3n, 5n),
    ...committedPut('a\0', 'of a longer key', 3n, 5n),
    ...committedPut('ab', 'of ab', 3n, 9n),
  ]);
  const transaction = new ScriptedTransaction(region, 7n);
  await transaction.expectValue('', 'of the empty key');
  // The only version of "ab" is committed at 9, after this transaction has started.
  for (const key of ['a', 'ab', 'abc']) await transaction.expectValue(key, undefined);
  await transaction.expectValue('a\0', 'of a longer key');
  transaction.end();
}

/** Only every second key has a value, so each key without a value is next to a similar key with a value. */
async function anyBytes(context: ScenarioContext): Promise<void> {
  for (const parity of [0, 1]) {
    const entries = awkwardEntries();
    const stored = entries.filter((_, i) => i % 2 === parity);
    const region = await MvccRegion.start(
      context,
      stored.flatMap(({ key, value }) => committedPut(key, value, 3n, 5n)),
    );
    const transaction = new ScriptedTransaction(region, 7n);
    for (const entry of entries)
      await transaction.expectValue(entry.key, stored.includes(entry) ? entry.value : undefined);
    transaction.end();
  }
}

/** Every third version is a delete. The test reads the oldest versions, some in the middle, and the newest. */
async function manyVersions(context: ScenarioContext): Promise<void> {
  const versions = Array.from({ length: padding(context, 'versions', MANY) }, (_, i) => ({
    commit: BigInt(2 * i + 2),
    value: i % 3 === 2 ? undefined : `version ${i}`,
  }));
  const records = versions.flatMap(({ commit, value }) =>
    value === undefined
      ? committed('k', WriteKind.Delete, commit - 1n, commit)
      : committedPut('k', value, commit - 1n, commit),
  );
  const region = await MvccRegion.start(context, records);
  const middle = versions.length >> 1;
  for (const { commit, value } of [...versions.slice(0, 3), ...versions.slice(middle, middle + 3), versions.at(-1)!])
    await expectValueAt(region, commit, value);
}

export const deletesAreVersions = gradedTest('lab4a', 'deletes-are-versions', {
  title: 'After a key is deleted, later transactions find no value. Earlier transactions still read the old value',
  points: 1,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  async run(context) {
    const region = await MvccRegion.start(context, [
      ...committedPut('k', 'old', 1n, 2n),
      committed('k', WriteKind.Delete, 4n, 6n),
      ...committedPut('k', 'new', 8n, 9n),
    ]);
    await expectValueAt(region, 1n, undefined);
    await expectValueAt(region, 5n, 'old');
    // The delete is the newest version from its commit at 6 until the next commit at 9.
    await expectValueAt(region, 6n, undefined);
    await expectValueAt(region, 8n, undefined);
    await expectValueAt(region, 9n, 'new');
  },
});

export const rollbacksAndLocks = gradedTest('lab4a', 'rollbacks-and-locks', {
  title: 'getValue skips records of the kinds Rollback and Lock, even if a key has many of them',
  points: 3,
  settings: [PADDING],
  recordsName: true,
  references: '',
  docsAnchor: 'the-visible-version',
  cases: () => [
    testCase('getValue skips Rollback and Lock records, and finds the put before them', skipsToPut),
    testCase('getValue skips Rollback and Lock records, and stops at the delete before them', skipsToDelete),
    testCase('getValue finds no value if the key has only Rollback and Lock records', skipsAll),
    testCase('getValue finds the put behind many Rollback and Lock records', skipsManyRecords, { onlyWith: PADDING }),
  ],
});

/** These records are not versions, because their transactions have not changed the value. */
const NO_VERSIONS = [
  rolledBack('k', 7n),
  committed('k', WriteKind.Lock, 8n, 10n),
  rolledBack('k', 11n),
  rolledBack('k', 12n),
];

/** A value outlasts its rollback if one prewrite has both put and deleted the key. */
const LEFT_OVER = storedValue('k', 'never committed', 12n);

async function skipsToPut(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, [...committedPut('k', 'v', 3n, 5n), ...NO_VERSIONS, LEFT_OVER]);
  for (const startTimestamp of [7n, 10n, 12n]) await expectValueAt(region, startTimestamp, 'v');
}

async function skipsToDelete(context: ScenarioContext): Promise<void> {
  const deleted = [...committedPut('k', 'v', 1n, 2n), committed('k', WriteKind.Delete, 3n, 5n)];
  const region = await MvccRegion.start(context, [...deleted, ...NO_VERSIONS]);
  await expectValueAt(region, 12n, undefined);
}

async function skipsAll(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, [...NO_VERSIONS, LEFT_OVER]);
  await expectValueAt(region, 12n, undefined);
}

/** Behind the padding lie a value that nobody has committed and a put. Then a delete is added between the two. */
async function skipsManyRecords(context: ScenarioContext): Promise<void> {
  const versions = [...committedPut('k', 'older', 1n, 2n), ...committedPut('k', 'v', 3n, 5n)];
  const newer = [rolledBack('k', 12n), LEFT_OVER, ...idleHistory('k', padding(context, 'newer records'))];
  const region = await MvccRegion.start(context, [...versions, ...newer]);
  await expectValueAt(region, LARGE, 'v');
  await expectValueAt(region, 4n, 'older');
  await region.write([committed('k', WriteKind.Delete, 6n, 7n)]);
  await expectValueAt(region, LARGE, undefined);
}

/** Checks the value of the key "k" that a transaction with this start timestamp reads. */
async function expectValueAt(region: MvccRegion, startTimestamp: bigint, value: string | undefined): Promise<void> {
  const transaction = new ScriptedTransaction(region, startTimestamp);
  await transaction.expectValue('k', value);
  transaction.end();
}
