import { RequestRefused } from '#cluster/client/request-refused';
import { TypeKVError } from '#kit/errors';

import { errorForClient } from './error-for-client';

test.each([
  ['InvalidArgument', 1197],
  ['KeyTooLarge', 1071],
] as const)('%s gives error %d, whether a store in memory or a real cluster refuses the request', (name, code) => {
  const errors = [new TypeKVError(name, 'too many bytes'), new RequestRefused(`${name}: too many bytes`)];
  expect(errors.map((error) => errorForClient(error).code)).toEqual([code, code]);
});
