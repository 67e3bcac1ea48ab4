import { EXIT } from '#cli/exit-codes';

import { follow } from './follow';

test.each([
  ['a feed with an end fails if it is stopped before that end', 9n, EXIT.interrupted],
  ['a feed with an end succeeds if it is stopped during its last changes', 5n, EXIT.pass],
  ['an endless feed succeeds when it is stopped', undefined, EXIT.pass],
])('%s', async (_, until, code) => {
  const next = async () => ({ transactions: [], resolved: 5n });
  const stop = async (): Promise<void> => process.listeners('SIGTERM').at(-1)!('SIGTERM');
  expect(await follow({ next, problems: () => [], from: 0n, present: 9n, until }, stop)).toBe(code);
});
