import { TypeKVError } from '#kit/errors';
import { runStores } from '#harness/simulation/testing/run-stores';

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

test('a run survives an injected error inside of other errors, and names any other cause', async () => {
  const wrap = (cause: Error) => new Error('not saved', { cause: new AggregateError([new Error('inner', { cause })]) });
  let handled = 0;
  const { failure } = await runStores(async ({ simulation }) => {
    const injected = new Error('injected');
    simulation.expectError(injected, () => handled++);
    onStart((error) => simulation.failWith(error));
    for (const cause of [injected, injected, new RangeError('own')]) unhandledRejection(wrap(cause));
  });
  expect(handled).toBe(2);
  expect(failure?.message).toContain('Error: not saved (caused by RangeError: own)');
});
