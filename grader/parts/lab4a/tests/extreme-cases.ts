/** Cases with extreme keys, and with thousands of keys. */
import {
  COMMIT,
  EARLIER,
  FIRST_CHANGES,
  type KeyChange,
  LATER,
  START,
  commitsOf,
  lockFor,
  locksOf,
  nearVersions,
  valuesOf,
} from '#grader/parts/scenarios/mvcc/extreme-data';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { runsOfPuts } from '#grader/parts/scenarios/mvcc/padded-reader';
import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { isSameWrite } from '#harness/checkers/store/compare-data';
import type { ScenarioContext } from '#harness/scenario/context';
import type { WriteOperation } from '#kit/engine';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';

import { expectBatch } from './expect-batch';
import { losesPut } from './harm';
import { ScriptedTransaction } from './scripted-transaction';

/** Calls each function that writes for each key, all with one batch. A report would be too long with these calls. */
export async function writesEveryKey(context: ScenarioContext, changes: readonly KeyChange[]): Promise<void> {
  const region = await MvccRegion.start(context);
  const [functions, transaction] = [region.load('#labs/lab4a/mvcc'), region.transaction(START)];
  const expected: WriteOperation[] = [];
  for (const change of changes) {
    const { key, value, kind } = change;
    const lock = lockFor(changes, change);
    expected.push(storedValue(key, value, START), lockedBy(key, START, lock), committed(key, kind, START, COMMIT));
    expected.push(removedValue(key, START), unlocked(key));
    functions.putValue(transaction, key, value.slice());
    functions.putLock(transaction, key, lock);
    functions.putWrite(transaction, key, COMMIT, { kind, startTimestamp: START });
    functions.deleteValue(transaction, key);
    functions.deleteLock(transaction, key);
  }
  const { batch, reader } = transaction;
  const calls = `putValue, putLock, putWrite, deleteValue and deleteLock were called for ${changes.length} keys`;
  const wrong = expected.findIndex((operation, i) => batch[i] === undefined || !isSameWrite(operation, batch[i]));
  const at = wrong < 0 ? expected.length : wrong;
  const when = `${calls}. Only the operation at position ${at} of the batch is shown`;
  expectBatch(batch.slice(at, at + 1), expected.slice(at, at + 1), 'batch of a request', when, () =>
    losesPut(expected, batch),
  );
  reader.close();
}

/**
 * Calls each function that reads for each key. No call may change a result. Most keys have older records too, so that
 * the keys of the largest prewrite have more than 16,000 records.
 */
export async function readsEveryKey(context: ScenarioContext, changes: readonly KeyChange[]): Promise<void> {
  const older = changes.flatMap(({ key }, i) =>
    i % 10 === 0 ? [] : [rolledBack(key, 5n), committed(key, WriteKind.Delete, 3n, 4n), rolledBack(key, 1n)],
  );
  const records = [...older, ...valuesOf(changes), ...commitsOf(changes), ...locksOf(changes, LATER)];
  const isLarge = changes.length > FIRST_CHANGES;
  const region = await MvccRegion.start(context, isLarge ? [] : records);
  const offDisk = isLarge ? { disk: region.store.disk.tree, runs: runsOfPuts(records) } : undefined;
  const open = (start: bigint): ScriptedTransaction => new ScriptedTransaction(region, start, undefined, offDisk);
  const [earlier, writer, reader] = [open(EARLIER), open(START), open(COMMIT)];
  for (const change of changes) {
    const { key, value, kind } = change;
    const write = { kind, startTimestamp: START, commitTimestamp: COMMIT };
    await reader.expectValue(key, kind === WriteKind.Put ? value : undefined);
    await writer.expectCurrentWrite(key, write);
    await writer.expectMostRecentWrite(key, write);
    await reader.expectLock(key, lockFor(changes, change, LATER));
  }
  // `START` is before the commit, so it sees no value. `EARLIER` has written nothing.
  for (const { key } of changes.slice(0, 20)) {
    await writer.expectValue(key, undefined);
    await earlier.expectCurrentWrite(key, undefined);
  }
  for (const transaction of [earlier, writer, reader]) transaction.end();
}

export async function readsNearVersions(context: ScenarioContext): Promise<void> {
  const versions = nearVersions();
  const region = await MvccRegion.start(
    context,
    versions.flatMap(({ value, start, commit }) => committedPut('k', value, start, commit)),
  );
  for (const [i, { value, start, commit }] of versions.entries()) {
    const isNewest = i === versions.length - 1;
    const writer = new ScriptedTransaction(region, start);
    const reader = new ScriptedTransaction(region, isNewest ? MAX_TIMESTAMP : commit);
    const write = { kind: WriteKind.Put, startTimestamp: start, commitTimestamp: commit };
    await writer.expectValue('k', versions[i - 1]?.value);
    await writer.expectCurrentWrite('k', write);
    await reader.expectValue('k', value);
    if (isNewest) await writer.expectMostRecentWrite('k', write);
    for (const transaction of [writer, reader]) transaction.end();
  }
}
