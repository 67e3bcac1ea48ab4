/** Goal: a limit of the machine is never blamed on a task. Method: fake workers, and fake files of `/proc`. */
import { checkMemoryLimits } from './machine-limits';
import { type PoolWorker, failedStart } from './pool-worker';
import { WorkerPool } from './worker-pool';

type Worker = PoolWorker<number, never, number>;

const HEALTHY: Worker = {
  gone: false,
  run: (task) => new Promise((resolve) => setImmediate(() => resolve({ kind: 'done', result: task }))),
  abandon() {},
  kill() {},
};
const REFUSED: Worker = { ...HEALTHY, run: () => Promise.resolve({ kind: 'died', death: failedStart('EAGAIN') }) };

test('a pool continues with the only worker that starts', async () => {
  const workers = [HEALTHY];
  const pool = new WorkerPool(() => workers.pop() ?? REFUSED, 8);
  expect(await Promise.all([1, 2].map((task) => pool.submit(task).end))).toMatchObject([{ result: 1 }, { result: 2 }]);
});

test('a pool in which no worker starts gives up for all tasks, until the next round', async () => {
  const start = jest.fn((): Worker => {
    throw new Error('spawn ENOMEM');
  });
  const pool = new WorkerPool(start, 2);
  const ends = await Promise.all(Array.from({ length: 20 }, (_, task) => pool.submit(task).end));
  for (const end of ends) expect(end).toEqual({ kind: 'died', death: failedStart('Error: spawn ENOMEM') });
  expect(start.mock.calls.length).toBeLessThan(10);
  start.mockReturnValue(HEALTHY);
  pool.abandonAll('saved');
  expect(await pool.submit(1).end).toEqual({ kind: 'done', result: 1 });
});

test.each([
  ['address space', 'VmSize', 'ulimit -v'],
  ['data size', 'VmData', 'ulimit -d'],
])('a limit of the %s is refused only if the heap does not fit', (name, use, option) => {
  const check = (limit: number | string) => () =>
    checkMemoryLimits(500, { read: () => `Max ${name}   ${limit}   unlimited   bytes\n${use}:\t 1000000 kB\n` });
  expect(check(1.4e9)).toThrow(option);
  expect(check(2e9)).not.toThrow();
  expect(check('unlimited')).not.toThrow();
});
