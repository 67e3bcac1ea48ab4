import { setImmediate } from 'node:timers/promises';

import type { Job, JobQueue } from './job';
import { whileSameCode } from './same-code-queue';

test('a job has no result if TypeKV is replaced while it runs', async () => {
  let isReplaced = false;
  const local = { run: async () => 'result' } as unknown as JobQueue;
  const queue = whileSameCode(local, { compare() {}, isReplaced: () => isReplaced });
  expect(await queue.run({} as Job)).toBe('result');
  const end = queue.run({} as Job);
  isReplaced = true;
  expect(await Promise.race([end, setImmediate('none')])).toBe('none');
});
