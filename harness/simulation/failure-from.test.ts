import { SolutionError } from '#harness/workers/loader/solution-error';
import { NotImplemented, TypeKVError } from '#kit/errors';

import { failureFrom } from './failure-from';

test.each(['_rawapi', 'raw_api_1'])(
  'a call of an unexported function is explained with its own name, not that of the compiled code: %s',
  (module) => {
    const { message } = failureFrom(new TypeError(`(0 , ${module}.rawScan) is not a function`));
    expect(message).toMatch(
      /^TypeError: rawScan is not a function: the file from which it is imported does not export it\n/,
    );
  },
);

test.each([
  [new NotImplemented('lab1: Storage.write'), { kind: 'stub', folder: 'lab1', name: 'Storage.write' }],
  [new TypeError('(0 , _rawapi.rawScan) is not a function'), { kind: 'missing export', name: 'rawScan' }],
  [new TypeError('_storage.Store is not a constructor'), { kind: 'programming error', name: 'Store' }],
  [new SolutionError('any', { folder: 'lab1', name: 'a.ts' }), { kind: 'missing file', folder: 'lab1', name: 'a.ts' }],
  [new TypeError('this.storage.start is not a function'), { kind: 'missing function', name: 'start' }],
  [new RangeError('x'.repeat(5_000_000)), { kind: 'programming error' }],
  [new TypeKVError('Stopped', 'any'), { kind: 'uncaught error', name: 'Stopped', error: 'Stopped: any' }],
])('the cause of a thrown error is data: %#', (error, cause) => {
  expect(failureFrom(error).failure.cause).toMatchObject(cause);
});

test('an error with a code that nothing caught is shown as an error that was thrown, with its code', () => {
  const { failure } = failureFrom(new TypeKVError('UnknownColumnFamily', 'there is no column family "x"'));
  expect(failure.property).toBe('exception');
  expect(failure.message).toMatch(
    /^The error "UnknownColumnFamily: there is no column family "x"" was thrown, and nothing caught it\.\n +at /,
  );
});

test("an error of Firefox is reported with its message, and with frames in V8's format", () => {
  const stack = 'write@/labs/lab1/a.ts:65:6\nrawScan/<@/labs/lab1/b.ts:3:1\nasync*rawPut@/labs/lab1/b.ts:9:2\n';
  expect(failureFrom(Object.assign(new TypeError('key is undefined'), { stack })).message.split('\n')).toEqual([
    'TypeError: key is undefined',
    '    at write (/labs/lab1/a.ts:65:6)',
    '    at /labs/lab1/b.ts:3:1',
    '    at rawPut (/labs/lab1/b.ts:9:2)',
  ]);
});

test.each([
  ['"term" is read-only', 'the field `term`'],
  [`can't define property "term": Object is not extensible`, 'the field `term`'],
  [`property "term" is non-configurable and can't be deleted`, 'the field `term`'],
  ['0 is read-only', 'an array'],
  ["can't define array index property past the end of an array with non-writable length", 'an array'],
])("Firefox's refusal to change frozen data is explained: %s", (message, what) => {
  expect(failureFrom(new TypeError(message)).message).toContain(`Your code changed ${what}`);
});
