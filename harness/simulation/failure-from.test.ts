import { TypeKVError } from '#kit/errors';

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

test('an error with a code that nothing caught is shown as an error that was thrown, with its code', () => {
  const { failure } = failureFrom(new TypeKVError('UnknownColumnFamily', 'there is no column family "x"'));
  expect(failure.property).toBe('exception');
  expect(failure.message).toMatch(
    /^The error "UnknownColumnFamily: there is no column family "x"" was thrown, and nothing caught it\.\n +at /,
  );
});
