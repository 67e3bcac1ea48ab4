import { promisify } from 'node:util';

import { guardedMembers, refuseRealTimeDuring } from './real-time';

afterEach(() => refuseRealTimeDuring({ isRunning: false }));

test('a timer that somebody has already given to promisify is guarded, and so is its promisified version', async () => {
  const setTimeout = Object.assign(() => undefined, { [promisify.custom]: () => Promise.resolve('slept') });
  promisify(setTimeout);

  const sleep = promisify(guardedMembers({ setTimeout })['setTimeout'] as () => void);
  expect(await sleep()).toBe('slept');
  refuseRealTimeDuring({ isRunning: true });
  expect(sleep).toThrow('setTimeout uses real time');
});
