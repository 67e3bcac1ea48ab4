/**
 * Goal: a cluster that is slower than the timeout of an attempt is still usable. Method: a store that always takes 1.5
 * s, in virtual time.
 */
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';

import { KvClient } from './kv-client';
import type { StoreConnection } from './store-connection';
import { VirtualClock } from './transactions/testing/virtual-clock';

const ANSWER_MS = 1_500;

/** The outcomes of gets and puts, one after the other. */
async function outcomes(tryTimeoutMsMax: number | undefined): Promise<{ gets: string[]; puts: string[] }> {
  const clock = new VirtualClock();
  const connection: StoreConnection = {
    async call(_, __, ___, timeoutMs) {
      await clock.sleep(Math.min(timeoutMs, ANSWER_MS));
      if (timeoutMs < ANSWER_MS) return { kind: 'unknown' };
      return {
        kind: 'answered',
        response: { regionError: undefined, error: '', value: EMPTY_BYTES, notFound: false } as never,
      };
    },
  };
  const regions = () => Promise.resolve(sampleRegion());
  const kv = new KvClient({
    connection,
    regions,
    runtime: clock,
    ...(tryTimeoutMsMax !== undefined && { tryTimeoutMsMax }),
  });
  const entry = { key: bytesOf('k'), value: EMPTY_BYTES };
  const [gets, puts]: string[][] = [[], []];
  for (let i = 0; i < 3; i++) gets!.push((await clock.run(kv.get(entry))).kind);
  for (let i = 0; i < 3; i++) puts!.push((await clock.run(kv.put(entry))).kind);
  return { gets: gets!, puts: puts! };
}

test('with a timeout that follows the answers, a slow cluster answers reads, and then writes', async () => {
  const answered = ['answered', 'answered', 'answered'];
  expect(await outcomes(5_000)).toEqual({ gets: answered, puts: answered });
});

test('with a fixed timeout, it answers nothing', async () => {
  const unknown = ['unknown', 'unknown', 'unknown'];
  expect(await outcomes(undefined)).toEqual({ gets: unknown, puts: unknown });
});
