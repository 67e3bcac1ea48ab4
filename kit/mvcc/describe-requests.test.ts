import { bytesOf } from '#kit/bytes';
import { Op, PrewriteRequest } from '#kit/wire/kvrpc';

import {
  FOR_HASHES,
  describeCommit,
  describeGet,
  describeKeyError,
  describePrewrite,
  describeRequest,
  describeResolveLock,
} from './describe-requests';
import { aborted, locked, writeConflict } from './key-errors';
import { WriteKind } from './write';

const [a, b] = [bytesOf('a'), bytesOf('b')];

test('requests are described in words', () => {
  const mutations = [
    { op: Op.Put, key: a, value: bytesOf('1') },
    { op: Op.Del, key: b, value: bytesOf('') },
    { op: Op.Lock, key: b, value: bytesOf('') },
  ];
  expect(describeGet({ key: a, version: 7n })).toBe('get "a" at 7');
  expect(describePrewrite(PrewriteRequest.create({ mutations, primaryLock: a, startVersion: 5n, lockTtl: 3000 }))).toBe(
    'prewrite of transaction 5, primary key "a", TTL 3000 ms: put "a"="1", delete "b", lock "b"',
  );
  expect(describeCommit({ startVersion: 5n, commitVersion: 8n, keys: [a, b] })).toBe(
    'commit of transaction 5 at 8: "a", "b"',
  );
  expect(describeResolveLock({ startVersion: 5n, commitVersion: 0n })).toBe(
    'resolve locks of transaction 5: roll back',
  );
});

test('errors are described in words', () => {
  const lock = { primary: a, startTimestamp: 5n, ttlMs: 3000, kind: WriteKind.Put };
  expect(describeKeyError(locked(b, lock))).toBe('"b" is locked by transaction 5, primary key "a", TTL 3000 ms');
  expect(describeKeyError(writeConflict({ startTs: 5n, conflictTs: 7n, key: b, primary: a }))).toBe(
    'write conflict of transaction 5 on "b", written at 7',
  );
  expect(describeKeyError(aborted('too late'))).toBe('abort: too late');
});

test('long timestamps are short, unless the caller prints them', () => {
  const request = { context: undefined, key: a, version: 1141n << 18n };
  expect(describeRequest('kvGet', request)).toBe('get "a" at 1141.0');
  expect(describeRequest('kvGet', request, FOR_HASHES)).toBe(`get "a" at ${1141n << 18n}`);
});
