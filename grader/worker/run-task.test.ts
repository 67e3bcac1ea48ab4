import { TypeKVError } from '#kit/errors';

import { onStart, unhandledRejection } from './run-task';

test('every error of an interface that nothing awaits reaches the run, because each may be an injected fault', () => {
  const passed: unknown[] = [];
  const errors = [new TypeKVError('DiskError', 'first'), new TypeKVError('DiskError', 'second')];
  onStart((error) => passed.push(error));
  for (const error of errors) unhandledRejection(error);
  expect(passed).toEqual(errors);
});

test('of other rejections, only the first is described, also after an injected fault', () => {
  const passed: unknown[] = [];
  onStart((error) => passed.push(error));
  for (const error of [new TypeKVError('DiskError', 'injected'), new Error('first'), new Error('second')])
    unhandledRejection(error);
  expect(passed.slice(1)).toEqual([expect.objectContaining({ message: expect.stringContaining('first') as string })]);
});
