/**
 * Goal: the cache changes no result. Method: compare it with the underlying engine, for snapshots taken before, during
 * and after random writes.
 */
import * as fc from 'fast-check';

import { toHex } from '#kit/bytes';
import type { EngineSnapshot, WriteBatch, WriteOperation } from '#kit/engine';
import { CheckedSnapshot } from '#kit/engines/checked-snapshot';
import { describeEngine } from '#kit/engines/conformance';
import { MemEngine } from '#kit/engines/mem-engine';
import { versionKey, versionRange } from '#kit/mvcc/keys';

import { KnownVersions } from './known-versions';
import { VersionCache } from './version-cache';

async function versionsOf(reader: EngineSnapshot, range: ReturnType<typeof versionRange>): Promise<string[]> {
  const iterator = reader.iterator('write', range);
  const found: string[] = [];
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    found.push(`${toHex(entry.key)}=${toHex(entry.value)}`);
  iterator.close();
  return found;
}

const userKey = fc.integer({ min: 1, max: 3 }).map((byte) => Uint8Array.of(byte, byte));
const timestamp = fc.bigInt({ min: 1n, max: 12n });
const operation = fc
  .record({ key: userKey, at: timestamp, isPut: fc.boolean(), value: fc.uint8Array({ maxLength: 2 }) })
  .map(({ key, at, isPut, value }): WriteOperation => {
    const stored = { cf: 'write', key: versionKey(key, at) };
    return isPut ? { type: 'put', ...stored, value } : { type: 'delete', ...stored };
  });
const step = fc.oneof(
  fc.record({ batch: fc.array(operation, { minLength: 1, maxLength: 6 }), waits: fc.boolean() }),
  fc.record({ snapshot: fc.constant(true) }),
  fc.record({ read: fc.nat(), key: userKey, newest: timestamp, oldest: timestamp }),
);

/** An engine that has some data when it is opened, like one on a disk. */
class FilledEngine extends MemEngine {
  constructor(private readonly stored: WriteBatch) {
    super();
  }

  override async open(): Promise<void> {
    await super.open();
    await this.write(this.stored, { sync: true });
  }
}

describeEngine('VersionCache', { make: async () => new VersionCache(new MemEngine(), Uint8Array.of()) });

test('every snapshot has the versions of the engine below, also if the cache has forgotten keys', async () => {
  const stored = fc.array(operation, { maxLength: 8, size: 'max' });
  const steps = fc.array(step, { minLength: 20, maxLength: 60, size: 'max' });
  const property = fc.asyncProperty(stored, steps, fc.integer({ min: 1, max: 9 }), async (before, actions, keysMax) => {
    const engine = new FilledEngine(before);
    const cache = new VersionCache(engine, Uint8Array.of(), new KnownVersions(keysMax));
    await cache.open();
    const snapshots: { readonly plain: EngineSnapshot; readonly cached: EngineSnapshot }[] = [];
    for (const each of actions) {
      if ('batch' in each) {
        const batch = each.batch.map((change) => ({ ...change, key: change.key.slice() }));
        const written = cache.write(batch, { sync: false });
        // The caller reuses its arrays.
        for (const { key } of batch) key.fill(0);
        if (each.waits) await written;
      } else if ('snapshot' in each) {
        snapshots.push({ plain: engine.snapshot(), cached: cache.snapshot() });
      } else if (snapshots.length > 0) {
        const { plain, cached } = snapshots[each.read % snapshots.length]!;
        const range = versionRange(each.key, each);
        expect(await versionsOf(cached, range)).toEqual(await versionsOf(plain, range));
      }
    }
    await cache.close();
  });
  await fc.assert(property, { seed: 1, numRuns: 80 });
});

test('a request reads no versions of a key that the cache knows, or that was never written', async () => {
  const [old, added] = [Uint8Array.of(1), Uint8Array.of(2)];
  const put = (key: Uint8Array, at: bigint): WriteOperation => ({
    type: 'put',
    cf: 'write',
    key: versionKey(key, at),
    value: key,
  });
  const engine = new FilledEngine([put(old, 3n)]);
  const cache = new VersionCache(engine, Uint8Array.of());
  await cache.open();
  // Wait for the cache's warm-up, which reads the stored keys in the background.
  await new Promise((resolve) => setImmediate(resolve));
  const opened = jest.spyOn(CheckedSnapshot.prototype, 'iterator');
  const count = async (key: Uint8Array): Promise<number> =>
    (await versionsOf(cache.snapshot(), versionRange(key, {}))).length;
  expect([await count(old), await count(old), await count(added)]).toEqual([1, 1, 0]);
  await cache.write([put(old, 5n), put(added, 5n)], { sync: true });
  expect([await count(old), await count(added)]).toEqual([2, 1]);
  expect(opened).not.toHaveBeenCalled();
  await cache.close();
});
