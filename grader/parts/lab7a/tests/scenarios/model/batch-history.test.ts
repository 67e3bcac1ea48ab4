/** The history is checked against an obvious slow version: all orders of all subsets of a few random batches. */
import { throws } from 'node:assert/strict';

import * as fc from 'fast-check';

import { failureOf } from '#harness/testing/failure-of';

import { BatchHistory, type RecordedBatch } from './batch-history';
import { INVALID_BATCH_VALUE, type Value, numberedKeys } from './shape';

const KEYS = numberedKeys(3);
const VALUES: Value[] = [undefined, Uint8Array.of(1), Uint8Array.of(2)];

const plans = fc.array(
  fc.record({
    changes: fc.array(fc.tuple(fc.constantFrom(...KEYS), fc.constantFrom(...VALUES)), { maxLength: 2 }),
    sync: fc.boolean(),
    /** The batch is acknowledged after so many later ones have begun; perhaps never. */
    overlaps: fc.nat(3),
  }),
  { maxLength: 5 },
);

/** All sequences in which each batch comes after all batches that ended before it began. */
function* prefixes(done: RecordedBatch[], left: RecordedBatch[]): Generator<RecordedBatch[]> {
  yield done;
  for (const batch of left.filter(({ begun }) => left.every(({ ended }) => ended > begun)))
    yield* prefixes([...done, batch], left.toSpliced(left.indexOf(batch), 1));
}

test('a recovered content is accepted exactly if a prefix with all durable batches results in it', async () => {
  const contents = fc.array(fc.constantFrom(...VALUES), { minLength: KEYS.length, maxLength: KEYS.length });
  const property = fc.property(plans, contents, (planned, values) => {
    const history = new BatchHistory();
    const batches: RecordedBatch[] = [];
    for (const [i, { changes }] of planned.entries()) {
      batches.push(history.begin(`batch ${i}`, new Map(changes)));
      for (const [j, { sync, overlaps }] of planned.entries())
        if (j + overlaps === i) history.acknowledge(batches[j]!, sync);
    }
    const isPossible = [...prefixes([], batches)].some((prefix) => {
      const state = new Map(prefix.flatMap(({ changes }) => [...changes]));
      const hasDurable = batches.every((batch) => batch.durableBecause === undefined || prefix.includes(batch));
      return hasDurable && KEYS.every((key, i) => state.get(key) === values[i]);
    });
    const check = (): void => history.checkRecovered(new Map(KEYS.map((key, i) => [key, values[i]])));
    if (isPossible) check();
    else throws(check, { message: /^After open/ });
  });
  await fc.assert(property, { seed: 1, numRuns: 3000 });
});

test('a wrong value after open is harm, unless it comes from an invalid batch that was not refused', () => {
  const isHarm = (value: Value): boolean | undefined => {
    const failure = failureOf(() => new BatchHistory().checkRecovered(new Map([[KEYS[0]!, value]])));
    return failure && failure.unsafe === true;
  };
  expect([undefined, Uint8Array.of(1), INVALID_BATCH_VALUE].map(isHarm)).toEqual([undefined, true, false]);
});
