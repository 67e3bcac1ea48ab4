/** Goal: transactional data is described in words, and raw data is not mistaken for it. */
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { describeBatch, describeKey, describeRecord } from '#kit/store/describe-record';

import { lockKey, versionKey } from './keys';
import { encodeLock } from './lock';
import { WriteKind, encodeWrite } from './write';

const KEY = bytesOf('k');
const put = (cf: string, key: Uint8Array, value: Uint8Array): WriteOperation => ({ type: 'put', cf, key, value });
const remove = (cf: string, key: Uint8Array): WriteOperation => ({ type: 'delete', cf, key });
const lock = encodeLock({ primary: bytesOf('p'), startTimestamp: 5n, ttlMs: 3000, kind: WriteKind.Put });
const write = (kind: WriteKind): Uint8Array => encodeWrite({ kind, startTimestamp: 5n });

test.each([
  [put('lock', lockKey(KEY), lock), 'lock "k": put by transaction 5, primary key "p", TTL 3000 ms'],
  [remove('lock', lockKey(KEY)), 'unlock "k"'],
  [put('default', versionKey(KEY, 5n), bytesOf('v')), 'put value of "k" by transaction 5: "v"'],
  [remove('default', versionKey(KEY, 5n)), 'delete value of "k" by transaction 5'],
  [put('write', versionKey(KEY, 7n), write(WriteKind.Delete)), 'commit "k" at 7 by transaction 5: delete'],
  [put('write', versionKey(KEY, 7n), write(WriteKind.Lock)), 'commit "k" at 7 by transaction 5: no change (kind Lock)'],
  [put('write', versionKey(KEY, 5n), write(WriteKind.Rollback)), 'roll back "k" of transaction 5'],
  [remove('write', versionKey(KEY, 7n)), 'delete write of "k" at 7'],
])('an operation is described by what it does: %#', (operation, text) => {
  expect(describeBatch([operation])).toBe(text);
});

test('a record is described by its place and its content', () => {
  expect(describeRecord('lock', lockKey(KEY), lock)).toBe(
    'lock of "k": put by transaction 5, primary key "p", TTL 3000 ms',
  );
  expect(describeRecord('write', versionKey(KEY, 7n), write(WriteKind.Lock))).toBe(
    'write of "k" at 7: no change (kind Lock) by transaction 5',
  );
  expect(describeRecord('default', versionKey(KEY, 5n), bytesOf('v'))).toBe('value of "k" by transaction 5: "v"');
  expect(describeKey('write', versionKey(KEY, 2n ** 64n - 1n))).toBe('write of "k" at max');
});

test.each([
  ['a short key', put('default', KEY, bytesOf('v')), 'put default/"k"="v"'],
  ['a lock with another value', put('lock', lockKey(KEY), bytesOf('v')), 'put lock/0x6b00000000000000f8="v"'],
  [
    'a write without a timestamp',
    put('write', lockKey(KEY), write(WriteKind.Put)),
    /^put write\/0x6b00000000000000f8=0x01/,
  ],
  ['a lock with a timestamp', remove('lock', versionKey(KEY, 5n)), /^delete lock\/0x6b00000000000000f8/],
])('other data are described as bytes: %s', (_, operation, text) => {
  expect(describeBatch([operation])).toEqual(typeof text === 'string' ? text : expect.stringMatching(text));
});
