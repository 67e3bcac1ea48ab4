import { BELOW_SAFE_POINT, RequestRefused } from '#cluster/client/request-refused';
import { LockWaitTimeout } from '#cluster/client/transactions/commit-outcome';
import { NotCommitted } from '#cluster/client/transactions/transaction-errors';
import { TypeKVError } from '#kit/errors';
import { CallerRefused } from '#cluster/client/request-refused';
import { Unavailable } from '#kit/unavailable';

import { errorForClient } from './error-for-client';

test.each([
  ['InvalidArgument', 'a request writes 9 bytes; the maximum is 8: send its keys in several requests', 1197],
  ['InvalidArgument', 'the key and the value have 9 bytes together; the maximum is 8', 1197],
  ['InvalidArgument', 'the response is larger than 8 bytes: request less at once', 1197],
  ['InvalidArgument', 'the transaction writes 9 keys, which are too many: use several transactions', 1197],
  ['InvalidArgument', 'a request writes lock/a without the latch of this key', 1105],
  ['InvalidArgument', '3 bytes are not a lock', 1105],
  ['InvalidArgument', `the timestamp 1 ${BELOW_SAFE_POINT}, 2`, 1205],
  ['KeyTooLarge', 'too many bytes', 1071],
] as const)('%s: %s gives error %d, from a store in memory and from a real cluster', (name, message, code) => {
  const errors = [new TypeKVError(name, message), new RequestRefused(`${name}: ${message}`)];
  expect(errors.map((error) => errorForClient(error).code)).toEqual([code, code]);
});

test('a cluster that does not answer gives a code that clients retry, and a message that blames no lock', () => {
  const { code, sqlState, message } = errorForClient(new Unavailable('the region of the key does not answer'));
  expect([code, sqlState, message]).toEqual([
    1205,
    'HY000',
    'Temporary failure: the region of the key does not answer; try restarting transaction',
  ]);
});

test.each([
  [new LockWaitTimeout('x'), 1205, 'Lock wait timeout exceeded; try restarting transaction (x)'],
  [new NotCommitted('x'), 1213, 'Deadlock found when trying to get lock; try restarting transaction (x)'],
  [new NotCommitted('x', { cause: new Unavailable() }), 1213, 'Temporary failure: x; try restarting transaction'],
])("only an error that another transaction has caused has MySQL's text about locks: %#", (error, code, message) => {
  expect(errorForClient(error)).toMatchObject({ code, message });
});

test('a store that refuses the token of the SQL server is no internal error', () => {
  const { message } = errorForClient(new CallerRefused('the token is wrong'));
  expect(message).toBe('The cluster refuses this SQL server: the token is wrong');
});
