import { findSandbox } from './jobs/sandbox';
import { checkFirstRun, openQueue } from './open-queue';

jest.mock('./jobs/sandbox', () => {
  const actual = jest.requireActual<{ chooseSandbox: (...values: unknown[]) => unknown }>('./jobs/sandbox');
  const findSandbox = jest.fn(() => ({ sandbox: { wrap: () => [] } }));
  const chooseSandbox = (flags: object, warn: unknown, found = findSandbox()) =>
    actual.chooseSandbox(flags, warn, found);
  return { ...actual, findSandbox, chooseSandbox };
});

test('a first run probes the sandbox once', async () => {
  checkFirstRun('a folder that does not exist', {});
  const { queue, sandbox } = await openQueue({ minutes: 1 });
  await queue.close();
  expect(jest.mocked(findSandbox).mock.results.map(({ value }) => value as unknown)).toEqual([{ sandbox }]);
});
