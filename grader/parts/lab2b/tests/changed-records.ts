import { check } from '#harness/scenario/check';
import { equalBytes, toHex } from '#kit/bytes';
import { describeRecord } from '#kit/store/describe-record';
import { RAFT_COLUMN_FAMILY } from '#kit/store/layout';
import type { RecordedWrite } from '#grader/parts/scenarios/store/recorded-engine';

/** Checks that no write has rewritten a record of the store with the content that it already had on disk. */
export function expectOnlyChanged(writes: readonly RecordedWrite[]): void {
  const onDisk = new Map<string, Uint8Array>();
  for (const [number, { batch }] of writes.entries()) {
    // If a key is changed twice, the later change takes effect.
    const changes = new Map(
      batch.filter(({ cf }) => cf === RAFT_COLUMN_FAMILY).map((operation) => [toHex(operation.key), operation]),
    );
    for (const [key, operation] of changes) {
      if (operation.type === 'delete') {
        onDisk.delete(key);
        continue;
      }
      const before = onDisk.get(key);
      check(
        before === undefined || !equalBytes(before, operation.value),
        'log on disk',
        () =>
          `Write ${number + 1} of the store puts a record that is on disk already: ` +
          `${describeRecord(operation.cf, operation.key, operation.value)}. Expected only records that have changed.`,
        () => ({ writeNumber: number + 1 }),
      );
      onDisk.set(key, operation.value);
    }
  }
}
