import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/scenarios/awkward-data';
import { EXTREME_SETTINGS, withExtremeData } from '#grader/scenarios/mvcc/extreme-data';
import { MANY_ITEMS } from '#grader/scenarios/settings';
import { percolator } from '#grader/suites/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { MvccRegion } from '#grader/scenarios/mvcc/mvcc-region';
import { MANY, committed, committedPut, lockedBy, rolledBack, storedValue } from '#grader/scenarios/mvcc/records';
import { longHistory, readsEveryKey, readsNearVersions } from './extreme-cases';
import { ScriptedTransaction } from './scripted-transaction';
import { LARGE } from '#grader/scenarios/mvcc/timestamps';

export const readByTimestamp = gradedTest('lab4a', 'read-by-timestamp', {
  title: 'getValue returns the newest version that was committed at or before the start timestamp',
  points: 3,
  settings: EXTREME_SETTINGS,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  async run(context) {
    for (const base of [0n, LARGE]) {
      const versions = [
        ...committedPut('k', 'first', base + 3n, base + 5n),
        // A second and a third version of the key. The third has an empty value.
        ...committedPut('k', 'second', base + 7n, base + 10n),
        ...committedPut('k', '', base + 11n, base + 12n),
      ];
      await context.part(() =>
        expectValues(
          context,
          [...versions, lockedBy('k', base + 13n)],
          [
            [base + 1n, undefined],
            [base + 4n, undefined],
            [base + 5n, 'first'],
            [base + 9n, 'first'],
            [base + 10n, 'second'],
            [base + 11n, 'second'],
            [base + 12n, ''],
            [base + 99n, ''],
          ],
        ),
      );
    }
    await context.part(() => otherKeys(context));
    await context.part(() => anyBytes(context));
    await withExtremeData(context, readsEveryKey);
    for (const part of [longHistory, readsNearVersions]) await context.partWith(MANY_ITEMS, part);
  },
});

/** A key's versions must not be confused with those of adjacent keys that have it as a prefix. */
async function otherKeys(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, [
    ...committedPut('', 'of the empty key', 3n, 5n),
    ...committedPut('a\0', 'of a longer key', 3n, 5n),
    ...committedPut('ab', 'of ab', 3n, 9n),
  ]);
  const transaction = new ScriptedTransaction(region, 7n);
  await transaction.expectValue('', 'of the empty key');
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

export const deletesAreVersions = gradedTest('lab4a', 'deletes-are-versions', {
  title: 'After a key is deleted, later transactions find no value. Earlier transactions still read the old value',
  points: 1,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  run: (context) =>
    expectValues(
      context,
      [
        ...committedPut('k', 'old', 1n, 2n),
        committed('k', WriteKind.Delete, 4n, 6n),
        ...committedPut('k', 'new', 8n, 9n),
      ],
      [
        [1n, undefined],
        [5n, 'old'],
        [6n, undefined],
        [8n, undefined],
        [9n, 'new'],
      ],
    ),
});

export const rollbacksAndLocks = gradedTest('lab4a', 'rollbacks-and-locks', {
  title: 'getValue skips records of the kinds Rollback and Lock, even if a key has many of them',
  points: 3,
  recordsName: true,
  references: '',
  docsAnchor: 'the-visible-version',
  async run(context) {
    const unchanged = [
      rolledBack('k', 7n),
      committed('k', WriteKind.Lock, 8n, 10n),
      rolledBack('k', 11n),
      rolledBack('k', 12n),
    ];
    // A value outlasts its rollback if one prewrite has both put and deleted the key.
    const leftOver = storedValue('k', 'never committed', 12n);
    await context.part(() =>
      expectValues(
        context,
        [...committedPut('k', 'v', 3n, 5n), ...unchanged, leftOver],
        [
          [7n, 'v'],
          [10n, 'v'],
          [12n, 'v'],
        ],
      ),
    );
    const deleted = [...committedPut('k', 'v', 1n, 2n), committed('k', WriteKind.Delete, 3n, 5n)];
    await context.part(() => expectValues(context, [...deleted, ...unchanged], [[12n, undefined]]));
    await context.part(() => expectValues(context, [...unchanged, leftOver], [[12n, undefined]]));
    const many = Array.from({ length: context.inputs.size('records', MANY) }, (_, i) =>
      rolledBack('k', BigInt(100 + i)),
    );
    await context.part(() => expectValues(context, [...committedPut('k', 'v', 3n, 5n), ...many], [[LARGE, 'v']]));
  },
});

/** Checks the value of the key "k" that each transaction reads. */
async function expectValues(
  context: ScenarioContext,
  records: WriteBatch,
  values: readonly (readonly [startTimestamp: bigint, value: string | undefined])[],
): Promise<void> {
  const region = await MvccRegion.start(context, records);
  for (const [startTimestamp, value] of values) {
    const transaction = new ScriptedTransaction(region, startTimestamp);
    await transaction.expectValue('k', value);
    transaction.end();
  }
}
