import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { MAX_TIMESTAMP, lockKey, versionKey } from '#kit/mvcc/keys';
import { encodeLock } from '#kit/mvcc/lock';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { composeTimestamp } from '#kit/timestamp';

import { Scheduler } from './scheduler';
import { SchedulerCallClient } from './scheduler-call-client';
import { timesInData } from './times-in-data';

const at = (physicalMs: number): bigint => composeTimestamp({ physicalMs, logical: 7 });

function commit(key: Uint8Array, timestamp: bigint): WriteOperation {
  const value = encodeWrite({ kind: WriteKind.Put, startTimestamp: 1n });
  return { type: 'put', cf: 'write', key: versionKey(key, timestamp), value };
}

function lock(primary: Uint8Array, startTimestamp: bigint): WriteOperation {
  const value = encodeLock({ primary, startTimestamp, kind: WriteKind.Put, ttlMs: 1 });
  return { type: 'put', cf: 'lock', key: lockKey(primary), value };
}

/** @returns a function that starts a scheduler whose clock stands at 1 s, always on the same disk */
async function schedulerOn(batch: WriteBatch): Promise<() => Promise<SchedulerCallClient>> {
  const [data, engine] = [new MemEngine(), new MemEngine()];
  await Promise.all([data.open(), engine.open()]);
  await data.write(batch, { sync: true });
  const environment = { engine, runtime: { now: () => 1_000 }, timesInData: () => timesInData(data) };
  return async () => new SchedulerCallClient(1, await Scheduler.start({ clusterId: 1 }, environment));
}

test.each([
  ['a commit', commit(TRANSACTION_PREFIX, at(9e9)), at(9e9)],
  ['a lock', lock(TRANSACTION_PREFIX, at(9e9)), at(9e9)],
  ['a commit among the raw keys', commit(bytesOf('k'), at(9e9)), 0n],
])('a scheduler without a state begins after %s that is ahead of its clock', async (_, newest, safePoint) => {
  const raw: WriteOperation = { type: 'put', cf: 'write', key: bytesOf('raw key, no version'), value: bytesOf('v') };
  const start = await schedulerOn([newest, raw, commit(bytesOf('made up'), MAX_TIMESTAMP - 1n)]);
  const client = await start();
  expect(await client.timestamp()).toBe(composeTimestamp({ physicalMs: 9e9 + 1, logical: 0 }));
  expect(await client.gcSafePoint()).toBe(safePoint);
});

test('timestamps that were advanced stay ahead after a restart, and a made-up timestamp is refused', async () => {
  const start = await schedulerOn([]);
  const client = await start();
  await expect(client.advanceTimestamps(MAX_TIMESTAMP)).rejects.toThrow('year 3000');
  await client.advanceTimestamps(at(9e9));
  await client.advanceTimestamps(at(5));
  expect(await (await start()).timestamp()).toBeGreaterThan(at(9e9));
});
