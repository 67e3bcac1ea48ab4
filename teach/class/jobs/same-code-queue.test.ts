import { setImmediate } from 'node:timers/promises';

import type { Job, JobQueue } from './job';
import { whileSameCode } from './same-code-queue';

test('a job has no result if TypeKV is replaced while it runs', async () => {
  const replaced = new AbortController();
  const local = { run: async () => 'result' } as unknown as JobQueue;
  const queue = whileSameCode(local, { compare() {}, signal: replaced.signal });
  expect(await queue.run({} as Job)).toBe('result');
  const end = queue.run({} as Job);
  replaced.abort();
  expect(await Promise.race([end, setImmediate('none')])).toBe('none');
});
