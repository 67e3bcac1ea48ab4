/**
 * Goal: `MvccRegion` answers transaction requests, both directly and through the simulated network, and reports
 * describe these requests in words.
 */
import { DATABASE_REPORTING } from '#harness/scenario/database/reporting';
import { runScenario } from '#harness/scenario/run-scenario';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf } from '#kit/bytes';
import { Op, PrewriteRequest } from '#kit/wire/kvrpc';

import { MvccRegion } from './mvcc-region';
import { committedPut, lockedBy } from './records';

/** Load all modules from the same files as the grader does. */
const code = { instance: () => ({ load: requireModule }) };

test('requests read and write the disk, and the trace has them in words', async () => {
  const [key, value] = [bytesOf('k'), bytesOf('new')];
  const run = async (context: Parameters<typeof MvccRegion.start>[0]): Promise<void> => {
    const region = await MvccRegion.start(context, [...committedPut('k', 'old', 3n, 4n), lockedBy('other', 5n)]);
    const mutations = [{ op: Op.Put, key, value }];
    const client = region.client();
    expect(
      (
        await region.requests.kvPrewrite(
          PrewriteRequest.create({ mutations, primaryLock: key, startVersion: 6n, lockTtl: 3000 }),
        )
      ).errors,
    ).toEqual([]);
    expect((await client.kvGet({ key, version: 6n })).error?.locked?.lockVersion).toBe(6n);
    expect((await client.kvCommit({ keys: [key], startVersion: 6n, commitVersion: 8n })).error).toBeUndefined();
    expect((await client.kvGet({ key, version: 8n })).value).toEqual(value);
    expect(region.records).toEqual([
      'lock of "other": put by transaction 5, primary key "other", TTL 3000 ms',
      'write of "k" at 8: put by transaction 6',
      'write of "k" at 4: put by transaction 3',
      'value of "k" by transaction 6: "new"',
      'value of "k" by transaction 3: "old"',
    ]);
  };
  const { failure, trace } = await runScenario(
    { id: 'mvcc region', faults: [], reporting: DATABASE_REPORTING, run },
    { seed: 1, code, keepEvents: true },
  );
  expect(failure).toBeUndefined();
  const texts = trace.map((event) => Object.values(event.data).join(' ')).join('\n');
  expect(texts).toContain('kvPrewrite: prewrite of transaction 6, primary key "k", TTL 3000 ms: put "k"="new"');
  expect(texts).toContain(
    'lock "k": put by transaction 6, primary key "k", TTL 3000 ms; put value of "k" by transaction 6: "new"',
  );
  expect(texts).toContain('"k" is locked by transaction 6, primary key "k", TTL 3000 ms');
  expect(texts).toContain('commit "k" at 8 by transaction 6: put; unlock "k"');
  expect(texts).not.toContain('0x');
});
