import * as fc from 'fast-check';

import { bytesOf, compareBytes, concatBytes, toHex } from '#kit/bytes';
import { contains } from '#kit/store/key-range';

import {
  MAX_TIMESTAMP,
  decodeUserKey,
  decodeVersionKey,
  firstUserKeyFrom,
  lastUserKeyBefore,
  lockKey,
  nextUserKey,
  regionBoundary,
  versionKey,
  versionRange,
} from './keys';

const userKeys = fc.uint8Array({ maxLength: 20, max: 3 });
const timestamps = fc.bigInt({ min: 0n, max: MAX_TIMESTAMP });
const SEED = { seed: 1 };

test('keys have the bytes that the format gives them', () => {
  expect(toHex(lockKey(bytesOf('k')))).toBe('6b00000000000000f8');
  expect(toHex(versionKey(bytesOf('k'), 1n))).toBe('6b00000000000000f8fffffffffffffffe');
  expect(toHex(versionKey(bytesOf('12345678'), 2n ** 60n))).toBe(
    '3132333435363738ff0000000000000000f7efffffffffffffff',
  );
});

test('versions are in the order of their user keys, the newest version of a key first, after its lock', async () => {
  const property = fc.property(userKeys, timestamps, userKeys, timestamps, (key, timestamp, other, otherTimestamp) => {
    const order =
      Math.sign(compareBytes(key, other)) || Number(otherTimestamp > timestamp) - Number(otherTimestamp < timestamp);
    expect(Math.sign(compareBytes(versionKey(key, timestamp), versionKey(other, otherTimestamp)))).toBe(order);
    expect(compareBytes(lockKey(key), versionKey(key, timestamp))).toBeLessThan(0);
  });
  await fc.assert(property, SEED);
});

test('what was encoded is decoded', async () => {
  const property = fc.property(userKeys, timestamps, (userKey, timestamp) => {
    const version = versionKey(userKey, timestamp);
    expect(decodeVersionKey(version)).toEqual({ userKey, timestamp });
    expect([decodeUserKey(version), decodeUserKey(lockKey(userKey))]).toEqual([userKey, userKey]);
    expect(() => decodeVersionKey(lockKey(userKey))).toThrow('not a timestamp');
  });
  await fc.assert(property, SEED);
});

test('a range of versions has the versions of one key between two timestamps, both included', async () => {
  const property = fc.property(
    userKeys,
    timestamps,
    timestamps,
    userKeys,
    timestamps,
    (key, newest, oldest, other, timestamp) => {
      const isIn = compareBytes(key, other) === 0 && oldest <= timestamp && timestamp <= newest;
      expect(contains(versionRange(key, { newest, oldest }), versionKey(other, timestamp))).toBe(isIn);
    },
  );
  await fc.assert(property, { ...SEED, numRuns: 1_000 });
  expect(contains(versionRange(bytesOf('k'), {}), versionKey(bytesOf('k'), 0n))).toBe(true);
});

test('no user key is between a key and the next one, or the last one before it', async () => {
  const property = fc.property(userKeys, userKeys, (key, other) => {
    expect(compareBytes(other, key) > 0 && compareBytes(other, nextUserKey(key)) < 0).toBe(false);
    if (key.length === 0) return;
    const before = lastUserKeyBefore(key);
    expect([compareBytes(before, key) < 0, compareBytes(other, before) > 0 && compareBytes(other, key) < 0]).toEqual([
      true,
      false,
    ]);
  });
  await fc.assert(property, SEED);
});

test('exactly the user keys from the first one on are in a region that begins at any bytes', async () => {
  const bytes = fc.constantFrom(0, 1, 2, 3, 0xf6, 0xf7, 0xf8, 0xfe, 0xff);
  const anyStart = fc.array(bytes, { maxLength: 20 }).map((some) => Uint8Array.from(some));
  // Generate region start keys that begin with a part of an encoded user key, to hit the boundary cases often.
  const near = fc
    .tuple(userKeys, fc.nat({ max: 27 }), anyStart)
    .map(([key, length, rest]) => concatBytes(lockKey(key).subarray(0, length), rest));
  const others = fc.oneof(userKeys, anyStart);
  const property = fc.property(fc.oneof(anyStart, near), others, (start, other) => {
    const first = firstUserKeyFrom(start);
    // Return a boolean instead of calling `expect`, which would dominate the run time.
    return [other, first, first.slice(0, -1), nextUserKey(first)].every(
      (key) => compareBytes(lockKey(key), start) >= 0 === compareBytes(key, first) >= 0,
    );
  });
  await fc.assert(property, { ...SEED, numRuns: 10_000 });
});

test('a region never ends between the lock and the versions of a key; other keys stay as they are', async () => {
  const property = fc.property(userKeys, timestamps, (key, timestamp) => {
    expect(regionBoundary(versionKey(key, timestamp))).toEqual(lockKey(key));
    expect(regionBoundary(lockKey(key))).toEqual(lockKey(key));
  });
  await fc.assert(property, SEED);
  for (const key of ['', 'planet', 'a key that is longer than a timestamp'])
    expect(regionBoundary(bytesOf(key))).toEqual(bytesOf(key));
});
