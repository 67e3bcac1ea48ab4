/**
 * Goal: records that were replicated from another cluster are marked with an origin, and all other records are encoded
 * as in earlier releases.
 */
import { bytesOf, toHex } from '#kit/bytes';

import { type Lock, decodeLock, encodeLock, hasOrigin } from './lock';
import { WriteKind, decodeWrite, encodeWrite } from './write';

const lock: Lock = { primary: bytesOf('p'), startTimestamp: 5n, ttlMs: 3_000, kind: WriteKind.Put };
const asyncCommit = { minCommitTimestamp: 7n, secondaries: [bytesOf('a'), bytesOf('b')] };

test.each<Lock>([lock, { ...lock, origin: 255 }, { ...lock, asyncCommit }, { ...lock, asyncCommit, origin: 1 }])(
  'a lock is decoded as it was: %#',
  (each) => {
    expect(decodeLock(encodeLock(each))).toEqual(each);
    expect(hasOrigin(encodeLock(each))).toBe(each.origin !== undefined);
  },
);

test('a record is decoded as it was', () => {
  const write = { kind: WriteKind.Delete, startTimestamp: 5n };
  expect(decodeWrite(encodeWrite(write))).toEqual(write);
  expect(decodeWrite(encodeWrite({ ...write, origin: 3 }))).toEqual({ ...write, origin: 3 });
  expect(() => decodeWrite(new Uint8Array(11).fill(1))).toThrow('not the record of a write');
});

test('without an origin, the bytes are those of TinyKV', () => {
  expect(toHex(encodeLock(lock))).toBe('7001' + '0000000000000005' + '0000000000000bb8');
  expect(toHex(encodeWrite({ kind: WriteKind.Put, startTimestamp: 5n }))).toBe('01' + '0000000000000005');
});
